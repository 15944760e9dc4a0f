import { useEffect, useState } from 'react';
import { Dialog } from '../../ui/dialog.tsx';
import { useHeld } from '../../ui/held.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import type { DeviceKind, OwnMedia } from './own-media.ts';
import { t } from './texts.ts';

const KINDS: readonly (readonly [DeviceKind, MediaDeviceKind])[] = [
  ['microphone', 'audioinput'],
  ['camera', 'videoinput'],
  ['speaker', 'audiooutput'],
];

export function CallSettings({ media, onClose }: { readonly media: OwnMedia; onClose(): void }) {
  const { chosen, isPushToTalk } = useHeld(media.state);
  const devices = useDevices();
  return (
    <Dialog title={t('settings')} onClose={onClose}>
      <div className="dialog-form">
        {KINDS.map(([kind, browserKind]) => {
          const found = devices.filter((device) => device.kind === browserKind);
          if (kind === 'speaker' && found.length === 0) return null;
          const named = found.map(({ deviceId: value, label: text }) => ({ value, text }));
          return (
            <SelectField
              key={kind}
              label={t(`device.${kind}`)}
              value={chosen[kind]}
              options={[{ value: '', text: t('systemChoice') }, ...named]}
              onChoose={(id) => media.choose(kind, id)}
            />
          );
        })}
        <div>
          <Switch
            label={t('pushToTalk')}
            isOn={isPushToTalk}
            busy={false}
            onChange={(isOn) => media.setPushToTalk(isOn)}
          >
            {t('pushToTalkHint')}
          </Switch>
        </div>
      </div>
    </Dialog>
  );
}

/** A browser names devices of a kind only once the person has allowed one. */
function useDevices(): readonly MediaDeviceInfo[] {
  const [devices, setDevices] = useState<readonly MediaDeviceInfo[]>([]);
  useEffect(() => {
    const read = () => void navigator.mediaDevices?.enumerateDevices().then(setDevices, () => {});
    read();
    navigator.mediaDevices?.addEventListener('devicechange', read);
    return () => navigator.mediaDevices?.removeEventListener('devicechange', read);
  }, []);
  return devices.filter(({ label, deviceId }) => label !== '' && deviceId !== 'default');
}

import type { OwnDeviceView } from '@rockpool/client-core';
import { Pencil } from 'lucide-react';
import { Button, IconButton } from '../../ui/button.tsx';
import { DEVICE_KINDS } from '../../ui/device-kinds.ts';
import { ownDeviceName } from '../../ui/own-device-name.ts';
import { dateInWords, lastSeenInWords, timeInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import '../../ui/two-lines.css';

/** One of the account's devices in the list. */
export function OwnDevice(props: {
  readonly device: OwnDeviceView;
  /** All devices of the account. */
  readonly devices: readonly OwnDeviceView[];
  readonly canRemove: boolean;
  readonly onRename: () => void;
  readonly onRemove: () => void;
}) {
  const { device, onRename, onRemove } = props;
  const { Icon } = DEVICE_KINDS[device.kind];
  const { name, idEnd, full } = ownDeviceName(device, props.devices);
  return (
    <li className="own-device">
      <Icon aria-hidden="true" />
      <div>
        <p className="own-device-title">
          <strong className="two-lines">{name}</strong>
          {device.isThis && <span className="own-device-mark">{t('thisDevice')}</span>}
          {!device.isThis && device.online && (
            <span className="own-device-mark">{t('online')}</span>
          )}
        </p>
        <p className="soft small">
          {arrivalInWords(device, idEnd !== undefined)}
          {idEnd !== undefined && ` · ${idEnd}`}
          {device.lastSeenMs !== undefined &&
            ` · ${lastSeenInWords(device.lastSeenMs, Date.now())}`}
        </p>
      </div>
      {device.isThis && <IconButton label={t('rename')} icon={<Pencil />} onClick={onRename} />}
      {props.canRemove && (
        <Button
          look="quiet"
          aria-label={device.isThis ? undefined : t('removeNamed', { name: full })}
          onClick={onRemove}
        >
          {device.isThis ? t('signOut') : t('remove')}
        </Button>
      )}
    </li>
  );
}

function arrivalInWords(device: OwnDeviceView, withTime: boolean): string {
  if (device.isTemporary) return t('borrowedUntil', { time: timeInWords(device.expiryMs) });
  const day = dateInWords(device.addedMs, 'day');
  const date = withTime ? t('dayAndTime', { day, time: timeInWords(device.addedMs) }) : day;
  return t(device.isByPaperKey ? 'addedByPaperKey' : 'added', { date });
}

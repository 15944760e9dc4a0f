import type { PoolView } from '@rockpool/client-core';
import { Mic, MicOff, PhoneOff, ScreenShare, Settings2, Video } from 'lucide-react';
import { useEffect, useState } from 'react';
import { isolated } from '../../platform/language/isolated.ts';
import { useServices } from '../../platform/services.ts';
import { canCaptureScreen } from '../../shell/live/capture.ts';
import { LivePanel, POOL_GONE, usePool } from '../../shell/live/live-frames.tsx';
import { drawAll, useSlots } from '../../shell/slots.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useHeld } from '../../ui/held.ts';
import { poolName } from '../../ui/pool-name.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { CallTiles } from './call-tiles.tsx';
import { type Calling, calling } from './calling.ts';
import type { DeviceKind, OwnMedia } from './own-media.ts';
import { t } from './texts.ts';
import './call.css';

export function CallPanel() {
  const call = useHeld(calling);
  // This component unmounts when the person signs out. The page then leaves the call.
  useEffect(() => () => calling.get()?.leave(), []);
  return call && <Panel key={call.poolId} call={call} />;
}

function Panel({ call }: { readonly call: Calling }) {
  const { others, error } = useHeld(call.state);
  const media = useHeld(call.media.state);
  const { pool, isGone } = usePool(call.poolId);
  const { callLines } = useSlots();
  useLeaveGuard(error === undefined);
  useWakeLock(error === undefined);
  const title = t('title', { pool: pool ? isolated(poolName(pool)) : '' });
  if (error !== undefined) {
    const close = <Button onClick={() => call.leave()}>{t('close')}</Button>;
    return (
      <LivePanel title={title} facts="" controls={close}>
        <Failure error={isGone ? POOL_GONE : error} />
      </LivePanel>
    );
  }
  return (
    <LivePanel
      title={title}
      facts={<span role="status">{t('others', { count: others.length })}</span>}
      brief={<BriefControls call={call} />}
      controls={
        <>
          <Controls media={call.media} />
          <Button look="danger" icon={<PhoneOff aria-hidden="true" />} onClick={() => call.leave()}>
            {t('leave')}
          </Button>
        </>
      }
    >
      {pool && drawAll(callLines, { pool })}
      {media.error && <Failure error={media.error} />}
      <CallTiles pool={pool} others={others} media={media} />
      {pool && others.length === 0 && <Invitation pool={pool} />}
    </LivePanel>
  );
}

function Controls({ media }: { readonly media: OwnMedia }) {
  const [showsSettings, setShowsSettings] = useState(false);
  return (
    <>
      <MicrophoneButton media={media} />
      <PictureButton media={media} slot="camera" />
      {canCaptureScreen() && <PictureButton media={media} slot="screen" />}
      <IconButton
        label={t('settings')}
        icon={<Settings2 />}
        onClick={() => setShowsSettings(true)}
      />
      {showsSettings && <CallSettings media={media} onClose={() => setShowsSettings(false)} />}
    </>
  );
}

function BriefControls({ call }: { readonly call: Calling }) {
  const { media } = call;
  const { tracks } = useHeld(media.state);
  return (
    <>
      <MicrophoneButton media={media} />
      <PictureButton media={media} slot="camera" />
      {tracks.screen && <PictureButton media={media} slot="screen" />}
      <IconButton label={t('leave')} icon={<PhoneOff />} onClick={() => call.leave()} />
    </>
  );
}

function MicrophoneButton({ media }: { readonly media: OwnMedia }) {
  const { isMuted, isPushToTalk, lacksMicrophone } = useHeld(media.state);
  const isSilent = isMuted || lacksMicrophone;
  if (isPushToTalk && !isSilent) return <TalkButton media={media} />;
  return (
    <IconButton
      label={t('mute')}
      icon={isSilent ? <MicOff /> : <Mic />}
      aria-pressed={isSilent}
      onClick={() => media.setMuted(!isSilent)}
    />
  );
}

function PictureButton(props: { readonly media: OwnMedia; readonly slot: 'camera' | 'screen' }) {
  const { media, slot } = props;
  const isOn = useHeld(media.state).tracks[slot] !== undefined;
  return (
    <IconButton
      label={t(slot === 'camera' ? 'camera' : 'shareScreen')}
      icon={slot === 'camera' ? <Video /> : <ScreenShare />}
      aria-pressed={isOn}
      onClick={() => (isOn ? media.turnOff(slot) : media.turnOn(slot))}
    />
  );
}

/** The space bar works too, wherever it would not type or press something else. */
function TalkButton({ media }: { readonly media: OwnMedia }) {
  const { isTalking } = useHeld(media.state);
  useEffect(() => {
    const gone = new AbortController();
    const options = { signal: gone.signal };
    const onKeyDown = (event: KeyboardEvent) => {
      const control = (event.target as Element).closest('input, textarea, select, button, summary');
      // The whiteboard takes the space bar to move its view.
      if (event.defaultPrevented) return;
      if (event.code !== 'Space' || (control && !control.matches('.call-talk'))) return;
      event.preventDefault();
      media.setTalking(true);
    };
    addEventListener('keydown', onKeyDown, options);
    for (const type of ['keyup', 'blur', 'pointerup', 'pointercancel']) {
      const onEnd = (event: Event) => {
        if (!(event instanceof KeyboardEvent) || event.code === 'Space') media.setTalking(false);
      };
      addEventListener(type, onEnd, options);
    }
    return () => {
      gone.abort();
      media.setTalking(false);
    };
  }, [media]);
  return (
    <Button
      className="call-talk"
      icon={<Mic aria-hidden="true" />}
      aria-pressed={isTalking}
      onPointerDown={() => media.setTalking(true)}
      // A long touch would open a menu.
      onContextMenu={(event) => event.preventDefault()}
    >
      {t('holdToTalk')}
    </Button>
  );
}

/** Invites the others by a message, because a call does not ring. A message also reaches those whose browser is closed. */
function Invitation({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [isSent, setIsSent] = useState(false);
  const send = async () => setIsSent((await run(() => rockpool.sendText(pool.id, t('come')))).ok);
  return (
    <div className="call-invitation">
      {error && <Failure error={error} />}
      <Button look="quiet" busy={busy || isSent} onClick={send}>
        {t(isSent ? 'told' : 'tell')}
      </Button>
    </div>
  );
}

const KINDS: readonly (readonly [DeviceKind, MediaDeviceKind])[] = [
  ['microphone', 'audioinput'],
  ['camera', 'videoinput'],
  ['speaker', 'audiooutput'],
];

function CallSettings({ media, onClose }: { readonly media: OwnMedia; onClose(): void }) {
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

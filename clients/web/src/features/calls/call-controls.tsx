// The buttons of a call.

import { Mic, MicOff, PhoneOff, ScreenShare, Video, VideoOff } from 'lucide-react';
import { useEffect } from 'react';
import { canCaptureScreen } from '../../shell/live/capture/ask.ts';
import { DevicesButton, FlipButton } from '../../shell/live/capture/device-fields.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { useObservable } from '../../ui/observable.ts';
import { Switch } from '../../ui/switch.tsx';
import type { Calling } from './calling.ts';
import type { OwnMedia } from './own-media.ts';
import { t } from './texts.ts';

interface Props {
  readonly media: OwnMedia;
}

export function MediaControls({ media }: Props) {
  const { isPushToTalk } = useObservable(media.state);
  return (
    <>
      <MicrophoneButton media={media} />
      <PictureButton media={media} source="camera" />
      <FlipButton capture={media.capture} />
      {canCaptureScreen() && <PictureButton media={media} source="screen" />}
      <DevicesButton capture={media.capture} kinds={['microphone', 'camera', 'speaker']}>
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
      </DevicesButton>
    </>
  );
}

/** The controls of a minimised call: only the buttons that turn off whatever is being sent. */
export function CompactControls({ media }: Props) {
  const { tracks } = useObservable(media.state);
  return (
    <>
      <MicrophoneButton media={media} />
      <PictureButton media={media} source="camera" />
      {tracks.screen && <PictureButton media={media} source="screen" />}
    </>
  );
}

export function HangUpButton({ call }: { readonly call: Calling }) {
  return (
    <IconButton label={t('leave')} icon={<PhoneOff />} data-hang-up onClick={() => call.leave()} />
  );
}

function MicrophoneButton({ media }: Props) {
  const { isMuted, isPushToTalk, isTalking } = useObservable(media.state);
  const isSilent = useObservable(media.capture.state).lacksMicrophone || isMuted;
  if (isPushToTalk && !isSilent) {
    return (
      <Button
        className="call-talk"
        icon={<Mic aria-hidden="true" />}
        aria-pressed={isTalking}
        onPointerDown={() => media.setTalking(true)}
        // A long press would otherwise open the context menu.
        onContextMenu={(event) => event.preventDefault()}
      >
        {t('holdToTalk')}
      </Button>
    );
  }
  return (
    <IconButton
      label={t('mute')}
      icon={isSilent ? <MicOff /> : <Mic />}
      aria-pressed={isSilent}
      onClick={() => media.setMuted(!isSilent)}
    />
  );
}

function PictureButton({ media, source }: Props & { readonly source: 'camera' | 'screen' }) {
  const { capture } = media;
  const isOn = useObservable(capture.state).tracks[source] !== undefined;
  const camera = isOn ? <Video /> : <VideoOff />;
  return (
    <IconButton
      label={t(source === 'camera' ? 'camera' : 'shareScreen')}
      icon={source === 'camera' ? camera : <ScreenShare />}
      aria-pressed={isOn}
      onClick={() => (isOn ? capture.turnOff(source) : capture.turnOn(source))}
    />
  );
}

/**
 * With push-to-talk, holding the space bar opens the microphone, except in a form field. Space does not press a focused
 * button meanwhile, because some button nearly always has the focus. Enter still presses it.
 */
export function usePushToTalk(media: OwnMedia): void {
  const { isPushToTalk, isMuted } = useObservable(media.state);
  const isOn = isPushToTalk && !isMuted;
  useEffect(() => {
    if (!isOn) return;
    const gone = new AbortController();
    const options = { signal: gone.signal };
    const onKey = (event: KeyboardEvent) => {
      if (event.code !== 'Space') return;
      // The whiteboard uses the space bar for panning, and then prevents the event's default.
      const isTaken =
        event.defaultPrevented || (event.target as Element).closest('input, textarea, select');
      // The default of `keyup` is prevented too, because Firefox presses the focused button when the key comes up.
      if (!isTaken) event.preventDefault();
      media.setTalking(!isTaken && event.type === 'keydown');
    };
    for (const type of ['keydown', 'keyup'] as const) addEventListener(type, onKey, options);
    for (const type of ['blur', 'pointerup', 'pointercancel'])
      addEventListener(type, () => media.setTalking(false), options);
    return () => {
      gone.abort();
      media.setTalking(false);
    };
  }, [media, isOn]);
}

// The form fields for choosing capture devices, with a preview of what the devices capture.

import { Settings2, SwitchCamera } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { IconButton } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { useObservable } from '../../../ui/observable.ts';
import { SelectField } from '../../../ui/select-field.tsx';
import type { Capture } from './capture.ts';
import { CaptureNotices } from './capture-notices.tsx';
import { connectedChoice, type DeviceKind, devicesOf } from './devices.ts';
import { TrackVideo } from './playback.tsx';
import { t } from './texts.ts';
import './capture.css';

const LEVEL_MS = 100;

interface Props {
  readonly capture: Capture;
  readonly kinds: readonly DeviceKind[];
}

export function DeviceFields({ capture, kinds }: Props) {
  const { tracks, devices, chosen } = useObservable(capture.state);
  const picture = tracks.camera ?? tracks.screen;
  return (
    <>
      {picture && (
        <div className="capture-preview" role="img" aria-label={t('preview')}>
          <TrackVideo track={picture} isOwnCamera={picture === tracks.camera} />
        </div>
      )}
      <CaptureNotices capture={capture} />
      {kinds.map((kind) => {
        const named = devicesOf(kind, devices)
          .filter(({ deviceId }) => deviceId !== 'default')
          .map(({ deviceId: value, label: text }) => ({ value, text }));
        if (named.length === 0) return null;
        return (
          <div key={kind} className="capture-device">
            <SelectField
              label={t(`device.${kind}`)}
              value={connectedChoice(kind, devices, chosen[kind])}
              options={[{ value: '', text: t('systemChoice') }, ...named]}
              onChoose={(id) => capture.choose(kind, id)}
            />
            {kind === 'microphone' && tracks.microphone && <Level track={tracks.microphone} />}
          </div>
        );
      })}
    </>
  );
}

/** This button opens a dialog that shows `DeviceFields` above the children. */
export function DevicesButton({ children, ...props }: Props & { readonly children?: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <IconButton label={t('devices')} icon={<Settings2 />} onClick={() => setOpen(true)} />
      {isOpen && (
        <Dialog title={t('devices')} onClose={() => setOpen(false)}>
          <div className="dialog-form">
            <DeviceFields {...props} />
            {children}
          </div>
        </Dialog>
      )}
    </>
  );
}

export function FlipButton({ capture }: { readonly capture: Capture }) {
  const { tracks, devices } = useObservable(capture.state);
  // The camera is off while it flips, and the button must keep the focus meanwhile.
  const [isFlipping, setFlipping] = useState(false);
  if (!(tracks.camera || isFlipping) || devicesOf('camera', devices).length < 2) return null;
  const flip = async () => {
    if (isFlipping) return;
    setFlipping(true);
    await capture.flipCamera();
    setFlipping(false);
  };
  return <IconButton label={t('flip')} icon={<SwitchCamera />} onClick={flip} />;
}

function Level({ track }: { readonly track: MediaStreamTrack }) {
  const meter = useRef<HTMLMeterElement>(null);
  useEffect(() => {
    // The meter uses a clone of the track, so that a muted person can test the microphone without being heard.
    const copy = Object.assign(track.clone(), { enabled: true });
    const context = new AudioContext();
    const analyser = new AnalyserNode(context, { fftSize: 4096 });
    context.createMediaStreamSource(new MediaStream([copy])).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    const timer = setInterval(() => {
      analyser.getFloatTimeDomainData(samples);
      // The square root lets a quiet voice move the bar too.
      if (meter.current) meter.current.value = Math.sqrt(Math.max(0, ...samples));
    }, LEVEL_MS);
    return () => {
      clearInterval(timer);
      copy.stop();
      void context.close();
    };
  }, [track]);
  return <meter ref={meter} aria-label={t('level')} />;
}

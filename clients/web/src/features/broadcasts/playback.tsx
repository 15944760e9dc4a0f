// The components of a broadcast's panel that show and control the playback.

import { Maximize, Minimize } from 'lucide-react';
import { type ReactNode, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import english from '../../../messages/en/broadcast-playback.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { logged } from '../../platform/log.ts';
import { IconButton } from '../../ui/button.tsx';
import { type Observable, useObservable } from '../../ui/observable.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import type { Listening, ListeningState } from './listening.ts';
import type { SendingState } from './sending.ts';
import { t as shared } from './texts.ts';

const t = texts('broadcast-playback', english);

/** The minimum percentages of played audio and video for each quality rating. */
const GOOD_SOUND = 98;
const FAIR_SOUND = 90;
const GOOD_PICTURES = 80;

export function qualityInWords({ soundPercent, picturePercent, missing }: ListeningState): string {
  // A track that this browser cannot decode does not lower the rating, because a separate notice names that track.
  if (soundPercent < GOOD_SOUND && missing !== 'audio')
    return shared(soundPercent < FAIR_SOUND ? 'quality.poor' : 'quality.fair');
  const isThinned = picturePercent < GOOD_PICTURES && missing !== 'video';
  return isThinned ? t('fewerPictures') : shared('quality.good');
}

export function audienceInWords({ withGaps, withFewerPictures }: SendingState): readonly string[] {
  return [
    ...(withGaps ? [t('withGaps', { count: withGaps })] : []),
    ...(withFewerPictures ? [t('withFewerPictures', { count: withFewerPictures })] : []),
  ];
}

export const silenceInWords = (of: 'file' | 'device' | 'sender' | 'paused') => t(`silent.${of}`);

export function LevelMeter({ level }: { readonly level: Observable<number> }) {
  return (
    <div className="broadcast-level">
      <span className="soft small" aria-hidden="true">
        {t('level')}
      </span>
      <ProgressBar label={t('level')} value={useObservable(level)} max={1} />
    </div>
  );
}

export function VolumeSlider({ heard }: { readonly heard: Listening }) {
  const { volume, isMuted } = useObservable(heard.state);
  return (
    <input
      type="range"
      className="broadcast-volume"
      aria-label={t('volume')}
      min={0}
      max={100}
      step={5}
      value={isMuted ? 0 : Math.round(volume * 100)}
      onChange={({ target }) => heard.setVolume(target.valueAsNumber / 100)}
    />
  );
}

export function EnlargeButton({ onClick }: { readonly onClick: () => void }) {
  return <IconButton label={shared('fullScreen')} icon={<Maximize />} onClick={onClick} />;
}

/**
 * Shows the picture in a dialog that fills the window, because an iPhone allows full screen only for video elements.
 * Other browsers also switch to full screen.
 */
export function Enlarged(props: {
  readonly title: string;
  readonly controls: ReactNode;
  readonly children: ReactNode;
  readonly onClose: () => void;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const { current } = dialog;
    const inner = current?.firstElementChild;
    if (!current || !inner) return;
    const onChange = () => document.fullscreenElement === null && current.close();
    inner.addEventListener('fullscreenchange', onChange);
    current.showModal();
    if (document.fullscreenEnabled)
      inner.requestFullscreen().catch(logged('The full screen was refused.'));
    return () => {
      inner.removeEventListener('fullscreenchange', onChange);
      current.close();
    };
  }, []);
  return createPortal(
    <dialog
      ref={dialog}
      className="broadcast-enlarged"
      aria-label={props.title}
      onClose={({ currentTarget }) => !currentTarget.open && props.onClose()}
    >
      <div>
        {props.children}
        <div className="broadcast-enlarged-controls">
          {props.controls}
          <IconButton label={t('shrink')} icon={<Minimize />} onClick={props.onClose} />
        </div>
      </div>
    </dialog>,
    document.body,
  );
}

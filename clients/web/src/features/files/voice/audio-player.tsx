import type { FileEntry, Id } from '@rockpool/client-core';
import { Pause, Play } from 'lucide-react';
import { useState, useSyncExternalStore } from 'react';
import { useServices } from '../../../platform/services.ts';
import { IconButton } from '../../../ui/button.tsx';
import { countdownInWords } from '../../../ui/words.ts';
import { t } from './texts.ts';
import { trackOf } from './track.ts';
import './audio-player.css';

const SLIDER_KEYS = /^(Arrow|Page|Home|End)/;

/** Plays a complete audio file in its card. */
export function AudioPlayer({ entry, poolId }: { readonly entry: FileEntry; readonly poolId: Id }) {
  const { rockpool } = useServices();
  const [track] = useState(() => trackOf(rockpool, poolId, entry));
  const state = useSyncExternalStore(track.subscribe, track.state);
  const { isPlaying, seconds, speed, durationSeconds } = state;
  if (state.isBroken) return <p className="soft small">{t('unplayable')}</p>;
  const times = {
    position: countdownInWords(Math.floor(seconds) * 1000),
    duration: countdownInWords(Math.max(1, Math.floor(durationSeconds ?? 0)) * 1000),
  };
  return (
    <div className="audio-player">
      <IconButton
        label={t(isPlaying ? 'pause' : 'play', { name: entry.name })}
        icon={isPlaying ? <Pause /> : <Play />}
        onClick={() => (isPlaying ? track.pause() : track.play())}
      />
      <input
        type="range"
        aria-label={t('position', { name: entry.name })}
        aria-valuetext={t('positionOf', times)}
        max={durationSeconds ?? 1}
        step="any"
        value={seconds}
        disabled={durationSeconds === undefined}
        // The list of messages would scroll with these keys.
        onKeyDown={(event) =>
          SLIDER_KEYS.test(event.key) && !event.altKey && event.stopPropagation()
        }
        onChange={({ target }) => track.seek(target.valueAsNumber)}
      />
      {durationSeconds !== undefined && (
        <span className="audio-player-time soft small">
          {isPlaying || seconds > 0 ? t('times', times) : times.duration}
        </span>
      )}
      <IconButton
        label={t('changeSpeed', { speed })}
        icon={t('speed', { speed })}
        onClick={() => track.changeSpeed()}
      />
    </div>
  );
}

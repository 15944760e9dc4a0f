// The player for voice messages and other audio files.

import type { FileEntry, Id } from '@rockpool/client-core';
import { Pause, Play } from 'lucide-react';
import { useState, useSyncExternalStore } from 'react';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useServices } from '../../../platform/services.ts';
import { IconButton } from '../../../ui/button.tsx';
import { countdownInWords } from '../../../ui/words.ts';
import { durationInWords } from './duration.ts';
import { trackOf } from './track.ts';
import './audio-player.css';

const t = texts('voice', english);

const SLIDER_KEYS = /^(Arrow|Page|Home|End)/;

type Props = { readonly entry: FileEntry; readonly poolId: Id };

/** `share` is the fraction that has been played, from 0 to 1. */
export function WaveformBars({
  waveform,
  share,
}: {
  readonly waveform: readonly number[];
  readonly share: number;
}) {
  const bars = waveform.map((level, at) => ({ at, height: `${level / 2.55}%` }));
  return bars.map(({ at, height }) => (
    <i key={at} style={{ height }} data-played={at < share * waveform.length} />
  ));
}

/**
 * Plays a complete audio file. A file with a waveform is a voice message, whose meaningless file name is left out of
 * the labels.
 */
export function AudioPlayer(props: Props & { readonly waveform?: readonly number[] }) {
  const { entry, poolId, waveform } = props;
  const { rockpool } = useServices();
  const [track] = useState(() => trackOf(rockpool, poolId, entry));
  const state = useSyncExternalStore(track.subscribe, track.state);
  const { isPlaying, seconds, speed, durationSeconds } = state;
  if (state.isBroken) return <p className="soft small">{t('unplayable')}</p>;
  const times = {
    position: countdownInWords(Math.floor(seconds) * 1000),
    duration: durationInWords((durationSeconds ?? 0) * 1000),
  };
  const hasBegun = isPlaying || seconds > 0;
  const verb = isPlaying ? 'pause' : 'play';
  return (
    <div className="audio-player">
      <IconButton
        label={waveform ? t(isPlaying ? 'pauseVoice' : 'playVoice') : t(verb, { name: entry.name })}
        icon={isPlaying ? <Pause /> : <Play />}
        onClick={() => (isPlaying ? track.pause() : track.play())}
      />
      <span className={waveform ? 'waveform' : 'audio-slider'}>
        {waveform && <WaveformBars waveform={waveform} share={seconds / (durationSeconds || 1)} />}
        <input
          type="range"
          aria-label={waveform ? t('positionInVoice') : t('position', { name: entry.name })}
          aria-valuetext={t('positionOf', times)}
          max={durationSeconds ?? 1}
          step="any"
          value={seconds}
          disabled={durationSeconds === undefined}
          // The slider's keys must not reach the list of messages, which would scroll.
          onKeyDown={(event) =>
            SLIDER_KEYS.test(event.key) && !event.altKey && event.stopPropagation()
          }
          onChange={({ target }) => track.seek(target.valueAsNumber)}
        />
      </span>
      {durationSeconds !== undefined && (
        <span className="audio-player-time soft small">
          {!hasBegun ? times.duration : waveform ? times.position : t('times', times)}
        </span>
      )}
      {(hasBegun || !waveform) && (
        <IconButton
          label={t('changeSpeed', { speed })}
          icon={t('speed', { speed })}
          onClick={() => track.changeSpeed()}
        />
      )}
    </div>
  );
}

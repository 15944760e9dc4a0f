import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { Pause, Play, X } from 'lucide-react';
import { useEffect, useState, useSyncExternalStore } from 'react';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useServices } from '../../../platform/services.ts';
import { LivePanel } from '../../../shell/live/live-frames.tsx';
import { IconButton } from '../../../ui/button.tsx';
import { useHeld } from '../../../ui/held.ts';
import { poolName } from '../../../ui/pool-name.ts';
import { countdownInWords } from '../../../ui/words.ts';
import { lastPlayed, stopPlaying, type Track, trackOf } from './track.ts';
import './audio-player.css';

const t = texts('voice', english);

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

/** Lets a voice message play on while its conversation is not on the screen. Playing ends when its file or pool is gone. */
export function PlayingPanel(props: {
  readonly pools: readonly PoolView[];
  readonly shownId: Id | undefined;
}) {
  const track = useHeld(lastPlayed);
  const pool = props.pools.find(({ id }) => id === track?.poolId);
  const isGone = track !== undefined && !pool?.files.some(({ id }) => id === track.entry.id);
  useEffect(() => {
    if (isGone) stopPlaying();
  }, [isGone]);
  useEffect(() => stopPlaying, []);
  if (track === undefined || pool === undefined || pool.id === props.shownId) return null;
  return <Playing track={track} pool={pool} />;
}

function Playing({ track, pool }: { readonly track: Track; readonly pool: PoolView }) {
  const { isPlaying, seconds } = useSyncExternalStore(track.subscribe, track.state);
  if (!isPlaying && seconds === 0) return null;
  const { name, author } = track.entry;
  const controls = (
    <>
      <IconButton
        label={t(isPlaying ? 'pause' : 'play', { name })}
        icon={isPlaying ? <Pause /> : <Play />}
        onClick={() => (isPlaying ? track.pause() : track.play())}
      />
      <IconButton label={t('stopPlaying')} icon={<X />} onClick={stopPlaying} />
    </>
  );
  return (
    <LivePanel
      title={t('playing', { name: author.name, pool: poolName(pool) })}
      facts={countdownInWords(Math.floor(seconds) * 1000)}
      controls={controls}
      brief={controls}
    />
  );
}

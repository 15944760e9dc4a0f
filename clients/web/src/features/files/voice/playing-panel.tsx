// The panel that controls a voice message while its conversation is not on the screen.

import type { Id, PoolView } from '@rockpool/client-core';
import { Pause, Play, X } from 'lucide-react';
import { useEffect, useSyncExternalStore } from 'react';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useAwake } from '../../../platform/use-awake.ts';
import { LivePanel } from '../../../shell/live/live-frames.tsx';
import { IconButton } from '../../../ui/button.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { useObservable } from '../../../ui/observable.ts';
import { poolName } from '../../../ui/pool-name.ts';
import { countdownInWords } from '../../../ui/words.ts';
import { lastPlayed, stopPlaying, type Track } from './track.ts';

const t = texts('voice', english);

/** Lets a voice message keep playing outside its conversation. Playback stops when the file or its pool is gone. */
export function PlayingPanel(props: {
  readonly pools: readonly PoolView[];
  readonly shownId: Id | undefined;
}) {
  const track = useObservable(lastPlayed);
  useAwake(track?.poolId);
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
      title={t('playing', { name: shownName(author), pool: poolName(pool) })}
      facts={countdownInWords(Math.floor(seconds) * 1000)}
      controls={controls}
      brief={controls}
    />
  );
}

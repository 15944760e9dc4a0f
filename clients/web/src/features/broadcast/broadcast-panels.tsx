// The broadcast that this page sends, and the one to which it listens.

import type { ListenerStatus } from '@rockpool/client-core';
import { Maximize, Mic, MicOff, Volume2, VolumeX } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { useServices, useView } from '../../services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownError } from '../../ui/own-error.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { useHeld } from '../live/held.ts';
import { LivePanel, usePool } from '../live/live-frames.tsx';
import { poolName } from '../pools/pool-name.ts';
import { broadcastInWords } from './broadcast-bars.tsx';
import { type Listening, type ListeningState, listening } from './listening.ts';
import { PLAYOUT_MS } from './playout.ts';
import { type Sending, sending } from './sending.ts';
import { t } from './texts.ts';
import './broadcast.css';

const BROKEN = ownError(t, 'broken');
/** After this many seconds without a packet, the listener is told what may be the reason. */
const LONG_WAIT_SECONDS = 8;

export function BroadcastPanels() {
  const [sent, heard] = [useHeld(sending), useHeld(listening)];
  const [{ pools }, { runsEngine }] = [useView(), useServices()];
  // Another tab may be the source, and its broadcast would end with this tab's engine.
  useLeaveGuard(runsEngine && pools.some((pool) => pool.broadcasts?.some(({ isHere }) => isHere)));
  // The person has signed out.
  useEffect(
    () => () => {
      void sending.get()?.end();
      listening.get()?.close();
    },
    [],
  );
  return (
    <>
      {sent && <SendingPanel sent={sent} />}
      {heard && <ListeningPanel key={heard.broadcast.id} heard={heard} />}
    </>
  );
}

function SendingPanel({ sent }: { readonly sent: Sending }) {
  const { listeners, isMuted, isReduced, lost, isBroken = false } = useHeld(sent.state);
  const { poolId, isRecorded } = sent.choice;
  const { tracks, canvas } = sent.encoder;
  const pool = usePool(poolId);
  useLeaveGuard(!isBroken);
  useWakeLock(!isBroken);
  const facts = [t('listeners', { count: listeners }), ...(isRecorded ? [t('recorded')] : [])];
  const note = lost ? t(`lost.${lost}`) : isReduced ? t('reduced') : '';
  return (
    <LivePanel
      title={t(isBroken ? 'ownEnded' : 'youAreLive', { pool: pool ? poolName(pool) : '' })}
      facts={!isBroken && facts.join(' · ')}
      controls={
        <>
          {tracks.audio && !isBroken && (
            <IconButton
              label={t('mute')}
              icon={isMuted ? <MicOff /> : <Mic />}
              aria-pressed={isMuted}
              onClick={() => sent.setMuted(!isMuted)}
            />
          )}
          <Button look={isBroken ? 'plain' : 'danger'} onClick={() => sent.end()}>
            {t(isBroken ? 'close' : 'end')}
          </Button>
        </>
      }
    >
      {isBroken && <Failure error={BROKEN} />}
      {tracks.video && !isBroken && <Picture canvas={canvas} label={t('ownPicture')} isSmall />}
      <Note text={isBroken ? '' : note} />
    </LivePanel>
  );
}

function ListeningPanel({ heard }: { readonly heard: Listening }) {
  const state = useHeld(heard.state);
  const { status, isMuted, missing, error } = state;
  const pool = usePool(heard.poolId);
  const broadcast =
    pool?.broadcasts?.find(({ id }) => id === heard.broadcast.id) ?? heard.broadcast;
  const isOver = error !== undefined || status?.state === 'ended' || status?.state === 'refused';
  const hasPicture = broadcast.video !== undefined && missing !== 'video' && !isOver;
  const panel = useRef<HTMLElement>(null);
  useWakeLock(!isOver);
  // The button that had the focus is gone.
  useEffect(() => panel.current?.focus(), []);
  const facts = [
    t('listeners', { count: Math.max(1, broadcast.listeners) }),
    ...(status?.state === 'playing' ? receptionInWords(status) : []),
    ...(broadcast.isRecorded ? [t('recorded')] : []),
  ];
  return (
    <LivePanel
      ref={panel}
      title={broadcastInWords(pool, broadcast)}
      facts={!isOver && facts.join(' · ')}
      controls={
        <>
          {broadcast.audio && missing !== 'audio' && !isOver && (
            <IconButton
              label={t('mute')}
              icon={isMuted ? <VolumeX /> : <Volume2 />}
              aria-pressed={isMuted}
              onClick={() => heard.setMuted(!isMuted)}
            />
          )}
          {hasPicture && document.fullscreenEnabled && (
            <IconButton
              label={t('fullScreen')}
              icon={<Maximize />}
              onClick={() => heard.canvas.requestFullscreen().catch(() => {})}
            />
          )}
          <Button onClick={() => heard.close()}>{t(isOver ? 'close' : 'leave')}</Button>
        </>
      }
    >
      {error && <Failure error={error} />}
      {hasPicture && <Picture canvas={heard.canvas} label={t('picture')} />}
      <Note text={error ? '' : noteOf(state)} />
    </LivePanel>
  );
}

function receptionInWords({ delayMs, lossPercent, copies }: ListenerStatus): readonly string[] {
  const quality = lossPercent > 10 ? 'poor' : lossPercent > 1 ? 'fair' : 'good';
  return [
    t('delay', { seconds: Math.round((delayMs + PLAYOUT_MS) / 100) / 10 }),
    t(`quality.${quality}`),
    ...(copies > 0 ? [t('passedOn', { count: copies })] : []),
  ];
}

function noteOf({ status, waitedSeconds, missing }: ListeningState): string {
  const state = status?.state ?? 'seeking';
  if (state === 'playing') return missing ? t(`missing.${missing}`) : '';
  const isLong = state === 'seeking' && waitedSeconds >= LONG_WAIT_SECONDS;
  return t(isLong ? 'state.noPlace' : `state.${state}`);
}

function Note({ text }: { readonly text: string }) {
  return (
    <p role="status" className={text === '' ? 'visually-hidden' : 'small'}>
      {text}
    </p>
  );
}

/** The canvas belongs to the encoder or the player, and goes on while React draws nothing. */
function Picture(props: {
  readonly canvas: HTMLCanvasElement;
  readonly label: string;
  readonly isSmall?: boolean;
}) {
  return (
    <div
      className="broadcast-picture"
      data-small={props.isSmall}
      role="img"
      aria-label={props.label}
      ref={(frame) => {
        if (frame && props.canvas.parentNode !== frame) frame.append(props.canvas);
      }}
    />
  );
}

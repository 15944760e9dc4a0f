// The panels for the broadcast that this page sends, and for the broadcast that it plays.

import type { BroadcastView } from '@rockpool/client-core';
import { CircleStop, Mic, MicOff, Volume2, VolumeX } from 'lucide-react';
import { useEffect, useState } from 'react';
import { isolated } from '../../platform/language/isolated.ts';
import { useServices, useView } from '../../platform/services.ts';
import { CaptureNotices } from '../../shell/live/capture/capture-notices.tsx';
import { DevicesButton, FlipButton } from '../../shell/live/capture/device-fields.tsx';
import { LivePanel, nameOf, POOL_GONE, usePool } from '../../shell/live/live-frames.tsx';
import { isSilenced, mayWrite } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useObservable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { poolName } from '../../ui/pool-name.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { broadcastInWords } from './broadcast-words.ts';
import { sensorsOf } from './input.ts';
import { type Listening, type ListeningState, listening } from './listening.ts';
import {
  audienceInWords,
  EnlargeButton,
  Enlarged,
  LevelMeter,
  qualityInWords,
  silenceInWords,
  VolumeSlider,
} from './playback.tsx';
import { type Sending, sending } from './sending.ts';
import { t } from './texts.ts';
import './broadcast.css';

const OWNERS_ONLY = pageError(t, 'ownersOnly');
const SILENCED = pageError(t, 'silenced');
const BROKEN = pageError(t, 'broken');
/** After this many seconds without a packet, the listener is told the likely reason. */
const LONG_WAIT_SECONDS = 8;

export function BroadcastPanels() {
  const [sent, heard] = [useObservable(sending), useObservable(listening)];
  const [{ pools }, { runsEngine }] = [useView(), useServices()];
  // The tab that runs the engine warns before it is closed while this device broadcasts. Closing it would end the
  // broadcast, even if another tab is sending it.
  useLeaveGuard(runsEngine && pools.some((pool) => pool.broadcasts?.some(({ isHere }) => isHere)));
  // This component unmounts when the person signs out. Sending and listening then end.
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
  const state = useObservable(sent.state);
  const { listeners, isMuted, isReduced, isBroken = false } = state;
  const { poolId, isRecorded, kind, capture } = sent.choice;
  const { tracks, canvas } = sent.encoder;
  const { pool, isGone } = usePool(poolId);
  const isSuspended = useSettled(state.isSuspended, false);
  useLeaveGuard(!isBroken);
  useWakeLock(!isBroken);
  const facts = [t('listeners', { count: listeners }), ...(isRecorded ? [t('recorded')] : [])];
  const note = isReduced ? t('reduced') : '';
  const mute = tracks.audio && !isBroken && (
    <IconButton
      label={t('mute')}
      icon={isMuted ? <MicOff /> : <Mic />}
      aria-pressed={isMuted}
      onClick={() => sent.setMuted(!isMuted)}
    />
  );
  const refusal = pool && isSilenced(pool) ? SILENCED : OWNERS_ONLY;
  return (
    <LivePanel
      title={t(isBroken ? 'ownEnded' : 'youAreLive', {
        pool: pool ? isolated(poolName(pool)) : '',
      })}
      facts={!isBroken && [...facts, ...audienceInWords(state)].join(' · ')}
      brief={
        !isBroken && (
          <>
            {mute}
            <IconButton label={t('end')} icon={<CircleStop />} onClick={() => sent.end()} />
          </>
        )
      }
      controls={
        <>
          {mute}
          <FlipButton capture={capture} />
          {kind !== 'file' && !isBroken && (
            <DevicesButton capture={capture} kinds={sensorsOf(kind)} />
          )}
          <Button variant={isBroken ? 'plain' : 'danger'} onClick={() => sent.end()}>
            {t(isBroken ? 'close' : 'end')}
          </Button>
        </>
      }
    >
      {isBroken && (
        <Failure error={isGone ? POOL_GONE : pool && !mayWrite(pool) ? refusal : BROKEN} />
      )}
      <CaptureNotices capture={capture} />
      <StatusLine text={isBroken ? '' : isSuspended ? t('suspended.sending') : note} />
      {tracks.audio && !isBroken && <SentSound sent={sent} />}
      {tracks.video && !isBroken && <Picture canvas={canvas} label={t('ownPicture')} isSmall />}
    </LivePanel>
  );
}

function SentSound({ sent }: { readonly sent: Sending }) {
  const { isSilent, isMuted } = useObservable(sent.state);
  const silence = silenceInWords(sent.choice.kind === 'file' ? 'file' : 'device');
  return (
    <>
      <LevelMeter level={sent.encoder.level} />
      <StatusLine text={isSilent && !isMuted ? silence : ''} />
    </>
  );
}

function ListeningPanel({ heard }: { readonly heard: Listening }) {
  const state = useObservable(heard.state);
  const { status, isMuted, missing } = state;
  const [isEnlarged, setEnlarged] = useState(false);
  const { pool, isGone } = usePool(heard.poolId);
  const error = isGone ? POOL_GONE : state.error;
  const announced = pool?.broadcasts?.find(({ id }) => id === heard.broadcast.id);
  const broadcast = announced ?? heard.broadcast;
  const isOver = error !== undefined || status?.state === 'ended' || status?.state === 'refused';
  const hasPicture = broadcast.video !== undefined && missing !== 'video' && !isOver;
  const isSuspended = useSettled(state.isSuspended, false) === true;
  useWakeLock(!isOver);
  const mute = broadcast.audio && missing !== 'audio' && !isOver && (
    <IconButton
      label={t('mute')}
      icon={isMuted ? <VolumeX /> : <Volume2 />}
      aria-pressed={isMuted}
      onClick={() => heard.setMuted(!isMuted)}
    />
  );
  const sound = mute && (
    <>
      {mute}
      <VolumeSlider heard={heard} />
    </>
  );
  const name = nameOf(pool, broadcast.userId);
  const title = isOver ? t('of', { name }) : broadcastInWords(pool, broadcast);
  const leave = t(broadcast.video ? 'leaveVideo' : 'leave');
  const picture = <Picture canvas={heard.canvas} label={t('picture')} />;
  return (
    <LivePanel
      title={title}
      facts={!isOver && factsOf(broadcast, state).join(' · ')}
      brief={
        !isOver && (
          <>
            {mute}
            <IconButton label={leave} icon={<CircleStop />} onClick={() => heard.close()} />
          </>
        )
      }
      controls={
        <>
          {sound}
          {hasPicture && <EnlargeButton onClick={() => setEnlarged(true)} />}
          <Button onClick={() => heard.close()}>{isOver ? t('close') : leave}</Button>
        </>
      }
    >
      {error && <Failure error={error} />}
      <StatusLine text={error ? '' : noteOf({ ...state, isSuspended }, announced !== undefined)} />
      {hasPicture && !isEnlarged && picture}
      {hasPicture && isEnlarged && (
        <Enlarged title={title} controls={sound} onClose={() => setEnlarged(false)}>
          {picture}
        </Enlarged>
      )}
    </LivePanel>
  );
}

function factsOf(
  { listeners, isRecorded }: BroadcastView,
  heard: ListeningState,
): readonly string[] {
  const { state, delayMs = 0, copies = 0 } = heard.status ?? {};
  const reception = [
    t('delay', { seconds: Math.round((delayMs + heard.playoutMs) / 100) / 10 }),
    qualityInWords(heard),
    ...(copies > 0 ? [t('passedOn', { count: copies })] : []),
  ];
  return [
    t('listeners', { count: Math.max(1, listeners) }),
    ...(state === 'playing' ? reception : []),
    ...(isRecorded ? [t('recorded')] : []),
  ];
}

function noteOf(heard: ListeningState, isAnnounced: boolean): string {
  const { status, waitedSeconds, missing, isSuspended } = heard;
  const state = status?.state ?? 'seeking';
  if (state === 'playing' && isSuspended) return t('suspended.listening');
  if (state === 'playing' && missing) return t(`missing.${missing}`);
  if (state === 'playing' && heard.isPaused) return silenceInWords('paused');
  if (state === 'playing') return heard.isSilent ? silenceInWords('sender') : '';
  // Listening has ended although the broadcast goes on, so another tab has taken over: a device listens in only one.
  if (state === 'ended' && isAnnounced) return t('state.elsewhere');
  const isLong = state === 'seeking' && waitedSeconds >= LONG_WAIT_SECONDS;
  return t(isLong ? 'state.noPlace' : `state.${state}`);
}

function StatusLine({ text }: { readonly text: string }) {
  return (
    <p role="status" className={text === '' ? 'visually-hidden' : 'small'}>
      {text}
    </p>
  );
}

/** The canvas belongs to the encoder or the player, so it keeps being painted without React rendering anything. */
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

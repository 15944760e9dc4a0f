// Plays the broadcast to which this page listens, by passing the engine's chunks to the speakers and a canvas.

import type {
  ActionError,
  BroadcastView,
  Id,
  ListenerStatus,
  ListeningSession,
  MediaChunk,
  Rockpool,
} from '@rockpool/client-core';
import { overrideSilentSwitch } from '../../platform/adapters/audio-session.ts';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { Loudness } from './loudness.ts';
import { picturePlayer } from './picture-player.ts';
import { PlayedMeter } from './played.ts';
import type { Player } from './players.ts';
import { PLAYOUT_MS, Playout } from './playout.ts';
import { runningContext } from './running-context.ts';
import { soundPlayer } from './sound-player.ts';
import { t } from './texts.ts';

export interface ListeningState {
  readonly status?: ListenerStatus;
  /** The time since the last chunk has arrived. */
  readonly waitedSeconds: number;
  readonly isMuted: boolean;
  /** The volume ranges from 0 to 1. */
  readonly volume: number;
  /** The percentage of each track that was played in the last few seconds. */
  readonly soundPercent: number;
  readonly picturePercent: number;
  /** True if audio arrives, but has been only silence so far. */
  readonly isSilent?: boolean;
  /** True if the broadcaster is connected but sends no media, for example because their streaming software hangs. */
  readonly isPaused?: boolean;
  /** The time from the arrival of a chunk until it is played. */
  readonly playoutMs: number;
  /** The browser has suspended the audio context. */
  readonly isSuspended?: boolean;
  /** The track that this browser cannot decode. */
  readonly missing?: MediaChunk['track'];
  readonly error?: ActionError;
}

const CANNOT_DECODE = pageError(t, 'cannotDecode');
/**
 * The engine reports every second. If no report comes for this long, the engine has moved to another tab, so `listen`
 * is called again.
 */
const ENGINE_SILENCE_MS = 4_000;
/** The broadcast counts as paused when the playout buffer has been empty for this long, although packets arrive. */
const PAUSE_MS = 1_000;
/** Opus is always decoded at this sample rate, whatever the rate of the original. */
const OPUS_RATE = 48_000;

/** A page listens to one broadcast at a time. */
export const listening = new Observable<Listening | undefined>(undefined);

/** Call this function immediately after a click, or the browser plays no sound. */
export function startListening(rockpool: Rockpool, poolId: Id, broadcast: BroadcastView): void {
  listening.get()?.close();
  const started = new Listening(rockpool, poolId, broadcast);
  listening.set(started);
  void started.start();
}

export class Listening {
  readonly state = new Observable<ListeningState>({
    waitedSeconds: 0,
    isMuted: false,
    volume: 1,
    soundPercent: 100,
    picturePercent: 100,
    playoutMs: PLAYOUT_MS,
  });
  readonly canvas = document.createElement('canvas');
  readonly poolId: Id;
  readonly broadcast: BroadcastView;
  readonly #rockpool: Rockpool;
  readonly #endSilentSwitchOverride = overrideSilentSwitch();
  readonly #context: AudioContext;
  readonly #volume: GainNode;
  readonly #playout: Playout;
  readonly #meter = new PlayedMeter();
  readonly #loudness = new Loudness();
  /** The first chunks wait here until `Playout` has measured when they are due. Undefined once playback has begun. */
  #buffered: MediaChunk[] | undefined = [];
  #lastDueMs = performance.now();
  #players: Partial<Record<MediaChunk['track'], Player | undefined>> = {};
  #session: ListeningSession | undefined;
  #attempt = 0;
  #wasRefused = false;
  #engineTimeout: ReturnType<typeof setTimeout> | undefined;
  #isStopped = false;

  constructor(rockpool: Rockpool, poolId: Id, broadcast: BroadcastView) {
    this.#rockpool = rockpool;
    this.poolId = poolId;
    this.broadcast = broadcast;
    const { audio, isFilm } = broadcast;
    this.#context = runningContext(audio?.codec === 'opus' ? OPUS_RATE : audio?.sampleRate);
    this.#playout = new Playout(isFilm);
    this.#volume = this.#context.createGain();
    this.#volume.connect(this.#context.destination);
  }

  async start(): Promise<void> {
    const [tracks, timing] = [this.broadcast, { playout: this.#playout, meter: this.#meter }];
    const audio =
      tracks.audio && (await soundPlayer(tracks.audio, this.#volume, timing, this.#loudness));
    const video = tracks.video && (await picturePlayer(tracks.video, this.canvas, timing));
    this.#players = { audio, video };
    if (!audio && !video) return this.#stop({ error: CANNOT_DECODE });
    if (tracks.audio && !audio) this.state.change({ missing: 'audio' });
    if (tracks.video && !video) this.state.change({ missing: 'video' });
    await this.#listen();
  }

  setMuted(isMuted: boolean): void {
    // The slider's position is squared, so that equal steps of the slider sound like equal steps in loudness.
    this.#volume.gain.value = isMuted ? 0 : this.state.get().volume ** 2;
    this.state.change({ isMuted });
  }

  setVolume(volume: number): void {
    this.state.change({ volume });
    this.setMuted(false);
  }

  close(): void {
    this.#stop({});
    if (listening.get() === this) listening.set(undefined);
  }

  async #listen(): Promise<void> {
    if (this.#isStopped) return;
    const attempt = ++this.#attempt;
    const isCurrent = () => attempt === this.#attempt && !this.#isStopped;
    this.#resetEngineTimeout();
    const result = await this.#rockpool.listen(this.poolId, this.broadcast.id, {
      onChunks: (chunks) => isCurrent() && this.#onChunks(chunks),
      onStatus: (status) => isCurrent() && this.#onStatus(status),
    });
    if (result.ok) this.#session = result.value;
    if (this.#isStopped) this.#endSession();
    // A failed first attempt is final. A later attempt may reach an engine that has just moved to another tab and does
    // not know the broadcast yet, so it must fail twice in a row.
    else if (!result.ok && (attempt === 1 || this.#wasRefused)) this.#stop({ error: result.error });
    this.#wasRefused = !result.ok;
  }

  #resetEngineTimeout(): void {
    clearTimeout(this.#engineTimeout);
    this.#engineTimeout = setTimeout(() => void this.#listen(), ENGINE_SILENCE_MS);
  }

  #onChunks(chunks: readonly MediaChunk[]): void {
    const [playout, nowMs] = [this.#playout, performance.now()];
    if (playout.isSettled(nowMs)) this.#playBuffered();
    for (const chunk of chunks) {
      playout.onArrived(chunk.timestampUs, nowMs, chunk.track === 'audio');
      this.#lastDueMs = nowMs + playout.waitMs;
      if (this.#buffered) this.#buffered.push(chunk);
      else this.#players[chunk.track]?.add(chunk);
    }
  }

  /** Overdue video chunks are kept, because later frames depend on them. Overdue audio is dropped. */
  #playBuffered(): void {
    for (const chunk of this.#buffered ?? []) {
      const isOld = this.#playout.dueMs(chunk.timestampUs) < performance.now() + PLAYOUT_MS / 4;
      if (chunk.track === 'video' || !isOld) this.#players[chunk.track]?.add(chunk);
    }
    this.#buffered = undefined;
  }

  #onStatus(status: ListenerStatus): void {
    if (status.state === 'ended' || status.state === 'refused') {
      this.#playBuffered();
      // Stopping is delayed, because the end of the broadcast is still in the playout buffer.
      clearTimeout(this.#engineTimeout);
      this.#engineTimeout = setTimeout(
        () => this.#stop({ status }),
        this.#lastDueMs - performance.now(),
      );
      return;
    }
    const isPlaying = status.state === 'playing';
    this.#resetEngineTimeout();
    this.#playout.expect(status.roundTripMs ?? 0);
    if (this.#playout.isSettled(performance.now())) this.#playBuffered();
    // Only a broadcast with audio can count as paused. Without audio, long gaps between chunks are normal, as between
    // two slides.
    const isDry = this.broadcast.audio && performance.now() > this.#lastDueMs + PAUSE_MS;
    const isPaused = isPlaying && this.state.get().status?.state === 'playing' && isDry === true;
    if (isPaused) this.#meter.onPause();
    this.state.change({
      ...{ status, isPaused, playoutMs: this.#playout.waitMs, isSilent: this.#loudness.isDead },
      ...(isPlaying && this.#reportPlayed(status)),
      waitedSeconds: isPlaying ? 0 : this.state.get().waitedSeconds + 1,
      isSuspended: this.#players.audio !== undefined && this.#context.state !== 'running',
    });
  }

  /** A track that this browser cannot decode counts as not played at all. */
  #reportPlayed({ thinnedPercent = 0 }: ListenerStatus) {
    const { soundPercent, picturePercent } = this.#meter.read(performance.now());
    const hasPictures = this.state.get().missing !== 'video';
    const played = {
      soundPercent: this.broadcast.audio ? soundPercent : 100,
      picturePercent: hasPictures ? Math.min(picturePercent, 100 - thinnedPercent) : 0,
    };
    Promise.resolve(this.#session?.report?.(played)).catch(
      logged('The engine did not hear what was played.'),
    );
    return played;
  }

  #stop(last: Partial<ListeningState>): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    clearTimeout(this.#engineTimeout);
    this.#endSession();
    for (const player of Object.values(this.#players)) player?.close();
    void this.#context.close();
    this.#endSilentSwitchOverride();
    this.state.change(last);
  }

  /** `stop` rejects if the engine's tab has been closed, which is only logged. */
  #endSession(): void {
    Promise.resolve(this.#session?.stop()).catch(
      logged('The engine did not hear that listening has ended.'),
    );
  }
}

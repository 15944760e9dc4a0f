// The broadcast to which this page listens: from the engine to the speakers and a canvas.

import type {
  ActionError,
  BroadcastView,
  Id,
  ListenerStatus,
  MediaChunk,
  Rockpool,
} from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import { Held } from '../../ui/held.ts';
import { ownError } from '../../ui/own-error.ts';
import { type Player, picturePlayer, soundPlayer } from './players.ts';
import { PLAYOUT_MS, Playout } from './playout.ts';
import { runningContext } from './running-context.ts';
import { t } from './texts.ts';

export interface ListeningState {
  readonly status?: ListenerStatus;
  /** The time since the last chunk has arrived. */
  readonly waitedSeconds: number;
  readonly isMuted: boolean;
  /** The time from the arrival of a chunk until it is played. */
  readonly playoutMs: number;
  /** The browser has suspended the audio context. */
  readonly isSuspended?: boolean;
  /** The track that this browser cannot decode. */
  readonly missing?: MediaChunk['track'];
  readonly error?: ActionError;
}

const CANNOT_DECODE = ownError(t, 'cannotDecode');
/** The engine reports every second. A silence of this length means that it has moved to another tab, so it is asked again. */
const ENGINE_SILENCE_MS = 4_000;

/** A page listens to one broadcast at a time. */
export const listening = new Held<Listening | undefined>(undefined);

/** Call it at once after a click, or the browser plays no sound. */
export function startListening(rockpool: Rockpool, poolId: Id, broadcast: BroadcastView): void {
  listening.get()?.close();
  const started = new Listening(rockpool, poolId, broadcast);
  listening.set(started);
  void started.start();
}

export class Listening {
  readonly state = new Held<ListeningState>({
    waitedSeconds: 0,
    isMuted: false,
    playoutMs: PLAYOUT_MS,
  });
  readonly canvas = document.createElement('canvas');
  readonly poolId: Id;
  readonly broadcast: BroadcastView;
  readonly #rockpool: Rockpool;
  readonly #context = runningContext();
  readonly #volume = this.#context.createGain();
  readonly #playout = new Playout();
  #players: Partial<Record<MediaChunk['track'], Player | undefined>> = {};
  #session: { stop(): void } | undefined;
  #attempt = 0;
  #wasRefused = false;
  #watch: ReturnType<typeof setTimeout> | undefined;
  #isStopped = false;

  constructor(rockpool: Rockpool, poolId: Id, broadcast: BroadcastView) {
    this.#rockpool = rockpool;
    this.poolId = poolId;
    this.broadcast = broadcast;
    this.#volume.connect(this.#context.destination);
  }

  async start(): Promise<void> {
    const tracks = this.broadcast;
    const audio = tracks.audio && (await soundPlayer(tracks.audio, this.#volume, this.#playout));
    const video = tracks.video && (await picturePlayer(tracks.video, this.canvas, this.#playout));
    this.#players = { audio, video };
    if (!audio && !video) return this.#stop({ error: CANNOT_DECODE });
    if (tracks.audio && !audio) this.state.change({ missing: 'audio' });
    if (tracks.video && !video) this.state.change({ missing: 'video' });
    await this.#listen();
  }

  setMuted(isMuted: boolean): void {
    this.#volume.gain.value = isMuted ? 0 : 1;
    this.state.change({ isMuted });
  }

  close(): void {
    this.#stop({});
    if (listening.get() === this) listening.set(undefined);
  }

  async #listen(): Promise<void> {
    if (this.#isStopped) return;
    const attempt = ++this.#attempt;
    const isCurrent = () => attempt === this.#attempt && !this.#isStopped;
    this.#watchEngine();
    const result = await this.#rockpool.listen(this.poolId, this.broadcast.id, {
      onChunks: (chunks) => isCurrent() && this.#onChunks(chunks),
      onStatus: (status) => isCurrent() && this.#onStatus(status),
    });
    if (result.ok) this.#session = result.value;
    if (this.#isStopped) this.#endSession();
    // An engine that has just started has not heard of the broadcast yet, so one refusal is not final then.
    else if (!result.ok && (attempt === 1 || this.#wasRefused)) this.#stop({ error: result.error });
    this.#wasRefused = !result.ok;
  }

  #watchEngine(): void {
    clearTimeout(this.#watch);
    this.#watch = setTimeout(() => void this.#listen(), ENGINE_SILENCE_MS);
  }

  #onChunks(chunks: readonly MediaChunk[]): void {
    for (const { timestampUs, track } of chunks)
      this.#playout.onArrived(timestampUs, performance.now(), track === 'audio');
    for (const chunk of chunks) this.#players[chunk.track]?.add(chunk);
  }

  #onStatus(status: ListenerStatus): void {
    const waitedSeconds = status.state === 'playing' ? 0 : this.state.get().waitedSeconds + 1;
    if (status.state === 'ended' || status.state === 'refused') this.#stop({ status });
    else {
      this.#watchEngine();
      const isSuspended = this.#players.audio !== undefined && this.#context.state !== 'running';
      this.state.change({ status, waitedSeconds, isSuspended, playoutMs: this.#playout.waitMs });
    }
  }

  #stop(last: Partial<ListeningState>): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    clearTimeout(this.#watch);
    this.#endSession();
    for (const player of Object.values(this.#players)) player?.close();
    void this.#context.close();
    this.state.change(last);
  }

  /** The call rejects if the engine was in a tab that is closed. */
  #endSession(): void {
    Promise.resolve(this.#session?.stop()).catch(
      logged('The engine did not hear that listening has ended.'),
    );
  }
}

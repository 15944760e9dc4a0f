// Plays audio files, one at a time. The list of messages unmounts rows that scroll away, so a track can outlive its
// card.

import type { FileEntry, Id, Rockpool } from '@rockpool/client-core';
import { readWhole } from '../../../platform/adapters/file-source.ts';
import { Observable } from '../../../ui/observable.ts';

/** The size is limited because a file is played from memory. */
const PLAYED_BYTES_MAX = 100_000_000;
/** If a message states no duration, a file up to this size is loaded as soon as its card appears, to measure it. */
const PRELOADED_BYTES_MAX = 5_000_000;
const SEEK_PAST_END_SECONDS = 1e9;
const SPEEDS = [1, 1.5, 2];

export interface TrackState {
  readonly isPlaying: boolean;
  readonly seconds: number;
  readonly speed: number;
  readonly durationSeconds?: number;
  readonly isBroken?: true;
}

export const lastPlayed = new Observable<Track | undefined>(undefined);

export function isPlayable({ mediaType, size }: FileEntry): boolean {
  // Playlists are refused, because they would make the browser fetch other URLs.
  const isAudio = mediaType.startsWith('audio/') && !/mpegurl|scpls/i.test(mediaType);
  return isAudio && size > 0 && size <= PLAYED_BYTES_MAX;
}

export function trackOf(rockpool: Rockpool, poolId: Id, entry: FileEntry): Track {
  const last = lastPlayed.get();
  return last?.entry.id === entry.id ? last : new Track(rockpool, poolId, entry);
}

export function stopPlaying(): void {
  const track = lastPlayed.get();
  lastPlayed.set(undefined);
  track?.pause();
}

export class Track {
  readonly poolId: Id;
  readonly entry: FileEntry;
  readonly #read: () => Promise<Blob>;
  readonly #isPreloaded: boolean;
  readonly #listeners = new Set<() => void>();
  #state: TrackState;
  #audio: HTMLAudioElement | undefined;

  constructor(rockpool: Rockpool, poolId: Id, entry: FileEntry) {
    this.poolId = poolId;
    this.entry = entry;
    const durationMs = entry.preview?.durationMs;
    const known = durationMs !== undefined && { durationSeconds: durationMs / 1000 };
    this.#state = { isPlaying: false, seconds: 0, speed: 1, ...known };
    this.#isPreloaded = !known && entry.size <= PRELOADED_BYTES_MAX;
    this.#read = () => readWhole(rockpool, poolId, entry);
  }

  readonly state = (): TrackState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    if (this.#isPreloaded) this.#open();
    return () => {
      this.#listeners.delete(listener);
      this.#closeIfUnused();
    };
  };

  play(): void {
    if (lastPlayed.get() !== this) stopPlaying();
    lastPlayed.set(this);
    this.#change({ isPlaying: true });
    this.#open();
    this.#resume();
  }

  pause(): void {
    this.#audio?.pause();
    this.#change({ isPlaying: false });
    this.#closeIfUnused();
  }

  seek(seconds: number): void {
    if (this.#audio !== undefined) this.#audio.currentTime = seconds;
    this.#change({ seconds });
  }

  changeSpeed(): void {
    const speed = SPEEDS[SPEEDS.indexOf(this.#state.speed) + 1] ?? 1;
    if (this.#audio !== undefined) this.#audio.playbackRate = speed;
    this.#change({ speed });
  }

  #open(): void {
    if (this.#audio !== undefined) return;
    const audio = new Audio();
    this.#audio = audio;
    const fail = () => this.#audio === audio && this.#change({ isBroken: true, isPlaying: false });
    audio.onerror = fail;
    audio.ondurationchange = () => {
      // Files from MediaRecorder may state no duration. Seeking beyond the end makes the browser find the duration.
      if (audio.duration === Number.POSITIVE_INFINITY) audio.currentTime = SEEK_PAST_END_SECONDS;
      else if (audio.ontimeupdate === null) this.#onReady(audio);
      else if (Number.isFinite(audio.duration)) this.#change({ durationSeconds: audio.duration });
    };
    this.#read().then((blob) => {
      if (this.#audio === audio) audio.src = URL.createObjectURL(blob);
    }, fail);
  }

  #onReady(audio: HTMLAudioElement): void {
    audio.currentTime = this.#state.seconds;
    audio.playbackRate = this.#state.speed;
    audio.ontimeupdate = () => this.#change({ seconds: audio.currentTime });
    // Media keys and the system's lock screen can also play and pause the element.
    audio.onplay = () => !audio.paused && this.play();
    audio.onpause = () => this.#change({ isPlaying: !audio.paused });
    audio.onended = () => this.seek(0);
    this.#change({ durationSeconds: audio.duration });
    this.#resume();
  }

  #resume(): void {
    if (!this.#state.isPlaying || !this.#audio?.ontimeupdate) return;
    this.#audio.play().catch(() => this.#change({ isPlaying: false }));
  }

  #closeIfUnused(): void {
    const audio = this.#audio;
    if (audio === undefined || lastPlayed.get() === this || this.#listeners.size > 0) return;
    this.#audio = undefined;
    URL.revokeObjectURL(audio.src);
    audio.removeAttribute('src');
    audio.load();
  }

  #change(changes: Partial<TrackState>): void {
    this.#state = { ...this.#state, ...changes };
    for (const listener of this.#listeners) listener();
  }
}

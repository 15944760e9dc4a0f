// Decides when each chunk of a file or stream is sent, and with which timestamp. This module reads no clock, so callers
// pass the time.

import { BROADCAST_CHUNK_BYTES_MAX } from '@rockpool/protocol/limits';
import type { MediaChunk } from './api.ts';

/**
 * The broadcast's timestamps begin at this value rather than 0, because a track may begin a little before the first
 * chunk that is read.
 */
const START_US = 1_000_000;
/** If a chunk is late by more than this, the source or this computer is assumed to have paused, or the stream to have a cut. */
const JUMP_MS = 5_000;

export interface Paced {
  readonly waitMs: number;
  /** The chunk is undefined for a video frame that is too large to send, or that depends on a frame that was not sent. */
  readonly chunk: MediaChunk | undefined;
}

export class Pace {
  /** The number of video frames that were too large to send. */
  tooLarge = 0;
  /** The longest time so far between two key frames. A new listener may have to wait this long for a picture. */
  keyGapMs = 0;
  readonly #aheadMaxUs: number;
  #startMs: number | undefined;
  /** This offset is added to the input's timestamps. Both tracks share the offset, so that they stay in sync. */
  #shiftUs = 0;
  #formerShiftUs = 0;
  #needsKey = true;
  #keyUs: number | undefined;

  /** If `hasCuts` is false, a long gap in a track counts as real, as between two slides, and playback waits for it. */
  constructor(hasCuts: boolean) {
    this.#aheadMaxUs = hasCuts ? JUMP_MS * 1000 : Number.POSITIVE_INFINITY;
  }

  next(chunk: MediaChunk, nowMs: number): Paced {
    if (this.#startMs === undefined) {
      this.#startMs = nowMs;
      this.#shiftUs = START_US - chunk.timestampUs;
      this.#formerShiftUs = this.#shiftUs;
    }
    const presentUs = START_US + Math.round((nowMs - this.#startMs) * 1000);
    const fits = (shift: number) => {
      const aheadUs = chunk.timestampUs + shift - presentUs;
      return aheadUs >= -JUMP_MS * 1000 && aheadUs <= this.#aheadMaxUs;
    };
    // The previous offset is tried too, because after one track has reached a cut, the other track still has chunks
    // from before the cut.
    let shiftUs = [this.#shiftUs, this.#formerShiftUs].find(fits);
    if (shiftUs === undefined) {
      shiftUs = presentUs - chunk.timestampUs;
      [this.#formerShiftUs, this.#shiftUs] = [this.#shiftUs, shiftUs];
      // The gap across a pause is not measured, because it says nothing about how often the encoder makes key frames.
      this.#keyUs = undefined;
    }
    const shifted = { ...chunk, timestampUs: Math.max(0, chunk.timestampUs + shiftUs) };
    const waitMs = Math.max(0, shifted.timestampUs - presentUs) / 1000;
    return {
      waitMs,
      chunk: chunk.track === 'audio' || this.#isSent(shifted) ? shifted : undefined,
    };
  }

  #isSent({ isKey, data, timestampUs }: MediaChunk): boolean {
    if (isKey) {
      this.keyGapMs = Math.max(this.keyGapMs, (timestampUs - (this.#keyUs ?? timestampUs)) / 1000);
      this.#keyUs = timestampUs;
      this.#needsKey = false;
    }
    if (data.length > BROADCAST_CHUNK_BYTES_MAX) {
      this.tooLarge += 1;
      this.#needsKey = true;
    }
    return !this.#needsKey;
  }
}

// What the players of a broadcast's sound and picture have in common.

import type { MediaChunk } from '@rockpool/client-core';
import type { PlayedMeter } from './played.ts';
import type { Playout } from './playout.ts';

export interface Player {
  add(chunk: MediaChunk): void;
  close(): void;
}

export interface Timing {
  readonly playout: Playout;
  readonly meter: PlayedMeter;
}

/** A browser without WebCodecs throws, and so does one that is given a nonsensical configuration. */
export async function isSupported(ask: () => Promise<{ supported?: boolean }>): Promise<boolean> {
  try {
    return (await ask()).supported === true;
  } catch {
    return false;
  }
}

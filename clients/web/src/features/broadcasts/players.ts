// The types and helpers that a broadcast's audio and video players share.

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

/**
 * The support check throws in a browser without WebCodecs, and also for a nonsensical configuration. Both cases count
 * as unsupported.
 */
export async function isSupported(ask: () => Promise<{ supported?: boolean }>): Promise<boolean> {
  try {
    return (await ask()).supported === true;
  } catch {
    return false;
  }
}

// Implements the engine's clock and source of random bytes in a browser.

import type { Clock, Random } from '@rockpool/client-core';

/** The longest delay that setTimeout accepts without an overflow. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export const browserClock: Clock = {
  nowMs: () => Date.now(),
  after(delayMs, run) {
    const timer = setTimeout(run, Math.min(delayMs, TIMEOUT_MAX_MS));
    return () => clearTimeout(timer);
  },
};

export const browserRandom: Random = {
  bytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
};

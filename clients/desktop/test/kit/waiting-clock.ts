import type { Clock } from '@rockpool/client-core';
import { systemClock } from '../../src/platform/adapters/clock.ts';

/**
 * Its time passes only while somebody waits for one of its timers. So it tells how long its user has asked to wait, however
 * slow the machine is, and can run beside real disks and sockets.
 */
export function waitingClock(): Clock {
  let nowMs = Date.now();
  return {
    nowMs: () => nowMs,
    after(delayMs, run) {
      const dueMs = nowMs + delayMs;
      return systemClock.after(delayMs, () => {
        nowMs = Math.max(nowMs, dueMs);
        run();
      });
    },
  };
}

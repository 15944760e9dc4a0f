// Recognises errors caused by a shortage of disk space, open files or memory. The data is intact, and a later attempt
// can succeed.

import { setTimeout as sleep } from 'node:timers/promises';
import { isSystemError } from './system-error.ts';

const SHORTAGES = [
  {
    detail: 'the disk is full',
    codes: ['ENOSPC', 'EDQUOT'],
    words: /No space left on device|Disk quota exceeded|not enough space on the disk/,
  },
  {
    detail: 'too many files are open',
    codes: ['EMFILE', 'ENFILE'],
    words: /Too many open files/,
  },
  {
    detail: 'the machine is out of memory',
    codes: ['ENOMEM', 'EAGAIN'],
    words: /Cannot allocate memory|Resource temporarily unavailable/,
  },
] as const;
const PAUSE_MS = 250;
const TRIES_MAX = 120;

/** Describes the shortage; undefined if the error has another cause. */
export function shortageOf(error: unknown): string | undefined {
  return SHORTAGES.find((shortage) => isSystemError(error, shortage))?.detail;
}

/** Repeats a read that fails because of a shortage for up to half a minute, then rejects with the last error. */
export async function retryDuringShortage<T>(read: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await read();
    } catch (error) {
      if (shortageOf(error) === undefined || tries === TRIES_MAX) throw error;
    }
    await sleep(PAUSE_MS);
  }
}

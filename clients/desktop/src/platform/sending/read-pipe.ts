// Reads standard input and pipes in slices.

import { constants, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Bytes } from '@rockpool/protocol';
import { waitForSignals } from './end-of-input.ts';

/** Opens the pipe as a socket, because a file read would block a thread, and so keep the process from exiting. */
export function openPipe(location: string | Buffer): Socket {
  const fd = openSync(location, constants.O_RDONLY | constants.O_NONBLOCK);
  return new Socket({ fd, readable: true, writable: false });
}

/** Returns a function that reads the next bytes. That function returns fewer than `length` bytes only at the end of the input. */
export function slicesOf(
  input: AsyncIterable<Uint8Array>,
  { isPipe = true } = {},
): (length: number) => Promise<Bytes> {
  const chunks = input[Symbol.asyncIterator]();
  let rest: Uint8Array = new Uint8Array(0);
  return async (length) => {
    const slice = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      if (rest.length === 0) {
        const next = await chunks.next();
        if (next.done) {
          if (isPipe) await waitForSignals();
          break;
        }
        rest = next.value;
      }
      const part = rest.subarray(0, length - filled);
      slice.set(part, filled);
      filled += part.length;
      rest = rest.subarray(part.length);
    }
    return slice.subarray(0, filled);
  };
}

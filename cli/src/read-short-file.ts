// Reads a whole file that the user names, up to a size limit.

import { closeSync, openSync, readSync } from 'node:fs';
import { decodeText, UNDECODABLE } from '@rockpool/protocol/decode-text';

export class FileTooLongError extends Error {
  constructor(path: string, bytesMax: number) {
    super(`${path} has more than ${bytesMax} bytes`);
    this.name = 'FileTooLongError';
  }
}

export class UndecodableFileError extends Error {
  constructor(path: string) {
    super(`${path} ${UNDECODABLE}`);
    this.name = 'UndecodableFileError';
  }
}

/**
 * Returns the text. Throws the error of the file system, UndecodableFileError, or FileTooLongError, also for devices and pipes
 * without an end.
 */
export function readShortFile(path: string, bytesMax: number): string {
  const bytes = Buffer.alloc(bytesMax + 1);
  const file = openSync(path, 'r');
  try {
    let length = 0;
    for (;;) {
      const read = readSync(file, bytes, length, bytes.length - length, null);
      if (read === 0) {
        const text = decodeText(bytes.subarray(0, length));
        if (text === undefined) throw new UndecodableFileError(path);
        return text;
      }
      length += read;
      if (length > bytesMax) throw new FileTooLongError(path, bytesMax);
    }
  } finally {
    closeSync(file);
  }
}

// Writes a log file of limited size, so that logs cannot fill the disk. A full file is renamed to .old, which replaces
// the previous .old file.

import { appendFile, closeSync, existsSync, fstatSync, openSync } from 'node:fs';
import { Writable } from 'node:stream';
import { renameSync } from '@rockpool/system/files';

const FILE_BYTES_MAX = 10_000_000;
/** This suffix is added to the name of the previous log file. */
export const PREVIOUS_LOG_SUFFIX = '.old';

export class BoundedLog extends Writable {
  readonly #path: string;
  readonly #bytesMax: number;
  #file: number;
  #bytes: number;

  constructor(path: string, bytesMax = FILE_BYTES_MAX) {
    super();
    this.#path = path;
    this.#bytesMax = bytesMax;
    this.#file = openSync(path, 'a', 0o600);
    this.#bytes = fstatSync(this.#file).size;
  }

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error) => void): void {
    if (this.#bytes > 0 && this.#bytes + chunk.length > this.#bytesMax) this.#rotate();
    this.#bytes += chunk.length;
    // Write errors are ignored: on a full disk lines are lost, but the nodes keep running.
    appendFile(this.#file, chunk, () => done());
  }

  override _final(done: (error?: Error) => void): void {
    closeSync(this.#file);
    done();
  }

  #rotate(): void {
    this.#bytes = 0;
    try {
      if (existsSync(this.#path)) renameSync(this.#path, `${this.#path}${PREVIOUS_LOG_SUFFIX}`);
      const next = openSync(this.#path, 'a', 0o600);
      closeSync(this.#file);
      this.#file = next;
    } catch {
      // No new file can be created, for example because the directory was deleted. The log keeps the open file, and
      // tries again when that file is full.
    }
  }
}

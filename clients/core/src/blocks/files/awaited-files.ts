// Tracks the files that are wanted but incomplete, and how many bytes they lack.

import type { FileState } from './file-state.ts';

export class AwaitedFiles {
  readonly #missing = new Map<FileState, number>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  has(fileState: FileState): boolean {
    return this.#missing.has(fileState);
  }

  all(): Iterable<FileState> {
    return this.#missing.keys();
  }

  /** Recomputes the file's missing bytes. Must also be called after each new block. */
  update(fileState: FileState): void {
    const { file } = fileState;
    this.#bytes -= this.#missing.get(fileState) ?? 0;
    this.#missing.delete(fileState);
    if (!file.wanted || file.complete) return;
    const missing = file.size - file.bytesHeld;
    this.#missing.set(fileState, missing);
    this.#bytes += missing;
  }
}

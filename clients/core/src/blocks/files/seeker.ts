// Asks one device which blocks of the pool's files it has. Files are asked for one page at a time, and the next page
// only when few downloads remain, which bounds memory and traffic in pools of any size.

import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { FILES_SOUGHT_MAX, SEEK_PAUSE_MS } from '../limits.ts';
import { audiencesOf } from './audience.ts';
import type { FileState } from './file-state.ts';
import type { KnownCopies } from './known-copies.ts';

export class FileSeeker {
  readonly #clock: Clock;
  readonly #peer: Peer;
  readonly #hasEnoughDownloads: () => boolean;
  readonly #copies: KnownCopies;
  /** These files have been asked for on this connection. */
  readonly #asked = new WeakSet<FileState>();
  /** Incomplete files are asked for first, because for complete files only the number of copies matters. */
  readonly #missing: FileState[] = [];
  readonly #complete: FileState[] = [];
  #pausing = false;

  /** `hasEnoughDownloads` tells whether the peer is already a source for enough downloads. */
  constructor(clock: Clock, peer: Peer, hasEnoughDownloads: () => boolean, copies: KnownCopies) {
    this.#copies = copies;
    this.#clock = clock;
    this.#peer = peer;
    this.#hasEnoughDownloads = hasEnoughDownloads;
  }

  /** Adds files, which are asked for before those added earlier. */
  add(files: readonly FileState[]): void {
    for (const fileState of files.toReversed()) {
      (fileState.file.complete ? this.#complete : this.#missing).push(fileState);
    }
    if (!this.#pausing) this.#sendPage();
  }

  #sendPage(): void {
    if (this.#missing.length + this.#complete.length === 0) return;
    const files = this.#hasEnoughDownloads() ? [] : this.#takePage();
    const roots = files.map(({ root }) => root);
    // [FILE-20] `all` asks for an answer even about files that the peer lacks, because the peer may have deleted its
    // copy since the last connection.
    const all = files.some(({ id }) => this.#copies.has(id, this.#peer.device));
    if (roots.length > 0 && !this.#peer.send({ type: 'seek', roots, ...(all && { all: 1 }) }))
      return;
    this.#pausing = true;
    this.#clock.after(SEEK_PAUSE_MS, () => {
      this.#pausing = false;
      this.#sendPage();
    });
  }

  #takePage() {
    const files: FileState['file'][] = [];
    while (files.length < FILES_SOUGHT_MAX) {
      const next = this.#missing.pop() ?? this.#complete.pop();
      if (next === undefined) break;
      const { file, completeOn, pools } = next;
      // A complete file is skipped if the peer was asked before and has it too. [FILE-5] The exception is a file from
      // another pool that is not served in this pool yet: for that, a peer must first announce the file here.
      const isKnown = file.complete && completeOn.has(this.#peer.device) && this.#asked.has(next);
      this.#asked.add(next);
      const isUnproven = audiencesOf(this.#peer).some(
        (it) => pools.has(it) && !file.servedPools.has(it),
      );
      if (!isKnown || isUnproven) files.push(file);
    }
    return files;
  }
}

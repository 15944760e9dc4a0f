// What the parts of a running folder share.

import type { Bytes } from '@rockpool/protocol';
import type { FolderContent } from '@rockpool/protocol/live';
import type { Bin } from './bin.ts';
import type { Held, Ledger } from './ledger.ts';
import type { Timing } from './limits.ts';
import type { Tree } from './tree.ts';

/** What is at a path now. A deletion has no `disk`. */
export interface Finding {
  readonly path: string;
  readonly found: FolderContent;
  readonly disk?: Pick<Held, 'stamp' | 'hasExecuteBit' | 'hashes'>;
}

/** A connected device that has joined the folder. */
export interface Source {
  /** Empty if the device lacks the part, undefined if it sends more than `bytesMax` or nothing. The caller must check the hash. */
  get(hash: string, part: number, bytesMax: number): Promise<Bytes | undefined>;
}

export interface FolderParts {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly bin: Bin;
  readonly timing: Timing;
  readonly stop: AbortSignal;
  /** A download that gets no answer from the first one moves it to the end. */
  readonly sources: Set<Source>;
  mayWrite(): boolean;
  /** Stores what was found, and tells the other devices what is new. */
  record(findings: readonly Finding[]): Promise<void>;
  /** Has the path scanned. */
  suspect(path: string): void;
  /** Asks for another turn of work. */
  wake(delayMs?: number): void;
  /** Stops the folder after an unexpected error. */
  fail(error: unknown): void;
}

// What the parts of a running folder share.

import type { ProgramTopicHost } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import type { FolderChange, FolderContent } from '@rockpool/protocol/live';
import type { Bin, BinClock } from './bin.ts';
import type { FolderSettings } from './folder-settings.ts';
import type { Held, Ledger } from './ledger.ts';
import type { Timing } from './limits.ts';
import type { Tree } from './tree.ts';

/** What is at a path now. A deletion has no `disk`. */
export interface Finding {
  readonly path: string;
  readonly found: FolderContent;
  readonly disk?: Pick<Held, 'stamp' | 'hasExecuteBit' | 'hashes' | 'birth'>;
}

/** A connected device that has joined the folder. */
export interface Source {
  /** Empty if the device lacks the part, undefined if it sends more than `bytesMax` or nothing. The caller must check the hash. */
  get(hash: string, part: number, bytesMax: number): Promise<Bytes | undefined>;
  /** Whether this device has all batches that the other one has named. */
  readonly hasCaughtUp: boolean;
  /** Fetches the replaced batches that the other one has. Never resolves if it does not answer. */
  recall(): Promise<void>;
}

type Named = { readonly settings: FolderSettings };

/** What a folder needs from its pool. */
export interface FolderPool {
  readonly host: Pick<ProgramTopicHost, 'self' | 'describe' | 'serverMs' | 'isClockRight'>;
  mayWrite(folder: Named): boolean;
  /** Returns the signed batch. */
  sign(folder: Named, changes: Bytes): Promise<Bytes>;
  /** The folder has new batches or files. */
  onStored(folder: Named): void;
  /** A turn has ended, so the folder's state may be another one. */
  onTurnEnded(folder: Named): void;
}

export interface FolderParts {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly bin: Bin;
  readonly timing: Timing;
  /** The servers' time, as far as it is known. */
  readonly clock: BinClock;
  readonly stop: AbortSignal;
  /** A download that gets no answer from the first one moves it to the end. */
  readonly sources: Set<Source>;
  settings(): FolderSettings;
  change(settings: Partial<FolderSettings>): Promise<void>;
  /** Throws a Problem while the folder has none. */
  pool(): FolderPool;
  mayWrite(): boolean;
  /** [FOLD-9] Throws a Problem unless the directory is the one that the store knows. */
  requireDirectory(): void;
  /** Stores what was found, and tells the other devices what is new. */
  record(findings: readonly Finding[]): Promise<void>;
  /** Signs changes, and puts them into the ledger together with what `alongside` changes there. */
  publish(changes: readonly FolderChange[], alongside?: () => void): Promise<void>;
  save(): Promise<void>;
  /** Asks for a scan of this path. */
  suspect(path: string): void;
  /** Asks for another turn of work. */
  wake(delayMs?: number): void;
  /** Stops the folder after an unexpected error. */
  fail(error: unknown): void;
}

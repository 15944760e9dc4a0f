// Defines the state and functions that the components of a running shared folder share.

import type { ProgramTopicDeps } from '@rockpool/client-core';
import type { FolderBackup } from '@rockpool/client-core/folders';
import type { Bytes } from '@rockpool/protocol';
import type { FolderChange, FolderContent } from '@rockpool/protocol/live';
import type { Bin, BinClock } from './bin.ts';
import type { FolderSettings } from './folder-settings.ts';
import type { Gitignores } from './gitignores.ts';
import type { Ledger } from './ledger.ts';
import type { Held } from './ledger-maps.ts';
import type { Timing } from './limits.ts';
import type { Spares } from './spares.ts';
import type { Tree } from './tree.ts';

/** Describes what a scan has found at a path. A deletion has no `disk`. */
export interface Finding {
  readonly path: string;
  readonly found: FolderContent;
  readonly disk?: Pick<Held, 'stamp' | 'hasExecuteBit' | 'hashes' | 'birth'>;
}

/** Represents a connected device that has joined the folder. */
export interface Source {
  /**
   * Requests one chunk. Resolves to empty bytes if the device lacks the chunk, and to undefined if the device sends
   * more than `bytesMax` or nothing. The caller must check the hash.
   */
  get(hash: string, part: number, bytesMax: number): Promise<Bytes | undefined>;
  /** True if this device has all batches that the other device has listed. */
  readonly hasCaughtUp: boolean;
  /** Fetches the other device's replaced batches. Never resolves if the other device does not answer. */
  recall(): Promise<void>;
}

type Named = { readonly settings: FolderSettings };

/** Describes what a folder needs from its pool. */
export interface FolderPool {
  readonly deps: Pick<
    ProgramTopicDeps,
    'self' | 'describe' | 'knownDevice' | 'serverMs' | 'isClockRight'
  >;
  mayWrite(folder: Named): boolean;
  /** Returns the signed batch. */
  sign(folder: Named, changes: Bytes): Promise<Bytes>;
  /** Called when the folder has stored new batches or files. */
  onStored(folder: Named): void;
  /** Called after each pass of the folder's work loop, because the folder's state may have changed. */
  onTurnEnded(folder: Named): void;
}

export interface FolderContext {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly bin: Bin;
  readonly spares: Spares;
  readonly timing: Timing;
  /** This clock gives the servers' time, as far as that time is known. */
  readonly clock: BinClock;
  readonly stop: AbortSignal;
  /**
   * The set has the connected devices, in the order in which downloads ask them. A device that fails to deliver moves
   * to the end.
   */
  readonly sources: Set<Source>;
  /**
   * The set has the bundles that are downloaded but not confirmed yet. A file download looks for content in these
   * bundles first.
   */
  readonly bundles: Set<Pick<Source, 'get'>>;
  /** A file download asks the backup last. The field is undefined until the pool's records are read. */
  backup?: Pick<FolderBackup, 'get' | 'isOn' | 'reading' | 'state' | 'stored'>;
  /** The field is undefined unless the folder obeys its `.gitignore` files. */
  gitignores?: Gitignores;
  settings(): FolderSettings;
  change(settings: Partial<FolderSettings>): Promise<void>;
  /** Throws a Problem while the folder has no pool. */
  pool(): FolderPool;
  mayWrite(): boolean;
  /** [FOLD-9] Throws a Problem unless the directory on disk is the directory that the store describes. */
  requireDirectory(): void;
  /** Stores the findings of a scan, and tells the other devices about the changes. */
  record(findings: readonly Finding[]): Promise<void>;
  /** Signs changes and adds them to the ledger. Any ledger changes that `alongside` makes are stored in the same write. */
  publish(changes: readonly FolderChange[], alongside?: () => void): Promise<void>;
  save(): Promise<void>;
  /** Asks for a scan of this path. */
  suspect(path: string): void;
  /** Schedules another pass of the folder's work loop. */
  wake(delayMs?: number): void;
  /** Stops the folder after an unexpected error. */
  fail(error: unknown): void;
}

// What the parts of a running folder share.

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
  readonly deps: Pick<
    ProgramTopicDeps,
    'self' | 'describe' | 'knownDevice' | 'serverMs' | 'isClockRight'
  >;
  mayWrite(folder: Named): boolean;
  /** Returns the signed batch. */
  sign(folder: Named, changes: Bytes): Promise<Bytes>;
  /** The folder has new batches or files. */
  onStored(folder: Named): void;
  /** Called after each turn, because the folder's state may have changed. */
  onTurnEnded(folder: Named): void;
}

export interface FolderContext {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly bin: Bin;
  readonly spares: Spares;
  readonly timing: Timing;
  /** The servers' time, as far as it is known. */
  readonly clock: BinClock;
  readonly stop: AbortSignal;
  /** The connected devices, in the order in which downloads ask them. A device that fails to deliver moves to the end. */
  readonly sources: Set<Source>;
  /** The parcels that are here and not confirmed yet. Downloads ask them first. */
  readonly bundles: Set<Pick<Source, 'get'>>;
  /** Downloads ask it last. Undefined until the pool's records are read. */
  backup?: Pick<FolderBackup, 'get' | 'isOn' | 'reading' | 'state' | 'stored'>;
  /** Undefined unless the folder obeys its `.gitignore` files. */
  gitignores?: Gitignores;
  settings(): FolderSettings;
  change(settings: Partial<FolderSettings>): Promise<void>;
  /** Throws a Problem while the folder has no pool. */
  pool(): FolderPool;
  mayWrite(): boolean;
  /** [FOLD-9] Throws a Problem unless the directory is the one that the store knows. */
  requireDirectory(): void;
  /** Stores what was found, and tells the other devices what is new. */
  record(findings: readonly Finding[]): Promise<void>;
  /** Signs changes and adds them to the ledger. What `alongside` changes in the ledger is stored in the same write. */
  publish(changes: readonly FolderChange[], alongside?: () => void): Promise<void>;
  save(): Promise<void>;
  /** Asks for a scan of this path. */
  suspect(path: string): void;
  /** Asks for another turn of work. */
  wake(delayMs?: number): void;
  /** Stops the folder after an unexpected error. */
  fail(error: unknown): void;
}

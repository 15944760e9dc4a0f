// What the backup of a folder needs from the computer or on-demand device on which it runs.

import type { Bytes } from '@rockpool/protocol';
import type { FolderChange, FolderDefinition } from '@rockpool/protocol/live';
import type { OpenPool } from '../../../pool/open-pool.ts';
import type { acceptedChanges } from '../batch-rules.ts';
import type { BundleContent } from '../bundle-file.ts';
import type { FolderIndex } from '../folder-index/folder-index.ts';
import type { FolderRecords } from '../folder-records.ts';
import type { BackupBundles } from './backup-bundles.ts';

export interface BackupDeps {
  readonly openPool: OpenPool;
  readonly records: FolderRecords;
  readonly backup: BackupBundles;
}

export interface Copy {
  readonly id: string;
  readonly definition: FolderDefinition;
  readonly topic: Parameters<typeof acceptedChanges>[0];
  readonly index: FolderIndex;
  /**
   * Stores the manifest (`head`) of each bundle that this device has applied. A stored head marks its bundle as read,
   * so it must not reach the disk before the bundle's batches do.
   */
  readonly heads: {
    list(): Promise<Iterable<readonly [key: string, head: Bytes]>>;
    put(key: string, head: Bytes | undefined): void;
  };
  /** Returns false if the copy has no space for the batch. */
  add(bytes: Bytes, changes: readonly FolderChange[], timeMs: number): boolean;
  /** This is called when a bundle has a batch that only a newer version can read. */
  onNewer?(): void;
  /** The revision changes whenever the index or a result of `has` may have changed. */
  revision(): string;
  /** Returns whether the copy can upload the batch or file content with this hash. */
  has(item: string): boolean;
  batch(id: string): Bytes | undefined;
  readonly get: BundleContent['get'];
  /** Returns those of `ids` that are due for upload, oldest first. Call `FolderBackup.check` when more become due. */
  due(ids: ReadonlySet<string>): readonly string[];
  /** `isFull` is true if more is due than fits into the bundle being sent. */
  onSending?(isFull: boolean): void;
  /** Returns false while the copy is paused or does not know yet what it has. */
  mayWork(work: 'read' | 'send' | 'tidy'): boolean;
  /** This is called when the backup's state may have changed. `hasRead` means that further content may be available. */
  onChanged(hasRead: boolean): void;
}

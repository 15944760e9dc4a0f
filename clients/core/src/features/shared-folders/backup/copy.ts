// What the backup of a folder needs from the computer or the guest on which it runs.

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
  /** The heads of the parcels whose batches it has taken. A row must not be durable before those batches. */
  readonly heads: {
    list(): Promise<Iterable<readonly [key: string, head: Bytes]>>;
    put(key: string, head: Bytes | undefined): void;
  };
  /** False if it has no room for the batch. */
  add(bytes: Bytes, changes: readonly FolderChange[], timeMs: number): boolean;
  /** A parcel has a batch that only a newer version can read. */
  onNewer?(): void;
  /** It changes whenever the index or an answer of `has` may have changed. */
  revision(): string;
  /** Whether it can upload this batch or content. */
  has(item: string): boolean;
  batch(id: string): Bytes | undefined;
  readonly get: BundleContent['get'];
  /** Of these batches, those that go now, the oldest first. It calls `check` when others are due. */
  due(ids: ReadonlySet<string>): readonly string[];
  /** `isFull`: more is due than fits into this parcel. */
  onSending?(isFull: boolean): void;
  /** False while it is paused, or does not know what it has. */
  mayWork(work: 'read' | 'send' | 'tidy'): boolean;
  /** The state may have changed. `hasRead`: further content may be available. */
  onChanged(hasRead: boolean): void;
}

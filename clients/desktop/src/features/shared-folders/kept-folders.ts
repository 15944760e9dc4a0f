// [FOLD-17] Makes an always-on device keep the folders whose writers allow that. The device joins each folder
// read-only, and stores the folder in its data directory.

import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Log } from '@rockpool/client-core';
import type { Folder } from './folder.ts';
import { BIN_BYTES, FREE_BYTES_MIN, KEPT, KEPT_SHARE } from './limits.ts';
import { resolved, type SharedFolders } from './shared-folders.ts';
import { Tree } from './tree.ts';

/** Kept folders leave as much of the disk free as the device's other files do. */
const DISK_RESERVED_BYTES = 10 ** 9;
const NOT_KEPT = 'A shared folder was not joined or deleted.';

export class KeptFolders {
  readonly directory: string;
  readonly #limitBytes: number;
  readonly #log: Log;
  readonly #queue = new SerialQueue();
  /** The set has the ids of the folders that could not be joined since the last check. */
  readonly #failed = new Set<string>();
  #folders: SharedFolders | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(dataDirectory: string, limitBytes: number, log: Log) {
    this.directory = resolved(join(dataDirectory, 'folders'));
    this.#limitBytes = limitBytes;
    this.#log = log;
  }

  /** Returns the disk space that the kept folders use, including their bins. */
  get bytes(): number {
    return this.#all().reduce(
      (sum, { context }) => sum + context.ledger.counts.bytes + context.bin.bytes,
      0,
    );
  }

  /** For a kept folder, the reported free space is capped by the folders' share of the disk limit. */
  readonly openTree = (root: string, writer: number): Tree => {
    const tree = new Tree(root, writer);
    const onDisk = tree.freeBytes.bind(tree);
    const remaining = () => this.#limitBytes * KEPT_SHARE.folders - this.bytes;
    if (dirname(root) === this.directory)
      tree.freeBytes = () => Math.min(remaining(), onDisk() - DISK_RESERVED_BYTES) + FREE_BYTES_MIN;
    return tree;
  };

  start(folders: SharedFolders): void {
    const update = () =>
      this.#log.spawn(
        this.#queue.run(() => this.#update(folders)),
        NOT_KEPT,
      );
    this.#folders = folders;
    folders.onRecords = update;
    this.#timer = setInterval(() => {
      this.#failed.clear();
      update();
    }, KEPT.checkMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#folders) this.#folders.onRecords = undefined;
    await this.#queue.settled();
  }

  #all(): readonly Folder[] {
    const joined = [...(this.#folders?.joined.values() ?? [])];
    return joined.filter(({ settings }) => settings.isKept);
  }

  async #update(folders: SharedFolders): Promise<void> {
    const isKept = ({
      id,
      pool,
      definition,
    }: Pick<Folder['settings'], 'id' | 'pool' | 'definition'>) => {
      const mail = folders.mailOf(pool);
      return mail?.bundles.isRead ? mail.records.isKept(id, definition) : undefined;
    };
    for (const folder of this.#all()) {
      const { settings, hasPool } = folder;
      const poolLostMs = hasPool ? undefined : (settings.poolLostMs ?? Date.now());
      if (poolLostMs !== settings.poolLostMs) await folder.change({ poolLostMs });
      // A folder is dropped only if another device has all its files, because this device may have the last copy of a
      // file.
      const isSpare = () => folders.followings(folder).some((it) => it.progress?.files === 0);
      const isForgotten = Date.now() - (poolLostMs ?? Infinity) > KEPT.withoutPoolMs;
      if (isForgotten || (isKept(settings) === false && isSpare()))
        await this.#drop(folders, folder);
    }
    for (const { id, pool, definition } of folders.offered().filter(isKept)) {
      if (folders.joined.has(id) || this.#failed.has(id)) continue;
      this.#failed.add(id);
      const binBytes = Math.floor(Math.min(BIN_BYTES, this.#limitBytes * KEPT_SHARE.bin));
      const root = join(this.directory, id);
      await folders.join({
        pool,
        definition,
        root,
        binBytes,
        isKept: true,
        isReadOnly: true,
        wanted: [''],
      });
      this.#failed.delete(id);
    }
  }

  async #drop(folders: SharedFolders, folder: Folder): Promise<void> {
    await folders.leave(folder);
    await folder.context.ledger.rows.erase([]);
    await rm(folder.settings.root, { recursive: true, force: true });
  }
}

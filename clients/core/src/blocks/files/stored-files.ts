// Loads the files that earlier runs stored, and deletes content without a row, which an interrupted import has left
// behind.

import { BLOCK_BYTES, type Bytes, toHex } from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import { ROOTS_READ_SINGLY_MAX } from '../limits.ts';
import type { FileRegistry } from './file-registry.ts';
import { HashTree } from './hash-tree.ts';
import type { KnownCopies } from './known-copies.ts';
import { type FileStores, SharedFile } from './shared-file.ts';

/** Root hashes are evenly distributed, so their first digit splits the rows into pages of similar size. */
const KEY_PAGES = [...'0123456789abcdef'];
/**
 * Each page costs a round trip to the store before the first pool is shown, so up to this many files are read as a
 * single page.
 */
const FILES_IN_ONE_PAGE_MAX = 1000;

/**
 * [FILE-27] A device with many files loads their rows lazily, by root hash. Callers must load a root before they add a
 * file with that root to the registry, or the new file would overwrite the stored one. Because of this rule, a row
 * cannot change before it is loaded, so it is safe for two concurrent loads to read it.
 */
export class StoredFiles {
  /** Is true while some rows have not been read. */
  hasUnread = false;
  /** Lists the blobs that this run has created, which may have no row yet. */
  readonly newBlobs = new Set<string>();
  readonly #stores: FileStores;
  readonly #registry: FileRegistry;
  readonly #copies: KnownCopies;
  /** While `hasUnread` is true, this set has the loaded roots in hex. */
  readonly #loadedRoots = new Set<string>();
  #loadingAll: Promise<void> | undefined;

  constructor(stores: FileStores, registry: FileRegistry, copies: KnownCopies) {
    this.#stores = stores;
    this.#registry = registry;
    this.#copies = copies;
  }

  /** `start` must have finished before the other methods are used. */
  async start(readsAll: boolean): Promise<void> {
    const areMany = await this.#stores.totals?.load(this.#stores.store);
    this.hasUnread = areMany === true && !readsAll;
    if (!this.hasUnread) await this.loadAll();
  }

  isLoaded(root: Bytes): boolean {
    return !this.hasUnread || this.#loadedRoots.has(toHex(root));
  }

  async load(roots: readonly Bytes[]): Promise<void> {
    const due = new Set(roots.filter((it) => !this.isLoaded(it)).map(toHex));
    if (due.size === 0) return;
    if (this.#loadedRoots.size + due.size > ROOTS_READ_SINGLY_MAX) return this.loadAll();
    await Promise.all([...due].map((root) => this.#loadRoot(root)));
  }

  async #loadRoot(root: string): Promise<void> {
    const { store, blobs } = this.#stores;
    const rows = await store.list(rowKeys.file(`${root}/`));
    const uses = rows.length > 0 ? await store.list(rowKeys.fileUse(`${root}/`)) : [];
    const hasContent = async (blob: string) => (await blobs.size(blob)) !== undefined;
    const files = await restoreAll(rows, uses, this.#stores, hasContent);
    const isHere = files.some(({ complete }) => complete);
    const copies = isHere ? await store.list(rowKeys.fileCopies(`${root}/`)) : [];
    if (!this.hasUnread) return;
    this.#add(files, copies);
    this.#loadedRoots.add(root);
  }

  loadAll(): Promise<void> {
    this.#loadingAll ??= Promise.all([
      loadStoredFiles(this.#stores, this.newBlobs),
      this.#stores.store.list(rowKeys.fileCopies('')),
    ]).then(
      ([files, copies]) => {
        this.#add(files, copies);
        this.hasUnread = false;
        this.#loadedRoots.clear();
        this.newBlobs.clear();
        this.#stores.totals?.onAllRead();
      },
      (cause: unknown) => {
        this.#loadingAll = undefined;
        throw cause;
      },
    );
    return this.#loadingAll;
  }

  #add(files: readonly SharedFile[], copies: Rows): void {
    const isNew = (id: string) => !this.#loadedRoots.has(id.slice(0, id.indexOf('/')));
    const added = files.filter(({ id }) => isNew(id));
    const idAt = rowKeys.fileCopies('').length;
    this.#copies.add(
      copies.filter(([key]) => isNew(key.slice(idAt))),
      added,
    );
    for (const file of added) {
      this.#registry.add(file);
      this.#stores.totals?.onRead(file.id, file.share);
    }
  }
}

type Rows = readonly (readonly [key: string, row: Bytes])[];

/** Unreadable rows are left out. */
async function restoreAll(
  rows: Rows,
  useRows: Rows,
  stores: FileStores,
  hasContent: (blob: string) => Promise<boolean>,
): Promise<readonly SharedFile[]> {
  const uses = new Map(useRows);
  const files: SharedFile[] = [];
  for (const [key, row] of rows) {
    const use = uses.get(rowKeys.fileUse(key.slice(rowKeys.files.length)));
    const file = await SharedFile.restore([key, row, use], stores, hasContent);
    if (file !== undefined) files.push(file);
  }
  return files;
}

export async function loadStoredFiles(
  stores: FileStores,
  newBlobs: ReadonlySet<string> = new Set(),
): Promise<readonly SharedFile[]> {
  const { store, blobs } = stores;
  const names = await blobs.names?.();
  const orphans = names && new Set(names);
  const hasContent = async (blob: string) =>
    orphans?.has(blob) ?? (await blobs.size(blob)) !== undefined;
  const files: SharedFile[] = [];
  let unread = 0;
  const isFew = names !== undefined && names.length <= FILES_IN_ONE_PAGE_MAX;
  for (const digit of isFew ? [''] : KEY_PAGES) {
    const [useRows, rows] = await Promise.all([
      store.list(rowKeys.fileUse(digit)),
      store.list(rowKeys.files + digit),
    ]);
    const restored = await restoreAll(rows, useRows, stores, hasContent);
    unread += rows.length - restored.length;
    for (const file of restored) files.push(file);
  }
  for (const { blob } of files) orphans?.delete(blob);
  for (const blob of newBlobs) orphans?.delete(blob);
  // If any row is corrupt, no blob is deleted, because a blob that looks orphaned may belong to that row. Failed
  // deletions are retried the next time that all rows are loaded.
  if (orphans !== undefined && unread === 0) removeOrphans([...orphans], stores).catch(() => {});
  return files;
}

/** Loads one file whose content is known to exist. */
export async function loadStoredFile(stores: FileStores, id: string) {
  const key = rowKeys.file(id);
  const [row, use] = await Promise.all(
    [key, rowKeys.fileUse(id)].map((it) => stores.store.get(it)),
  );
  return row && SharedFile.restore([key, row, use], stores, async () => true);
}

async function removeOrphans(names: readonly string[], stores: FileStores): Promise<void> {
  for (const name of names) {
    const size = (await stores.blobs.size(name)) ?? 0;
    await new HashTree(stores.pages, name, Math.ceil(size / BLOCK_BYTES)).remove(stores.writer);
    await stores.blobs.remove(name);
  }
}

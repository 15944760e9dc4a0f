// Loads the files that earlier runs stored, and deletes content without a row, which an interrupted import
// left behind.

import { BLOCK_BYTES } from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import { HashTree } from './hash-tree.ts';
import { type FileStores, SharedFile } from './shared-file.ts';

/** Root hashes are evenly distributed, so their first digit splits the rows into pages of similar size. */
const KEY_PAGES = [...'0123456789abcdef'];
/** Each page is a round trip to the store before the first pool is shown, so a few files are read at once. */
const FILES_IN_ONE_PAGE_MAX = 1000;

export async function loadStoredFiles(stores: FileStores): Promise<readonly SharedFile[]> {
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
    const uses = new Map(useRows);
    for (const [key, row] of rows) {
      const use = uses.get(rowKeys.fileUse(key.slice(rowKeys.files.length)));
      const file = await SharedFile.restore([key, row, use], stores, hasContent);
      if (file === undefined) unread++;
      else files.push(file);
    }
  }
  for (const { blob } of files) orphans?.delete(blob);
  // Keep everything if a row is unreadable, because any content may belong to it. Failed deletions are
  // retried at the next start.
  if (orphans !== undefined && unread === 0) removeOrphans([...orphans], stores).catch(() => {});
  return files;
}

/** One file whose content is known to exist. */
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

// Recognises the files of an imported chat by their media type (docs/internals/protocol/files.md, "Imported chats").

import type { Entry, FileEntry } from '../../view/entries.ts';

export const IMPORTED_TYPE_SUFFIX = '; rockpool-history=1';

export function isImported(entry: Entry): boolean {
  return entry.kind === 'file' && entry.mediaType.endsWith(IMPORTED_TYPE_SUFFIX);
}

/**
 * [FILE-25] Returns the attachment folders to delete along with an imported chat `history`. Returns none if the same
 * chat was imported a second time, for example with better names, because both imports share the folders.
 */
export function foldersDeletedWith(history: FileEntry, files: readonly FileEntry[]): FileEntry[] {
  const title = history.name.replace(/\.jsonl$/, '');
  const others = files.filter(
    (it) => isImported(it) && it.deviceId === history.deviceId && it.id !== history.id,
  );
  if (history.folder || others.some(({ name }) => name === history.name)) return [];
  return others.filter(({ folder }) => folder?.name.replace(/ ?\[\d+\]$/, '') === title);
}

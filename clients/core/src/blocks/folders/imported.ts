// Recognises the files of an imported chat by their media type (docs/internals/protocol/files.md, "Imported chats").

import type { Entry, FileEntry } from '../../view/entries.ts';

export const IMPORTED = '; rockpool-history=1';

export function isImported(entry: Entry): boolean {
  return entry.kind === 'file' && entry.mediaType.endsWith(IMPORTED);
}

/**
 * [FILE-25] A second import of the same export, for example with better names, uses the first import's folders, so the
 * folders are kept while that import exists.
 */
export function foldersDeletedWith(history: FileEntry, files: readonly FileEntry[]): FileEntry[] {
  const title = history.name.replace(/\.jsonl$/, '');
  const others = files.filter(
    (it) => isImported(it) && it.deviceId === history.deviceId && it.id !== history.id,
  );
  if (history.folder || others.some(({ name }) => name === history.name)) return [];
  return others.filter(({ folder }) => folder?.name.replace(/ ?\[\d+\]$/, '') === title);
}

// Provides helpers for the names of files.

import type { FileEntry } from '@rockpool/client-core';

/** Returns the file's name, or the folder's name if the file is a folder's archive. */
export function fileName({ folder, name }: Pick<FileEntry, 'folder' | 'name'>): string {
  return folder?.name ?? name;
}

/**
 * Formats a local time for a file name, such as `2026-12-26 14.05.09`. Dots replace the colons, which file systems do
 * not allow.
 */
export function timeInName(date: Date): string {
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace('T', ' ').replaceAll(':', '.');
}

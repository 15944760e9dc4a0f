import type { FileEntry } from '@rockpool/client-core';

/** The name of a file, or of the folder whose archive it is. */
export function fileName({ folder, name }: Pick<FileEntry, 'folder' | 'name'>): string {
  return folder?.name ?? name;
}

/** `2026-12-26 14.05.09` in local time. File systems allow no colon. */
export function timeInName(date: Date): string {
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace('T', ' ').replaceAll(':', '.');
}

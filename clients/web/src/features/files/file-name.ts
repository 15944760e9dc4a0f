import type { FileEntry } from '@rockpool/client-core';

/** The name of a file, or of the folder whose archive it is. */
export function fileName({ folder, name }: Pick<FileEntry, 'folder' | 'name'>): string {
  return folder?.name ?? name;
}

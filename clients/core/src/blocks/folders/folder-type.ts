// A folder is offered as one file, a tar archive. The file's media type says that it is a folder, and how many files
// the folder has.

import type { FileEntry } from '../../view/entries.ts';

const EXTENSION = '.tar';
const FOLDER_TYPE = /^application\/x-tar; rockpool-files=(\d{1,7})(?:; rockpool-history=1)?$/;

export function folderOffer(name: string, files: number) {
  return { name: name + EXTENSION, mediaType: `application/x-tar; rockpool-files=${files}` };
}

/** Returns undefined for a plain file. The number of files is only the author's claim. */
export function offeredFolder(name: string, mediaType: string): FileEntry['folder'] {
  const files = FOLDER_TYPE.exec(mediaType)?.[1];
  if (files === undefined) return undefined;
  const stem = name.endsWith(EXTENSION) ? name.slice(0, -EXTENSION.length) : name;
  return { name: stem || name, files: Number(files) };
}

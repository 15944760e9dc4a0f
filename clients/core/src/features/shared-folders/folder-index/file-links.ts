// [FOLD-28] Identifies a file in a URL. Browsers store URLs, so the link contains hashes instead of the file's name.

import { sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import type { FolderIndex, Version } from './folder-index.ts';
import { versionsIn } from './listing.ts';

const HASH_CHARACTERS = 16;

const hashOfPath = (path: string) => toHex(sha256Bytes(utf8(path))).slice(0, HASH_CHARACTERS);

export function linkOf({ path, data, size }: Version): string {
  return hashOfPath(path) + (size > 0 ? data.slice(0, HASH_CHARACTERS) : '');
}

/** The path's hash finds a file whose content was replaced, and the content's hash finds a file that was renamed or moved. */
export function findFileByLink(index: FolderIndex, link: string): Version | undefined {
  const [ofPath, ofContent] = [link.slice(0, HASH_CHARACTERS), link.slice(HASH_CHARACTERS)];
  const files = [...versionsIn(index, '')].filter(({ kind }) => kind !== 'folder');
  const same = files.filter(({ data }) => ofContent !== '' && data.startsWith(ofContent));
  // Files with matching content are tried first. Most links point to an unchanged file, so few paths must be hashed.
  return [...same, ...files].find(({ path }) => hashOfPath(path) === ofPath) ?? same[0];
}

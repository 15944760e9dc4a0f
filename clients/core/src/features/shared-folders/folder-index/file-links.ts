// [FOLD-28] Names a file in an address. Browsers store addresses, so the link has hashes in place of the name.

import { sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import type { FolderIndex, Version } from './folder-index.ts';
import { versionsIn } from './listing.ts';

const HASH_CHARACTERS = 16;

const hashOfPath = (path: string) => toHex(sha256Bytes(utf8(path))).slice(0, HASH_CHARACTERS);

export function linkOf({ path, data, size }: Version): string {
  return hashOfPath(path) + (size > 0 ? data.slice(0, HASH_CHARACTERS) : '');
}

/** The path finds a file that was replaced, and the content one that was renamed or moved. */
export function linkedIn(index: FolderIndex, link: string): Version | undefined {
  const [ofPath, ofContent] = [link.slice(0, HASH_CHARACTERS), link.slice(HASH_CHARACTERS)];
  const files = [...versionsIn(index, '')].filter(({ kind }) => kind !== 'folder');
  const same = files.filter(({ data }) => ofContent !== '' && data.startsWith(ofContent));
  // Most links are to a file that has not changed, and then few paths must be hashed.
  return [...same, ...files].find(({ path }) => hashOfPath(path) === ofPath) ?? same[0];
}

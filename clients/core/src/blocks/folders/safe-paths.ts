// Turns the paths that another person chose into paths that stay inside one folder and never name the same file twice.

import { type Bytes, utf8 } from '@rockpool/protocol';
import { numberedFileName, portableFileName } from '../../base/text/safe-file-name.ts';
import { FOLDER_DEPTH_MAX, FOLDER_ENTRIES_MAX } from '../limits.ts';
import type { FolderEntry } from './manifest.ts';

/**
 * `linux` keeps all names that Linux allows, except for control characters. `portable` makes names that Windows, macOS
 * and browsers accept, and treats names that differ only in case or Unicode form as the same.
 */
export type NameRules = 'linux' | 'portable';

export interface SafePath {
  /** The names go from the outermost folder inward. With `portable`, all names are UTF-8. */
  readonly names: readonly Bytes[];
  /** Is true if the path differs from the sender's path, in which case the person should be told. */
  readonly isRenamed: boolean;
}

interface Folder extends SafePath {
  /** The map's keys are the names that the sender gave. */
  readonly folders: Map<string, Folder>;
  /** Maps each name in use to the last number appended to make a duplicate unique, such as 2 for `a (2).txt`. */
  readonly taken: Map<string, number>;
}

const NAME_BYTES_MAX = 255;
/** A name that needs a number is cut to this length, to leave space for the number. */
const SHORT_NAME_BYTES = 230;
const UTF8 = new TextDecoder();

/** Formats a path for people. Control characters, and bytes that are not UTF-8, become U+FFFD. */
export function pathInWords(path: Bytes): string {
  return UTF8.decode(path).replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, '\ufffd');
}

/**
 * [FILE-12] Returns one path for each entry, in the same order. Two entries get the same path only if both name the
 * same folder.
 */
export function safePaths(
  entries: readonly Pick<FolderEntry, 'path' | 'kind'>[],
  rules: NameRules,
): readonly SafePath[] {
  const top = newFolder({ names: [], isRenamed: false });
  let folders = 0;
  return entries.map(({ path, kind }) => {
    const parts = oneCharacterPerByte(path).split('/');
    // Deep paths can imply millions of folders. Once FOLDER_ENTRIES_MAX exist, each later path becomes one flat name.
    const depthMax = folders < FOLDER_ENTRIES_MAX ? FOLDER_DEPTH_MAX : 1;
    const last = parts.splice(depthMax - 1).join('/') || undefined;
    const name = last ?? parts.pop() ?? '';
    let parent = top;
    for (const part of parts) {
      if (!parent.folders.has(part)) folders++;
      parent = folderIn(parent, part, rules);
    }
    const { names, isRenamed } =
      kind === 'folder' ? folderIn(parent, name, rules) : reserveUniqueName(parent, name, rules);
    return { names, isRenamed };
  });
}

function newFolder(path: SafePath): Folder {
  return { ...path, folders: new Map(), taken: new Map() };
}

function folderIn(parent: Folder, name: string, rules: NameRules): Folder {
  const folder = parent.folders.get(name) ?? newFolder(reserveUniqueName(parent, name, rules));
  parent.folders.set(name, folder);
  return folder;
}

/** Reserves a safe, unique name in a folder. `given` is the sender's name, with one character for each raw byte. */
function reserveUniqueName(
  { names, isRenamed, taken }: Folder,
  given: string,
  rules: NameRules,
): SafePath {
  const isLinux = rules === 'linux';
  const text = isLinux ? given : UTF8.decode(bytesOf(given));
  const safe = isLinux ? linuxName(given) : portableFileName(text);
  const keyOf = (name: string) => (isLinux ? name : name.toUpperCase().toLowerCase());
  let number = taken.get(keyOf(safe)) ?? 1;
  let name = safe;
  while (taken.has(keyOf(name))) {
    name = numberedFileName(isLinux ? safe.slice(0, SHORT_NAME_BYTES) : safe, ++number);
  }
  taken.set(keyOf(name), 1).set(keyOf(safe), number);
  const isSame = isLinux ? name === given : name === text.normalize() && !text.includes('\ufffd');
  return {
    names: [...names, isLinux ? bytesOf(name) : utf8(name)],
    isRenamed: isRenamed || !isSame,
  };
}

function linuxName(name: string): string {
  if (name === '' || name === '.' || name === '..') return '_'.repeat(name.length || 1);
  return name.slice(0, NAME_BYTES_MAX).replace(/[^ -.0-~\x80-\xff]/g, '_');
}

function oneCharacterPerByte(bytes: Bytes): string {
  return String.fromCharCode(...bytes);
}

function bytesOf(characters: string): Bytes {
  return Uint8Array.from(characters, (character) => character.charCodeAt(0));
}

// Lists what an index says is in a folder.

import type { FolderIndex, Version } from './folder-index.ts';
import { childOf, isLitter } from './paths.ts';

export interface Listed {
  readonly path: string;
  readonly kind: 'folder' | 'file' | 'link';
  /** For a directory, `size`, `files` and `modifiedMs` cover all files below it. */
  size: number;
  files: number;
  modifiedMs: number;
}

/** Yields the winning versions at and below `top`. Deleted paths are omitted. */
export function* versionsIn(index: FolderIndex, top: string): Generator<Version> {
  for (const path of index.paths(top)) {
    const [version] = index.versions(path);
    const counts = version && index.target(path)?.kind === version.kind;
    if (counts && version.kind !== 'deleted') yield version;
  }
}

/**
 * Returns the direct children of a directory. A subdirectory may have no version of its own, so all paths below the
 * directory are read.
 */
export function childrenIn(index: FolderIndex, directory: string): readonly Listed[] {
  const children = new Map<string, Listed>();
  const start = childOf(directory, '').length;
  for (const version of versionsIn(index, directory)) {
    if (version.path === directory || isLitter(version.path)) continue;
    const end = version.path.indexOf('/', start);
    if (end < 0 && version.kind !== 'folder') {
      children.set(version.path, listed(version));
      continue;
    }
    const path = end < 0 ? version.path : version.path.slice(0, end);
    const child = children.get(path) ?? { path, kind: 'folder', size: 0, files: 0, modifiedMs: 0 };
    children.set(path, child);
    child.size += version.size;
    child.files += Number(version.kind === 'file');
    child.modifiedMs = Math.max(child.modifiedMs, version.modifiedMs);
  }
  return [...children.values()];
}

/** Returns everything in the folder whose path contains all the words. */
export function matchesIn(index: FolderIndex, words: string): readonly Listed[] {
  const matches = matcherOf(words);
  return [...versionsIn(index, '')].flatMap((it) =>
    matches(it.path) && !isLitter(it.path) ? listed(it) : [],
  );
}

/** Returns a test for whether a path contains all words that the person typed, in any case and order. */
export function matcherOf(words: string): (path: string) => boolean {
  const wanted = words.normalize('NFC').toLowerCase().match(/\S+/g) ?? [];
  return (path) => wanted.every((word) => path.normalize('NFC').toLowerCase().includes(word));
}

/** Directories sort first. Paths are compared as plain strings, because a collator would need seconds for a large directory. */
export function inListOrder<Row extends Pick<Listed, 'path' | 'kind'>>(rows: readonly Row[]) {
  return rows
    .map((row) => ({ row, key: `${row.kind === 'folder' ? 0 : 1}${row.path.toLowerCase()}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ row }) => row);
}

export function totalOf(rows: readonly Listed[]): { files: number; bytes: number } {
  return {
    files: rows.reduce((sum, { files }) => sum + files, 0),
    bytes: rows.reduce((sum, { size }) => sum + size, 0),
  };
}

export function listed({ path, kind, size, modifiedMs }: Version): Listed {
  const files = Number(kind === 'file');
  return { path, kind: kind === 'deleted' ? 'file' : kind, size, files, modifiedMs };
}

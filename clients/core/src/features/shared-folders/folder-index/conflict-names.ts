// [FOLD-6] Builds and parses the names of conflict copies.

import { utf8 } from '@rockpool/protocol';
import type { FolderChange, FolderContent } from '@rockpool/protocol/live';
import { DELETED, type FolderIndex, isSameContent, overridingChange } from './folder-index.ts';
import { childOf, nameOf, parentOf } from './paths.ts';
import { withCounter } from './version-vector.ts';

const STEM_BYTES_MAX = 180;
const DEVICE_BYTES_MAX = 20;
const ATTEMPTS_MAX = 100;
const EXTENSION = /(?<=.)\.[A-Za-z0-9]{1,16}$/s;

export interface Origin {
  readonly data: string;
  /** The date has the form `2026-12-28`. */
  readonly date: string;
  /** The name of the device on which the version was written. */
  readonly device: string;
}

/** The name depends only on the version, so all devices that have the version create the same conflict copy. */
export function conflictPath(path: string, origin: Origin, attempt: number): string {
  const name = nameOf(path);
  const extension = EXTENSION.exec(name)?.[0] ?? '';
  const stem = shortened(name.slice(0, name.length - extension.length), STEM_BYTES_MAX);
  const words = origin.device.match(/[\p{L}\p{N}]+/gu) ?? [];
  const label = [shortened(words.join('-'), DEVICE_BYTES_MAX), origin.date]
    .filter(Boolean)
    .join('-');
  const mark = `conflict-${origin.data.slice(-8)}${attempt > 1 ? `-${attempt}` : ''}`;
  return childOf(parentOf(path), `${stem}.${label}.${mark}${extension}`);
}

/** Yields the conflict paths that no other content occupies in the index. */
export function* freeConflictPaths(
  index: FolderIndex,
  version: FolderContent & { readonly path: string },
  origin: Origin,
) {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const copy = conflictPath(version.path, origin, attempt);
    const other = index.target(copy);
    if (!other || other.kind === 'deleted' || isSameContent(version, other)) yield copy;
  }
}

/** Returns the changes that rename a conflict's losing file to `to`, for when no computer has it on disk to rename. */
export function conflictCopyChanges(
  index: FolderIndex,
  file: FolderChange,
  to: string,
  writer: number,
) {
  const deletion = { ...DELETED, path: file.path, vector: withCounter(file.vector, writer, 1) };
  return [overridingChange(index, to, file, writer), deletion];
}

function shortened(text: string, bytesMax: number): string {
  const characters = [...text];
  let bytes = 0;
  const end = characters.findIndex((it) => {
    bytes += utf8(it).length;
    return bytes > bytesMax;
  });
  return characters.slice(0, end < 0 ? undefined : end).join('');
}

export function isConflictCopy(path: string): boolean {
  return /\.conflict-[0-9a-f]{1,8}(-\d+)?(\.\w+)?$/.test(path);
}

/**
 * Takes the path of a conflict copy. `original` is the path of the file that kept the name, and `labelled` is the
 * copy's path without the `.conflict-…` suffix.
 */
export function namesOfConflict(copy: string): { original: string; labelled: string } {
  return {
    original: copy.replace(/(?:\.[^./]*)?\.conflict-[0-9a-f]{1,8}(?:-\d+)?(\.\w+)?$/, '$1'),
    labelled: copy.replace(/\.conflict-[0-9a-f]{1,8}(?:-\d+)?(\.\w+)?$/, '$1'),
  };
}

// Describes a person's file or folder (an original) exactly enough to read the original in place later, and to notice
// any change.

import type { BigIntStats } from 'node:fs';
import type { FolderEntry } from '@rockpool/client-core';
import { FOLDER_ENTRIES_MAX } from '@rockpool/client-core/for-commands';
import { CHANGES_CTIME_BY_ITSELF } from '@rockpool/system/abilities';

/** Smaller files and folders are always copied, because the copy costs little and survives a change of the original. */
export const IN_PLACE_BYTES_MIN = 4 * 1024 * 1024;

/** This limit fits the largest encoded original: a folder with the most entries and the longest paths that can be sent. */
export const RECORD_BYTES_MAX = 256 * 1024 * 1024;

const RECORD_VERSION = 1;
const KINDS: readonly unknown[] = ['file', 'executable', 'folder'];
const SLASH = Buffer.from('/');

export interface OriginalFile {
  /** The path is absolute. It is stored as bytes, because a name on Linux need not be UTF-8. */
  readonly path: Buffer;
  readonly size: number;
  readonly stamp: string;
}

export interface OriginalMember extends FolderEntry {
  /** The stamp is empty for a directory. */
  readonly stamp: string;
}

export interface OriginalFolder {
  readonly path: Buffer;
  readonly members: readonly OriginalMember[];
  /**
   * The flag is passed to `packFolder`. Originals stored by release 0.2.0 lack the flag, and their archives must stay
   * as they were offered.
   */
  readonly marksBinaryPaths?: true;
}

export type Original = OriginalFile | OriginalFolder;

/**
 * The stamp differs for another file, and after any change. The stamp includes ctime, because programs can set mtime
 * back. The stamp omits the device number, which can change with a restart, and the inode, which on FAT and exFAT can
 * change at any time.
 */
export function stampOf({ size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${size}:${mtimeNs}:${ctimeNs}`;
}

/**
 * On systems where ctime changes by itself, ctime is ignored, so a change may go unnoticed here. Receivers then refuse
 * the changed blocks by their hashes.
 */
export function hasStamp(stats: BigIntStats, stamp: string): boolean {
  if (CHANGES_CTIME_BY_ITSELF) return stamp.startsWith(`${stats.size}:${stats.mtimeNs}:`);
  return stamp === stampOf(stats);
}

export function pathBelow(folder: Uint8Array, path: Uint8Array): Buffer {
  return Buffer.concat([folder, SLASH, path]);
}

export function fileOfMember(folder: OriginalFolder, member: OriginalMember): OriginalFile {
  return { path: pathBelow(folder.path, member.path), size: member.size, stamp: member.stamp };
}

/** Encodes the original as JSON, with one character for each byte of a path. */
export function encodeOriginal(original: Original): Buffer {
  const text = (path: Uint8Array) => Buffer.from(path).toString('latin1');
  const facts =
    'members' in original
      ? {
          members: original.members.map(({ path, kind, size, modifiedMs, stamp }) => {
            return [text(path), kind, size, modifiedMs, stamp];
          }),
          marksBinaryPaths: original.marksBinaryPaths,
        }
      : { size: original.size, stamp: original.stamp };
  return Buffer.from(JSON.stringify({ v: RECORD_VERSION, path: text(original.path), ...facts }));
}

/** Returns undefined if the bytes are not an encoded original of this version. Never throws. */
export function decodeOriginal(record: Buffer): Original | undefined {
  try {
    const { v, path, size, stamp, members, marksBinaryPaths } = JSON.parse(record.toString());
    if (v !== RECORD_VERSION) return undefined;
    if (members === undefined) return { path: bytes(path), size: whole(size), stamp: text(stamp) };
    if (members.length > FOLDER_ENTRIES_MAX) return undefined;
    const folder = { path: bytes(path), members: members.map(decodeMember) };
    return marksBinaryPaths === true ? { ...folder, marksBinaryPaths } : folder;
  } catch {
    return undefined;
  }
}

function decodeMember([path, kind, size, modifiedMs, stamp]: unknown[]): OriginalMember {
  if (!KINDS.includes(kind)) throw new TypeError('unknown kind');
  return {
    path: bytes(path),
    kind: kind as FolderEntry['kind'],
    size: whole(size),
    modifiedMs: whole(modifiedMs),
    stamp: text(stamp),
  };
}

function bytes(value: unknown): Buffer {
  return Buffer.from(text(value), 'latin1');
}

function text(value: unknown): string {
  if (typeof value !== 'string') throw new TypeError('not a text');
  return value;
}

function whole(value: unknown): number {
  if (!Number.isSafeInteger(value) || Number(value) < 0) throw new TypeError('not a count');
  return Number(value);
}

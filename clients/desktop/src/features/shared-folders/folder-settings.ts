// What a device has chosen for each shared folder that it has joined.

import { randomBytes } from 'node:crypto';
import type { StorePort } from '@rockpool/client-core';
import { encodeCbor } from '@rockpool/protocol';
import { type FolderDefinition, readAnnouncedFolders } from '@rockpool/protocol/live';
import { isWithin } from './folder-index/paths.ts';

const PREFIX = 'shared-folders/';

export interface FolderSettings {
  /** Both in hex. */
  readonly id: string;
  readonly pool: string;
  readonly definition: FolderDefinition;
  readonly root: string;
  /** Names the marker, and is this device's first number in version vectors. It is drawn at each joining. */
  readonly writer: number;
  readonly isReadOnly: boolean;
  /** The paths that are fetched with all below them. The empty path is everything. */
  readonly wanted: readonly string[];
  /** Paths inside `wanted` that the person has freed. They are not fetched. */
  readonly freed?: readonly string[];
  readonly binBytes: number;
  readonly binLoss?: BinLoss | undefined;
  /** Many files were gone or overwritten, and the person has not yet said what that means. */
  readonly isEmptied: boolean;
  /** By the person. */
  readonly isPaused?: boolean;
  /** The directory may hold old copies and lack files, so the next scan takes neither for the person's changes. */
  readonly isRecovering?: boolean;
  /** Not for folders that were joined with b3f8dd52, which may be sharing such files. */
  readonly ignoresLitter?: boolean;
  /** From this time on, the batches of this device or of one that it has asked have their true times. */
  readonly historySinceMs?: number;
  /** A copy of `.rockpool/ignore`, for when that vanishes together with the marker. */
  readonly ignoreRules?: string;
}

/** What has left the bin before its time, most recently at `atMs`. */
export interface BinLoss {
  readonly atMs: number;
  readonly versions: number;
  /** Those among them that were the last or the previous version of their file. */
  readonly files: number;
}

/** The longest of the wanted and freed paths above a path decides. */
export function isWanted({ wanted, freed = [] }: FolderSettings, path: string): boolean {
  const longest = (tops: readonly string[]) =>
    tops.reduce((most, top) => (isWithin(path, top) ? Math.max(most, top.length) : most), -1);
  return longest(wanted) > longest(freed);
}

export function isOnDemand({ wanted, freed = [] }: FolderSettings): boolean {
  return !wanted.includes('') || freed.length > 0;
}

/** The settings with which all below `top` is fetched, or nothing. */
export function withWanted(settings: FolderSettings, top: string, isIn: boolean) {
  const others = (tops: readonly string[] = []) => tops.filter((it) => !isWithin(it, top));
  const lists = { wanted: others(settings.wanted), freed: others(settings.freed) };
  if (isWanted({ ...settings, ...lists }, top) !== isIn) lists[isIn ? 'wanted' : 'freed'].push(top);
  return lists;
}

export function drawWriter(): number {
  return randomBytes(4).readUInt32BE();
}

export function settingsKey(id: string): string {
  return PREFIX + id;
}

export function saveSettings(store: StorePort, settings: FolderSettings): Promise<void> {
  const definition = Buffer.from(encodeCbor([settings.definition])).toString('base64');
  const row = Buffer.from(JSON.stringify({ ...settings, definition }));
  return store.write([[settingsKey(settings.id), row]]);
}

export async function loadSettings(store: StorePort): Promise<readonly FolderSettings[]> {
  return (await store.list(PREFIX)).map(([, row]) => {
    const stored = JSON.parse(Buffer.from(row).toString());
    const read = readAnnouncedFolders(Buffer.from(stored.definition, 'base64'));
    if (!read.ok) throw new Error(`a stored folder cannot be read: ${read.detail}`);
    return { ...stored, definition: read.value[0] };
  });
}

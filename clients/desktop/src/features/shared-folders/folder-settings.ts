// What a device has chosen for each shared folder that it has joined.

import { randomBytes } from 'node:crypto';
import type { StorePort } from '@rockpool/client-core';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { encodeCbor } from '@rockpool/protocol';
import { type FolderDefinition, readAnnouncedFolders } from '@rockpool/protocol/live';
import { AgentError } from '../../platform/agent-errors.ts';
import { isGitignore } from './folder-index/git-rules.ts';
import { decodeRow, settingsSchema } from './row-schemas.ts';
import { Rows } from './rows.ts';

const PREFIX = 'shared-folders/';

export interface FolderSettings {
  /** `id` and `pool` are in hex. */
  readonly id: string;
  readonly pool: string;
  readonly definition: FolderDefinition;
  readonly root: string;
  /** A random number, drawn at each join. It is part of the marker's name, and this device's first id in version vectors. */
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
  /** The person has paused the folder. */
  readonly isPaused?: boolean;
  /** The directory may hold old copies and lack files. The next scan does not treat either as a change by the person. */
  readonly isRecovering?: boolean;
  /** Whether files such as `.DS_Store` are ignored. Not set for folders joined with 0.2.0, which may share them. */
  readonly ignoresLitter?: boolean;
  /** The history has true times from this time on, as recorded by this device or by a device that it has asked. */
  readonly historySinceMs?: number;
  /** An always-on device has joined it by itself. Since `poolLostMs` it is not in the folder's pool. */
  readonly isKept?: boolean;
  readonly poolLostMs?: number | undefined;
  /** A copy of `.rockpool/ignore`, for when that vanishes together with the marker. */
  readonly ignoreRules?: string;
  /** [FOLD-30] States of the `.gitignore` files that hold until the person confirms the present one. */
  readonly heldRules?: readonly (readonly (readonly [
    directory: string,
    patterns: readonly string[],
  ])[])[];
}

/** Counts the versions that were dropped from the bin early. The last was dropped at `atMs`. */
export interface BinLoss {
  readonly atMs: number;
  readonly versions: number;
  /** Those among them that were the last or the previous version of their file. */
  readonly files: number;
}

/** The longest of the wanted and freed paths above a path decides. Rules that the folder obeys are always wanted. */
export function isWanted(
  { wanted, freed = [], definition }: FolderSettings,
  path: string,
): boolean {
  if (definition.gitignore && isGitignore(path)) return true;
  const longest = (tops: readonly string[]) =>
    tops.reduce((most, top) => (isWithin(path, top) ? Math.max(most, top.length) : most), -1);
  return longest(wanted) > longest(freed);
}

export function isOnDemand({ wanted, freed = [] }: FolderSettings): boolean {
  return !wanted.includes('') || freed.length > 0;
}

/** Returns `wanted` and `freed`, changed so that everything below `top` is fetched (`isIn`) or nothing below it is. */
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

/** Rejects with AgentError before any folder is opened, if one has rows of a newer version. */
export async function loadSettings(store: StorePort): Promise<readonly FolderSettings[]> {
  const rows = await store.list(PREFIX);
  for (const [key] of rows) await new Rows(store, key.slice(PREFIX.length)).requireKnownVersion();
  return rows.map(([key, row]) => {
    const stored = decodeRow(key, row, settingsSchema);
    const read = readAnnouncedFolders(Buffer.from(stored.definition, 'base64'));
    const [definition] = read.ok ? read.value : [];
    if (definition === undefined)
      throw new AgentError('AGENT_STORE_DAMAGED', `The row ${key} has no definition.`);
    return { ...stored, definition };
  });
}

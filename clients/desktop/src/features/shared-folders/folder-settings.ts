// Stores this device's settings for each shared folder that the device has joined.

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
  /**
   * This random number is drawn at each join. The number is part of the marker file's name, and is this device's first
   * id in version vectors.
   */
  readonly writer: number;
  readonly isReadOnly: boolean;
  /** These paths are fetched, with everything below them. The empty path stands for the whole folder. */
  readonly wanted: readonly string[];
  /** Lists the paths inside `wanted` that the person has freed. Freed paths are not fetched. */
  readonly freed?: readonly string[];
  readonly binBytes: number;
  readonly binLoss?: BinLoss | undefined;
  /** True if many files were deleted or overwritten, and the person has not yet said whether that was intended. */
  readonly isEmptied: boolean;
  /** True if the person has paused the folder. */
  readonly isPaused?: boolean;
  /**
   * True if the directory may contain old copies and may lack files. The next scan then treats neither as a change by
   * the person.
   */
  readonly isRecovering?: boolean;
  /**
   * True if files such as `.DS_Store` are ignored. The flag is not set for folders joined with release 0.2.0, which may
   * share such files.
   */
  readonly ignoresLitter?: boolean;
  /**
   * The times in the history are accurate from this time on, as recorded by this device or by a device that supplied
   * its history.
   */
  readonly historySinceMs?: number;
  /**
   * `isKept` is set if this always-on device has joined the folder automatically. `poolLostMs` is the time since which
   * the device has not been in the folder's pool.
   */
  readonly isKept?: boolean;
  readonly poolLostMs?: number | undefined;
  /** This copy of `.rockpool/ignore` is used if that file vanishes together with the marker file. */
  readonly ignoreRules?: string;
  /** [FOLD-30] These earlier states of the `.gitignore` files still apply until the person confirms the current state. */
  readonly heldRules?: readonly (readonly (readonly [
    directory: string,
    patterns: readonly string[],
  ])[])[];
}

/** Counts the versions that were deleted from the bin early. The last such deletion was at `atMs`. */
export interface BinLoss {
  readonly atMs: number;
  readonly versions: number;
  /** Counts the deleted versions that were the last or the previous version of their file. */
  readonly files: number;
}

/**
 * Returns true if the path is fetched. The longest wanted or freed path above `path` decides. The `.gitignore` files of
 * a folder that obeys them are always fetched.
 */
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

/**
 * Returns `wanted` and `freed`, changed so that everything below `top` is fetched if `isIn` is true, and nothing below
 * `top` otherwise.
 */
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

/**
 * Loads the settings of all folders. If any folder has rows from a newer release, rejects with AgentError before a
 * folder is opened.
 */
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

// Combines the states of all shared folders into one state for the tray.

import type { FolderError } from '../shared-folders/folder-errors.ts';
import type { OverallFolderState } from '../shared-folders/folder-rows.ts';

/** The tray shows the first state in this list that any folder has. */
const BY_URGENCY = [
  'needsYou',
  'syncing',
  'sending',
  'notBackedUp',
  'incomplete',
  'unsent',
  'unchecked',
  'paused',
  'waiting',
  'upToDate',
] as const;

export type SyncState = (typeof BY_URGENCY)[number];

export interface Sync {
  readonly state: SyncState;
  /** This is the id of a folder that has this state. */
  readonly id: string;
}

const SYNC_STATES: Readonly<Record<OverallFolderState, SyncState>> = {
  upToDate: 'upToDate',
  working: 'syncing',
  sending: 'sending',
  unsent: 'unsent',
  notBackedUp: 'notBackedUp',
  unchecked: 'unchecked',
  offered: 'waiting',
  waiting: 'waiting',
  alone: 'waiting',
  paused: 'paused',
  incomplete: 'incomplete',
  noPool: 'incomplete',
  emptied: 'needsYou',
  setBack: 'needsYou',
  missing: 'needsYou',
  failed: 'needsYou',
};

/** Returns undefined if there are no folders. `isHeldBack` means that transfers are paused, by hand or by the limits. */
export function syncOf(
  folders: readonly { readonly id: string; readonly state: OverallFolderState }[],
  errors: readonly FolderError[],
  isHeldBack: boolean,
): Sync | undefined {
  const all = folders.map(({ id, state }): Sync => {
    if (errors.some((it) => it.id === id)) return { id, state: 'needsYou' };
    const own = SYNC_STATES[state];
    return { id, state: isHeldBack && own !== 'needsYou' ? 'paused' : own };
  });
  return all.sort((a, b) => BY_URGENCY.indexOf(a.state) - BY_URGENCY.indexOf(b.state))[0];
}

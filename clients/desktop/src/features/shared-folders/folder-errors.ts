// Finds the shared-folder errors that a person should be notified of without having to check the folders.

import type { FolderQuestion } from '@rockpool/client-core/window';
import type { Folder } from './folder.ts';
import { stateOf } from './folder-facts.ts';
import type { UnsentChanges } from './folder-rows.ts';
import { OUT_OF_SYNC_MS } from './limits.ts';
import type { SharedFolders } from './shared-folders.ts';
import { inSyncMsOf, onlyHere, unsentOf } from './unsent.ts';

interface Subject {
  readonly folders: SharedFolders;
  readonly folder: Folder;
}

export interface FolderError {
  readonly id: string;
  readonly name: string;
  readonly kind: 'stopped' | 'diskFull' | 'conflicts' | 'noSecondCopy' | 'otherTool';
  /** The person is notified of the error again when this count rises. */
  readonly count: number;
}

export function errorsOf(folders: SharedFolders): readonly FolderError[] {
  return [...folders.joined.values()].flatMap((folder) => {
    const { id, definition } = folder.settings;
    const question = questionOf({ folders, folder });
    const isFull = question === 'diskFull' || folder.failure === 'diskFull';
    const counts = [
      [isFull ? 'diskFull' : 'stopped', Number(question !== undefined)],
      ['conflicts', folder.context.ledger.counts.conflicts],
      ['noSecondCopy', Number(hasLongUnsent({ folders, folder }))],
      ['otherTool', Number(folder.upkeep.hasOtherTool)],
    ] as const;
    return counts.flatMap(([kind, count]) =>
      count > 0 ? { id, name: definition.name, kind, count } : [],
    );
  });
}

export function questionOf({ folders, folder }: Subject): FolderQuestion | undefined {
  const state = stateOf(folders, folder);
  if (state === 'emptied' || state === 'setBack' || state === 'missing' || state === 'failed')
    return state;
  if (state === 'paused' || state === 'noPool') return undefined;
  return (['diskFull', 'binFull'] as const).find((it) => folder.upkeep.lasting.has(it));
}

/** Returns true if this device has unsent changes, and no other device has had all of this device's files for days. */
function hasLongUnsent({ folders, folder }: Subject): boolean {
  const { settings, context } = folder;
  const { ledger, clock } = context;
  if (settings.isPaused || !folder.hasPool || !context.mayWrite()) return false;
  if (ledger.counts.files === 0 || folders.followings(folder).length > 0) return false;
  const isLongAgo = (ms: number) => clock.nowMs() - ms > OUT_OF_SYNC_MS;
  const inStepMs = Math.max(settings.historySinceMs ?? Infinity, inSyncMsOf(folders, folder));
  if (!isLongAgo(inStepMs)) return false;
  const batches = onlyHere(folders, folder);
  if (batches.length === 0) return false;
  // These reasons are transient: the pause ends, or a network returns, long before a person could do anything.
  const isPassing = ({ reason }: UnsentChanges) => reason === undefined || reason === 'unreachable';
  if (!unsentOf(folders, folder).some(isPassing)) return true;
  return batches.some((id) => isLongAgo(ledger.batches.madeMsOf(id)));
}

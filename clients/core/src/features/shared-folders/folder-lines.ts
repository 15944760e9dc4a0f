// [FOLD-27] Adds the notices to the conversation that say who created, removed or restored a shared folder. They are
// derived from all records about the folder.

import { toHex } from '@rockpool/protocol';
import type { FolderDefinition } from '@rockpool/protocol/live';
import { Soon } from '../../base/soon.ts';
import type { ShownChange } from '../../pool/entries/setting-lines.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { NewestRecords } from '../../records/readers.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { FolderTransition } from '../../view/entries.ts';

/**
 * With `device`, a step says that this computer joined or left the folder. Without, its backup was turned on or off.
 */
export interface FolderStep {
  readonly id: string;
  readonly definition: FolderDefinition;
  readonly device?: string;
  readonly isOn: boolean;
}

type Step = FolderStep & Omit<ShownChange, 'setting' | 'wasStored'>;

const GATHER_MS = 100;

export function showLines(
  openPool: OpenPool,
  stepIn: (record: StoredRecord) => FolderStep | undefined,
) {
  const { members, deps, authors } = openPool;
  const arrived = new WeakSet<Step>();
  const isInUse = (device: string) => !!members.deviceInUse(device, deps.session.nowMs());
  const showing = new Soon(openPool.scope, GATHER_MS, () => {
    const all = steps.all().toSorted((a, b) => compareKeys(a.key, b.key));
    const byFolder = [...Map.groupBy(all, ({ id }) => id).values()];
    const transitions = byFolder.flatMap((ofFolder) => transitionsIn(ofFolder, isInUse));
    openPool.entries.settingLines.showFolders(
      transitions.map(([step, value]) => ({
        ...step,
        setting: { key: 'folder', value, folder: step.definition.name },
        wasStored: !arrived.has(step),
      })),
    );
  });
  const steps: NewestRecords<Step> = openPool.newestRecords({
    read: (record) => {
      const step = stepIn(record);
      const author = step && authors.authorOf(record);
      if (!step || !author) return undefined;
      const place = { position: positionOf(record), poolSeq: record.header.poolSeq };
      return [toHex(record.id), { ...step, ...place, author, key: keyOf(record) }];
    },
    changed: (step, _, isNew) => {
      if (isNew) arrived.add(step);
      showing.request();
    },
  });
}

/**
 * Returns the steps that change one folder's state. A lost computer never reports that it has left, so only computers
 * that are still in use count.
 */
function transitionsIn(steps: readonly Step[], isInUse: (device: string) => boolean) {
  const computers = new Set<string>();
  let last: FolderTransition | undefined;
  let isBackedUp = false;
  const turnOn = ({ device, definition: { starter, writers }, author }: Step) => {
    // The record of a person who joined the folder may arrive before the record of the person who started it.
    if (last === undefined && starter && toHex(starter) !== author) return undefined;
    if (last === undefined) return writers ? 'startedReadOnly' : 'started';
    if (last === 'ended') return device && computers.has(device) ? undefined : 'broughtBack';
    return device === undefined && last === 'takenOut' ? 'backedUp' : undefined;
  };
  const turnOff = ({ device }: Step) => {
    const isLoss = device === undefined ? isBackedUp : !isBackedUp && computers.has(device);
    if (!isLoss || last === 'ended') return undefined;
    if (![...computers].some((it) => it !== device && isInUse(it))) return 'ended';
    return device === undefined ? 'takenOut' : undefined;
  };
  return steps.flatMap((step): (readonly [Step, FolderTransition])[] => {
    const transition = step.isOn ? turnOn(step) : turnOff(step);
    if (step.device === undefined) isBackedUp = step.isOn;
    else computers[step.isOn ? 'add' : 'delete'](step.device);
    last = transition ?? last;
    return transition ? [[step, transition]] : [];
  });
}

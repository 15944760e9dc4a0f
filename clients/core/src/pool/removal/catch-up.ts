// [BOX-18] Whoever ends a log first fetches what its author has left elsewhere. Otherwise those records would count for nobody.

import { logOf } from '../../base/log.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import type { PoolRoom } from '../pool-room.ts';
import type { Room } from '../room.ts';
import { CATCH_UP_MS } from './limits.ts';

/** A removal protects people, so this never takes long, and never fails. */
export function catchUp({ parts, host: { platform } }: Room): Promise<unknown> {
  const fetched = Promise.all([...parts.values()].map((part) => part.catchUp?.())).catch(
    logOf(platform, 'pool').warning('Waiting records were not fetched before a removal.'),
  );
  return new Promise((resolve) => {
    // The scope's timer would never end the wait if the room closed.
    const cancel = platform.clock.after(CATCH_UP_MS, () => resolve(undefined));
    void fetched.finally(cancel).then(resolve);
  });
}

/** [POOL-15] Whether others may have records of a device (hex) that are not here: some are known, or somebody was not heard. */
export function mayLackRecords(room: PoolRoom, device: string): boolean {
  const { logs, entries, parts, peers, members, host } = room;
  const isShort = entries.holders
    .lengthsElsewhere(device)
    .some(([key, length]) => length > (logs.log(key)?.length ?? 0));
  const hasGap = logs.logsWithLoose().some((key) => deviceOf(key) === device);
  const ofParts = [...parts.values()].map((part) => part.hasMoreOf?.(device));
  if (isShort || hasGap || ofParts.includes(true)) return true;
  const isAlone = members.devicesInUse(host.session.nowMs()) <= 1;
  const hasHeardAll = peers.met.size > 0 && room.view().unheard === undefined;
  return !(isAlone || hasHeardAll || ofParts.includes(false));
}

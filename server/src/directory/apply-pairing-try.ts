// Counts a user's attempts to pair a new device, so that nobody can guess pairing codes or retry the comparison of
// verification digits without limit. The count is in the user's shard, so it covers all nodes, and it rises before the
// code is looked up. It is reset when a device adds another device (apply-user.ts).

import {
  accept,
  findDevice,
  isDeviceActive,
  PAIRING_TRIES_MAX,
  PAIRING_TRIES_WINDOW_MS,
} from '@rockpool/protocol';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { pairingTriesKey, userStateKey } from './keys.ts';
import { type Handler, refusedAs } from './outcome.ts';
import { type PairingTriesRow, pairingTriesRow, userStateRow } from './rows.ts';

/** Returns the tries that still count at this time, which are none once their window is over. */
export function triesAt(before: PairingTriesRow | undefined, timeMs: number): PairingTriesRow {
  const counts = before !== undefined && timeMs < before.since + PAIRING_TRIES_WINDOW_MS;
  return counts ? before : { since: timeMs, count: 0 };
}

export const tryMeeting: Handler<CommandOf<'tryMeeting'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => [userStateKey(id), pairingTriesKey(id)],
  apply(rows, { user, device }, { entryTimeMs }) {
    const [, id] = user;
    const state = rows(userStateKey(id));
    const entry = state && findDevice(userStateRow.decode(state), device);
    if (entry === undefined || !isDeviceActive(entry, entryTimeMs)) {
      return refusedAs('AUTH_DEVICE_UNKNOWN', 'the device does not belong to this user');
    }
    if (entry.capability !== 'full')
      return refusedAs('CHAIN_AUTHORITY', 'a temporary device may not pair devices');
    const row = rows(pairingTriesKey(id));
    const tries = triesAt(row && pairingTriesRow.decode(row), entryTimeMs);
    if (tries.count >= PAIRING_TRIES_MAX)
      return refusedAs('LINK_TRIES', 'the user has tried too many pairing codes');
    const value = pairingTriesRow.encode({ since: tries.since, count: tries.count + 1 });
    return {
      reply: { ok: true },
      writes: [{ key: pairingTriesKey(id), value }],
      events: [encodeEvent({ event: 'userMeets', user, device })],
    };
  },
};

// When this device has found that a pool has no backup, and since when it waits for a key of one.

import { encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import type { Room } from '../../pool/room.ts';
import { decoded } from '../forms.ts';

const ROW_NAMES = { foundEmpty: 'backup', lackedKey: 'backupKey' } as const;
type Moment = keyof typeof ROW_NAMES;

const rowShape = map({ v: oneOf(1), ms: uint() });
const keyOf = ({ id }: Room, moment: Moment) => `mailboxLeft/${id}/${ROW_NAMES[moment]}`;

/** Undefined unless it is noted. */
export async function msSince(room: Room, moment: Moment): Promise<number | undefined> {
  const row = decoded(await room.deps.platform.store.get(keyOf(room, moment)), rowShape);
  return row && Math.abs(room.deps.session.nowMs() - row.ms);
}

export function noteMoment(room: Room, moment: Moment, isNoted = true): void {
  const row = { v: 1, ms: Math.floor(room.deps.session.nowMs()) };
  room.deps.writer.putUnawaited(keyOf(room, moment), isNoted ? encodeCbor(row) : undefined);
}

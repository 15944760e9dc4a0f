// Remembers that a pool has no backup. Its setting comes through the mailbox, so only a device that has been away must ask again.

import { encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import type { Room } from '../../pool/room.ts';
import { decoded } from '../forms.ts';
import { FOUND_EMPTY_MS } from './limits.ts';

const rowShape = map({ v: oneOf(1), ms: uint() });
const keyOf = ({ id }: Room) => `mailboxLeft/${id}/backup`;

export async function wasFoundEmpty(room: Room): Promise<boolean> {
  const row = decoded(await room.host.platform.store.get(keyOf(room)), rowShape);
  return row !== undefined && Math.abs(room.host.session.nowMs() - row.ms) < FOUND_EMPTY_MS;
}

export function noteFoundEmpty(room: Room): void {
  room.host.writer.putUnawaited(
    keyOf(room),
    encodeCbor({ v: 1, ms: Math.floor(room.host.session.nowMs()) }),
  );
}

// An empty device opens all its pools at once. Their newest messages come before the history of any, and before its own bookkeeping.

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';
import { MANY_ROOMS, TURN_CHECK_MS, TURN_WAIT_MAX_MS } from './limits.ts';

interface Host {
  readonly engine: Pick<FeatureContext, 'rooms'>;
  readonly room: Room;
}

/** The rooms that are reading their backup, and do not have its newest records yet. */
export const lackingNewest = new WeakSet<Room>();

/** Resolves once all pools have read their mailbox, which has the newest messages and little else. */
export function afterMail(host: Host, isUrgent = () => false): Promise<void> {
  const isBehind = ({ isMember, isPassive, parts }: Room) =>
    isMember && !isPassive && [...parts.values()].some((it) => it.isBehind?.());
  return waitWhileAny(host, (room) => !isUrgent() && isBehind(room));
}

export function afterNewestOfOthers(host: Host): Promise<void> {
  lackingNewest.delete(host.room);
  return waitWhileAny(host, (room) => lackingNewest.has(room));
}

async function waitWhileAny({ engine: { rooms }, room }: Host, holds: (room: Room) => boolean) {
  const { clock } = room.host.platform;
  const untilMs = room.personKeys.signedInMs + TURN_WAIT_MAX_MS;
  while (
    clock.nowMs() < untilMs &&
    !room.scope.isClosed &&
    rooms.size >= MANY_ROOMS &&
    [...rooms.values()].some(holds)
  )
    await new Promise<void>((resolve) => clock.after(TURN_CHECK_MS, resolve));
}

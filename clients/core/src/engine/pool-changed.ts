import { equalBytes, type Ref, toHex } from '@rockpool/protocol';
import type { Core } from '../core.ts';
import type { OwnDevices } from '../features/own-devices/own-devices.ts';
import { membershipChange } from '../pool/members/membership-change.ts';

/** The chain of a pool grew. Tells the person if somebody else removed them, because the pool disappears. */
export function poolChanged(
  core: Core & { readonly own: OwnDevices | undefined },
  ref: Ref,
  onJoined: () => void,
): void {
  const room = core.rooms.get(toHex(ref[1]));
  if (room === undefined) return;
  const wasMember = room.isMember;
  room.chainChanged();
  const notes = core.own?.removalNotes;
  if (!wasMember && room.isMember) {
    notes?.dismiss(room.id);
    onJoined();
  }
  const user = core.account()?.user;
  if (!wasMember || room.isMember || user === undefined) return;
  const chain = core.chains.pool(ref);
  const end = chain?.links
    .map((_, seq) => membershipChange(chain, seq))
    .findLast((change) => change !== undefined && equalBytes(change.user, user[1]));
  if (end === undefined || equalBytes(end.author, user[1])) return;
  const { name } = room.people.person(toHex(end.author));
  const [pool, timeMs] = [room.view().name, chain?.links[end.seq]?.time ?? 0];
  core.notify('info', `${name} removed you from “${pool}”.`);
  notes?.add({ poolId: room.id, pool, by: name, timeMs }, end.seq);
}

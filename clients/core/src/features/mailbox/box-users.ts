// How another feature keeps streams of its own in a pool's box.

import type { Room } from '../../pool/room.ts';
import type { BoxUser, Parts } from './parts.ts';

export interface SharedBox {
  readonly parts: Parts;
  /** Whether this device has read the box and the chains since it connected. */
  isReady(): boolean;
}

const boxes = new WeakMap<Room, SharedBox>();

export function shareBox(box: SharedBox): void {
  boxes.set(box.parts.room, box);
}

export function useBox(room: Room, user: BoxUser): SharedBox {
  const box = boxes.get(room);
  if (box === undefined) throw new Error('the mailbox must come earlier in the list of features');
  box.parts.users.add(user);
  return box;
}

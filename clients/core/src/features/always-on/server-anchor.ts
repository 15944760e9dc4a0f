// Invites the always-on device that whoever runs the servers offers to everybody (docs/protocol/own-devices.md).

import { type Bytes, concatBytes, equalRefs, toHex, utf8 } from '@rockpool/protocol';
import { failed, failedBy, succeeded } from '../../base/result.ts';
import type { Core } from '../../core.ts';
import { ANCHOR_JOIN_MS } from '../../limits.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { ActionResult } from '../../view/client.ts';
import { createInvite } from '../pools/create.ts';
import { withdrawInvite } from '../pools/take-back.ts';

type Host = Core & { subscribe(listener: () => void): () => void };

/** [OWN-9] HPKE info of an invite. */
export function anchorInviteInfo(to: Bytes): Bytes {
  return concatBytes(utf8('rockpool/anchor-invite/v1'), new Uint8Array(1), to);
}

export async function findServerAnchor(core: Host) {
  const connection = await core.session.connection('auth');
  // A released node would close the socket, and a cluster of level 1 cannot withdraw an invite.
  if (connection === undefined || (connection.hello?.level ?? 1) < 2) return undefined;
  const answer = await connection.request({ type: 'anchor' });
  if (answer === 'closed' || !answer.ok || answer.value.type !== 'anchor') return undefined;
  const { offer } = answer.value;
  const user = core.account()?.user;
  return offer && user && !equalRefs(offer.user, user) ? offer : undefined;
}

export async function addServerAnchor(core: Host, room: PoolRoom): Promise<ActionResult> {
  const result = await invite(core, room);
  if (!result.ok) {
    const { message, remedy } = failed('ANCHOR_ABSENT').error;
    core.notify('bad', `${message} ${remedy}`);
  }
  return result;
}

async function invite(core: Host, room: PoolRoom): Promise<ActionResult> {
  const offer = await findServerAnchor(core);
  if (offer === undefined) return failed(core.session.online ? 'ANCHOR_ABSENT' : 'OFFLINE');
  const hasJoined = () => core.rooms.get(room.id)?.members.has(toHex(offer.user[1])) === true;
  if (hasJoined()) return succeeded();
  const made = await createInvite(core, room);
  if (!made.ok) return made;
  const { id, link } = made.value;
  const { device: to, ecdh } = offer;
  const secret = utf8(link.slice(link.indexOf('#') + 1));
  const refused = await core.platform.crypto.seal(ecdh, secret, anchorInviteInfo(to)).then(
    (body) => core.session.sendOnce({ type: 'anchorInvite', to, body }),
    () => 'offline' as const,
  );
  if (refused === undefined) await waitUntil(core, hasJoined);
  if (!hasJoined()) await withdrawInvite(core, room, id);
  if (hasJoined()) return succeeded();
  const isLimited = refused !== 'offline' && refused?.code === 'LIMIT_RATE';
  return isLimited ? failedBy(refused) : failed('ANCHOR_ABSENT');
}

/** At most ANCHOR_JOIN_MS. */
function waitUntil(core: Host, isDone: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      unsubscribe();
      cancel();
      resolve();
    };
    const unsubscribe = core.subscribe(() => isDone() && end());
    const cancel = core.platform.clock.after(ANCHOR_JOIN_MS, end);
    if (isDone()) end();
  });
}

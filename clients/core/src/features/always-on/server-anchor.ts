// Invites the always-on device that the server operator offers to everybody (docs/internals/protocol/own-devices.md).

import { type Bytes, concatBytes, equalRefs, toHex, utf8 } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal, failureText, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { createInvite } from '../pools/create.ts';
import { withdrawInvite } from '../pools/revoke-access.ts';
import { failed } from './api.ts';
import { ANCHOR_JOIN_MS } from './limits.ts';

/** [OWN-9] Returns the HPKE info for an invite to the device `to`. */
export function anchorInviteInfo(to: Bytes): Bytes {
  return concatBytes(utf8('rockpool/anchor-invite/v1'), new Uint8Array(1), to);
}

export async function findServerAnchor(engine: FeatureContext) {
  const connection = await engine.session.connection('auth');
  if (connection === undefined) return undefined;
  const answer = await connection.request({ type: 'anchor' });
  if (answer === 'closed' || !answer.ok || answer.value.type !== 'anchor') return undefined;
  const { offer } = answer.value;
  const user = engine.account()?.user;
  return offer && user && !equalRefs(offer.user, user) ? offer : undefined;
}

export async function addServerAnchor(
  engine: FeatureContext,
  openPool: OpenPool,
): Promise<ActionResult> {
  const result = await invite(engine, openPool);
  if (!result.ok && result.error.code !== 'POOL_IS_CHAT')
    engine.notify('bad', failureText(failed('ANCHOR_ABSENT')));
  return result;
}

async function invite(engine: FeatureContext, openPool: OpenPool): Promise<ActionResult> {
  const offer = await findServerAnchor(engine);
  if (offer === undefined) return failed(engine.session.online ? 'ANCHOR_ABSENT' : 'OFFLINE');
  const hasJoined = () =>
    engine.openPools.get(openPool.id)?.members.all().has(toHex(offer.user[1])) === true;
  if (hasJoined()) return succeeded();
  const made = await createInvite(engine, openPool);
  if (!made.ok) return made;
  const { id, link } = made.value;
  const { device: to, ecdh } = offer;
  const secret = utf8(link.slice(link.indexOf('#') + 1));
  const refused = await engine.platform.crypto.encrypt(ecdh, secret, anchorInviteInfo(to)).then(
    (body) => engine.session.sendOnce({ type: 'anchorInvite', to, body }),
    () => 'offline' as const,
  );
  if (refused === undefined) await waitUntil(engine, hasJoined);
  if (!hasJoined()) await withdrawInvite(engine, openPool, id);
  if (hasJoined()) return succeeded();
  const isLimited = refused !== 'offline' && refused?.code === 'LIMIT_RATE';
  return isLimited ? failureFromRefusal(refused) : failed('ANCHOR_ABSENT');
}

/** Waits for at most ANCHOR_JOIN_MS. */
function waitUntil(engine: FeatureContext, isDone: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      unsubscribe();
      cancel();
      resolve();
    };
    const unsubscribe = engine.subscribe(() => isDone() && end());
    const cancel = engine.platform.clock.after(ANCHOR_JOIN_MS, end);
    if (isDone()) end();
  });
}

// [PUSH-17] Sends a push to the browsers of a new owner. A change of the chain is not a message, so nothing else would
// wake those browsers.

import { PUSHES_PER_REQUEST_MAX } from '@rockpool/protocol/push';
import { catchUp, hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import type { Id } from '../../view/entries.ts';
import type { NotifyClient } from './notify-client.ts';
import { encryptedPush, payloadForOwner } from './push-bodies.ts';
import type { NotifiedPool } from './push-records.ts';
import { targetsIn } from './push-targets.ts';

export async function pushToOwner(
  client: NotifyClient,
  { openPool, records }: NotifiedPool,
  userId: Id,
): Promise<void> {
  if (hasUnreadNamespace(openPool)) await catchUp(openPool);
  const made = [...targetsIn(openPool, records).values()]
    .filter(({ member }) => member.userId === userId)
    .slice(-PUSHES_PER_REQUEST_MAX)
    .map((target) => encryptedPush(openPool, target, payloadForOwner(openPool, target)));
  const pushes = (await Promise.all(made)).filter((push) => push !== undefined);
  if (pushes.length === 0) return;
  const keys = await client.serverKeys();
  if (!keys || !(await client.post(openPool.ref, { pushes }, keys)))
    throw new Error('no node has taken it');
}

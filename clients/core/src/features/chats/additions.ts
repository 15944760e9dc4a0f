// [CHAT-13] [CHAT-16] Lets a pool's owner add people whom the owner knows from another pool or a private chat.

import { equalBytes, findMember } from '@rockpool/protocol';
import { INVITE_USES_MAX } from '@rockpool/protocol/limits';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';
import { createInvite } from '../pools/create.ts';
import { failed } from './api.ts';
import type { ChatList } from './chat-list.ts';
import { type Invite, inviteText } from './invites.ts';
import { acceptWhisperedInvite, copyAlias, whisperInvite } from './membership.ts';

export async function addMember(
  engine: FeatureContext,
  list: ChatList,
  openPool: OpenPool,
  userId: Id,
): AsyncActionResult {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  if (openPool.members.all().has(userId)) return succeeded();
  const sharedId = list.reaching(userId)?.openPool.id ?? '';
  return engine.sleep.whileOpen([sharedId], async () => {
    const shared = await engine.sleep.use(sharedId);
    if (shared === undefined) return failed('PERSON_UNREACHABLE');
    const invited = await whisperInvite(engine, 'pool', { openPool, shared, userId });
    return invited.ok ? succeeded() : invited;
  });
}

/**
 * [CHAT-16] Asks people from the pool `formerId` to join `openPool`. Many of them share one invite, because each invite
 * adds an entry to the chain and needs its own upload of the pool's welcome.
 */
export function askToJoin(
  engine: FeatureContext,
  list: ChatList,
  openPool: OpenPool,
  { formerId, userIds }: { readonly formerId: Id; readonly userIds: readonly Id[] },
): AsyncActionResult<{ readonly unreached: readonly Id[] }> {
  const unreached = new Set(userIds.filter((id) => !openPool.members.all().has(id)));
  const ways = [...unreached].flatMap((userId) => {
    const sharedId = list.pool(formerId)?.reaches(userId)
      ? formerId
      : list.reaching(userId)?.openPool.id;
    return sharedId === undefined ? [] : { userId, sharedId };
  });
  return engine.sleep.whileOpen(new Set([formerId, ...ways.map((it) => it.sharedId)]), async () => {
    if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
    const former = engine.openPools.get(formerId);
    if (former) await copyAlias(former, openPool);
    const days = former?.rules.current.keptDays ?? 0;
    if (days > 0 && openPool.rules.current.keptDays === 0)
      await openPool.writeSecond('setting', { v: 1, key: 'keptDays', value: `${days}` });
    while (ways.length > 0) {
      const some = ways.splice(0, INVITE_USES_MAX);
      const made = await createInvite(engine, openPool, { userIds: some.map((it) => it.userId) });
      if (!made.ok) return made;
      const text = inviteText('request', made.value.namedLink);
      for (const { userId, sharedId } of some) {
        const shared = await engine.sleep.use(sharedId);
        const write = shared && (await prepareMessage(shared, { whisperTo: userId }));
        if (write?.ok && (await write.value({ text })).ok) unreached.delete(userId);
      }
    }
    return succeeded({ unreached: [...unreached] });
  });
}

export async function acceptRequest(
  engine: FeatureContext,
  list: ChatList,
  shared: OpenPool,
  entryId: Id,
): AsyncActionResult<{ readonly poolId: Id }> {
  await shared.allEntries();
  const request = list.invites().find((it) => it.isRequest && it.whisper.id === entryId);
  if (request === undefined) return failed('MESSAGE_UNKNOWN');
  return (await acceptWhisperedInvite(engine, request)) ?? failed('REQUEST_ENDED');
}

/**
 * Returns whether this person joined the pool with this invite, according to the pool's chain. The whisper alone proves
 * nothing: anybody can whisper "I have added you" about a pool that the person is already in.
 */
export function hasJoinedWith(
  engine: FeatureContext,
  { kind, isRequest, whisper, link }: Invite,
): boolean {
  if (kind !== 'pool' || isRequest || whisper.mine) return false;
  const [states = [], me] = [engine.chains.pool(link.pool)?.states, engine.account()?.user];
  const newest = states.at(-1);
  const seq = (newest && me && findMember(newest, me)?.joinedSeq) ?? 0;
  const usesAt = (at: number) =>
    states[at]?.invites.find(({ key }) => equalBytes(key, link.pub))?.usesLeft ?? 0;
  return usesAt(seq) < usesAt(seq - 1);
}

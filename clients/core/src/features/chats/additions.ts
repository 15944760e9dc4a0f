// [CHAT-13] Adds a person to a pool whom an owner knows from another pool or a chat.

import { equalBytes, findMember } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Acted } from '../../engine/feature.ts';
import type { Room } from '../../pool/room.ts';
import type { Id } from '../../view/entries.ts';
import { failed } from './api.ts';
import type { ChatList } from './chat-list.ts';
import type { Invite } from './invites.ts';
import { whisperInvite } from './membership.ts';

export async function addMember(
  engine: FeatureContext,
  list: ChatList,
  room: Room,
  userId: Id,
): Acted {
  if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
  if (room.members.all().has(userId)) return succeeded();
  const sharedId = list.reaching(userId)?.room.id ?? '';
  return engine.sleep.whileOpen([sharedId], async () => {
    const shared = await engine.sleep.use(sharedId);
    if (shared === undefined) return failed('PERSON_UNREACHABLE');
    const invited = await whisperInvite(engine, 'pool', { room, shared, userId });
    return invited.ok ? succeeded() : invited;
  });
}

/** Whether this person's join has used the invite. Anybody can whisper those words about a pool that they are in already. */
export function hasAdded(engine: FeatureContext, { kind, whisper, link }: Invite): boolean {
  if (kind !== 'pool' || whisper.mine) return false;
  const [states = [], me] = [engine.chains.pool(link.pool)?.states, engine.account()?.user];
  const newest = states.at(-1);
  const seq = (newest && me && findMember(newest, me)?.joinedSeq) ?? 0;
  const usesAt = (at: number) =>
    states[at]?.invites.find(({ key }) => equalBytes(key, link.pub))?.usesLeft ?? 0;
  return usesAt(seq) < usesAt(seq - 1);
}

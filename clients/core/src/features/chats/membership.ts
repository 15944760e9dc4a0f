// Brings two people into one chat: makes its pool, invites the partner, or joins theirs.

import { POOL_NAME_BYTES_MAX, toHex } from '@rockpool/protocol';
import { type ActionResult, failedBy, succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Acted } from '../../engine/feature.ts';
import { chatIn, chatSalt, SALT_RANDOM_BYTES } from '../../pool/members/chat-chain.ts';
import { isTextOrFile } from '../../pool/notes/marked-entry.ts';
import type { Room } from '../../pool/room.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { Id, TextEntry } from '../../view/entries.ts';
import { createPool, signInvite } from '../pools/create.ts';
import { endMembership } from '../pools/take-back.ts';
import { joinPool, proveInvite } from '../sign-in/join-pool.ts';
import { failed } from './api.ts';
import type { OpenChat } from './chat-list.ts';
import { PARTNER_KEY } from './chat-room.ts';
import { inviteIn, inviteText } from './threads.ts';

type Started = Acted<{ readonly poolId: Id }>;

/** Makes a chat with a member of `shared`, whose mailbox switch it takes over. */
export async function createChat(engine: FeatureContext, shared: Room, partner: Id): Started {
  // Released clients show this name, and so do all once one of them has let a third person in.
  const name = [shared.userId, partner].map((id) => shared.people.person(id).name).join(' & ');
  const salt = chatSalt(engine.platform.random.bytes(SALT_RANDOM_BYTES));
  const made = await createPool(engine, nameFailure(name, POOL_NAME_BYTES_MAX) ? '' : name, salt);
  const room = made.ok ? engine.rooms.get(made.value.poolId) : undefined;
  if (room === undefined) return made;
  await room.writeSecond('setting', { v: 1, key: PARTNER_KEY, value: partner });
  await takeOverAlias(shared, room);
  for (const part of room.parts.values()) await part.onMadeFrom?.(shared.view());
  return made;
}

/** The person keeps the name that they have in the shared pool, or have chosen in a pool that gives way. */
async function takeOverAlias(from: Room, chat: Room): Promise<void> {
  const name = from.people.aliases.of(from.userId);
  if (name !== undefined) await chat.writeSecond('alias', { v: 1, name });
}

/** Whispers a new invite to the partner, and resolves with the id of that whisper. */
export async function invitePartner(
  engine: FeatureContext,
  { main, through, partner }: OpenChat,
): Acted<{ readonly entryId: Id }> {
  if (through === undefined) return failed('CHAT_ENDED');
  const write = await prepareMessage(through.room, { whisperTo: partner });
  if (!write.ok) return write;
  const invite = await signInvite(engine, main.room, 1, 'owner');
  return invite.ok ? write.value({ text: inviteText(invite.value.link) }) : invite;
}

export function invitedPoolId({ text }: TextEntry): Id | undefined {
  const invite = inviteIn(text);
  return invite && toHex(invite.pool[1]);
}

/** [CHAT-4] Joins the chat to which a whisper in `shared` invites. Resolves to undefined if that invite cannot be used. */
export async function acceptChat(
  engine: FeatureContext,
  shared: Room,
  whisper: TextEntry,
): Promise<Awaited<Started> | undefined> {
  const invite = inviteIn(whisper.text);
  if (invite === undefined) return undefined;
  const connection = await engine.session.connection('auth');
  const preview = connection ? await proveInvite(engine, connection, invite) : 'offline';
  if (preview === 'offline' || (!preview.ok && !preview.code.startsWith('CHAIN_')))
    return failedBy(preview);
  // Anybody can whisper these words with an invite to any pool.
  const chat = preview.ok ? chatIn(preview.value.links) : undefined;
  const two = [whisper.author.userId, shared.userId];
  if (chat?.opened || !chat?.people.every((id) => two.includes(id))) return undefined;
  const joined = await joinPool(engine, invite);
  const room = joined.ok ? engine.rooms.get(joined.value.poolId) : undefined;
  if (room !== undefined) await takeOverAlias(shared, room);
  return joined;
}

/** Leaves the pools that a chat has replaced and that hold nothing, because each counts towards the person's limit. */
export async function leaveUnused(
  engine: FeatureContext,
  { main, others }: OpenChat,
): Promise<ActionResult> {
  for (const { room, wasJoined } of others) {
    if (!room.isMember || wasJoined) continue;
    const { window } = await room.allEntries();
    if (window.hasOlder || window.newest().some(isTextOrFile)) continue;
    await takeOverAlias(room, main.room);
    const left = await endMembership(engine, room, room.userId);
    if (!left.ok) return left;
  }
  return succeeded();
}

// Brings two people into one chat: creates the chat's pool, invites the partner, or joins the partner's pool.

import {
  type Bytes,
  equalBytes,
  POOL_NAME_BYTES_MAX,
  peekPoolStatement,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import { type ActionResult, failureFromRefusal, succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { deviceRevocations } from '../../identity/chains/ended-devices.ts';
import { namespacesOf, readNamespaces } from '../../mailbox/pool-namespaces.ts';
import { chatIn, chatSalt, SALT_RANDOM_BYTES } from '../../pool/members/chat-chain.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { createInvite, createPool, signInvite } from '../pools/create.ts';
import { invitedNamesOf } from '../pools/invited-names.ts';
import { endMembership, withdrawInvite } from '../pools/revoke-access.ts';
import { joinPool, proveInvite } from '../sign-in/join-pool.ts';
import type { Chat, OpenChat } from './chat-list.ts';
import type { ChatPool } from './chat-pool.ts';
import { type Invite, type InviteKind, inviteText } from './invites.ts';
import { PARTNER_KEY, type PoolChats } from './pool-chats.ts';

type Started = AsyncActionResult<{ readonly poolId: Id }>;

/** Creates a chat with a member of `shared`. The chat inherits that pool's mailbox and backup settings. */
export async function createChat(engine: FeatureContext, shared: OpenPool, partner: Id): Started {
  // The pool's name is shown only if a third person joins.
  const name = [shared.userId, partner].map((id) => shared.people.person(id).name).join(' & ');
  const salt = chatSalt(engine.platform.random.bytes(SALT_RANDOM_BYTES));
  const made = await createPool(engine, nameFailure(name, POOL_NAME_BYTES_MAX) ? '' : name, salt);
  const openPool = made.ok ? engine.openPools.get(made.value.poolId) : undefined;
  if (openPool === undefined) return made;
  await openPool.writeSecond('setting', { v: 1, key: PARTNER_KEY, value: partner });
  await copyAlias(shared, openPool);
  const { mail, backup } = namespacesOf(openPool);
  if (shared.view().mailbox?.isOn && openPool.isOwner) await mail.components.switch.set(true);
  if (shared.view().backup?.isOn) await backup.components.setting.set(true);
  return made;
}

/** Copies the person's alias to the chat from the shared pool, or from a pool that the chat replaces. */
export async function copyAlias(from: OpenPool, chat: OpenPool): Promise<void> {
  const name = from.people.aliases.of(from.userId);
  if (name !== undefined && name !== chat.people.aliases.of(chat.userId))
    await chat.writeSecond('alias', { v: 1, name });
}

/**
 * [CHAT-10] Copies the mailbox setting to the chat, because the shared pool's mailbox may have been switched on after
 * the chat was created.
 */
export async function copyMailboxSetting(chat: PoolChats, shared: PoolView): Promise<void> {
  const { deps } = chat.openPool;
  if (chat.hasChosenMailbox || !shared.mailbox?.isOn || !deps.session.online) return;
  // The chat's mailbox namespace is read first, because it shows whether the partner has switched the mailbox off.
  await readNamespaces(chat.openPool);
  if (chat.hasChosenMailbox || !deps.session.online) return;
  // The backup setting is not copied, because a backup would also include what the two people wrote while there was
  // none.
  if (chat.openPool.isOwner) await namespacesOf(chat.openPool).mail.components.switch.set(true);
}

/** Whispers a new invite to `openPool` in the pool `shared`, and resolves to the whisper's id. */
export async function whisperInvite(
  engine: FeatureContext,
  kind: InviteKind,
  { openPool, shared, userId }: { openPool: OpenPool; shared: OpenPool; userId: Id },
): AsyncActionResult<{ readonly entryId: Id }> {
  const write = await prepareMessage(shared, { whisperTo: userId });
  if (!write.ok) return write;
  shared.activate();
  const made = await (kind === 'pool'
    ? createInvite(engine, openPool, { userIds: [userId] })
    : signInvite(engine, openPool, { userIds: [userId] }, 'owner'));
  if (!made.ok) return made;
  const { link, namedLink } = made.value;
  return write.value({ text: inviteText(kind, kind === 'pool' ? namedLink : link) });
}

/** [CHAT-8] Returns whether the partner has been sent a still valid invite to this pool of the chat. */
export function isInvited(engine: FeatureContext, { invites }: Chat, pool: ChatPool): boolean {
  return invites.some((it) => {
    const isOwn = it.kind === 'chat' && it.whisper.mine && it.poolId === pool.openPool.id;
    const entry = isOwn ? entryOf(engine.chains, it) : undefined;
    return !!entry?.usesLeft && entry.expiry > engine.session.nowMs();
  });
}

function entryOf(chains: FeatureContext['chains'], { link }: Invite) {
  const state = chains.pool(link.pool)?.states.at(-1);
  return state?.invites.find(({ key }) => equalBytes(key, link.pub));
}

/** [CHAT-9] [CHAT-13] Joins the pool of an invite. Resolves to undefined if the invite cannot be used. */
export async function acceptWhisperedInvite(
  engine: FeatureContext,
  { kind, isRequest, link, poolId, sharedId, whisper }: Invite,
): Promise<Awaited<Started> | undefined> {
  const connection = await engine.session.connection('auth');
  const preview = connection ? await proveInvite(engine, connection, link) : 'offline';
  if (preview === 'offline' || (!preview.ok && !preview.code.startsWith('CHAIN_')))
    return failureFromRefusal(preview);
  if (!preview.ok) return undefined;
  // The pool must match the kind of invite, because anybody can whisper an invite's text with a link to any pool.
  const chat = chatIn(preview.value.links);
  const two = [whisper.author.userId, whisper.whisperTo?.userId];
  const isOfTwo = !chat?.opened && chat?.people.every((id) => two.includes(id));
  const fits =
    kind === 'pool'
      ? !chat && isOwnInvite(preview.value, whisper.author.userId, isRequest)
      : isOfTwo;
  if (!fits) return undefined;
  return engine.sleep.whileOpen([sharedId, poolId], async () => {
    if (kind === 'pool') invitedNamesOf(engine).keep(link);
    const joined = await joinPool(engine, link);
    const [shared, openPool] = [engine.openPools.get(sharedId), engine.openPools.get(poolId)];
    if (joined.ok && shared && openPool) await copyAlias(shared, openPool);
    if (!joined.ok && joined.error.code !== 'OFFLINE') invitedNamesOf(engine).forget(poolId);
    return joined;
  });
}

/**
 * Returns whether `userId` created the invite, and for a single use unless it is a request. Somebody who merely has a
 * pool's invite link must not be able to add others to the pool.
 */
function isOwnInvite(
  pool: { links: readonly StoredChainEntry[]; invite: Bytes },
  userId: Id,
  isRequest: boolean,
): boolean {
  return pool.links.some(({ envelope }) => {
    const chainEntry = peekPoolStatement(envelope);
    if (!chainEntry.ok || !equalBytes(chainEntry.value.hash, pool.invite)) return false;
    const { statement, author } = chainEntry.value;
    return (
      statement.kind === 'pool.invite' &&
      (isRequest || statement.uses === 1) &&
      toHex(author.user[1]) === userId
    );
  });
}

/**
 * [CHAT-14] Returns the id of this person's open invite if it must be replaced. That is so if a device or key of the
 * recipient has been revoked since the invite was whispered.
 */
export function exposedInviteId(
  { chains, pools, session }: FeatureContext,
  invite: Invite,
): Id | undefined {
  const { kind, whisper, poolId, sharedId, other } = invite;
  const [view, shared] = [pools.get(poolId)?.view(), pools.get(sharedId)];
  if (
    kind === 'released' ||
    invite.isRequest ||
    !whisper.mine ||
    !shared ||
    view?.role !== 'owner' ||
    view.invites.length === 0
  )
    return undefined;
  const made = entryOf(chains, invite);
  const member = chains
    .pool(shared.ref)
    ?.states.at(-1)
    ?.members.find(({ user }) => toHex(user[1]) === other);
  const chain = member && chains.user(member.user);
  if (!made || !chain) return undefined;
  const { ended, newestSeq } = deviceRevocations(chain);
  const seqs = [newestSeq, ...[...ended.values()].map(({ seq }) => seq)];
  const timesMs = seqs.map((seq) => chain.entries[seq]?.time ?? 0);
  const hasEnded = timesMs.some((ms) => whisper.timeMs < ms && ms < session.nowMs());
  return hasEnded ? view.invites.find(({ id }) => id === toHex(made.hash))?.id : undefined;
}

/**
 * [CHAT-14] Sends the new invite before withdrawing the old one. If the device stops in between, it finds the old
 * invite still open after a restart, and finishes the work.
 */
export function replaceInvite(
  engine: FeatureContext,
  invite: Invite,
  id: Id,
  isNewest: boolean,
): AsyncActionResult<unknown> {
  const { kind, poolId, sharedId, other: userId } = invite;
  return engine.sleep.whileOpen([poolId, sharedId], async () => {
    const [openPool, shared] = [engine.openPools.get(poolId), engine.openPools.get(sharedId)];
    if (!openPool?.isOwner || !shared) return succeeded();
    const isDue = isNewest && shared.isMember && !openPool.members.all().has(userId);
    const sent = isDue
      ? await whisperInvite(engine, kind, { openPool, shared, userId })
      : succeeded();
    const withdrawn = await withdrawInvite(engine, openPool, id);
    return sent.ok ? withdrawn : sent;
  });
}

/**
 * [CHAT-12] Returns the chat's secondary pools in which nothing was written. Only pools created on this device count,
 * because any other pool may look empty just because its messages have not arrived yet.
 */
export function unusedPoolsOf<Pool extends ChatPool>({ main, others, invites }: Chat<Pool>) {
  const isWritten = ({ openPool }: ChatPool) =>
    openPool.view().entries.some(isTextOrFile) ||
    invites.some(({ kind, poolId }) => kind === 'chat' && poolId === openPool.id);
  return others.filter(
    (it) =>
      main.hasPartner && it.openPool.isMember && it.isMadeHere && !it.wasJoined && !isWritten(it),
  );
}

/** Leaves the chat's unused pools, because each pool counts towards the person's pool limit. */
export async function leaveUnused(engine: FeatureContext, chat: OpenChat): Promise<ActionResult> {
  for (const { openPool } of unusedPoolsOf(chat)) {
    const { window } = await openPool.allEntries();
    if (window.hasOlder || window.newest().some(isTextOrFile)) continue;
    await copyAlias(openPool, chat.main.openPool);
    const left = await endMembership(engine, openPool, openPool.userId);
    if (!left.ok) return left;
  }
  return succeeded();
}

/** [CHAT-12] Leaves the chat's other pools too, or else one of them would replace the main pool that the person is leaving. */
export async function leaveOthers(engine: FeatureContext, chat: OpenChat): Promise<ActionResult> {
  for (const { openPool } of chat.others.filter((it) => it.openPool.isMember)) {
    const left = await endMembership(engine, openPool, openPool.userId);
    if (!left.ok) return left;
  }
  return succeeded();
}

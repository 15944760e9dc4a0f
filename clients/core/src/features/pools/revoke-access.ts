// Submits the chain entries that revoke access: they end a membership, demote an owner, or withdraw an invite.

import { fromHex } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { changePool, resultOf, type Submitted } from '../../identity/submit-chain-entry.ts';
import { catchUp, namespacesOf, untilUploaded } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { endsForMemberStatement, writeOwnEndsAsRulings } from '../../pool/removal/member-ends.ts';
import { RECORDS_PER_READ } from '../../records/limits.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import { failed } from './api.ts';

/**
 * Removes a member, or leaves the pool. The chain entry ends the member's logs at the lengths that this device has
 * stored. Devices that have later records of the member report them afterwards.
 */
export async function endMembership(
  engine: FeatureContext,
  openPool: OpenPool,
  userId: Id,
  keepsLateMessages = true,
): Promise<ActionResult> {
  if (!openPool.members.all().has(userId)) return failed('CHAIN_UNKNOWN');
  if (isOnlyOwner(engine, openPool, userId)) return failed('POOL_ONLY_OWNER');
  await catchUp(openPool);
  if (userId !== openPool.userId && keepsLateMessages)
    namespacesOf(openPool).mail.onRemoving(userId);
  const leavesOthers = userId === openPool.userId && openPool.members.all().size > 1;
  const rulings =
    leavesOthers && engine.session.online ? await writeOwnEndsAsRulings(openPool) : [];
  if (rulings.length > 0) await untilUploaded(openPool);
  const submitted = await changePool(engine, openPool.ref, () => {
    const member = openPool.members.all().get(userId);
    if (member === undefined) return undefined;
    const entries = endsForMemberStatement(openPool, userId, rulings);
    return { v: 2, kind: 'pool.end', user: member.entry.user, ...entries };
  });
  const isDone = submitted !== 'offline' && !openPool.members.all().has(userId);
  return isDone ? succeeded() : resultOf(submitted);
}

/** [CON-16] The member is removed before their messages are deleted, so that they cannot add messages meanwhile. */
export async function removeWithMessages(
  engine: FeatureContext,
  openPool: OpenPool,
  userId: Id,
): Promise<ActionResult> {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  if (userId === openPool.userId) return failed('ACTION_INPUT');
  if (openPool.members.all().has(userId)) {
    const removed = await endMembership(engine, openPool, userId, false);
    if (!removed.ok) return removed;
  }
  const { logs, authors, rules } = openPool;
  const isTheirs = (logKey: string) => authors.userOf(deviceOf(logKey)) === userId;
  const expiredMs = rules.expiredBeforeMs(engine.session.nowMs());
  // Only the header is checked, because a record's body may be hidden from this device. Records other than texts and
  // files are not deleted, because some contain the secrets of a shared folder.
  const isMessage = ({ header: { kind, ms } }: StoredRecord) =>
    (kind === 'text' || kind === 'file') && ms >= expiredMs;
  const retract = (records: readonly StoredRecord[]) =>
    Promise.all(
      records
        .filter((it) => isMessage(it) && !logs.showsRetraction(it))
        .map(({ logKey, header }) => openPool.retract(entryId(logKey, header.seq))),
    );
  for (const key of logs.logsWithLoose().filter(isTheirs)) await retract(logs.looseOf(key));
  for (const { key, length } of [...logs.logs()].filter((it) => isTheirs(it.key))) {
    for (let to = length; to > 0; to -= RECORDS_PER_READ)
      await retract(await logs.reader.read(key, Math.max(0, to - RECORDS_PER_READ), to));
  }
  return succeeded();
}

export async function setRole(
  engine: FeatureContext,
  openPool: OpenPool,
  userId: Id,
  role: 'owner' | 'member',
): Promise<ActionResult> {
  const member = openPool.members.all().get(userId);
  if (member === undefined) return failed('CHAIN_UNKNOWN');
  if (role === 'member' && isOnlyOwner(engine, openPool, userId)) return failed('POOL_ONLY_OWNER');
  const { user } = member.entry;
  if (role === 'owner') {
    // The member's account chain is fetched, because in a large pool this device would not otherwise learn that the
    // account was deleted. A failed fetch can be ignored, because without a node the role change fails too.
    if (engine.session.online) await engine.chains.refreshUser(user);
    if (engine.chains.isDeleted(user)) return failed('MEMBER_DELETED');
  }
  const submitted = await changePool(engine, openPool.ref, { kind: 'pool.role', user, role });
  // Wait until the push notification to the new owner has been sent. This person may leave the pool next, and nodes
  // accept pushes only from members.
  if (role === 'owner' && submitted !== 'offline' && submitted.ok) {
    const pending: Promise<unknown>[] = [];
    openPool.events.emit('madeOwner', userId, (work) => pending.push(work));
    await Promise.all(pending);
  }
  return resultOrAlreadyDone(
    engine,
    openPool,
    submitted,
    () => openPool.members.all().get(userId)?.entry.role === role,
  );
}

export async function withdrawInvite(
  engine: FeatureContext,
  openPool: OpenPool,
  id: Id,
): Promise<ActionResult> {
  const invite = fromHex(id);
  if (invite === undefined) return failed('CHAIN_UNKNOWN');
  const submitted = await changePool(engine, openPool.ref, { kind: 'pool.withdraw', invite });
  const isOpen = () => openPool.view().invites.some((open) => open.id === id);
  return resultOrAlreadyDone(engine, openPool, submitted, () => !isOpen());
}

/**
 * Treats a refused change as a success if the pool is already in the wanted state, as when another owner has made the
 * same change at the same moment.
 */
async function resultOrAlreadyDone(
  engine: FeatureContext,
  openPool: OpenPool,
  submitted: Submitted,
  isDone: () => boolean,
): Promise<ActionResult> {
  if (submitted === 'offline' || submitted.ok) return resultOf(submitted);
  await engine.chains.refreshPool(openPool.ref);
  return isDone() ? succeeded() : resultOf(submitted);
}

/**
 * Returns whether `userId` is this person, and the other members would have no owner without them. An owner whose
 * account is deleted does not count.
 */
export function isOnlyOwner({ chains }: FeatureContext, openPool: OpenPool, userId: Id): boolean {
  const all = openPool.members.all();
  if (userId !== openPool.userId || all.get(userId)?.entry.role !== 'owner') return false;
  const others = [...all].flatMap(([id, { entry }]) => (id === userId ? [] : entry));
  const living = others.filter(({ user }) => !chains.isDeleted(user));
  // The chain demands an owner even if all remaining members' accounts are deleted.
  const needing = living.length > 0 ? living : others;
  return needing.length > 0 && needing.every(({ role }) => role === 'member');
}

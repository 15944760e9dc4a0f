// Links that take something back: they end a membership, lower an owner, or withdraw an invite.

import {
  encodeCbor,
  equalBytes,
  fromHex,
  LOG_ENDS_MAX,
  type PoolEnd,
  type PoolRoleChange,
  type PoolWithdraw,
  type Ref,
  refuse,
  toHex,
} from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import type { Core } from '../../core.ts';
import { newestState } from '../../identity/chains/held-chain.ts';
import {
  ownAuthor,
  resultOf,
  type Submitted,
  signStatement,
  submitPoolLink,
} from '../../identity/submit-link.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { ActionResult, Id } from '../../view/client.ts';

type Own<Statement> = Omit<Statement, 'v' | 'pool' | 'seq' | 'prev' | 'time' | 'author'>;
export type PoolChange = Own<PoolEnd> | Own<PoolRoleChange> | Own<PoolWithdraw>;

/** Adds the change to the pool's chain, signed by this device. A function is asked before each try whether it is still due. */
export async function changePool(
  core: Core,
  pool: Ref,
  wanted: PoolChange | (() => PoolChange | undefined),
): Promise<Submitted> {
  const { hello } = core.session;
  // A released node would say that it does not know the kind of statement.
  if (hello !== undefined && (hello.level ?? 1) < 2)
    return refuse('CHAIN_LEVEL', 'clusters of level 1 take nothing back');
  return submitPoolLink(core, pool, async (chain) => {
    const change = typeof wanted === 'function' ? wanted() : wanted;
    if (change === undefined) return refuse('CHAIN_USED', 'another device has made the change');
    const { seq, head: prev } = newestState(chain);
    const place = { v: 1, pool, seq: seq + 1, prev, time: core.session.nowMs() };
    const statement = encodeCbor({ ...place, author: ownAuthor(core), ...change });
    return { ok: true, value: await signStatement(core, statement) };
  });
}

/** The records of the member's devices count as far as they are stored here. Devices that have more say so afterwards. */
export async function endMembership(core: Core, room: PoolRoom, userId: Id): Promise<ActionResult> {
  if (!room.members.has(userId)) return failed('CHAIN_UNKNOWN');
  if (isOnlyOwner(core, room, userId)) return failed('POOL_ONLY_OWNER');
  const submitted = await changePool(core, room.ref, () => {
    const member = room.members.get(userId);
    if (member === undefined) return undefined;
    const held = [...member.devices.keys()].reverse().flatMap((id) => room.logs.endsOf(id));
    // Released devices read the newest statement alone, so it repeats the ends of an earlier membership.
    const earlier = (room.parts.chainEnds.newest(userId)?.logs ?? []).filter(([incarnation]) => {
      return !held.some(([other]) => equalBytes(other, incarnation));
    });
    const logs = [...held, ...earlier].slice(0, LOG_ENDS_MAX);
    return { kind: 'pool.end', user: member.entry.user, logs };
  });
  const isDone = submitted !== 'offline' && !room.members.has(userId);
  return isDone ? succeeded() : resultOf(submitted);
}

export async function setRole(
  core: Core,
  room: PoolRoom,
  userId: Id,
  role: 'owner' | 'member',
): Promise<ActionResult> {
  const member = room.members.get(userId);
  if (member === undefined) return failed('CHAIN_UNKNOWN');
  const { user } = member.entry;
  const submitted = await changePool(core, room.ref, { kind: 'pool.role', user, role });
  return unlessDone(core, room, submitted, () => room.members.get(userId)?.entry.role === role);
}

export async function withdrawInvite(core: Core, room: PoolRoom, id: Id): Promise<ActionResult> {
  const invite = fromHex(id);
  if (invite === undefined) return failed('CHAIN_UNKNOWN');
  const submitted = await changePool(core, room.ref, { kind: 'pool.withdraw', invite });
  const isOpen = () => room.view().invites.some((open) => open.id === id);
  return unlessDone(core, room, submitted, () => !isOpen());
}

/** Another owner may have made the same change at the same moment. */
async function unlessDone(
  core: Core,
  room: PoolRoom,
  submitted: Submitted,
  isDone: () => boolean,
): Promise<ActionResult> {
  if (submitted === 'offline' || submitted.ok) return resultOf(submitted);
  await core.chains.refreshPool(room.ref);
  return isDone() ? succeeded() : resultOf(submitted);
}

/** This person is the only owner, and there are other members. */
function isOnlyOwner(core: Core, room: PoolRoom, userId: Id): boolean {
  const members = [...room.members.values()];
  const owners = members.filter(({ entry }) => entry.role === 'owner');
  const isSelf = userId === toHex(core.account()?.user[1] ?? new Uint8Array(0));
  return (
    isSelf && members.length > 1 && owners.length === 1 && owners[0] === room.members.get(userId)
  );
}

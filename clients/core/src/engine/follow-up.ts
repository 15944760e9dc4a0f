// After a device or member is removed, updates each pool's chain: withdraws the invites that a removed device may know,
// and records where its logs end. Every authorised device tries this, because the remover may stop before it is done.
// Invites are withdrawn immediately, but log ends are written only once the pool's history has arrived.

import { backoffMs } from '@rockpool/async/backoff';
import { SerialQueue } from '@rockpool/async/serial-queue';
import { LOG_ENDS_MAX, peekPoolStatement, type Refusal, toHex } from '@rockpool/protocol';
import type { Scope } from '../base/scope.ts';
import { changePool, type PoolChange } from '../identity/submit-chain-entry.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import { catchUp, mayLackRecords } from '../mailbox/pool-namespaces.ts';
import { isTransient } from '../net/session/next-try.ts';
import type { PoolDevice } from '../pool/members/members.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { entryOf } from '../records/logs/log-ends.ts';
import type { EngineContext } from './context.ts';
import { REMOVAL_CHECK_DELAY_MS, RETRY_MAX_MS } from './limits.ts';
import { LogEndWaits } from './log-end-waits.ts';

export class RemovalFollowUp {
  readonly #engine: EngineContext;
  readonly #scope: Scope;
  readonly #waits = new LogEndWaits();
  /** A removed device's logs are ended after a wait. This maps `pool/device` to a function that cancels that timer. */
  readonly #cancelWaits = new Map<string, () => void>();
  readonly #queue = new SerialQueue();
  #cancelTimer: (() => void) | undefined;
  #retryCount = 0;

  constructor(engine: EngineContext, scope: Scope) {
    this.#engine = engine;
    this.#scope = scope;
  }

  /**
   * Must be called when a chain has grown, when records of a revoked device have arrived, and when another device was
   * heard from.
   */
  runSoon(delayMs = REMOVAL_CHECK_DELAY_MS): void {
    this.#cancelTimer ??= this.#scope.after(delayMs, () => {
      this.#cancelTimer = undefined;
      void this.run();
    });
  }

  /**
   * Writes all chain entries that can be written at the moment. If no node is reachable, this method runs again after
   * the next authentication.
   */
  run(): Promise<unknown> {
    return this.#queue
      .run(() => this.#followUpAll())
      .catch((cause) => this.#engine.fail('A removal could not be followed up.', cause));
  }

  async #followUpAll(): Promise<void> {
    const { openPools, platform } = this.#engine;
    if (!mayFollowUp(this.#engine) || this.#scope.isClosed) return;
    const refusals: Refusal[] = [];
    for (const openPool of [...openPools.values()]) {
      if (openPool.isMember && !openPool.isOwn) refusals.push(...(await this.#followUp(openPool)));
    }
    if (!refusals.some(({ code }) => isTransient(code))) {
      this.#retryCount = 0;
      return;
    }
    const pauses = { firstMs: REMOVAL_CHECK_DELAY_MS, maxMs: RETRY_MAX_MS };
    this.runSoon(backoffMs(pauses, this.#retryCount++, platform.random));
  }

  /** Each chain change is recomputed before each attempt, because another device may have made it in the meantime. */
  async #followUp(openPool: PoolInstance): Promise<readonly Refusal[]> {
    const engine = this.#engine;
    const ownDevices = [...(openPool.members.all().get(openPool.userId)?.devices.values() ?? [])];
    const invites = openPool.members.openInvites(engine.session.nowMs());
    const ends: (() => PoolChange | undefined)[] = [];
    for (const device of ownDevices) {
      const id = toHex(device.device);
      if (endOfLogs(openPool, device) === undefined) this.#waits.forget(openPool, id);
      else {
        const mayWait = await this.#isStillWaitingForRecords(openPool, id);
        const waits = () => mayWait && mayLackRecords(openPool, id);
        ends.push(() => (waits() ? undefined : endOfLogs(openPool, device)));
      }
    }
    if (ends.some((end) => end() !== undefined)) await catchUp(openPool);
    const changes = [
      ...ends,
      ...invites.map(
        ({ id }) =>
          () =>
            inviteWithdrawal(engine, openPool, id),
      ),
      ...[...openPool.review.keptEnds().keys()].map(
        (subject) => () => rulingAsChainChange(openPool, subject),
      ),
    ];
    const refusals: Refusal[] = [];
    for (const change of changes) {
      if (this.#scope.isClosed || change() === undefined) continue;
      const done = await changePool(engine, openPool.ref, change);
      if (done === 'offline') break;
      if (!done.ok) refusals.push(done);
    }
    return refusals;
  }

  async #isStillWaitingForRecords(openPool: PoolInstance, device: string): Promise<boolean> {
    const [name, leftMs] = [`${openPool.id}/${device}`, await this.#waits.leftMs(openPool, device)];
    this.#cancelWaits.get(name)?.();
    if (leftMs <= 0) return false;
    this.#cancelWaits.set(
      name,
      this.#scope.after(leftMs, () => this.runSoon()),
    );
    return true;
  }
}

function mayFollowUp(engine: EngineContext): boolean {
  return engine.session.online && !isTemporaryDevice(engine);
}

/** Returns whether this device has something to write into the pool's chain, at once or after a wait. */
export function isFollowUpDue(engine: EngineContext, openPool: PoolInstance): boolean {
  if (!openPool.isMember || openPool.isOwn || !mayFollowUp(engine)) return false;
  const { members, userId, review } = openPool;
  return (
    [...(members.all().get(userId)?.devices.values() ?? [])].some((it) =>
      endOfLogs(openPool, it),
    ) ||
    members
      .openInvites(engine.session.nowMs())
      .some(({ id }) => inviteWithdrawal(engine, openPool, id)) ||
    [...review.keptEnds().keys()].some((subject) => rulingAsChainChange(openPool, subject))
  );
}

/**
 * Builds the chain entry that fixes the length of a revoked device's logs, so that it cannot add backdated records.
 * Returns undefined if none of its logs is stored here: an entry that lists no logs would make devices reject all of
 * its records that they do not have yet.
 */
function endOfLogs(
  openPool: PoolInstance,
  { user, device, entry }: PoolDevice,
): PoolChange | undefined {
  const id = toHex(device);
  if (entry.ended === undefined || entry.ended.by === 'device') return undefined;
  if (openPool.chainEnds.names(id)) return undefined;
  const logs = openPool.logs
    .endsOf(id)
    .slice(-LOG_ENDS_MAX)
    .map((end) => [device, ...end] as const);
  return logs.length === 0 ? undefined : { v: 2, kind: 'pool.end', user, device, logs };
}

/**
 * [POOL-11] Builds the withdrawal of an open invite if an owner's revoked device may know it. That is the case if the
 * device was revoked after the invite was made, and while its person was an owner.
 */
function inviteWithdrawal(
  engine: EngineContext,
  openPool: PoolInstance,
  id: string,
): PoolChange | undefined {
  const { members, userId } = openPool;
  const isOpen = members.openInvites(engine.session.nowMs()).some((it) => it.id === id);
  if (!isOpen || openPool.members.all().get(userId)?.entry.role !== 'owner') return undefined;
  const chain = engine.chains.pool(openPool.ref);
  const chainEntry = chain?.entries[chain.states.findLastIndex(({ head }) => toHex(head) === id)];
  const peeked = chainEntry && peekPoolStatement(chainEntry.envelope);
  if (chainEntry === undefined || !peeked?.ok) return undefined;
  const { author, hash: invite } = peeked.value;
  const knewIt = ({ user, device, revocation }: PoolDevice, ownerSinceMs: number) => {
    if (revocation?.isShutOut !== true) return false;
    if (toHex(device) === toHex(author.device)) return true;
    // Times in different chains may be skewed, so seqs are compared instead if the device belongs to the inviter.
    return toHex(user[1]) === toHex(author.user[1])
      ? author.head[0] < revocation.seq
      : Math.max(chainEntry.time, ownerSinceMs) <=
          (engine.chains.user(user)?.entries[revocation.seq]?.time ?? 0);
  };
  const owners = [...openPool.members.all().values()].filter(({ entry }) => entry.role === 'owner');
  const isKnown = owners.some(({ entry, devices }) => {
    const ownerSinceMs = chain?.entries[entry.ownerSeq ?? entry.joinedSeq]?.time ?? 0;
    return [...devices.values()].some((it) => knewIt(it, ownerSinceMs));
  });
  return isKnown ? { kind: 'pool.withdraw', invite } : undefined;
}

/**
 * [POOL-9] Builds a `pool.end` chain entry that copies a ruling on which of a removed member's or device's records to
 * keep. In the chain, the ruling outlasts the log in which it was written.
 */
function rulingAsChainChange(openPool: PoolInstance, subject: string): PoolChange | undefined {
  const statement = openPool.chainEnds.newest(subject);
  if (statement === undefined) return undefined;
  const { user, device } = statement;
  // A second `pool.end` is skipped if it would have side effects: for a member who has rejoined, it would remove them
  // again, and for a device, it would cancel all open invites.
  const hasEffect =
    device === undefined ? openPool.members.has(user) : openPool.view().invites.length > 0;
  const kept = [...(openPool.review.keptEnds().get(subject) ?? [])];
  if (hasEffect || kept.length === 0) return undefined;
  // `pool.end` entries are cumulative, so the logs that do not fit into this one go into the next.
  const logs = kept.slice(0, LOG_ENDS_MAX).map(entryOf);
  return { v: 2, kind: 'pool.end', user, ...(device && { device }), logs };
}

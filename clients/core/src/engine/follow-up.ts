// Writes into each pool's chain what follows from a removal. Every device that may do so does, because the one that removed
// may stop before. Invites end at once; the ends of logs need the history, and are written when it has come.

import { LOG_ENDS_MAX, peekPoolStatement, type Refusal, toHex } from '@rockpool/protocol';
import { backoffMs } from '../base/backoff.ts';
import type { Core } from '../core.ts';
import { changePool, type PoolChange } from '../features/pools/take-back.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import { FOLLOW_UP_DELAY_MS, LOG_END_WAIT_MS, RETRY_MAX_MS } from '../limits.ts';
import { isPassing } from '../net/session/next-try.ts';
import type { MemberDevice } from '../pool/members/members.ts';
import type { PoolRoom } from '../pool/pool-room.ts';

export class RemovalFollowUp {
  readonly #core: Core;
  #running: Promise<unknown> = Promise.resolve();
  #cancelTimer: (() => void) | undefined;
  #refusals = 0;
  #isStopped = false;

  constructor(core: Core) {
    this.#core = core;
  }

  /** To be called when a chain has grown, and when records of an ended device have come. */
  runSoon(delayMs = FOLLOW_UP_DELAY_MS): void {
    if (this.#isStopped) return;
    this.#cancelTimer ??= this.#core.platform.clock.after(delayMs, () => {
      this.#cancelTimer = undefined;
      void this.run();
    });
  }

  /** Resolves once all is done that can be done now. Without a node, the next authentication runs it again. */
  run(): Promise<unknown> {
    this.#running = this.#running
      .then(() => this.#followUpAll())
      .catch(() => this.#core.notify('bad', 'This device is full. Free some space.'));
    return this.#running;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  async #followUpAll(): Promise<void> {
    const { session, rooms, platform } = this.#core;
    const mayChange = session.online && (session.hello?.level ?? 1) >= 2;
    if (!mayChange || this.#isStopped || isTemporaryDevice(this.#core)) return;
    const refusals: Refusal[] = [];
    for (const room of [...rooms.values()]) {
      if (room.isMember && !room.isOwn) refusals.push(...(await this.#followUp(room)));
    }
    if (!refusals.some(({ code }) => isPassing(code))) {
      this.#refusals = 0;
      return;
    }
    const pauses = { firstMs: FOLLOW_UP_DELAY_MS, maxMs: RETRY_MAX_MS };
    this.runSoon(backoffMs(pauses, this.#refusals++, platform.random));
  }

  /** Each change is worked out again before each try, because other devices do the same work. */
  async #followUp(room: PoolRoom): Promise<readonly Refusal[]> {
    const core = this.#core;
    const ownDevices = [...(room.members.get(room.parts.userId)?.devices.values() ?? [])];
    const invites = room.parts.members.openInvites(core.session.nowMs());
    const changes = [
      ...ownDevices.map((device) => () => endOfLogs(core, room, device)),
      ...invites.map(
        ({ id }) =>
          () =>
            withdrawal(core, room, id),
      ),
      ...[...room.review.keptEnds().keys()].map((subject) => () => correction(room, subject)),
    ];
    const refusals: Refusal[] = [];
    for (const change of changes) {
      if (this.#isStopped || change() === undefined) continue;
      const done = await changePool(core, room.ref, change);
      if (done === 'offline') break;
      if (!done.ok) refusals.push(done);
    }
    return refusals;
  }
}

/**
 * A device that was shut out could go on writing with old dates, so the chain says where its logs end. Devices that lack the
 * history would refuse all of it after an end without logs. While others are known to have more, this one waits for a day.
 */
function endOfLogs(core: Core, room: PoolRoom, shutOut: MemberDevice): PoolChange | undefined {
  const { user, device, entry } = shutOut;
  const id = toHex(device);
  if (entry.ended === undefined || entry.ended.by === 'device') return undefined;
  if (room.parts.chainEnds.names(id)) return undefined;
  const logs = room.logs.endsOf(id).slice(-LOG_ENDS_MAX);
  const isBehind = room
    .lengthsElsewhere(id)
    .some(([key, length]) => length > (room.logs.log(key)?.length ?? 0));
  const endedMs = core.chains.user(user)?.links[entry.ended.seq]?.time ?? 0;
  const waits = isBehind && core.session.nowMs() < endedMs + LOG_END_WAIT_MS;
  return logs.length === 0 || waits ? undefined : { kind: 'pool.end', user, device, logs };
}

/** [POOL-11] An owner's device that was shut out may have made or known any invite of its time. */
function withdrawal(core: Core, room: PoolRoom, id: string): PoolChange | undefined {
  const { members, userId } = room.parts;
  const isOpen = members.openInvites(core.session.nowMs()).some((it) => it.id === id);
  if (!isOpen || room.members.get(userId)?.entry.role !== 'owner') return undefined;
  const chain = core.chains.pool(room.ref);
  const link = chain?.links[chain.states.findLastIndex(({ head }) => toHex(head) === id)];
  const peeked = link && peekPoolStatement(link.envelope);
  if (link === undefined || !peeked?.ok) return undefined;
  const { author, hash: invite } = peeked.value;
  const knewIt = ({ user, device, ending }: MemberDevice) => {
    if (ending?.isShutOut !== true) return false;
    if (toHex(device) === toHex(author.device)) return true;
    // The clocks of two chains may differ a little, so the author's own chain is compared by seq.
    return toHex(user[1]) === toHex(author.user[1])
      ? author.head[0] < ending.seq
      : link.time <= (core.chains.user(user)?.links[ending.seq]?.time ?? 0);
  };
  const owners = [...room.members.values()].filter(({ entry }) => entry.role === 'owner');
  const isKnown = owners.some(({ devices }) => [...devices.values()].some(knewIt));
  return isKnown ? { kind: 'pool.withdraw', invite } : undefined;
}

/** [POOL-9] Released devices know no rulings, so the chain repeats them where it can. */
function correction(room: PoolRoom, subject: string): PoolChange | undefined {
  const statement = room.parts.chainEnds.newest(subject);
  if (statement === undefined) return undefined;
  const { user, device } = statement;
  // The same statement would remove somebody who has joined again, and one about a device would end all invites.
  const hasEffect =
    device === undefined ? room.parts.members.has(user) : room.view().invites.length > 0;
  const kept = room.review.keptEnds().get(subject) ?? [];
  const ends = new Map([...statement.logs, ...kept].map((end) => [toHex(end[0]), end]));
  if (hasEffect || kept.length === 0 || ends.size > LOG_ENDS_MAX) return undefined;
  return { kind: 'pool.end', user, ...(device && { device }), logs: [...ends.values()] };
}

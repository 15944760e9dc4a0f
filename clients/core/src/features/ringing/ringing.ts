// Tracks the newest call of each member in a pool, decides whether this device rings, and records whether the call was
// accepted, declined or ended.

import { CALL_SECONDS_MAX } from '@rockpool/protocol/limits';
import { NOTIFY_ALL_MEMBERS_MAX } from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { Soon } from '../../base/soon.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import {
  isTextOrFile,
  type Message,
  type MessageWithRelations,
} from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { prepareMessage, withMessage } from '../../pool/write-message.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import { relation } from '../../records/logs/record-batch.ts';
import type { Aggregations, Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { isQuietNow, levelOf } from '../notifications/updates.ts';
import type { Ring, ringing } from './api.ts';
import { callerStep, isCall, isRecent, ringOf, type Step, timeOf } from './decide.ts';
import { RING_MS } from './limits.ts';
import { withRing } from './ring-count.ts';

/** Exports and programs show a call as this text. */
const CALL_TEXT = '📞 I am calling.';

const RING = relationKind('ring', {
  read: ({ step }) => step,
  kept: 4,
  subjectOf: (step) => step,
  countsUnconfirmed: true,
});

const RING_TIME = relationKind('ringTime', {
  read: ({ seconds }) => seconds,
  countsUnconfirmed: true,
});

/** Describes a call that this device learnt of while the call was still recent. */
interface TrackedCall {
  readonly entryId: Id;
  readonly timeMs: number;
  /** When this device learnt of the call. Its own clock is used, because it may not know the servers' time yet. */
  readonly heardMs: number;
  /**
   * Says whether the calling device is in the pool's call. The call's record may arrive before the device announces
   * that it has joined.
   */
  caller: 'unknown' | 'there' | 'gone';
  /** This is false if the caller has rung this device too often. The value is decided once, when the call would first ring. */
  mayRing?: boolean;
  readonly written: Set<Step>;
  /**
   * The set has the people who have been in the call with this device. The field is undefined until the device joins,
   * and `left` after the device leaves.
   */
  met?: Set<Id> | 'left';
  /**
   * `fromMs` is when this device was first in the call with another person, and `untilMs` is when the device was alone
   * again. Both times are by the device's own clock.
   */
  talk?: { readonly fromMs: number; readonly untilMs?: number } | 'written';
}

type Shown = Pick<PoolView, 'incomingCall' | 'ownCall' | 'awaitedInCall'>;
/** Maps a caller's user id to the times at which that person's calls have rung on this device, across all pools. */
type RingTimesByCaller = Map<Id, readonly number[]>;

export function start(engine: FeatureContext): DevicePluginOf<typeof ringing, PoolWithMessages> {
  const rung: RingTimesByCaller = new Map();
  return {
    pool: (openPool) => {
      const calls = new PoolRinging(engine, openPool, rung);
      openPool.events.on('published', () => calls.updateSoon());
      return {
        aggregator: {
          relations: [RING, RING_TIME],
          fields: ['ring', 'isFixed'],
          aggregate: (it) => calls.aggregate(it),
        },
        view: () => calls.shown,
        isBusy: () => calls.shown.incomingCall !== undefined,
        actions: {
          ring: () => calls.ring(),
          declineCall: (entryId) => write(openPool, entryId, 'declined'),
        },
      };
    },
    // Going online reveals the servers' time. If the device's own clock is wrong, the device may have mistaken a recent
    // call for an old call.
    onOnline: () => {
      for (const openPool of engine.openPools.values())
        for (const { id, timeMs } of openPool.entries.newest())
          if (isRecent(timeMs, engine.session.nowMs())) aggregateAgain(openPool, id);
    },
  };
}

class PoolRinging {
  shown: Shown = {};
  readonly #engine: FeatureContext;
  readonly #openPool: PoolWithMessages;
  readonly #ringTimes: RingTimesByCaller;
  /** The map's keys are the callers' user ids. */
  readonly #newestCalls = new Map<Id, TrackedCall>();
  readonly #soon: Soon;
  #cancelEnd: (() => void) | undefined;

  constructor(engine: FeatureContext, openPool: PoolWithMessages, rung: RingTimesByCaller) {
    this.#engine = engine;
    this.#openPool = openPool;
    this.#ringTimes = rung;
    this.#soon = new Soon(openPool.scope, 0, () => this.#update());
  }

  updateSoon(): void {
    if (this.#newestCalls.size > 0) this.#soon.request();
  }

  aggregate({ entry, origin, relations }: MessageWithRelations): Aggregations {
    const call = { caller: entry.author.userId, steps: relations.filter(RING.has) };
    if (entry.kind !== 'text' || !isCall(call)) return {};
    const { members, userId, authors } = this.#openPool;
    // Calls from before a member joined do not count as missed, except for the partner of a private chat. Both chain
    // positions and times are compared, because a message from a release up to 0.5.0 may cite an outdated position.
    const { poolSeq, ms } = origin.written;
    const states = this.#engine.chains.pool(this.#openPool.ref)?.states;
    const present = [...members.all()].filter(
      ([user, { entry: it }]) =>
        authors.chatPeople?.includes(user) ||
        it.joinedSeq <= poolSeq ||
        (states?.[it.joinedSeq]?.timeMs ?? ms) < ms,
    );
    if (!present.some(([user]) => user === userId))
      return { ring: { state: 'accepted', acceptedBy: [], declinedBy: [] }, isFixed: true };
    this.#trackCall(entry);
    const known = { me: userId, called: present.length - 1, untilMs: this.#untilMs(entry) };
    const ring = ringOf(call, known);
    return {
      ring: {
        ...ring,
        ...timeOf(ring, relations.filter(RING_TIME.has), { me: userId, caller: call.caller }),
      },
      isFixed: true,
    };
  }

  /**
   * [RING-2] A device that joins a call which is still ringing, as when two people call at once, accepts that call
   * instead of starting another.
   */
  async ring(): AsyncActionResult {
    const openPool = this.#openPool;
    const { callers = [] } = openPool.view();
    const called = this.#others().length;
    const isAlone = callers.length === 1 && callers[0]?.deviceId === openPool.deviceId;
    const isSmall = called > 0 && called < NOTIFY_ALL_MEMBERS_MAX;
    const isCalled = this.#calls().some(
      ({ entry, ring }) => !entry.mine && ring.untilMs !== undefined,
    );
    if (!isAlone || !isSmall || isCalled) return succeeded();
    const prepared = await prepareMessage(openPool, { whisperTo: undefined });
    if (!prepared.ok) return prepared;
    const sent = await prepared.value({ text: CALL_TEXT }, (of) => [
      relation('ring', { v: 1, of, step: 'started' }),
    ]);
    return sent.ok ? succeeded() : sent;
  }

  /**
   * [RING-2] Returns the people to call: the other members, or the partner of a private chat whose devices will join
   * automatically.
   */
  #others(): readonly Id[] {
    const { id, members, userId } = this.#openPool;
    const others = [...members.all().keys()].filter((it) => it !== userId);
    if (others.length > 0) return others;
    const chat = this.#engine.view().pools.find((it) => it.id === id)?.chat;
    return chat?.state === 'starting' && !chat.needsAccepting ? [chat.partner.userId] : [];
  }

  #trackCall({ id: entryId, author, timeMs }: Message): void {
    const nowMs = this.#engine.session.nowMs();
    const before = this.#newestCalls.get(author.userId);
    if (!isRecent(timeMs, nowMs) || (before && before.timeMs >= timeMs)) return;
    const heardMs = this.#engine.platform.clock.nowMs();
    const heard: TrackedCall = { entryId, timeMs, heardMs, caller: 'unknown', written: new Set() };
    this.#newestCalls.set(author.userId, heard);
    if (before !== undefined) aggregateAgain(this.#openPool, before.entryId);
    this.#soon.request();
  }

  #untilMs({ id, author }: Message): number | undefined {
    const heard = this.#newestCalls.get(author.userId);
    if (heard?.entryId !== id || heard.caller === 'gone') return undefined;
    const { session, platform } = this.#engine;
    const nowMs = session.nowMs();
    // A record dated in the future must not make the call ring longer.
    const ageMs = Math.max(nowMs - heard.timeMs, platform.clock.nowMs() - heard.heardMs);
    return ageMs < RING_MS ? Math.ceil(nowMs - ageMs + RING_MS) : undefined;
  }

  #calls(): { readonly heard: TrackedCall; readonly entry: Message; readonly ring: Ring }[] {
    return [...this.#newestCalls.values()].flatMap((heard) => {
      const entry = this.#openPool.entry(heard.entryId);
      return isTextOrFile(entry) && entry.ring ? [{ heard, entry, ring: entry.ring }] : [];
    });
  }

  #update(): void {
    const openPool = this.#openPool;
    const { callers = [] } = openPool.view();
    for (const { heard, entry, ring } of this.#calls()) {
      // Once the calling device has left, this call is over even if the device joins again.
      if (!callers.some(({ deviceId }) => deviceId === entry.deviceId)) {
        if (heard.caller === 'there' || entry.deviceId === openPool.deviceId) heard.caller = 'gone';
      } else if (heard.caller === 'unknown') heard.caller = 'there';
      if (ring.untilMs !== undefined && this.#untilMs(entry) === undefined)
        aggregateAgain(openPool, entry.id);
    }
    const calls = this.#calls();
    for (const { heard, ring } of calls) this.#trackDuration(heard, ring);
    const parts = calls.map(({ heard, entry, ring }) =>
      entry.mine
        ? this.#asCaller(heard, entry, ring)
        : this.#handleIncomingCall(heard, entry, ring),
    );
    const awaited = calls.flatMap(({ heard, entry, ring }) => this.#awaited(heard, entry, ring));
    if (awaited.length > 0) parts.push({ awaitedInCall: awaited });
    const shown = reuseIfEqual<Shown>(this.shown, Object.assign({}, ...parts));
    if (shown !== this.shown) openPool.changed();
    this.shown = shown;
    this.#cancelEnd?.();
    const endsMs = calls.flatMap(({ ring }) => ring.untilMs ?? []);
    if (endsMs.length === 0) return;
    const waitMs = Math.min(...endsMs) - this.#engine.session.nowMs();
    this.#cancelEnd = openPool.scope.after(Math.ceil(waitMs), this.#soon.request);
  }

  /**
   * [RING-6] Returns the participants who are online but not yet connected to this device. That can happen because a
   * call can be made and accepted through the mailbox, whereas joining it needs a connection.
   */
  #awaited(heard: TrackedCall, entry: Message, ring: Ring): NonNullable<Shown['awaitedInCall']> {
    const { deviceId, userId: me } = this.#openPool;
    const { callers = [], members } = this.#openPool.view();
    const takesPart = entry.mine
      ? entry.deviceId === deviceId && heard.caller === 'there'
      : heard.written.has('accepted');
    if (!takesPart || !callers.some((it) => it.deviceId === deviceId)) {
      if (heard.met) heard.met = 'left';
      return [];
    }
    heard.met ??= new Set();
    const { met } = heard;
    if (met === 'left') return [];
    for (const { userId } of callers) met.add(userId);
    const people = [entry.author.userId, ...ring.acceptedBy].filter(
      (id) => id !== me && !met.has(id),
    );
    return members
      .filter(({ userId }) => people.includes(userId))
      .flatMap(({ userId, devices }) => {
        const apart = devices.filter(({ path }) => path === 'connecting' || path === 'unreachable');
        const error = apart.find((it) => it.error)?.error;
        return apart.length > 0 ? { userId, ...(error && { error }) } : [];
      });
  }

  /** [RING-5] Measures how long this device is in the call with somebody else, and writes the duration on leaving. */
  #trackDuration(heard: TrackedCall, ring: Ring): void {
    const openPool = this.#openPool;
    const { talk } = heard;
    if (talk === 'written') return;
    const { callers = [] } = openPool.view();
    const { platform } = this.#engine;
    const nowMs = platform.clock.nowMs();
    const isInCall = callers.some(({ deviceId }) => deviceId === openPool.deviceId);
    const talks = isInCall && callers.some(({ userId }) => userId !== openPool.userId);
    if (talk === undefined) {
      if (talks && ring.state === 'accepted' && heard.caller === 'there')
        heard.talk = { fromMs: nowMs };
      return;
    }
    const { fromMs, untilMs = nowMs } = talk;
    heard.talk = talks ? { fromMs } : isInCall ? { fromMs, untilMs } : 'written';
    if (isInCall || !openPool.isMember || openPool.isSendingPaused) return;
    const seconds = Math.min(CALL_SECONDS_MAX, Math.max(1, Math.round((untilMs - fromMs) / 1000)));
    const writing = withMessage(openPool, heard.entryId, async (_entry, of) => {
      await openPool.writeSecond('ringTime', { v: 1, of, seconds });
      return succeeded();
    });
    logOf(platform, 'ringing').spawn(writing, 'The duration of a call was not written.');
  }

  #asCaller(heard: TrackedCall, entry: Message, ring: Ring): Shown {
    const { deviceId, userId } = this.#openPool;
    if (entry.deviceId !== deviceId) return {};
    const { callers = [] } = this.#openPool.view();
    const othersInCall = callers.map((it) => it.userId).filter((id) => id !== userId);
    const isInCall = heard.caller === 'there';
    const scene = { others: this.#others(), othersInCall, isInCall };
    this.#writeOnce(heard, callerStep(ring, scene));
    return isInCall ? { ownCall: ring } : {};
  }

  /** [RING-3] Handles somebody else's call: decides whether to ring, and writes `accepted` once this device joins. */
  #handleIncomingCall(heard: TrackedCall, entry: Message, { state }: Ring): Shown {
    const openPool = this.#openPool;
    const pool = openPool.view();
    const { id: entryId, author: caller } = entry;
    const own = pool.callers?.filter(({ userId }) => userId === openPool.userId) ?? [];
    const isOpen = state === 'ringing' || (state !== 'accepted' && heard.caller === 'there');
    if (isOpen && own.some(({ deviceId }) => deviceId === openPool.deviceId))
      this.#writeOnce(heard, 'accepted');
    if (state === 'accepted') this.#ringTimes.delete(caller.userId);
    if (state === 'accepted' || state === 'declined') openPool.unread.markShown([entryId]);
    if (state !== 'ringing' || own.length > 0 || !this.#isWanted(pool, entry)) return {};
    if (heard.mayRing === undefined) {
      const timesMs = withRing(
        this.#ringTimes.get(caller.userId) ?? [],
        this.#engine.session.nowMs(),
      );
      if (timesMs !== undefined) this.#ringTimes.set(caller.userId, timesMs);
      heard.mayRing = timesMs !== undefined;
    }
    return heard.mayRing ? { incomingCall: { entryId, caller } } : {};
  }

  #isWanted(pool: PoolView, entry: Message): boolean {
    const { platform } = this.#engine;
    return (
      this.#openPool.isMember &&
      this.#openPool.ignored.isNew(entry) &&
      pool.members.length <= NOTIFY_ALL_MEMBERS_MAX &&
      levelOf(pool) === 'all' &&
      !isQuietNow(this.#engine.view(), platform.clock.nowMs())
    );
  }

  #writeOnce({ entryId, written }: TrackedCall, step: Step | undefined): void {
    const openPool = this.#openPool;
    if (step === undefined || written.has(step) || !openPool.isMember || openPool.isSendingPaused)
      return;
    written.add(step);
    const log = logOf(this.#engine.platform, 'ringing');
    log.spawn(write(openPool, entryId, step), 'A note about a call was not written.');
  }
}

function write(openPool: PoolWithMessages, entryId: Id, step: Step): AsyncActionResult {
  return withMessage(openPool, entryId, async (_entry, of) => {
    await openPool.writeSecond('ring', { v: 1, of, step });
    return succeeded();
  });
}

/**
 * A call's aggregation depends on the time and on who is in the call. No relation signals a change in either, so the
 * aggregation must be invalidated explicitly.
 */
function aggregateAgain(openPool: PoolWithMessages, entryId: Id): void {
  const [logKey, seq] = positionOfEntry(entryId);
  openPool.entries.aggregations.outdateRange(logKey, [seq, seq + 1], 'all');
  openPool.changed();
}

// [PUSH-4] Sends the pushes for this device's messages to a node at once, and replaces or cancels them while the node
// still delays them.

import { exponentialMs } from '@rockpool/async/backoff';
import type { SerialQueue } from '@rockpool/async/serial-queue';
import { equalRefs, type Ref } from '@rockpool/protocol';
import {
  defaultNotifyLevel,
  PUSH_HOLD_MAX_MS,
  PUSHES_PER_REQUEST_MAX,
  type Push,
  type PushedCall,
} from '@rockpool/protocol/push';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { ClosableScope } from '../../base/scope.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import { isTextOrFile, type Message } from '../../pool/relations/aggregate-entry.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Entry, Id } from '../../view/entries.ts';
import { type BorrowedTargets, type Targets, unheardPartner } from './borrowed-targets.ts';
import { CarriedRecords } from './carried-records.ts';
import { PendingPushMarker } from './due-row.ts';
import {
  CALL_PUSH_PAUSE_MS,
  PUSH_COUNTED_MESSAGES_MAX,
  PUSH_PAUSE_MS,
  PUSH_RETRY_FIRST_MS,
  PUSH_RETRY_MS,
  PUSH_REVISED_AGE_MAX_MS,
} from './limits.ts';
import type { NotifyClient, ServerKeys } from './notify-client.ts';
import { hasNoRecordsFromOthers } from './prepared-pushes.ts';
import { encryptedPush, payloadFor, type Told } from './push-bodies.ts';
import type { NotifiedPool } from './push-records.ts';
import { type Target, targetsIn } from './push-targets.ts';
import { hasOwnNotification, isWantedBy, summaryOf } from './updates.ts';

interface UnpushedMessage {
  readonly entryId: Id;
  readonly sinceMs: number;
  /** The message adds this much to the number of unread messages. */
  readonly count: 0 | 1;
  /** If the message was edited or deleted after an earlier push, this field has the message as that push announced it. */
  readonly revises?: Message;
}

/** A plan is a push about `messages` that the node sends at `atMs`. */
interface Plan extends Told {
  readonly messages: readonly UnpushedMessage[];
  readonly atMs: number;
  /** The fingerprint differs between any two plans that lead to different pushes. */
  readonly print: string;
}

/** Tracks the pushes that are due to one browser. */
interface Due {
  /** The messages are sorted oldest first, and stay listed while a node delays their push. */
  messages: readonly UnpushedMessage[];
  held?: Plan | undefined;
  /** The node delays the push `held` for this target. Only a request for the target's pool can replace or cancel it. */
  heldFor?: Target;
  /** The last request got no response. It may still have reached the node, whose push would then differ from `held`. */
  isUnanswered?: boolean;
  pushedMs: number;
  /**
   * A message as it was before its edit or deletion. If the node still sends this version, another push corrects it.
   */
  revised?: Message | undefined;
  /** A push has made the browser ring for the call with this entry id. */
  ringing?: Id | undefined;
}

/** Tells a node which push to send to one browser. Without a `plan`, it cancels the push that the node is delaying. */
interface Step {
  readonly target: Target;
  readonly due: Due;
  readonly plan: Plan | undefined;
}

/** Sends the pushes of one pool. It outlives the `OpenPool`, which is replaced when the device gets new keys. */
export class PushSender {
  /** The sender needs its own scope, because the open pool's scope closes when the device gets new keys. */
  readonly scope: ClosableScope;
  /** A node may not yet have received the pushes for these messages. */
  unpushed: readonly Id[] = [];
  readonly #engine: FeatureContext;
  readonly #client: NotifyClient;
  readonly #row: PendingPushMarker;
  readonly #log: Log;
  /** The map's keys are the target keys from `targetsIn`. */
  readonly #due = new Map<string, Due>();
  /**
   * These messages were written before this device had read the mailbox and the backup, which may reveal more browsers
   * to notify. Each maps to the keys of the targets already handled.
   */
  readonly #sentWhileBehind = new Map<Id, Set<string>>();
  readonly #goneSubscriptions = new WeakSet<Target['record']>();
  readonly #loadExternalTargets: (chat: NotifiedPool) => Promise<BorrowedTargets>;
  #externalTargets: Targets = new Map();
  /**
   * These messages wait for their recipients' subscriptions, which come from another pool that must first be opened and
   * read. Each maps to the keys of the targets already handled.
   */
  readonly #awaitingTargets = new Map<Id, Set<string>>();
  #pool: NotifiedPool;
  /** Counts the messages that are being written, plus one until `#resume` has restored the last run's unsent pushes. */
  #unfinished = 1;
  #hasOpened = false;
  readonly #rounds: SerialQueue;
  /** Set while a run of `#round` is queued. `keys` resolves to the servers' keys, and is undefined while offline. */
  #queued: { keys: Promise<ServerKeys | undefined> | undefined } | undefined;
  #failures = 0;
  #cancelRound: (() => void) | undefined;

  constructor(
    engine: FeatureContext,
    client: NotifyClient,
    pool: NotifiedPool,
    borrow: (chat: NotifiedPool) => Promise<BorrowedTargets>,
  ) {
    this.#loadExternalTargets = borrow;
    this.scope = new ClosableScope(engine.platform);
    this.#rounds = this.scope.queue();
    this.#engine = engine;
    this.#client = client;
    this.#pool = pool;
    this.#row = new PendingPushMarker(engine, pool.openPool.ref[1]);
    this.#log = logOf(engine.platform, 'notifications');
  }

  onOpened(pool: NotifiedPool): void {
    this.#pool = pool;
    if (!this.#hasOpened) this.#enqueue(() => this.#resume());
    this.#hasOpened = true;
  }

  async #resume(): Promise<void> {
    const { openPool } = this.#pool;
    const sinceMs = await this.#row.load();
    if (sinceMs !== undefined) {
      await openPool.privateMessages?.opened;
      for (const entry of openPool.view().entries.filter(isTextOrFile)) {
        const isOwn = openPool.members.newestId(entry.deviceId) === openPool.deviceId;
        if (isOwn && entry.timeMs >= sinceMs) this.#add(entry);
      }
    }
    this.#unfinished -= 1;
    this.#listUnpushed();
    this.tryNow();
  }

  get hasUnsent(): boolean | undefined {
    return this.unpushed.length > 0 || (this.#unfinished > 0 ? undefined : false);
  }

  get hasWork(): boolean {
    return this.hasUnsent !== false;
  }

  get #isBehind(): boolean {
    const { openPool } = this.#pool;
    const { members, deps } = openPool;
    const parties = openPool.isOwn
      ? members.devicesInUse(deps.session.nowMs())
      : members.all().size;
    return openPool.isMember && parties > 1 && hasUnreadNamespace(openPool);
  }

  /** Returns whether some recipients' addresses must come from somewhere other than this pool's records. */
  get #needsExternalTargets(): boolean {
    const { openPool } = this.#pool;
    return (
      unheardPartner(openPool) !== undefined ||
      (!this.#isBehind && hasNoRecordsFromOthers(openPool))
    );
  }

  onSending(written: Promise<unknown>): void {
    if (this.#pool.records.size === 0 && !this.#isBehind && !this.#needsExternalTargets) return;
    this.#unfinished += 1;
    this.#row.store();
    const done = () => {
      this.#unfinished -= 1;
      this.tryNow();
    };
    written.then(done, done);
  }

  onSent(entryId: Id): void {
    const entry = this.#pool.openPool.entry(entryId);
    this.#addForNewTargets();
    if (isTextOrFile(entry)) this.#add(entry);
    this.#listUnpushed();
    this.tryNow();
  }

  /**
   * [PUSH-16] Sends a push for an edit or deletion of the pool's newest message, because a closed browser shows that
   * message and only another push can change it.
   */
  onRevising(entry: Message, written: Promise<unknown>): void {
    const { entries, deps } = this.#pool.openPool;
    const isNewest = entries.newest().findLast(isTextOrFile)?.id === entry.id;
    const isRecent = deps.session.nowMs() - entry.timeMs < PUSH_REVISED_AGE_MAX_MS;
    if (!entry.mine || entry.kind !== 'text' || entry.ring || !isNewest || !isRecent) return;
    if (this.#isSilent(entry)) return;
    // No second push is needed where the node has not sent the first yet, because that one is replaced or cancelled.
    const unsent = new Set<string>();
    for (const [key, due] of this.#due) {
      if (due.held && due.held.atMs <= this.#nowMs()) onPushed(due, due.held);
      if (!due.messages.some(({ entryId }) => entryId === entry.id)) continue;
      unsent.add(key);
      due.revised = entry;
    }
    const push = () => {
      this.#addForNewTargets();
      this.#makeDue(entry, unsent, { count: 0, revises: entry });
      this.#listUnpushed();
      this.tryNow();
    };
    // A failed write is ignored here, because the person's action reports it.
    written.then(push, () => {});
  }

  /**
   * Plans the pushes again, because a device may have confirmed a message or gone offline, and a message or call may
   * have changed.
   */
  onPublished(): void {
    if (this.#failures === 0) this.tryNow();
  }

  /** Called when any pool changes, because that pool may have loaded the subscriptions that messages here wait for. */
  onPoolChanged(): void {
    if (this.#awaitingTargets.size > 0) this.onPublished();
  }

  tryNow(): void {
    const count = this.#due.size + this.#sentWhileBehind.size + this.#awaitingTargets.size;
    if (this.scope.isClosed || (count === 0 && !this.#row.isStored)) return;
    // The keys are requested before the round starts, because an engine that is stopped right after a message would
    // have no connection by then.
    const keys = this.#engine.session.online ? this.#client.serverKeys() : undefined;
    if (this.#queued === undefined) this.#enqueue(() => this.#round());
    this.#queued = { keys };
  }

  #enqueue(run: () => Promise<void>): void {
    this.#rounds.run(run).catch((cause: unknown) => {
      this.#log.warn('Pushes were not sent.', cause);
      this.#retryLater();
    });
  }

  /** [PUSH-19] A message in "My devices" is pushed only if its sender has asked for that. */
  #isSilent(entry: Message): boolean {
    return this.#pool.openPool.isOwn && !entry.notifiesMe;
  }

  /** `known` has the keys of the targets for which the message has already been added. */
  #add(entry: Message, known = new Set<string>()): void {
    if (this.#isSilent(entry)) return;
    const { openPool, records } = this.#pool;
    const entries = openPool.entries.newest();
    const isEarly = this.#isBehind;
    const borrows = this.#needsExternalTargets;
    if ((records.size === 0 && !isEarly && !borrows) || !hasOwnNotification(entry, entries)) return;
    if (isEarly) this.#sentWhileBehind.set(entry.id, known);
    if (this.#sentWhileBehind.size > PUSH_COUNTED_MESSAGES_MAX)
      this.#sentWhileBehind.delete(this.#sentWhileBehind.keys().next().value ?? '');
    if (borrows) this.#awaitingTargets.set(entry.id, known);
    else {
      this.#externalTargets = new Map();
      this.#makeNewDue(entry, known);
    }
  }

  #makeNewDue(entry: Message, known: Set<string>): void {
    const { entryId } = summaryOf(entry, this.#pool.openPool.entries.newest());
    this.#makeDue(entry, known, { count: entryId === entry.id ? 1 : 0 });
  }

  /** [CHAT-11] Schedules the pushes to recipients whose subscriptions are not in this pool's records. */
  async #addForExternalTargets(): Promise<void> {
    const { targets, isBehind } = await this.#loadExternalTargets(this.#pool);
    this.#externalTargets = targets;
    for (const [entryId, known] of this.#awaitingTargets) {
      const entry = this.#pool.openPool.entry(entryId);
      if (isTextOrFile(entry)) this.#makeNewDue(entry, known);
    }
    if (!isBehind) this.#awaitingTargets.clear();
  }

  get #targets(): Targets {
    return new Map([
      ...this.#externalTargets,
      ...targetsIn(this.#pool.openPool, this.#pool.records),
    ]);
  }

  #makeDue(
    entry: Message,
    known: Set<string>,
    how: Pick<UnpushedMessage, 'count' | 'revises'>,
  ): void {
    const { openPool } = this.#pool;
    const untold = { entryId: entry.id, sinceMs: this.#nowMs(), ...how };
    for (const [key, { wishes, member, isExpired, prepared }] of this.#targets) {
      if (prepared && how.revises) continue;
      const mayRead = entry.whisperTo
        ? member.userId === entry.whisperTo.userId
        : entry.timeMs >= (openPool.keeping.hiddenBeforeMs(member.userId) ?? 0);
      const level = entry.addsTo ? 'all' : (wishes.level ?? defaultNotifyLevel());
      if (!mayRead || !isWantedBy(level, entry, member) || known.has(key)) continue;
      // A push to an expired device has no content, so it is tracked under another key. The full push can then still
      // follow if this device learns that the person has signed in again.
      if (isExpired && known.has(`${key}/expired`)) continue;
      known.add(isExpired ? `${key}/expired` : key);
      const due = this.#due.get(key) ?? { messages: [], pushedMs: 0 };
      if (due.held && due.held.atMs <= this.#nowMs()) onPushed(due, due.held);
      if (due.messages.some(({ entryId }) => entryId === entry.id)) continue;
      due.messages = [...due.messages, untold].slice(-PUSH_COUNTED_MESSAGES_MAX);
      this.#due.set(key, due);
    }
  }

  /**
   * [PUSH-15] Schedules the messages in `#sentWhileBehind` for browsers that have become known since. This also runs
   * before a newer message or an edit is added, because a browser shows the last push that it gets.
   */
  #addForNewTargets(): void {
    for (const [entryId, known] of this.#sentWhileBehind) {
      const entry = this.#pool.openPool.entry(entryId);
      if (isTextOrFile(entry)) this.#add(entry, known);
    }
  }

  #listUnpushed(): void {
    const ids = new Set([...this.#sentWhileBehind.keys(), ...this.#awaitingTargets.keys()]);
    for (const { messages, held: current } of this.#due.values())
      for (const it of messages) if (!current?.messages.includes(it)) ids.add(it.entryId);
    const before = this.unpushed;
    this.unpushed = reuseIfEqual(before, [...ids]);
    if (this.unpushed !== before) this.#pool.openPool.changed();
  }

  async #round(): Promise<void> {
    const asked = this.#queued?.keys;
    this.#queued = undefined;
    const keys = await asked;
    await this.#pool.openPool.privateMessages?.opened;
    if (this.#sentWhileBehind.size > 0 && !this.#isBehind) {
      this.#addForNewTargets();
      this.#sentWhileBehind.clear();
    }
    if (this.#awaitingTargets.size > 0) await this.#addForExternalTargets();
    const steps = this.#steps();
    const hasFailed = steps.length > 0 && !(keys && (await this.#sendToNode(steps, keys)));
    this.#listUnpushed();
    if (this.#unfinished === 0 && this.unpushed.length === 0) this.#row.remove();
    if (hasFailed) return this.#retryLater();
    this.#failures = 0;
    if (this.#due.size > 0) this.#roundIn(PUSH_PAUSE_MS);
  }

  #retryLater(): void {
    const pauses = { firstMs: PUSH_RETRY_FIRST_MS, maxMs: PUSH_RETRY_MS };
    this.#roundIn(exponentialMs(pauses, this.#failures++));
  }

  #roundIn(delayMs: number): void {
    this.#cancelRound?.();
    this.#cancelRound = this.scope.after(delayMs, () => this.tryNow());
  }

  /** Forgets the messages that no longer need a push, and returns the changes that a node must receive. */
  #steps(): Step[] {
    const targets = this.#pool.openPool.isMember ? this.#targets : undefined;
    const nowMs = this.#nowMs();
    const steps: Step[] = [];
    for (const [key, due] of this.#due) {
      const current = targets?.get(key);
      const existing = due.held && due.held.atMs > nowMs ? due.heldFor : undefined;
      const target =
        current && existing && !equalRefs(existing.pool, current.pool) ? existing : current;
      if (target === undefined || this.#goneSubscriptions.has(target.record)) {
        this.#due.delete(key);
        continue;
      }
      if (due.held && due.held.atMs <= nowMs) onPushed(due, due.held);
      const plan = this.#plan(target, due, nowMs);
      if (due.isUnanswered || plan?.print !== due.held?.print) steps.push({ target, due, plan });
      else if (!plan && !due.ringing && nowMs >= due.pushedMs + PUSH_PAUSE_MS)
        this.#due.delete(key);
    }
    return steps;
  }

  #plan(target: Target, due: Due, nowMs: number): Plan | undefined {
    const { member, seemsOnline, isExpired } = target;
    const { openPool } = this.#pool;
    // [RING-4] A call that has stopped ringing needs another push, because nothing else changes what a closed browser
    // shows.
    const state = due.ringing && callFor(openPool.entry(due.ringing), member.userId)?.state;
    if (due.ringing && state !== 'ringing') {
      const hasAnsweredThere = state === 'answered' && member.devices.length === 1;
      if (due.messages.length === 0 && !hasAnsweredThere)
        due.messages = [{ entryId: due.ringing, sinceMs: nowMs, count: 0 }];
      due.ringing = undefined;
    }
    const messageOf = ({ entryId, revises }: UnpushedMessage) => {
      const entry = openPool.entry(entryId);
      return isTextOrFile(entry) ? entry : revises;
    };
    due.messages = due.messages.filter((it) => messageOf(it) && !this.#isShown(target, it));
    const { messages } = due;
    const [first, last] = [messages[0], messages.at(-1)];
    const entry = last && messageOf(last);
    if (first === undefined || entry === undefined) return undefined;
    const isDeleted = !isTextOrFile(openPool.entry(entry.id));
    const call = callFor(entry, member.userId);
    const pauseMs = call ? CALL_PUSH_PAUSE_MS : PUSH_PAUSE_MS;
    // A device that seems online still gets its push after a pause, because a page that a phone has suspended seems
    // online for a while but confirms no message.
    const atMs = Math.max(first.sinceMs + (seemsOnline ? pauseMs : 0), due.pushedMs + pauseMs);
    const count = messages.reduce((sum, it) => sum + it.count, 0);
    const print = [
      entry.id,
      editOf(entry),
      isDeleted,
      messages.length,
      call?.state,
      atMs,
      isExpired,
    ].join();
    return { entry, isDeleted, count, call, messages, atMs, print };
  }

  /**
   * Returns whether the target has confirmed receiving the message. A page in the background does not count, because
   * it may be suspended before it shows the message.
   */
  #isShown({ deviceId }: Target, { entryId }: UnpushedMessage): boolean {
    const { away, entries } = this.#pool.openPool;
    return !away.has(deviceId) && entries.holders.has(deviceId, ...positionOfEntry(entryId));
  }

  /** Resolves to whether a node has accepted all steps. */
  async #sendToNode(steps: readonly Step[], keys: ServerKeys): Promise<boolean> {
    const carried = new CarriedRecords(this.#pool.openPool);
    const requests: Promise<boolean>[] = [];
    for (const [pool, rest] of Map.groupBy(steps, ({ target }) => target.pool))
      while (rest.length > 0)
        requests.push(this.#request(pool, rest.splice(0, PUSHES_PER_REQUEST_MAX), keys, carried));
    return (await Promise.all(requests)).every(Boolean);
  }

  async #request(pool: Ref, planned: readonly Step[], keys: ServerKeys, carried: CarriedRecords) {
    const made = await Promise.all(planned.map((step) => this.#pushFor(step, carried)));
    // The plans are checked again, because a busy device takes seconds to encrypt a push, and the recipient may have
    // confirmed the messages meanwhile.
    const steps = planned.map((step) =>
      step.plan?.messages.every((it) => this.#isShown(step.target, it))
        ? { ...step, plan: undefined }
        : step,
    );
    const sent = steps.filter(({ plan }, at) => plan && made[at]);
    const pushes = steps.flatMap(({ plan }, at) => (plan && made[at]) ?? []);
    const cancels = steps.flatMap(({ plan, target }) => (plan ? [] : [target.writer.device]));
    const content = { pushes, ...(cancels.length > 0 && { cancels }) };
    const isEmpty = pushes.length + cancels.length === 0;
    const nowMs = this.#nowMs();
    const gone = isEmpty ? [] : await this.#client.post(pool, content, keys);
    for (const { due } of steps) due.isUnanswered = gone === undefined;
    if (gone === undefined) return false;
    for (const { due, plan, target } of steps) {
      due.held = plan && { ...plan, atMs: Math.max(plan.atMs, nowMs) };
      due.heldFor = target;
    }
    for (const [place, { target }] of sent.entries())
      if (gone.includes(place)) this.#goneSubscriptions.add(target.record);
    return true;
  }

  async #pushFor({ target, plan }: Step, carried: CarriedRecords): Promise<Push | undefined> {
    if (plan === undefined) return undefined;
    const push = target.prepared ?? (await this.#encrypted(target, plan, carried));
    const holdMs = Math.min(Math.ceil(plan.atMs - this.#nowMs()), PUSH_HOLD_MAX_MS);
    return push && holdMs > 0 ? { ...push, holdMs } : (push ?? undefined);
  }

  async #encrypted(target: Target, plan: Plan, carried: CarriedRecords) {
    const { openPool } = this.#pool;
    const payload = await payloadFor(openPool, target, plan, carried);
    return encryptedPush(openPool, target, payload).catch(
      this.#log.warning('A member has published an invalid key for pushes.'),
    );
  }

  #nowMs(): number {
    return this.#engine.platform.clock.nowMs();
  }
}

function onPushed(due: Due, { messages, atMs, entry, call, isDeleted }: Plan): void {
  const { revised } = due;
  due.messages = due.messages.filter((it) => !messages.includes(it));
  const isOutdated = !isDeleted && revised?.id === entry.id && editOf(revised) === editOf(entry);
  if (isOutdated && due.messages.length === 0) {
    due.messages = [{ entryId: entry.id, sinceMs: atMs, count: 0, revises: revised }];
    due.revised = undefined;
  }
  due.pushedMs = atMs;
  due.held = undefined;
  if (call?.state === 'ringing') due.ringing = entry.id;
}

function editOf(entry: Message): Id | undefined {
  return entry.kind === 'text' ? entry.editId : undefined;
}

/** Returns undefined unless the entry is a call. */
function callFor(entry: Entry | undefined, user: Id): PushedCall | undefined {
  if (!isTextOrFile(entry) || entry.ring === undefined) return undefined;
  const { acceptedBy, declinedBy, untilMs: until = 0 } = entry.ring;
  const isAnswered = [...acceptedBy, ...declinedBy].includes(user);
  return { state: isAnswered ? 'answered' : until > 0 ? 'ringing' : 'missed', until };
}

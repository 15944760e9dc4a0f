// [STBY-1] [STBY-3] Tracks whether this mailbox is the active one or a standby. It sends heartbeats to the nodes, whose
// answers name the mailbox that they have chosen to be active.

import { randomUUID } from 'node:crypto';
import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import {
  type Choice,
  HEARTBEAT_ANSWER_BYTES_MAX,
  HEARTBEAT_EVERY_MS,
  type Heartbeat,
  type HeartbeatAnswer,
  heartbeatAnswerSchema,
  type InSyncMailboxes,
  newerChoice,
} from '../../node-messages/mailbox-heartbeat.ts';
import type { MailboxHealth } from '../../observability/service-health.ts';
import type { Backups } from '../backup/backups.ts';
import { Refusal } from '../refusal.ts';
import type { StoreOptions } from '../store.ts';
import type { StoreKeeper } from '../store-keeper.ts';
import { answerPeer, type PeerRequest } from './answer-peer.ts';
import { offerSchema } from './changes.ts';
import { type Clock, Waiters } from './clock.ts';
import { Feed } from './feed.ts';
import { Follower } from './follower.ts';
import { ERASURES_KEPT_MS, type Replica } from './replica.ts';
import type { RoleFile } from './role-file.ts';
import { PortClosed, type Transport } from './transport.ts';

/** An active mailbox that no node has confirmed for this long may have been replaced. */
const LEASE_MS = 8_000;
/** While no mailbox is active, a request is held this long, because a refusal would make the device back off. */
const HOLD_MS = 12_000;
export const ASK_TIMEOUT_MS = 2_000;
/** Heartbeats are sent at this shorter interval while no device can be served. */
const FAST_HEARTBEAT_MS = 500;
const BROKEN_AFTER_MS = 10_000;
const SAVE_EVERY_MS = 3600_000;

export interface RoleDeps<L extends Transport> {
  readonly address: string;
  readonly keeper: Pick<
    StoreKeeper,
    'replica' | 'hasFailed' | 'serve' | 'standBy' | 'hasSpace' | 'adopt' | 'forgetLosses'
  >;
  readonly backups: Pick<Backups, 'journal' | 'adopt' | 'reload' | 'resume' | 'pause'> | undefined;
  readonly clock: Clock;
  readonly log: StoreOptions['log'];
  /** Returns the number of items and objects. */
  count(): number;
  health(): MailboxHealth;
  save(file: RoleFile): void;
  connect(address: string): L;
  /**
   * Posts a heartbeat, and resolves with the first answer from a node. If the nodes do not support heartbeats, resolves
   * with undefined if `mayNotChoose` is set, and rejects otherwise.
   */
  askNodes(beat: Uint8Array, mayNotChoose: boolean): Promise<Uint8Array | undefined>;
}

export class Role<L extends Transport> {
  readonly #deps: RoleDeps<L>;
  readonly #pause: Waiters;
  readonly #requestsAwaitingActive: Waiters;
  #file: RoleFile;
  #savedChoice: Choice | undefined;
  /** The role is undefined until the nodes have answered, and while it changes. A role ends when its store is reopened. */
  #role: { readonly replica: Replica; feed?: Feed; follower?: Follower; transport?: L } | undefined;
  /** This mailbox had this id when it took on the current role. */
  #idOfCurrentRole: string | undefined;
  #isReached = false;
  #isActivePortClosed = false;
  #confirmedMs = 0;
  #others: readonly string[] = [];
  #copiedMs: number;
  #cannotFollow = false;
  #workedMs: number;
  #changing: Promise<void> | undefined;
  #beating: Promise<void> | undefined;
  #isDue = false;
  #isStopped = false;
  #hasWarned = false;

  constructor(deps: RoleDeps<L>, file: RoleFile) {
    this.#deps = deps;
    [this.#pause, this.#requestsAwaitingActive] = [
      new Waiters(deps.clock),
      new Waiters(deps.clock),
    ];
    [this.#file, this.#savedChoice] = [file, file.choice];
    this.#copiedMs = file.copiedMs ?? 0;
    this.#workedMs = deps.clock.nowMs();
  }

  get hasRole(): boolean {
    return this.#role !== undefined;
  }

  /** Returns whether this mailbox is serving, or is a standby that has copied all that it can. */
  get isSettled(): boolean {
    return this.hasRole && this.#role?.follower?.isSettled !== false;
  }

  /** Returns where devices' requests are answered: here, on the active mailbox, or nowhere at the moment. */
  get target(): 'here' | L | undefined {
    if (this.#role?.transport) return this.#isReached ? this.#role.transport : undefined;
    const hasLease = this.#deps.clock.nowMs() - this.#confirmedMs < LEASE_MS;
    return this.#feed && (this.#others.length === 0 || hasLease) ? 'here' : undefined;
  }

  /** Returns whether a device's request would be answered at this moment. */
  get #isServed(): boolean {
    return this.target !== undefined && this.#feed?.isAnnounced !== false;
  }

  get #feed(): Feed | undefined {
    return this.#role?.replica === this.#deps.keeper.replica ? this.#role.feed : undefined;
  }

  /** Rejects with a Refusal if no mailbox can serve within HOLD_MS. */
  async awaitTarget(): Promise<'here' | L> {
    const { clock } = this.#deps;
    const endMs = clock.nowMs() + HOLD_MS;
    for (;;) {
      const { target } = this;
      if (target !== undefined) return target;
      if (clock.nowMs() > endMs || this.#isStopped) throw new Refusal('noActive');
      await this.#requestsAwaitingActive.wait(FAST_HEARTBEAT_MS / 2);
    }
  }

  /**
   * [STBY-4] Runs a device's request. The answer may also reflect other devices' changes, so it is delayed until the
   * standbys have all changes so far.
   */
  async serve<T>(request: () => Promise<T>): Promise<T> {
    const feed = this.#feed;
    if (feed === undefined) throw new Refusal('noActive');
    const answer = await request();
    await feed.copied(this.#deps.clock.nowMs() + HOLD_MS);
    // The machine may have been paused, and this mailbox replaced meanwhile.
    if ((await this.awaitTarget()) !== 'here' || feed !== this.#feed) throw new Refusal('noActive');
    return answer;
  }

  async answerPeer(request: PeerRequest): Promise<Uint8Array | undefined> {
    const { keeper, backups, clock } = this.#deps;
    if (request.path === 'heartbeat')
      return this.#askNodes(request.body ?? Buffer.of()).catch(() =>
        Promise.reject(new Refusal('noKey')),
      );
    const feed = this.#feed;
    if (this.target !== 'here' || !feed) throw new Refusal('noActive');
    if (request.path === 'mail') {
      const rows = decodeKnownFields(request.body ?? Buffer.of(), offerSchema, Infinity);
      if (!rows.ok) throw new Refusal('malformed');
      return encodeCbor(await keeper.adopt(rows.value));
    }
    const isErased = (name: string) => keeper.replica.isErased(name, clock.dateMs());
    return answerPeer({ feed, backups, isErased }, request);
  }

  /** Finds out whether the active mailbox answers. */
  async probe(): Promise<void> {
    const transport = this.#role?.transport;
    if (transport === undefined) return;
    const [asked] = await Promise.allSettled([transport.ask('active', ASK_TIMEOUT_MS)]);
    if (transport !== this.#role?.transport) return;
    const [wasReached, wasRefused] = [this.#isReached, this.#isActivePortClosed];
    this.#isReached = asked.status === 'fulfilled';
    this.#isActivePortClosed = asked.status === 'rejected' && asked.reason instanceof PortClosed;
    if (this.#isReached && !wasReached) this.#requestsAwaitingActive.wake();
    if (this.#isActivePortClosed && !wasRefused) this.#beatSoon();
  }

  /**
   * [STBY-6] Handles a loss of mail. This mailbox takes a new id, so that the nodes make a standby with the mail
   * active. This mailbox then copies the mail back from it.
   */
  trackLoss(): void {
    const hasJoined = this.#file.copiedMs !== undefined;
    if (hasJoined && this.#feed?.inStep.length !== 0) this.#yieldToStandby();
  }

  /** Is called when this mailbox has removed damaged data. A comparison brings the data back from a mailbox that has it. */
  compareAgain(): void {
    this.#feed?.compareAgain();
    this.#role?.follower?.compareAgain();
  }

  start(): void {
    this.#beating = this.#beatUntilStopped();
  }

  async stop(): Promise<void> {
    if (this.#beating === undefined || this.#isStopped) return;
    this.#isStopped = true;
    this.#pause.wake();
    await this.#beating;
    await this.#changing;
    // A standby takes over within seconds of the `stopping` heartbeat, so this mailbox stops answering first.
    const leaving = this.#leave();
    await this.#send('stopping').catch(this.#warn);
    await leaving;
  }

  readonly #yieldToStandby = (): void => {
    this.#deps.log.warn({}, 'this mailbox has lost mail, so a standby with a copy may take over');
    this.#role?.feed?.close();
    this.#write({ ...this.#file, id: randomUUID() });
    this.#beatSoon();
  };

  readonly #beatSoon = (): void => {
    this.#isDue = true;
    this.#pause.wake();
  };

  async #beatUntilStopped(): Promise<void> {
    const { clock } = this.#deps;
    while (!this.#isStopped) {
      const startMs = clock.nowMs();
      this.#isDue = false;
      void this.probe();
      await this.#beat().catch(this.#warn);
      const pauseMs =
        startMs + (this.#isServed ? HEARTBEAT_EVERY_MS : FAST_HEARTBEAT_MS) - clock.nowMs();
      if (!this.#isDue && !this.#isStopped) await this.#pause.wait(Math.max(0, pauseMs));
    }
  }

  async #beat(): Promise<void> {
    const { clock, keeper } = this.#deps;
    const [sentMs, { id }, report] = [clock.nowMs(), this.#file, this.#feed?.report()];
    const answer = await this.#send(this.#state(), report?.holders);
    const choice = newerChoice(this.#file.choice, answer.choice);
    this.#others = answer.others;
    if (choice === undefined || id !== this.#file.id) return;
    if (choice.id === id) this.#confirmedMs = sentMs;
    const isSame = this.#idOfCurrentRole === id && this.#role?.replica === keeper.replica;
    if (choice === this.#file.choice && isSame) {
      report?.heard();
      const { copiedMs = -Infinity } = this.#file;
      const isOld = answer.choice && this.#copiedMs - copiedMs > SAVE_EVERY_MS;
      if (isOld || choice !== this.#savedChoice) this.#save(choice);
      this.#hasWarned = false;
      return;
    }
    // The change of role is not awaited, because loading a large store takes long and the heartbeats must go on.
    this.#changing ??= this.#applyChoice(choice)
      .catch(this.#warn)
      .finally(() => {
        [this.#changing, this.#cannotFollow] = [undefined, !this.hasRole];
        if (this.#feed) this.#beatSoon();
      });
  }

  #state(): Heartbeat['state'] {
    const { keeper, clock } = this.#deps;
    if (!this.#cannotFollow && (this.#changing || !keeper.hasFailed))
      this.#workedMs = clock.nowMs();
    if (clock.nowMs() - this.#workedMs > BROKEN_AFTER_MS) return 'broken';
    if (this.#role?.transport && !this.#isReached) return 'cutOff';
    return this.#role?.follower?.isFailing ? 'behind' : 'well';
  }

  #save(choice: Choice): void {
    const { joinedMs = this.#deps.clock.dateMs() } = this.#file;
    this.#write({ ...this.#file, choice, copiedMs: this.#copiedMs, joinedMs });
  }

  #write(file: RoleFile): void {
    this.#deps.save(file);
    [this.#file, this.#savedChoice] = [file, file.choice];
  }

  async #askNodes(beat: Uint8Array): Promise<Uint8Array> {
    const answer = await this.#deps.askNodes(beat, this.#file.copiedMs === undefined);
    return answer ?? encodeCbor({ others: [] });
  }

  /**
   * Sends a heartbeat. While this mailbox's own nodes restart, the other mailboxes forward the heartbeat, so that this
   * mailbox can go on serving.
   */
  async #send(state: Heartbeat['state'], holders?: InSyncMailboxes): Promise<HeartbeatAnswer> {
    const { address, keeper, clock, connect } = this.#deps;
    const follower = this.#role?.follower;
    if (this.target && follower?.isWhole !== false) this.#copiedMs = clock.dateMs();
    const needsLeader = this.#feed && !this.#isServed ? 1 : undefined;
    const hasSurplus = this.#feed ? false : follower?.hasSurplus;
    const copy = {
      position: keeper.replica.position,
      percent: follower?.percent ?? 0,
      holders,
      needsLeader,
      hasSurplus: hasSurplus === undefined ? undefined : Number(hasSurplus),
      isInDoubt: follower?.isInDoubt ? 1 : undefined,
      isRefused: this.#isActivePortClosed ? 1 : undefined,
    };
    const beat = encodeCbor({
      ...this.#file,
      ...this.#deps.health(),
      address,
      state,
      copiedMs: this.#copiedMs,
      copy,
    });
    const askPeer = (peer: string) => {
      const transport = connect(peer);
      return transport.ask('heartbeat', ASK_TIMEOUT_MS, beat).finally(() => transport.close());
    };
    const body = await this.#askNodes(beat).catch((error) =>
      Promise.any(this.#others.map(askPeer)).catch(() => Promise.reject(error)),
    );
    const read = body && decodeKnownFields(body, heartbeatAnswerSchema, HEARTBEAT_ANSWER_BYTES_MAX);
    if (!read?.ok) throw new Error('the answer to a heartbeat cannot be read');
    return read.value;
  }

  async #applyChoice(choice: Choice): Promise<void> {
    await this.#leave();
    // A standby that cannot write to its disk still forwards requests. Saving the choice is retried with the next
    // heartbeats.
    if (choice.id !== this.#file.id) this.#file = { ...this.#file, choice };
    try {
      if (choice !== this.#savedChoice) this.#save(choice);
    } catch (error) {
      if (choice.id === this.#file.id) throw error;
    }
    this.#idOfCurrentRole = this.#file.id;
    await (choice.id === this.#file.id ? this.#becomeActive(choice) : this.#standBy(choice));
    this.#requestsAwaitingActive.wake();
  }

  async #becomeActive({ id, term }: Choice): Promise<void> {
    const { keeper, backups, clock, count, log } = this.#deps;
    const replica = await keeper.serve();
    // Loading the store may have revealed a loss, which gives this mailbox a new id.
    if (id !== this.#file.id) return;
    await replica.begin(term);
    const feed = new Feed({
      ...{ id, term, replica, clock, count, expectsStandbys: this.#others.length > 0 },
      ...{ hasUpdates: this.#beatSoon, isBehind: this.#yieldToStandby },
    });
    if (backups?.journal)
      backups.journal.listener = {
        willErase: async (name) => {
          // A mailbox that may have been replaced must not erase objects. An owner may have undone the deletion on the
          // new active mailbox, which would later receive this tombstone and erase the object anyway.
          if (this.hasRole && this.target !== 'here') throw new Refusal('noActive');
          await replica.trackErasure(name, clock.dateMs());
        },
        changed: (name, data) => feed.push({ type: 'object', name, ...(data && { data }) }),
      };
    await backups?.resume();
    this.#role = { replica, feed };
    log.info({ term }, 'this mailbox is the active one');
  }

  async #standBy({ term, address }: Choice): Promise<void> {
    const { keeper, backups, clock, connect, log } = this.#deps;
    const [replica, transport] = [await keeper.standBy(), connect(address)];
    const follower = new Follower({
      ...{ id: this.#file.id, term, transport, replica, objects: backups?.journal, clock, log },
      failed: () => void this.probe(),
      compared: () => keeper.forgetLosses(),
      hasSpace: () => this.#deps.health().trouble === undefined,
      reserveSpace: (bytes) => keeper.hasSpace(bytes, false),
      isOutdated: () =>
        clock.dateMs() - (this.#copiedMs || (this.#file.joinedMs ?? Infinity)) > ERASURES_KEPT_MS,
    });
    this.#role = { replica, follower, transport };
    log.info({ term, active: address }, 'this mailbox is a standby');
    await this.probe();
  }

  async #leave(): Promise<void> {
    const [{ backups }, { feed, follower } = {}] = [this.#deps, this.#role];
    [this.#role, this.#isReached, this.#isActivePortClosed] = [undefined, false, false];
    feed?.close();
    follower?.stop();
    await Promise.all([follower?.ended, backups?.pause()]);
    if (backups?.journal) backups.journal.listener = undefined;
  }

  readonly #warn = (error: unknown): void => {
    const cause = String(error instanceof AggregateError ? error.errors : error);
    if (!this.#hasWarned) this.#deps.log.warn({ cause }, 'this mailbox waits for its role');
    this.#hasWarned = true;
  };
}

// This node's member of one group: carries out what the pure core requests. Votes and acknowledgements are
// sent only once their batch is durable. The rows of applied entries are written later than the entries.

import type { Operation } from '@rockpool/storage';
import { baseAt, type Configuration, type Entry, type LogBase } from '../core/entry.ts';
import type { PeerMessage } from '../core/messages.ts';
import type { PersistBatch, Raft, RaftEvent } from '../core/types.ts';
import { decodeGroupSlots, encodeLogBase } from '../format/group-records.ts';
import type { SnapshotAnswer, SnapshotChunk } from '../format/snapshot-payload.ts';
import { KEY_KIND, storeKey } from '../format/store-key.ts';
import type { ClientTable } from '../sessions/client-table.ts';
import type { LogStore } from '../store/log-store.ts';
import type { LogRow } from '../store/verify-store.ts';
import { type AppliedEntry, type ApplyPorts, applyCommands } from './apply-commands.ts';
import { LogOperations } from './log-operations.ts';
import { MessagesAwaitingSync } from './messages-awaiting-sync.ts';
import { type ReceivedSnapshot, SnapshotReceiver } from './snapshot-receiver.ts';

export interface MemberHooks {
  send(message: PeerMessage): void;
  /** The core may have more output: call drain() at the end of this turn. */
  wake(group: number): void;
  /**
   * Called once reads of this node see the entries. They are committed and durable; after a crash their rows
   * are computed again.
   */
  applied(entries: readonly AppliedEntry[]): void;
  /** Local reads are current for the callers of this read. */
  readConfirmed(group: number, read: number): void;
  readFailed(group: number, read: number): void;
  /** The follower needs a snapshot of the group. */
  sendSnapshot(group: number, to: string): void;
  answerSnapshot(to: string, answer: SnapshotAnswer): void;
  /** A snapshot replaced entries up to the applied index; the sessions show which commands were applied. */
  skipped(group: number, sessions: ClientTable): void;
  /** A snapshot replaced the rows, and they are durable. */
  replaced(group: number): void;
  event(group: number, event: RaftEvent): void;
  /** Applied entries were dropped from the log. */
  compacted(group: number): void;
  fatal(error: unknown): void;
}

export interface MemberOptions {
  readonly group: number;
  readonly self: string;
  readonly raft: Raft;
  readonly store: LogStore;
  readonly apply: ApplyPorts;
  readonly hooks: MemberHooks;
  /** Which rows of the store hold the log. */
  readonly logRows: readonly LogRow[];
  /** The last entry that was applied before this start. */
  readonly applied: Pick<LogBase, 'index' | 'term' | 'configuration'>;
}

export class GroupMember {
  readonly group: number;
  readonly raft: Raft;
  readonly #store: LogStore;
  #apply: ApplyPorts;
  readonly #hooks: MemberHooks;
  readonly #self: string;
  readonly #receiver: SnapshotReceiver;
  #received: ReceivedSnapshot | undefined;
  readonly #log: LogOperations;
  readonly #awaitingSync = new MessagesAwaitingSync();
  #appliedTerm: number;
  #appliedIndex: number;
  /** The configuration as of the last applied entry. Snapshots contain it. */
  #appliedConfiguration: Configuration;
  #applying: Promise<void> = Promise.resolve();
  #stopped = false;

  constructor(options: MemberOptions) {
    this.group = options.group;
    this.raft = options.raft;
    this.#store = options.store;
    this.#apply = options.apply;
    this.#hooks = options.hooks;
    this.#self = options.self;
    this.#log = new LogOperations(options.group, options.logRows, options.raft);
    this.#receiver = this.#makeReceiver();
    this.#appliedIndex = options.applied.index;
    this.#appliedTerm = options.applied.term;
    this.#appliedConfiguration = options.applied.configuration;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** Handles all output of the core. */
  drain(): void {
    for (;;) {
      const ready = this.#stopped ? undefined : this.raft.ready();
      if (ready === undefined) return;
      if (ready.persist !== undefined) this.#persist(ready.persist);
      for (const message of ready.sendNow) this.#hooks.send(message);
      if (ready.sendAfter !== undefined) {
        for (const message of this.#awaitingSync.hold(ready.sendAfter)) this.#hooks.send(message);
      }
      for (const { read } of ready.reads) this.#hooks.readConfirmed(this.group, read);
      for (const read of ready.failedReads) this.#hooks.readFailed(this.group, read);
      for (const to of ready.snapshotsFor) this.#hooks.sendSnapshot(this.group, to);
      for (const event of ready.events) this.#trackEvent(event);
      if (ready.apply.length > 0) this.#applying = this.#applyPage(ready.apply);
    }
  }

  /** Stops handling output, and waits for the page that is being applied. */
  stop(): Promise<void> {
    this.#stopped = true;
    return this.#applying;
  }

  /** Part of a snapshot from the group's leader. */
  chunk(from: string, chunk: SnapshotChunk): void {
    if (!this.#stopped) this.#receiver.chunk(from, chunk);
  }

  #persist(persist: PersistBatch): void {
    const operations = this.#log.of(persist);
    if (persist.compactTo !== undefined) this.#hooks.compacted(this.group);
    const durable = () => this.#persisted(persist);
    if (persist.snapshot === undefined) this.#store.stage(operations, 'urgent', durable);
    else this.#install(persist.snapshot, operations, durable);
  }

  /** From here on reads see the received rows. No page is being applied meanwhile. */
  #install(base: LogBase, operations: readonly Operation[], durable: () => void): void {
    const { group } = this;
    const received = this.#received;
    const slots = received && decodeGroupSlots(received.slots);
    if (received?.base.index !== base.index || slots === undefined) {
      throw new Error('the core installed a snapshot that was not received');
    }
    this.#received = undefined;
    this.#apply.meta?.restore(received.clusterRows);
    this.#apply.sessions.restore(received.sessionRows);
    this.#apply = { ...this.#apply, slots };
    this.#appliedIndex = base.index;
    this.#appliedTerm = base.term;
    this.#appliedConfiguration = base.configuration;
    const slotsRecord = { key: storeKey(KEY_KIND.slots, group), payload: received.slots };
    this.#store.stageSideSwitch(group, [...operations, slotsRecord], () => {
      durable();
      this.#clear().catch((error: unknown) => this.#hooks.fatal(error));
      this.#hooks.replaced(group);
    });
    this.#hooks.skipped(group, this.#apply.sessions);
  }

  #makeReceiver(): SnapshotReceiver {
    const { group } = this;
    return new SnapshotReceiver({
      group,
      status: () => this.raft.status(),
      isInstalling: () => this.#received !== undefined,
      clear: () => this.#clear(),
      stage: (rows) => this.#store.stageReceived(group, rows),
      received: (from, term, snapshot) => this.#complete(from, term, snapshot),
      answer: (to, answer) => this.#hooks.answerSnapshot(to, answer),
      fatal: (error) => this.#hooks.fatal(error),
    });
  }

  #complete(from: string, term: number, received: ReceivedSnapshot): void {
    if (this.#stopped) return;
    const { group, raft } = this;
    const { base } = received;
    this.#received = received;
    raft.step({ kind: 'snapshot', group, from, to: this.#self, term, base });
    this.#hooks.wake(group);
  }

  #clear(): Promise<void> {
    return this.#stopped ? Promise.resolve() : this.#store.clearInactiveSide(this.group);
  }

  #trackEvent(event: RaftEvent): void {
    if (event.kind !== 'snapshotNotNeeded') {
      this.#hooks.event(this.group, event);
      return;
    }
    this.#received = undefined;
    // The received rows are deleted: if the leader sends the same snapshot again, it must not be answered as
    // complete.
    this.#receiver.forget();
    this.#clear().catch((error: unknown) => this.#hooks.fatal(error));
  }

  #persisted(persist: PersistBatch): void {
    if (this.#stopped) return;
    const { batch, term, index } = persist;
    this.raft.persisted({ batch, term, index });
    for (const message of this.#awaitingSync.release(batch)) this.#hooks.send(message);
    this.#hooks.wake(this.group);
  }

  /** The log base that belongs to the applied state after this page. */
  #baseAfter(page: readonly Entry[], last: Entry): LogBase {
    const changed = page.findLast(({ configuration }) => configuration !== undefined);
    this.#appliedConfiguration = changed?.configuration ?? this.#appliedConfiguration;
    return baseAt(last, this.#appliedConfiguration);
  }

  /** The core returns the next page only after this one, so entries are applied in order. */
  async #applyPage(entries: readonly Entry[]): Promise<void> {
    const last = entries.at(-1);
    if (last === undefined) return;
    try {
      await this.#store.waitForCapacity();
      const page = await applyCommands(entries, this.#apply);
      const applied = {
        key: storeKey(KEY_KIND.applied, this.group),
        payload: encodeLogBase(this.#baseAfter(entries, last)),
      };
      this.#store.stage([...page.operations, applied], 'lazy');
      this.#appliedIndex = last.index;
      this.#appliedTerm = last.term;
      this.#hooks.applied(page.entries);
      if (this.#stopped) return;
      this.raft.applied(last.index);
      this.#hooks.wake(this.group);
    } catch (error) {
      this.#hooks.fatal(error);
    }
  }
}

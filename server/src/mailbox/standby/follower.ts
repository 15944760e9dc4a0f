// [STBY-4] Implements a standby's side of replication: the standby compares its copy with the active mailbox, and then
// applies each change. The steps run strictly in order, so fetched data can never undo a later deletion.

import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import type { Journal } from '../backup/journal.ts';
import { withoutNames } from '../backup/names.ts';
import { tableOf } from '../rows.ts';
import type { StoreOptions } from '../store.ts';
import { BackupCopy, isFile } from './backup-copy.ts';
import {
  bytesOf,
  type Change,
  FOLLOW_WAIT_MS,
  type FollowAnswer,
  followAnswerSchema,
  type Page,
} from './changes.ts';
import { type Clock, Waiters } from './clock.ts';
import { handOver } from './hand-over.ts';
import { COMPARED_KEY_RANGE, type Replica } from './replica.ts';
import { NoSpace, type Transport, unlessUnknown } from './transport.ts';

const TIMEOUT_MS = FOLLOW_WAIT_MS + 15_000;
const FULL_DISK_RETRY_MS = 120_000;
const RETRY_AFTER_MS = 500;
/** Replication counts as failing only after this long, because after a takeover the new active mailbox first reads its index. */
const FAILING_AFTER_MS = 8_000;

export interface FollowerDeps {
  readonly id: string;
  readonly term: number;
  readonly transport: Transport;
  readonly replica: Replica;
  readonly objects: Journal | undefined;
  readonly clock: Clock;
  readonly log: StoreOptions['log'];
  /** Returns whether this standby has been offline for longer than the tombstones of erased backup objects last. */
  isOutdated(): boolean;
  /** Is called when replication fails, which may mean that the active mailbox is gone. */
  failed(): void;
  /** Is called when a comparison has finished and the standby has fetched what it lacked. */
  compared(): void;
  hasSpace(): boolean;
  /** Returns false if the given amount of mail does not fit on the disk. */
  reserveSpace(bytes: number): boolean;
}

export class Follower {
  /** Resolves after `stop`. */
  readonly ended: Promise<void>;
  /** Is true if the standby has everything that the active mailbox can supply. */
  isWhole = false;
  /** Is true if damage was found since the last comparison began. */
  isInDoubt = false;
  /** Is true if the active mailbox's last answer said that this standby is in sync, so that nobody need wait for it. */
  isSettled = false;
  readonly #deps: FollowerDeps;
  readonly #pause: Waiters;
  readonly #backups: BackupCopy | undefined;
  #answer: FollowAnswer | undefined;
  #compared = 0;
  #progressAtLastFailure = 0;
  #mustCompare = false;
  #hasSurplusMail = false;
  /**
   * This is the time when the standby first ran out of space. From then on only files are removed, because any other
   * data may have a replacement that did not fit.
   */
  #fullSinceMs: number | undefined;
  #failingSinceMs: number | undefined;

  constructor(deps: FollowerDeps) {
    const { objects, clock } = deps;
    this.#deps = deps;
    this.#pause = new Waiters(clock);
    this.#backups = objects && new BackupCopy({ ...deps, objects, isFull: this.#trackFull });
    this.ended = this.#run();
  }

  get percent(): number {
    const { count = Infinity } = this.#answer ?? {};
    return Math.min(99, Math.floor((100 * this.#compared) / Math.max(1, count)));
  }

  get isInStep(): boolean {
    return this.#answer?.isInStep === 1;
  }

  get hasSurplus(): boolean | undefined {
    return (
      this.#hasSurplusMail ||
      (this.#backups ? this.#backups.hasSurplus : this.isWhole ? false : undefined)
    );
  }

  get isFailing(): boolean {
    const failingMs = this.#deps.clock.nowMs() - (this.#failingSinceMs ?? Infinity);
    return failingMs > FAILING_AFTER_MS || this.#fullSinceMs !== undefined;
  }

  /** Requests another comparison, during which the standby stays in sync. */
  compareAgain(): void {
    [this.#mustCompare, this.isInDoubt] = [true, true];
  }

  stop(): void {
    this.#deps.transport.close();
    this.#pause.wake();
  }

  async #run(): Promise<void> {
    const { transport, clock, log } = this.#deps;
    for (let hasWarned = false; !transport.closed.aborted; ) {
      try {
        [this.#answer, this.#compared] = [undefined, 0];
        await this.#step();
        this.#fullSinceMs = undefined;
        await this.#follow();
      } catch (error) {
        this.#deps.failed();
        this.#progressAtLastFailure = this.isWhole ? 0 : this.#compared;
        hasWarned &&= this.#failingSinceMs !== undefined;
        [this.isWhole, this.isSettled] = [false, false];
        this.#failingSinceMs ??= clock.nowMs();
        if (this.isFailing && !hasWarned && !transport.closed.aborted) {
          log.warn({ cause: withoutNames(error) }, 'mail and backups cannot be copied');
          hasWarned = true;
        }
      }
      if (!transport.closed.aborted)
        await this.#pause.wait(RETRY_AFTER_MS * (this.isFailing ? 8 : 1));
    }
  }

  /**
   * Compares with the active mailbox, and then keeps applying its changes. Resolves only when it is time to start over,
   * because the disk of either mailbox was full.
   */
  async #follow(): Promise<void> {
    const { replica, clock, log } = this.#deps;
    this.isSettled = false;
    await this.#compare();
    const { position } = await this.#drain();
    if (this.#fullSinceMs === undefined) {
      await replica.repeat([], position);
      this.isWhole = true;
      log.info({}, 'mail and backups are copied');
    }
    this.#failingSinceMs = undefined;
    const againMs = clock.nowMs() + FULL_DISK_RETRY_MS;
    while (this.isWhole) {
      if (this.hasSurplus && clock.nowMs() > againMs) return;
      while (this.#mustCompare) await this.#compare();
      this.isSettled = (await this.#step()).isInStep === 1;
    }
    log.warn({}, 'the disk has no room for a whole copy of mail and backups');
    while (clock.nowMs() - (this.#fullSinceMs ?? 0) < FULL_DISK_RETRY_MS) {
      await this.#drain();
      await this.#pause.wait(RETRY_AFTER_MS * 8);
      if (this.#deps.hasSpace()) return;
    }
  }

  async #compare(): Promise<void> {
    this.#mustCompare = false;
    const pools = await this.#deps.transport.ask('pools', TIMEOUT_MS).catch(unlessUnknown);
    if (pools && !this.#backups) throw new Error('this mailbox has no directory for backups');
    await this.#compareMail();
    if (pools) await this.#backups?.compare(pools, (count) => this.#progress(count));
    this.isInDoubt = this.#mustCompare;
    if (this.#fullSinceMs === undefined) this.#deps.compared();
  }

  async #compareMail(): Promise<void> {
    const { replica } = this.#deps;
    // Items that only this standby has are kept until the comparison ends: their replacements may be on a later page.
    const surplus: (readonly Uint8Array[])[] = [];
    for (
      let from: Uint8Array = COMPARED_KEY_RANGE.from;
      Buffer.compare(from, COMPARED_KEY_RANGE.to) < 0;
    ) {
      const { compared } = await this.#step(await replica.page(from));
      if (compared === undefined) throw new Error('the active mailbox has compared nothing');
      surplus.push(compared.surplus);
      from = compared.next;
      await this.#progress(compared.items);
      if (this.#fullSinceMs !== undefined) break;
    }
    await this.#handOver(surplus);
  }

  async #handOver(surplus: readonly (readonly Uint8Array[])[]): Promise<void> {
    const { transport, replica, log } = this.#deps;
    const prune = async (keys: readonly Uint8Array[]) =>
      replica.prune(this.#fullSinceMs === undefined ? keys : await replica.filesAmong(keys));
    let hasSurplus = false;
    for (const keys of surplus)
      await handOver({ transport, replica, prune, progress: () => this.#progress(0) }, keys).catch(
        (error: unknown) => {
          if (!(error instanceof NoSpace)) throw error;
          hasSurplus = true;
        },
      );
    if (hasSurplus) log.warn({}, 'the active mailbox has no room for mail that only this one has');
    this.#hasSurplusMail = hasSurplus;
  }

  async #progress(count: number): Promise<void> {
    this.#compared += count;
    await this.#drain();
    // A comparison that gets further than the last failed one is not stuck.
    if (this.#compared > this.#progressAtLastFailure) this.#failingSinceMs = undefined;
  }

  async #drain(): Promise<FollowAnswer> {
    for (;;) {
      const answer = await this.#step();
      if (!answer.hasMore) return answer;
    }
  }

  async #step(page?: Page): Promise<FollowAnswer> {
    const { id, term, transport, replica } = this.#deps;
    const session = this.#answer?.session;
    this.isWhole &&= session !== undefined;
    const asked = { id, term, position: replica.position, isWhole: Number(this.isWhole) };
    const more = { session, page, isComparing: this.isInDoubt ? 1 : undefined };
    const body = await transport.ask('follow', TIMEOUT_MS, encodeCbor({ ...asked, ...more }));
    const read = decodeKnownFields(body ?? Buffer.of(), followAnswerSchema, Infinity);
    if (!read.ok) throw new Error('the answer of the active mailbox cannot be read');
    this.#answer = read.value;
    if (read.value.compareAgain) this.compareAgain();
    if (read.value.changes.length > 0) await this.#applyChanges(read.value);
    return read.value;
  }

  /** New data is stored before anything is removed, because the new data may replace what is removed. */
  async #applyChanges({ changes, position }: FollowAnswer): Promise<void> {
    const { replica, objects, reserveSpace } = this.#deps;
    const ofBackups = changes.filter((change) => change.type === 'object');
    if (ofBackups.length > 0 && !objects) throw new Error('this mailbox keeps no backups');
    await this.#backups?.store(ofBackups);
    let mail: readonly Change[] = changes.filter(({ type }) => type !== 'object');
    const bytes = mail.reduce((sum, change) => sum + bytesOf(change), 0);
    if (!reserveSpace(bytes) && mail.some(needsSpace)) this.#trackFull();
    const isFull = this.#fullSinceMs !== undefined;
    if (isFull) mail = mail.flatMap(erasuresIn);
    if (mail.length > 0) await replica.repeat(mail, this.isWhole ? position : undefined);
    for (const { name, data } of ofBackups)
      if (data === undefined && (!isFull || isFile(name))) await objects?.remove(name);
  }

  readonly #trackFull = (): void => {
    this.#fullSinceMs ??= this.#deps.clock.nowMs();
    [this.isWhole, this.isSettled] = [false, false];
  };
}

function needsSpace(change: Change): boolean {
  if (change.type !== 'rows') return change.data !== undefined;
  return change.rows.some(({ key, data }) => data !== undefined && tableOf(key) !== 'e');
}

/**
 * Returns only the rows that record erased backup objects. A standby with a full disk still applies these rows,
 * because they are small and let it delete files.
 */
function erasuresIn(change: Change): readonly Change[] {
  if (change.type !== 'rows') return [];
  return [{ type: 'rows', rows: change.rows.filter(({ key }) => tableOf(key) === 'e') }];
}

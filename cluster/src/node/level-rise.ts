// Raises the cluster's level to the newest that this node knows, once all nodes have known it for a week. Until
// then everything is written as before, so that an upgrade can be taken back. Every node does this: the first
// one raises the level, and the commands of the others change nothing.

import type { Cancel } from '@rockpool/storage';
import type { Submissions } from '../driver/submissions.ts';
import type { Hello } from '../format/peer-payload.ts';
import type { Machine, Transport } from '../machine.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import { NodeError } from '../node-error.ts';
import { type LevelStatus, META } from '../ports.ts';
import type { LevelHold } from './level-hold.ts';
import type { LevelWait } from './level-wait.ts';

export const LEVEL_RISES_AFTER_MS = 7 * 86_400_000;
const CHECK_MS = 1_000;
const COMMAND_MS = 5_000;
/** Only the rule version of this command matters: a program that does not know it stops there. */
const EMPTY_COMMAND = new Uint8Array(0);

/** What a node says of itself. */
export type LevelReport = Pick<Hello, 'level' | 'holdsLevel'>;

export interface LevelRiseParts {
  readonly self: string;
  /** The newest level that this node knows. */
  readonly newest: number;
  readonly risesAfterMs: number;
  readonly hold: Pick<LevelHold, 'isSet' | 'set'>;
  readonly wait: Pick<LevelWait, 'sinceMs' | 'note'>;
  readonly bootNumber: number;
  readonly meta: MetaState;
  readonly submissions: Submissions;
  readonly transport: Pick<Transport, 'isConnected'>;
  readonly clock: Machine['clock'];
  /** Tells the other nodes that this node's own report has changed. */
  announce(): void;
}

export class LevelRise {
  readonly #parts: LevelRiseParts;
  /** The newest report of each node that was connected since the start. */
  readonly #reports = new Map<string, LevelReport>();
  /** Since when all nodes have known the newest level, on the monotonic clock. */
  #sinceMs: number | undefined;
  #isRaising = false;
  #cancel: Cancel | undefined;

  constructor(parts: LevelRiseParts) {
    this.#parts = parts;
  }

  start(): void {
    const { wait, newest, bootNumber, clock } = this.#parts;
    const sinceMs = wait.sinceMs(newest, bootNumber);
    if (sinceMs !== undefined) {
      this.#setSince(clock.monotonicMs() - Math.max(0, clock.nowMs() - sinceMs));
    }
    this.#cancel = clock.every(CHECK_MS, () => this.#check());
  }

  stop(): void {
    this.#cancel?.();
  }

  heard(nodeId: string, { level, holdsLevel }: LevelReport): void {
    this.#reports.set(nodeId, { level, holdsLevel });
  }

  reportOf(nodeId: string): LevelReport | undefined {
    return this.#reports.get(nodeId);
  }

  get status(): LevelStatus {
    const { meta, newest, hold, clock, risesAfterMs } = this.#parts;
    const status = { cluster: meta.level, newest, isHeld: hold.isSet };
    if (this.#sinceMs === undefined) return status;
    const leftMs = Math.max(0, this.#sinceMs + risesAfterMs - clock.monotonicMs());
    return { ...status, risesAtMs: clock.nowMs() + leftMs };
  }

  async hold(): Promise<void> {
    await this.#parts.hold.set(true);
    this.#parts.announce();
    this.#check();
  }

  /**
   * Raises the level at once and ends this node's hold. Rejects with LEVEL_NOT_SHARED if another node does not
   * allow it. The hold then stays, unless only holds prevent the rise: two nodes would block each other for ever.
   */
  async finish(): Promise<void> {
    const { hold, meta, newest, announce } = this.#parts;
    const others = meta.level < newest ? this.#others() : [];
    const missing = others.flatMap((node) => this.#whyNotReady(node) ?? []);
    const holding = others.filter(({ id }) => this.#reports.get(id)?.holdsLevel === true);
    const refusals = [
      ...missing,
      ...holding.map(({ name }) => `Node ${name} holds the level back.`),
    ];
    if (refusals.length === 0 && meta.level < newest) await this.#raise();
    if (missing.length === 0 && hold.isSet) {
      await hold.set(false);
      announce();
      refusals.push(...(refusals.length === 0 ? [] : ['This node no longer does.']));
    }
    if (refusals.length > 0) throw new NodeError('LEVEL_NOT_SHARED', refusals.join(' '));
  }

  #check(): void {
    const { meta, newest, hold, transport, clock, risesAfterMs } = this.#parts;
    // A level never falls, so there is nothing more to wake for.
    if (meta.level >= newest) this.stop();
    const others = this.#others();
    const reports = others.map(({ id }) => this.#reports.get(id));
    const prevents = (report: LevelReport | undefined) => {
      return report !== undefined && (report.level < newest || report.holdsLevel);
    };
    if (meta.level >= newest || hold.isSet || reports.some(prevents)) {
      this.#setSince(undefined);
      return;
    }
    // A node that joins does not begin the wait anew.
    if (reports.includes(undefined)) return;
    const sinceMs = this.#sinceMs ?? clock.monotonicMs();
    this.#setSince(sinceMs);
    if (clock.monotonicMs() - sinceMs < risesAfterMs || this.#isRaising) return;
    // The upgrade of a node that is away may be about to be taken back.
    if (!others.every(({ id }) => transport.isConnected(id))) return;
    this.#isRaising = true;
    const ended = () => {
      this.#isRaising = false;
    };
    // After a failure the next check tries again.
    this.#raise().then(ended, ended);
  }

  #setSince(sinceMs: number | undefined): void {
    if (sinceMs === this.#sinceMs) return;
    this.#sinceMs = sinceMs;
    const { wait, newest, bootNumber, clock } = this.#parts;
    const agoMs = clock.monotonicMs() - (sinceMs ?? 0);
    wait.note(newest, bootNumber, sinceMs === undefined ? undefined : clock.nowMs() - agoMs);
  }

  async #raise(): Promise<void> {
    const { submissions, newest } = this.#parts;
    await submissions.submit(META_GROUP, META, EMPTY_COMMAND, COMMAND_MS, newest);
  }

  #others(): readonly MemberNode[] {
    const others = this.#parts.meta.nodes.filter(({ id }) => id !== this.#parts.self);
    return others.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }

  #whyNotReady({ id, name }: MemberNode): string | undefined {
    const report = this.#reports.get(id);
    if (report === undefined || !this.#parts.transport.isConnected(id)) {
      return `Node ${name} is not connected.`;
    }
    return report.level < this.#parts.newest ? `Node ${name} runs an older version.` : undefined;
  }
}

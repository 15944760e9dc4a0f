// After the faults have ended, a term may increase for one reason: a machine that leads more groups than another
// hands one over. With a hundred groups that goes on for longer than a run.

import { DIFFERENCE_MIN } from '../../../src/driver/leader-balance.ts';
import { check } from '../violation.ts';
import type { SimMachine } from './sim-machine.ts';

/** By machine, then by group. */
export type Terms = readonly (readonly number[])[];

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly group: number;
  readonly term: number;
}

export class CalmChecker {
  readonly #groups: readonly number[];
  readonly #machines: readonly SimMachine[];
  readonly #nowMs: () => number;
  /** The group and the ending term of each transfer that spreads the leaders. */
  readonly #transfers = new Set<string>();
  #lastTransferAtMs = Number.NEGATIVE_INFINITY;

  constructor(groups: readonly number[], machines: readonly SimMachine[], nowMs: () => number) {
    this.#groups = groups;
    this.#machines = machines;
    this.#nowMs = nowMs;
  }

  /** How much of `limitMs` the newest transfer has left to complete. */
  remainingMs(limitMs: number): number {
    return Math.max(0, this.#lastTransferAtMs + limitMs - this.#nowMs());
  }

  transferSent({ from, to, group, term }: Transfer): void {
    if (this.#ledBy(from) - this.#ledBy(to) < DIFFERENCE_MIN) return;
    this.#transfers.add(`${group} ${term}`);
    this.#lastTransferAtMs = this.#nowMs();
  }

  /** Each term that has ended between `before` and `now` must have ended with such a transfer. */
  checkTerms(before: Terms, now: Terms, when: string): void {
    for (const [machine, terms] of now.entries()) {
      for (const [group, term] of terms.entries()) {
        const first = before[machine]?.[group] ?? 0;
        let explained = first;
        while (explained < term && this.#transfers.has(`${group} ${explained}`)) explained += 1;
        check(
          explained === term,
          'calm',
          () => `the term of group ${group} goes from ${first} to ${term} ${when}`,
        );
      }
    }
  }

  /** The groups that the machine of this node leads. */
  #ledBy(node: string): number {
    const name = this.#machines.find(({ id }) => id === node)?.machineName;
    const beside = this.#machines.filter(({ machineName }) => machineName === name);
    return this.#groups.filter((group) => beside.some(({ cluster }) => cluster?.isLeader(group)))
      .length;
  }
}

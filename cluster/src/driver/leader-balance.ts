// Spreads the leaders of the groups over the machines, so that the loss of one machine interrupts only its share of them.
// After a rolling restart, one node would otherwise lead nearly everything.

import type { NodeId } from '../core/entry.ts';

/** A smaller difference is not worth a transfer, which interrupts a group for some milliseconds. */
export const DIFFERENCE_MIN = 5;
/** How many checks in a row must find the same imbalance: a node that keeps failing should not lead. */
const CHECKS_MIN = 4;

export interface LedGroup {
  readonly group: number;
  readonly leader: NodeId;
  /** Voters that could lead the group at once. Only this node's own groups have any. */
  readonly successors: readonly NodeId[];
}

export interface LeaderTransfer {
  readonly group: number;
  readonly to: NodeId;
}

/** The transfer from the machine that leads most to the one that leads least, if this node can begin it. */
export function nextTransfer(
  groups: readonly LedGroup[],
  machineOf: (node: NodeId) => string,
): LeaderTransfer | undefined {
  const counts = new Map<string, number>();
  for (const { leader } of groups) {
    const machine = machineOf(leader);
    counts.set(machine, (counts.get(machine) ?? 0) + 1);
  }
  const ledBy = (node: NodeId) => counts.get(machineOf(node)) ?? 0;
  let best: (LeaderTransfer & { readonly difference: number }) | undefined;
  for (const { group, leader, successors } of groups) {
    for (const to of successors) {
      const difference = ledBy(leader) - ledBy(to);
      if (difference > (best?.difference ?? DIFFERENCE_MIN - 1)) best = { group, to, difference };
    }
  }
  return best && { group: best.group, to: best.to };
}

export class LeaderBalance {
  #checks = 0;

  /** Called regularly. Returns a transfer once there has been a need for one for a while. */
  check(transfer: LeaderTransfer | undefined): LeaderTransfer | undefined {
    this.#checks = transfer === undefined ? 0 : this.#checks + 1;
    return this.#checks >= CHECKS_MIN ? transfer : undefined;
  }
}

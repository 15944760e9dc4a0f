// Spreads the leaders of the groups over the machines, so that the loss of one machine interrupts only its share of them.
// The first node of a cluster, or the last one of a rolling restart, would otherwise lead nearly everything.
//
// Each transfer lowers the sum of the squares of the machines' shares, so the transfers end. That holds only if
// all nodes count alike. So a node that does not reach every leader transfers nothing.

import type { NodeId } from '../core/entry.ts';

/** With a difference of one, a transfer would only swap the shares of two machines. */
export const DIFFERENCE_MIN = 2;
/** How many checks in a row must find an imbalance: a node that keeps giving its groups away should not lead. */
export const CHECKS_MIN = 20;

export interface LedGroup {
  readonly group: number;
  /** undefined if the group has none, or this node does not reach it. */
  readonly leader: NodeId | undefined;
  /** Voters that could lead the group at once. Only this node's own groups have any. */
  readonly successors: readonly NodeId[];
}

export interface LeaderTransfer {
  readonly group: number;
  readonly to: NodeId;
}

type MachineOf = (node: NodeId) => string;

/** The transfer to the machine that leads least, if this node can begin one that is worth it. */
export function nextTransfer(
  groups: readonly LedGroup[],
  machineOf: MachineOf,
): LeaderTransfer | undefined {
  const counts = new Map<string, number>();
  for (const { leader } of groups) {
    if (leader === undefined) return undefined;
    const machine = machineOf(leader);
    counts.set(machine, (counts.get(machine) ?? 0) + 1);
  }
  const ledBy = (node: NodeId) => counts.get(machineOf(node)) ?? 0;
  let best: (LeaderTransfer & { readonly difference: number }) | undefined;
  for (const { group, leader = '', successors } of groups) {
    for (const to of successors) {
      const difference = ledBy(leader) - ledBy(to);
      if (difference > (best?.difference ?? DIFFERENCE_MIN - 1)) best = { group, to, difference };
    }
  }
  return best && { group: best.group, to: best.to };
}

export class LeaderBalance {
  #checks = 0;
  /** By group: to whom it was transferred since the count of checks last began. */
  readonly #given = new Map<number, NodeId>();

  /** Called regularly. Once an imbalance has lasted, returns one transfer each time. */
  check(groups: readonly LedGroup[], machineOf: MachineOf): LeaderTransfer | undefined {
    // The transfer of another node may be under way, which is no reason to count anew.
    if (groups.some(({ leader }) => leader === undefined)) return undefined;
    const transfer = nextTransfer(groups, machineOf);
    const hasFailed = groups.some(({ group, leader }) => {
      return (this.#given.get(group) ?? leader) !== leader;
    });
    if (transfer === undefined || hasFailed) {
      this.#checks = 0;
      this.#given.clear();
      return undefined;
    }
    this.#checks += 1;
    if (this.#checks < CHECKS_MIN) return undefined;
    this.#given.set(transfer.group, transfer.to);
    return transfer;
  }
}

// How many votes each node and each machine has in all groups together.

import type { NodeId } from '../core/entry.ts';

export class VoteShares {
  readonly #machineOf: (node: NodeId) => string;
  readonly #byNode = new Map<NodeId, number>();
  readonly #byMachine = new Map<string, number>();

  constructor(voters: readonly NodeId[], machineOf: (node: NodeId) => string) {
    this.#machineOf = machineOf;
    this.add(voters, 1);
  }

  add(voters: readonly NodeId[], votes: number): void {
    for (const voter of voters) {
      this.#byNode.set(voter, this.ofNode(voter) + votes);
      this.#byMachine.set(this.#machineOf(voter), this.ofMachine(voter) + votes);
    }
  }

  ofNode(node: NodeId): number {
    return this.#byNode.get(node) ?? 0;
  }

  /** The votes of all nodes on the machine of this one. */
  ofMachine(node: NodeId): number {
    return this.#byMachine.get(this.#machineOf(node)) ?? 0;
  }
}

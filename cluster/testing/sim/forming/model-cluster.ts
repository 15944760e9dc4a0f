// A cluster as forming sees it: a list of nodes that changes only with a majority of the voters. The other worlds of the
// simulation show that Raft gives this.

import { NodeError } from '../../../src/node-error.ts';
import { ClusterError, type ClusterView, type NewNode } from '../../../src/ports.ts';

type Reaches = (nodeId: string) => boolean;

export class ModelCluster {
  readonly #id: string;
  #nodes: readonly NewNode[];
  readonly #voters = new Set<string>();

  constructor(founder: NewNode) {
    this.#id = founder.id;
    this.#nodes = [founder];
    this.#voters.add(founder.id);
  }

  get view(): ClusterView {
    const slotTable = { epoch: 1, shardGroups: 1, assignments: [] };
    return { clusterId: this.#id, realm: this.#id, nodes: this.#nodes, slotTable };
  }

  hasMajority(reaches: Reaches): boolean {
    return [...this.#voters].filter(reaches).length * 2 > this.#voters.size;
  }

  add(node: NewNode, reaches: Reaches): void {
    this.#requireMajority(reaches);
    if (this.#nodes.some(({ name }) => name === node.name)) {
      throw new NodeError('MEMBER_NAME_TAKEN', '');
    }
    this.#nodes = [...this.#nodes, node];
  }

  remove(nodeId: string, reaches: Reaches): void {
    this.#requireMajority(reaches);
    this.#nodes = this.#nodes.filter(({ id }) => id !== nodeId);
    this.#voters.delete(nodeId);
  }

  /** Gives a vote to the nodes that have caught up. */
  promote(reaches: Reaches): void {
    if (!this.hasMajority(reaches)) return;
    for (const { id } of this.#nodes) if (reaches(id)) this.#voters.add(id);
  }

  #requireMajority(reaches: Reaches): void {
    if (!this.hasMajority(reaches)) throw new ClusterError('CLUSTER_TIMEOUT', 'No majority.');
  }
}

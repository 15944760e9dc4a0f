// A cluster as forming sees it: a list of nodes that changes only with a majority of the voters. The other worlds of the
// simulation show that Raft gives this.

import { NodeError } from '../../../src/node-error.ts';
import { ClusterError, type ClusterView, type NewNode } from '../../../src/ports.ts';

const VOTERS = 3;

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

  /** As the real one, it refuses if no running node could take over the vote. */
  remove(nodeId: string, reaches: Reaches): void {
    this.#requireMajority(reaches);
    const spare = this.#nodes.filter(({ id }) => !this.#voters.has(id));
    const isFull = this.#voters.has(nodeId) && this.#voters.size === VOTERS;
    if (isFull && spare.length > 0 && !spare.some(({ id }) => reaches(id))) {
      throw new NodeError('MEMBER_NEEDED', '');
    }
    this.#drop(nodeId);
  }

  replace(former: string, node: NewNode, reaches: Reaches): void {
    this.add(node, reaches);
    this.#drop(former);
  }

  /** Gives the free votes to nodes that have caught up. */
  promote(reaches: Reaches): void {
    if (!this.hasMajority(reaches)) return;
    for (const { id } of this.#nodes) if (reaches(id) && this.voters < VOTERS) this.#voters.add(id);
  }

  get voters(): number {
    return this.#voters.size;
  }

  #drop(nodeId: string): void {
    this.#nodes = this.#nodes.filter(({ id }) => id !== nodeId);
    this.#voters.delete(nodeId);
  }

  #requireMajority(reaches: Reaches): void {
    if (!this.hasMajority(reaches)) throw new ClusterError('CLUSTER_TIMEOUT', 'No majority.');
  }
}

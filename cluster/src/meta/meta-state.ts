// The state machine of the meta group: the list of nodes, the slot table and the cluster version. Its few rows are kept
// in memory as well as in the store.

import type { KeyValue, Operation } from '@rockpool/storage';
import { ByteReader } from '../format/bytes.ts';
import { NodeError } from '../node-error.ts';
import type { SlotTable } from '../ports.ts';
import { FullDisks } from './full-disks.ts';
import {
  CLUSTER_ROW,
  clusterVersionRow,
  decodeSlotTable,
  FIRST_CLUSTER_VERSION,
  type MemberNode,
  requireClusterVersion,
} from './meta-records.ts';
import { decodeNodeCommand } from './node-commands.ts';
import { type NodeChange, NodeList } from './node-list.ts';
import { SlotGroups } from './slot-groups.ts';
import {
  decodeVoterTarget,
  readVoterTarget,
  VOTER_TARGET_CLUSTER_VERSION,
  type VoterTarget,
  voterTargetRow,
} from './voter-target.ts';

const NO_NODES: readonly MemberNode[] = [];

export class MetaState {
  #list: NodeList;
  #slotTable: SlotTable;
  #clusterVersion: number;
  #voterTarget: VoterTarget | undefined;
  #changed: () => void = () => {};
  #clusterVersionChanged: () => void = () => {};
  #slotGroups: SlotGroups;
  readonly #newestClusterVersion: number;
  readonly #fullDisks = new FullDisks();

  /**
   * `rows` are those of the store, keyed without kind and group. Throws NodeError, also for a cluster of a higher
   * version than `newestClusterVersion`.
   */
  constructor(rows: readonly KeyValue[], newestClusterVersion = FIRST_CLUSTER_VERSION) {
    this.#newestClusterVersion = newestClusterVersion;
    this.#clusterVersion = readClusterVersion(rows, newestClusterVersion);
    this.#voterTarget = readVoterTarget(rows);
    this.#fullDisks.read(rows);
    this.#list = readNodeList(rows);
    this.#slotTable = readTable(rows);
    this.#slotGroups = new SlotGroups(this.#slotTable);
  }

  /** Replaces the whole state by that of a snapshot. Throws NodeError. */
  restore(rows: readonly KeyValue[]): void {
    const formerClusterVersion = this.#clusterVersion;
    this.#clusterVersion = readClusterVersion(rows, this.#newestClusterVersion);
    this.#voterTarget = readVoterTarget(rows);
    this.#fullDisks.read(rows);
    this.#list = readNodeList(rows);
    this.#slotTable = readTable(rows);
    this.#slotGroups = new SlotGroups(this.#slotTable);
    this.#changed();
    if (this.#clusterVersion !== formerClusterVersion) this.#clusterVersionChanged();
  }

  /** Called when the list of nodes or an address changes. */
  onNodesChanged(listener: () => void): void {
    this.#changed = listener;
  }

  /** Called when the cluster version changes. */
  onClusterVersionChanged(listener: () => void): void {
    this.#clusterVersionChanged = listener;
  }

  /** The rule version of the commands that nodes propose. It never sinks. */
  get clusterVersion(): number {
    return this.#clusterVersion;
  }

  /** undefined until the cluster has had five nodes at level 3. */
  get voterTarget(): VoterTarget | undefined {
    return this.#voterTarget;
  }

  get slotTable(): SlotTable {
    return this.#slotTable;
  }

  /** Nodes with a nearly full disk. Called for each command, and almost always empty. */
  get full(): readonly MemberNode[] {
    return this.#fullDisks.isEmpty
      ? NO_NODES
      : this.nodes.filter(({ id }) => this.#fullDisks.has(id));
  }

  get nodes(): readonly MemberNode[] {
    return this.#list.nodes;
  }

  /** Nodes that all groups should have as members. */
  get staying(): readonly string[] {
    return this.#list.staying;
  }

  node(id: string): MemberNode | undefined {
    return this.#list.node(id);
  }

  byFingerprint(fingerprint: string): MemberNode | undefined {
    return this.#list.byFingerprint(fingerprint);
  }

  formerId(fingerprint: string): string | undefined {
    return this.#list.formerId(fingerprint);
  }

  /** Nodes that must be removed from all groups. */
  get leaving(): readonly string[] {
    return this.nodes.map(({ id }) => id).filter((id) => this.#list.isLeaving(id));
  }

  isDeparting(id: string): boolean {
    return this.#list.isDeparting(id);
  }

  /** Throws if the slot does not exist. */
  groupOf(slot: number): number {
    return this.#slotGroups.of(slot);
  }

  /** The cluster version rises to the rule version of an applied command of the application. */
  raise(ruleVersion: number): readonly Operation[] {
    if (ruleVersion <= this.#clusterVersion) return [];
    this.#clusterVersion = ruleVersion;
    this.#clusterVersionChanged();
    return [clusterVersionRow(ruleVersion)];
  }

  /** Malformed or refused commands change nothing. */
  apply(body: Uint8Array): NodeChange {
    const disk = this.#fullDisks.apply(body, (id) => this.node(id) !== undefined);
    if (disk !== undefined) return { outcome: 'done', operations: disk };
    const target =
      this.#clusterVersion >= VOTER_TARGET_CLUSTER_VERSION ? decodeVoterTarget(body) : undefined;
    if (target !== undefined) {
      this.#voterTarget = target;
      return { outcome: 'done', operations: [voterTargetRow(target)] };
    }
    const command = decodeNodeCommand(body);
    if (command === undefined) return { outcome: 'unreadable', operations: [] };
    const change = this.#list.apply(command);
    if (change.operations.length > 0) this.#changed();
    return change;
  }
}

function readTable(rows: readonly KeyValue[]): SlotTable {
  const table = rowOf(rows, CLUSTER_ROW.slotTable);
  const slotTable = table && decodeSlotTable(table);
  if (slotTable === undefined) {
    throw new NodeError('STORE_HOLE', 'The slot table is missing or damaged.');
  }
  return slotTable;
}

function readClusterVersion(rows: readonly KeyValue[], newestClusterVersion: number): number {
  const row = rowOf(rows, CLUSTER_ROW.level);
  const reader = new ByteReader(row ?? new Uint8Array(0));
  const clusterVersion = reader.u16();
  if (!reader.complete || clusterVersion < FIRST_CLUSTER_VERSION) {
    throw new NodeError('STORE_HOLE', "The cluster's level is missing or damaged.");
  }
  requireClusterVersion(clusterVersion, newestClusterVersion);
  return clusterVersion;
}

function rowOf(rows: readonly KeyValue[], kind: number): Uint8Array | undefined {
  return rows.find(([key]) => key[0] === kind)?.[1];
}

function readNodeList(rows: readonly KeyValue[]): NodeList {
  const list = new NodeList(rows);
  if (list.nodes.length > 0) return list;
  throw new NodeError('STORE_HOLE', 'The list of nodes is missing.');
}

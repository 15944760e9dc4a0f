// The list of a cluster's nodes, replicated in the meta group: current nodes, those that are leaving, and
// those that have left, whose ids and keys are never accepted again.

import type { KeyValue, Operation } from '@rockpool/storage';
import { ByteReader, ByteWriter, fromHex, toHex } from '../format/bytes.ts';
import { NodeError } from '../node-error.ts';
import {
  CLUSTER_ROW,
  clusterRowKey,
  decodeNode,
  encodeNode,
  type MemberNode,
  nodeRowKey,
} from './meta-records.ts';
import type { NodeCommand } from './node-commands.ts';

export const NODES_MAX = 64;
const LEAVING = 1;
const LEFT = 2;

/** The reply to a command about nodes: u8, the index in this list. */
export const NODE_OUTCOMES = [
  'done',
  'unchanged',
  'unreadable',
  'unknown',
  'nameTaken',
  'keyTaken',
  'hasLeft',
  'tooMany',
  'last',
  'notLeaving',
] as const;
export type NodeOutcome = (typeof NODE_OUTCOMES)[number];

export interface NodeChange {
  readonly outcome: NodeOutcome;
  readonly operations: readonly Operation[];
}

interface Departure {
  readonly state: typeof LEAVING | typeof LEFT;
  readonly fingerprint: string;
}

export class NodeList {
  readonly #nodes = new Map<string, MemberNode>();
  readonly #departures = new Map<string, Departure>();

  /** `rows` are the cluster's rows; other kinds are ignored. Throws NodeError. */
  constructor(rows: readonly KeyValue[]) {
    for (const [key, payload] of rows) {
      const id = toHex(key.subarray(1));
      if (key[0] === CLUSTER_ROW.node) {
        const node = decodeNode(id, payload);
        if (node === undefined)
          throw new NodeError('STORE_HOLE', `The record of node ${id} cannot be decoded.`);
        this.#nodes.set(id, node);
      } else if (key[0] === CLUSTER_ROW.departure) {
        const departure = decodeDeparture(payload);
        if (departure === undefined)
          throw new NodeError('STORE_HOLE', `The record of node ${id} cannot be decoded.`);
        this.#departures.set(id, departure);
      }
    }
  }

  /** Ordered by id; includes nodes that are leaving. */
  get nodes(): readonly MemberNode[] {
    return [...this.#nodes.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** Nodes that all groups should have as members. */
  get staying(): readonly string[] {
    return this.nodes.map(({ id }) => id).filter((id) => !this.isLeaving(id));
  }

  node(id: string): MemberNode | undefined {
    return this.#nodes.get(id);
  }

  byFingerprint(fingerprint: string): MemberNode | undefined {
    return this.nodes.find((node) => node.fingerprint === fingerprint);
  }

  /** The id of a node with this key that has left. */
  formerId(fingerprint: string): string | undefined {
    const matches = ({ state, fingerprint: key }: Departure) =>
      state === LEFT && key === fingerprint;
    return [...this.#departures].find(([, departure]) => matches(departure))?.[0];
  }

  isLeaving(id: string): boolean {
    return this.#departures.get(id)?.state === LEAVING;
  }

  /** The node is leaving or has left. */
  isDeparting(id: string): boolean {
    return this.#departures.has(id);
  }

  /**
   * Removes all other nodes at once, without agreement of any group; for a cluster that lost its majority.
   */
  keepOnly(self: string): readonly Operation[] {
    const others = this.nodes.filter(({ id }) => id !== self);
    return [
      { key: clusterRowKey(CLUSTER_ROW.departure, fromHex(self)), payload: null },
      ...others.flatMap((node) => [
        { key: nodeRowKey(node.id), payload: null },
        this.#depart(node, LEFT),
      ]),
    ];
  }

  apply(command: NodeCommand): NodeChange {
    switch (command.kind) {
      case 'updateAddress':
        return this.#updateAddress(command.id, command.peerAddress);
      case 'renewKey':
        return this.#renewKey(command.id, command.former, command.fingerprint);
      case 'add':
        return this.#add(command.node);
      case 'beginDeparture':
        return this.#beginDeparture(command.id);
      case 'endDeparture':
        return this.#endDeparture(command.id);
      case 'replace': {
        const { former, node } = command;
        if (!this.#nodes.has(former)) return refused('unknown');
        const joined = this.#add(node);
        if (joined.outcome !== 'done' && joined.outcome !== 'unchanged') return joined;
        const left = this.#beginDeparture(former);
        return { ...left, operations: [...joined.operations, ...left.operations] };
      }
    }
  }

  #updateAddress(id: string, peerAddress: string): NodeChange {
    const node = this.#nodes.get(id);
    return node === undefined ? refused('unknown') : this.#put({ ...node, peerAddress });
  }

  #renewKey(id: string, former: string, fingerprint: string): NodeChange {
    const node = this.#nodes.get(id);
    if (node === undefined) return refused('unknown');
    // A command that arrives late must not bring back an older key.
    if (node.fingerprint !== former) return refused('unchanged');
    const owner = this.byFingerprint(fingerprint) ?? this.formerId(fingerprint);
    return owner === undefined ? this.#put({ ...node, fingerprint }) : refused('keyTaken');
  }

  #add(node: MemberNode): NodeChange {
    const present = this.#nodes.get(node.id);
    if (present !== undefined) {
      const isSame = Buffer.from(encodeNode(present)).equals(encodeNode(node));
      return refused(isSame && !this.isLeaving(node.id) ? 'unchanged' : 'keyTaken');
    }
    const gone = [...this.#departures.values()].map(({ fingerprint }) => fingerprint);
    if (this.#departures.has(node.id) || gone.includes(node.fingerprint)) return refused('hasLeft');
    if (this.byFingerprint(node.fingerprint) !== undefined) return refused('keyTaken');
    if (this.nodes.some(({ name }) => name === node.name)) return refused('nameTaken');
    if (this.#nodes.size >= NODES_MAX) return refused('tooMany');
    return this.#put(node);
  }

  #beginDeparture(id: string): NodeChange {
    const node = this.#nodes.get(id);
    if (node === undefined) return refused(this.#departures.has(id) ? 'unchanged' : 'unknown');
    if (this.isLeaving(id)) return refused('unchanged');
    if (this.staying.length === 1) return refused('last');
    return { outcome: 'done', operations: [this.#depart(node, LEAVING)] };
  }

  #endDeparture(id: string): NodeChange {
    const node = this.#nodes.get(id);
    if (node === undefined) return refused(this.#departures.has(id) ? 'unchanged' : 'unknown');
    if (!this.isLeaving(id)) return refused('notLeaving');
    this.#nodes.delete(id);
    const operations = [{ key: nodeRowKey(id), payload: null }, this.#depart(node, LEFT)];
    return { outcome: 'done', operations };
  }

  #put(node: MemberNode): NodeChange {
    this.#nodes.set(node.id, node);
    const operations = [{ key: nodeRowKey(node.id), payload: encodeNode(node) }];
    return { outcome: 'done', operations };
  }

  #depart({ id, fingerprint }: MemberNode, state: Departure['state']): Operation {
    this.#departures.set(id, { state, fingerprint });
    const payload = new ByteWriter(33).u8(state).bytes(fromHex(fingerprint)).finish();
    return { key: clusterRowKey(CLUSTER_ROW.departure, fromHex(id)), payload };
  }
}

export function encodeNodeOutcome(outcome: NodeOutcome): Uint8Array {
  return Uint8Array.of(NODE_OUTCOMES.indexOf(outcome));
}

export function decodeNodeOutcome(reply: Uint8Array): NodeOutcome | undefined {
  return reply.length === 1 ? NODE_OUTCOMES[reply[0] ?? NODE_OUTCOMES.length] : undefined;
}

function refused(outcome: NodeOutcome): NodeChange {
  return { outcome, operations: [] };
}

function decodeDeparture(bytes: Uint8Array): Departure | undefined {
  const reader = new ByteReader(bytes);
  const state = reader.u8();
  const fingerprint = toHex(reader.bytes(32));
  const isState = state === LEAVING || state === LEFT;
  return reader.complete && isState ? { state, fingerprint } : undefined;
}

// Members tell each other which nodes they list, [PEER-15]. A node that was away learns of new nodes only from the
// leader of the meta group, and that leader may be one of them. So a node connects to all that a member has
// introduced. This is kept in memory, and gives nobody a vote or a place in the list of nodes.

import { ByteReader } from '../format/bytes.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { NODES_MAX } from '../meta/node-list.ts';
import { encodeNodes, readNodes } from '../meta/sent-nodes.ts';

const INTRODUCTION_VERSION = 1;

export function encodeIntroduction(nodes: readonly MemberNode[]): Uint8Array {
  return Buffer.concat([Uint8Array.of(INTRODUCTION_VERSION), encodeNodes(nodes)]);
}

export function decodeIntroduction(bytes: Uint8Array): readonly MemberNode[] | 'newer' | 'damaged' {
  const reader = new ByteReader(bytes);
  const version = reader.u8();
  if (version > INTRODUCTION_VERSION) return 'newer';
  const nodes = readNodes(reader);
  if (nodes === undefined || !reader.complete || version !== INTRODUCTION_VERSION) return 'damaged';
  return nodes.length <= NODES_MAX ? nodes : 'damaged';
}

type Listed = Pick<MetaState, 'nodes' | 'node' | 'byFingerprint' | 'isDeparting'>;

/** The nodes to which this one connects: those that it lists, and those that were introduced. */
export class KnownNodes {
  readonly #listed: Listed;
  /** By node id. */
  readonly #introduced = new Map<string, MemberNode>();
  /** By id of an introduced node, the listed node from which the introduction came, maybe through others. */
  readonly #sponsors = new Map<string, string>();

  constructor(listed: Listed) {
    this.#listed = listed;
  }

  readonly all = (): readonly MemberNode[] => [...this.#listed.nodes, ...this.#introduced.values()];

  readonly byId = (id: string) => this.#listed.node(id) ?? this.#introduced.get(id);

  readonly byFingerprint = (fingerprint: string) =>
    this.#listed.byFingerprint(fingerprint) ??
    [...this.#introduced.values()].find((node) => node.fingerprint === fingerprint);

  /** The sender's list may be older than this node's, so it changes nothing about nodes that are or were listed. */
  introduce(nodes: readonly MemberNode[], sender: string): void {
    const sponsor = this.#sponsors.get(sender) ?? sender;
    for (const node of nodes) {
      if (this.#isSettled(node.id)) continue;
      this.#introduced.delete(node.id);
      this.#introduced.set(node.id, node);
      this.#sponsors.set(node.id, sponsor);
    }
    for (const oldest of this.#introduced.keys()) {
      if (this.#introduced.size > NODES_MAX) this.#forget(oldest);
    }
  }

  /** Called after the list has changed. Forgets the nodes that it now names or whose sponsor has left, and returns their ids. */
  settle(): readonly string[] {
    const settled = [...this.#introduced.keys()].filter((id) => {
      return this.#isSettled(id) || this.#listed.node(this.#sponsors.get(id) ?? '') === undefined;
    });
    for (const id of settled) this.#forget(id);
    return settled;
  }

  #forget(id: string): void {
    this.#introduced.delete(id);
    this.#sponsors.delete(id);
  }

  #isSettled(id: string): boolean {
    return this.#listed.node(id) !== undefined || this.#listed.isDeparting(id);
  }
}

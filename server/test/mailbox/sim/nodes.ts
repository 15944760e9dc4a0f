// The real choosers of nodes, over a model of their cluster. As in Raft, a node learns only after a while that it has lost the
// majority or the lead.

import type { Cluster } from '@rockpool/cluster';
import type { Random } from '@rockpool/cluster/testing';
import type { Bytes } from '@rockpool/protocol';
import { MailboxChooser } from '../../../src/mailbox/standby/chooser.ts';
import { decodeNodeMessage } from '../../../src/node-messages/node-messages.ts';
import { Process, type Time } from './time.ts';

export const NAMES = ['a', 'b', 'c'];
const TICK_MS = 500;
const LATENCY_MS = 5;
/** Ticks without the majority after which a node is no longer ready, and others elect a leader. */
const MISSED_MAX = 4;

export class Nodes {
  readonly all = new Set<Node>();
  leader: Node | undefined;
  #missed = 0;

  constructor(time: Time, random: Random) {
    const tick = () => {
      const available = [...this.all].filter((node) => node.isAvailable);
      this.#missed = this.hasMajority ? 0 : this.#missed + 1;
      if (this.#missed > MISSED_MAX && available.length >= 2) this.leader = random.pick(available);
      time.after(TICK_MS, tick);
    };
    tick();
  }

  get hasMajority(): boolean {
    const available = [...this.all].filter((node) => node.isAvailable);
    return available.length >= 2 && this.leader?.isAvailable === true;
  }
}

export class Node {
  readonly id: string;
  readonly process: Process;
  readonly chooser: MailboxChooser;
  isIsolated = false;
  readonly #nodes: Nodes;
  #connected = new Set<Node>();
  #peerChanged = (_: object) => {};
  #missed = Infinity;
  #leads = false;

  constructor(id: string, nodes: Nodes, time: Time) {
    this.id = id;
    this.#nodes = nodes;
    this.process = new Process(time);
    const cluster = {
      groupOf: () => 0,
      isLeader: () => this.#leads,
      ready: () => this.#missed <= MISSED_MAX,
      barrier: async () => {
        await this.process.sleep(4 * LATENCY_MS);
        if (!this.#hasLeader) throw new Error('no majority');
      },
      nodes: {
        peers: () =>
          NAMES.filter((name) => name !== id).map((name) => ({
            node: { id: name, peerAddress: `${name}:7400` },
            connected: this.#connected.values().some((node) => node.id === name),
          })),
        onPeerChange: (listener: (peer: object) => void) => {
          this.#peerChanged = listener;
        },
        onMembersChange() {},
        send: (to: string, bytes: Bytes) => this.#send(to, bytes),
      },
    };
    this.chooser = new MailboxChooser(
      cluster as unknown as Cluster,
      { info() {} },
      this.process.nowMs,
    );
    nodes.all.add(this);
    this.process.after(0, () => this.#tick());
  }

  get isAvailable(): boolean {
    return this.process.runs && !this.isIsolated;
  }

  get #hasLeader(): boolean {
    const { leader, hasMajority } = this.#nodes;
    return this.isAvailable && hasMajority && (leader === this || this.#connected.has(leader!));
  }

  kill(): void {
    this.process.isDead = true;
    this.#nodes.all.delete(this);
  }

  #tick(): void {
    this.#missed = this.#hasLeader ? 0 : this.#missed + 1;
    this.#leads =
      this.#missed === 0 ? this.#nodes.leader === this : this.#leads && this.#missed < MISSED_MAX;
    for (const other of [...this.#nodes.all, ...this.#connected]) {
      const connected = other !== this && this.#reaches(other);
      if (connected === this.#connected.has(other)) continue;
      for (const [node, peer] of [
        [this, other],
        [other, this],
      ] as const) {
        node.#connected[connected ? 'add' : 'delete'](peer);
        node.process.after(0, () => node.#peerChanged({ node: peer, connected }));
      }
    }
    this.process.after(TICK_MS, () => this.#tick());
  }

  #reaches(other: Node): boolean {
    return !other.process.isDead && !other.isIsolated && !this.isIsolated;
  }

  #send(to: string, bytes: Bytes): void {
    const other = [...this.#connected].find(({ id }) => id === to);
    const message = decodeNodeMessage(bytes);
    if (!message.ok || message.value.type !== 'mailbox') throw new Error('an invalid message');
    if (other === undefined || !this.#reaches(other)) return;
    const { value } = message;
    // In two steps, so that a node that was paused hears its own mailbox before it hears the others.
    other.process.after(LATENCY_MS, () =>
      other.process.after(LATENCY_MS, () => other.chooser.receive(this.id, value)),
    );
  }
}

// Synchronises presence between nodes. A node sends each change, and every second a keep-alive that renews its lease.
// It sends its full state when another node connects or has missed a change.

import type { Bytes } from '@rockpool/protocol';
import {
  encodeNodeMessage,
  type NodeMessage,
  type PresenceMessage,
} from '../node-messages/node-messages.ts';
import { PRESENCE_RENEW_MS, Presence, type PresenceIdentity } from './presence.ts';

/** Leases are checked twice as often as they are renewed. */
const TICK_MS = PRESENCE_RENEW_MS / 2;
/**
 * Messages with changes are sent at least this far apart, because each message wakes two threads on every node, however
 * few changes it carries.
 */
export const DELTA_GAP_MS = 25;

export interface PresenceExchangePorts {
  readonly self: PresenceIdentity;
  /** Returns false if the node is not connected or its queue is full. */
  send(node: string, message: Bytes): boolean;
  /** Returns the ids, in hex, of the connected nodes. */
  connected(): readonly string[];
  /** Is called when another node's message or expired lease has changed who is online in the given pools (ids in hex). */
  touched(pools: ReadonlySet<string>): void;
  /** Returns a monotonic time in milliseconds. */
  nowMs(): number;
}

export class PresenceExchange {
  readonly presence: Presence;
  readonly #ports: PresenceExchangePorts;
  #flush: NodeJS.Timeout | undefined;
  #flushedAtMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;
  #renewedAtMs = Number.NEGATIVE_INFINITY;

  constructor(ports: PresenceExchangePorts) {
    this.#ports = ports;
    this.presence = new Presence(ports.self);
  }

  start(): void {
    this.#timer = setInterval(() => this.tick(), TICK_MS).unref();
    for (const node of this.#ports.connected()) this.nodeConnected(node);
  }

  stop(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#flush);
  }

  /** Schedules sending this node's presence changes to the other nodes. */
  changed(): void {
    const waitMs = this.#flushedAtMs + DELTA_GAP_MS - this.#ports.nowMs();
    this.#flush ??= setTimeout(() => this.flush(), Math.max(0, waitMs));
  }

  /** Sends the changes at once. A node that misses them notices the gap at the next lease, and asks for the full state. */
  flush(): void {
    if (this.#flush === undefined) return;
    clearTimeout(this.#flush);
    this.#flush = undefined;
    this.#flushedAtMs = this.#ports.nowMs();
    for (const message of this.presence.applyDeltas()) {
      this.#broadcast(message);
      // Changes renew the lease too.
      this.#renewedAtMs = this.#flushedAtMs;
    }
  }

  nodeConnected(node: string): void {
    this.flush();
    this.#sendReset(node);
  }

  receive(node: string, message: PresenceMessage): void {
    if (message.type === 'ask') {
      this.nodeConnected(node);
      return;
    }
    const { touched, ask } = this.presence.receive(node, message, this.#ports.nowMs());
    if (ask) this.#ports.send(node, encodeNodeMessage({ v: 1, type: 'ask' }));
    if (touched.size > 0) this.#ports.touched(touched);
  }

  /** Renews this node's lease, and removes the devices of nodes that did not renew theirs. */
  tick(): void {
    const nowMs = this.#ports.nowMs();
    const touched = this.presence.expire(nowMs);
    if (touched.size > 0) this.#ports.touched(touched);
    if (nowMs - this.#renewedAtMs < PRESENCE_RENEW_MS) return;
    this.#renewedAtMs = nowMs;
    this.flush();
    this.#broadcast(this.presence.lease());
  }

  #sendReset(node: string): void {
    for (const message of this.presence.reset()) {
      if (!this.#ports.send(node, encodeNodeMessage(message))) return;
    }
  }

  #broadcast(message: NodeMessage): void {
    const bytes = encodeNodeMessage(message);
    for (const node of this.#ports.connected()) this.#ports.send(node, bytes);
  }
}

// Tracks the always-on devices that any user may invite into a pool. They are listed as online in ANCHOR_POOL, a pseudo
// pool, so that every node learns of them through presence and can send them invites as signals.

import { ANCHOR_POOL, type Bytes, equalRefs, toHex } from '@rockpool/protocol';
import type { SignalMessage } from '../node-messages/node-messages.ts';
import { writeSignal } from '../node-messages/signal-codec.ts';
import type { HubSocket } from './hub-socket.ts';
import type { PresentDevice } from './presence.ts';
import type { PresenceExchange } from './presence-exchange.ts';

export interface AnchorPorts {
  /** This is the node's own id in hex. */
  readonly self: string;
  send(node: string, signal: Bytes): boolean;
  nowMs(): number;
}

export class AnchorOffers {
  readonly #ports: AnchorPorts;
  readonly #exchange: PresenceExchange;
  /** Maps the id, in hex, of each always-on device that accepts invites at this node to its newest socket. */
  readonly #sockets = new Map<string, HubSocket>();

  constructor(ports: AnchorPorts, exchange: PresenceExchange) {
    this.#ports = ports;
    this.#exchange = exchange;
  }

  add(socket: HubSocket): void {
    const device = toHex(socket.device);
    if (this.#sockets.get(device) === socket) return;
    this.#sockets.set(device, socket);
    this.#exchange.presence.enter(ANCHOR_POOL, socket.user, socket.device, this.#ports.nowMs());
    this.#exchange.changed();
  }

  remove(socket: HubSocket): void {
    if (this.#sockets.size === 0 || this.#sockets.get(toHex(socket.device)) !== socket) return;
    this.#sockets.delete(toHex(socket.device));
    this.#exchange.presence.leave(ANCHOR_POOL, socket.device);
    this.#exchange.changed();
  }

  /** Returns the always-on devices that accept invites, at all nodes. */
  all(): readonly PresentDevice[] {
    return this.#exchange.presence.devices(ANCHOR_POOL);
  }

  /** Returns false if the device's node cannot be reached. */
  invite(
    { user, device: from }: HubSocket,
    { device: to, node }: PresentDevice,
    body: Bytes,
  ): boolean {
    const signal: SignalMessage = { v: 1, type: 'signal', pool: ANCHOR_POOL, user, from, to, body };
    return node === this.#ports.self
      ? this.deliver(signal)
      : this.#ports.send(node, writeSignal(signal, 'node'));
  }

  /** Returns false if the signal is not an invite for a socket of this node. */
  deliver(signal: SignalMessage): boolean {
    if (!equalRefs(signal.pool, ANCHOR_POOL)) return false;
    const socket = this.#sockets.get(toHex(signal.to));
    socket?.push(writeSignal(signal, 'client'));
    return socket !== undefined;
  }
}

// Passes encrypted signals between a visitor, who has a file link but no account, and the devices of the user who made
// the link (docs/internals/protocol/file-links.md). A visitor gets a random address that begins with the id of their
// node, so other nodes can route answers without storing anything about the visitor.

import { randomBytes } from 'node:crypto';
import { type Bytes, concatBytes, equalRefs, type Ref, toHex } from '@rockpool/protocol';
import { ANONYMOUS_SESSION_POOL } from '@rockpool/protocol/file-link';
import type { SignalMessage } from '../node-messages/node-messages.ts';
import { writeSignal } from '../node-messages/signal-codec.ts';
import { bytesOf } from '../node-states.ts';
import type { HubSocket } from './hub-socket.ts';
import type { PresenceExchange } from './presence-exchange.ts';

const NODE_ID_BYTES = 16;

type VisitorSocket = Pick<HubSocket, 'push'>;

export interface AnonymousSessionPorts {
  /** This is the node's own id in hex. */
  readonly self: string;
  send(node: string, signal: Bytes): boolean;
  /** Returns the local socket with which a device (hex id) is online in "My devices", the pool of its user's devices. */
  ownSocket(user: Ref, device: string): HubSocket | undefined;
}

export class AnonymousSessions {
  readonly #ports: AnonymousSessionPorts;
  readonly #exchange: PresenceExchange;
  readonly #addresses = new Map<VisitorSocket, Bytes>();
  /** The map's keys are the visitors' addresses in hex. */
  readonly #visitors = new Map<string, VisitorSocket>();

  constructor(ports: AnonymousSessionPorts, exchange: PresenceExchange) {
    this.#ports = ports;
    this.#exchange = exchange;
  }

  /** [LINK-2] The visitor does not learn whether any device is online. */
  forwardSignal(socket: VisitorSocket, user: Ref, body: Bytes): void {
    const from =
      this.#addresses.get(socket) ?? concatBytes(bytesOf(this.#ports.self), randomBytes(16));
    this.#addresses.set(socket, from);
    this.#visitors.set(toHex(from), socket);
    for (const present of this.#exchange.presence.devices(user)) {
      // A visitor could pass a pool's id as `user`, and that pool's members must not get the signal.
      if (equalRefs(present.user, user))
        this.#route(present.node, { user, from, to: present.device, body });
    }
  }

  answer({ user, device: from }: HubSocket, to: Bytes, body: Bytes): void {
    const node = toHex(to.subarray(0, NODE_ID_BYTES));
    this.#route(node, { user, from, to, body });
  }

  remove(socket: VisitorSocket): void {
    const address = this.#addresses.get(socket);
    this.#addresses.delete(socket);
    if (address !== undefined) this.#visitors.delete(toHex(address));
  }

  /** Returns false if the signal belongs to no anonymous session at this node. */
  deliver(signal: SignalMessage): boolean {
    if (!equalRefs(signal.pool, ANONYMOUS_SESSION_POOL)) return false;
    const to = toHex(signal.to);
    const socket = this.#visitors.get(to) ?? this.#ports.ownSocket(signal.user, to);
    socket?.push(writeSignal(signal, 'client'));
    return socket !== undefined;
  }

  #route(node: string, parties: Pick<SignalMessage, 'user' | 'from' | 'to' | 'body'>): void {
    const signal: SignalMessage = {
      v: 1,
      type: 'signal',
      pool: ANONYMOUS_SESSION_POOL,
      ...parties,
    };
    if (node === this.#ports.self) this.deliver(signal);
    else this.#ports.send(node, writeSignal(signal, 'node'));
  }
}

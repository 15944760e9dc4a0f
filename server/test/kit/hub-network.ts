// Signaling hubs of several nodes in one process, with fake sockets that record frames.

import {
  decodeServerFrame,
  type Ref,
  type ServerFrame,
  type StoredChainEntry,
  slotOf,
  toHex,
} from '@rockpool/protocol';
import { routeNodeMessages } from '../../src/node-messages/route-node-messages.ts';
import type { HubSocket } from '../../src/signaling/hub-socket.ts';
import { PresenceExchange } from '../../src/signaling/presence-exchange.ts';
import { type HubDirectory, SignalingHub } from '../../src/signaling/signaling-hub.ts';
import { onlineAfter } from './online-after.ts';

export const id = (fill: number) => new Uint8Array(32).fill(fill);
const ref = (fill: number): Ref => [slotOf(id(fill)), id(fill)];
export const POOL = ref(9);
export const ANNA = ref(1);
export const BELA = ref(2);
export const EVE = ref(3);
/** Waits until all work of this event-loop turn, and work that it causes, is done. */
export async function turn() {
  for (let round = 0; round < 4; round++) await new Promise((resolve) => setTimeout(resolve, 1));
}

export class FakeSocket implements HubSocket {
  readonly user: Ref;
  readonly device: Uint8Array;
  readonly #sent: Uint8Array[] = [];
  readonly #frames: ServerFrame[] = [];
  readonly ends: string[] = [];
  constructor(user: Ref, device: number | Uint8Array) {
    this.user = user;
    this.device = typeof device === 'number' ? id(device) : device;
  }
  push(frame: Uint8Array): void {
    this.#sent.push(frame);
  }
  /** Decoded on demand, because tests never read most sockets. */
  get frames(): readonly ServerFrame[] {
    for (const bytes of this.#sent.slice(this.#frames.length)) {
      const decoded = decodeServerFrame(bytes);
      if (!decoded.ok) throw new Error(decoded.detail);
      this.#frames.push(decoded.value);
    }
    return this.#frames;
  }
  get sizes(): readonly number[] {
    return this.#sent.map(({ length }) => length);
  }
  end(code: string): void {
    this.ends.push(code);
  }
  /** The ids (hex) of the devices that this socket knows to be online. */
  get online(): ReadonlySet<string> {
    return onlineAfter(this.frames);
  }
  last<T extends ServerFrame['type']>(type: T) {
    return this.frames.findLast((frame) => frame.type === type) as
      | Extract<ServerFrame, { type: T }>
      | undefined;
  }
}

interface NodeHub {
  readonly hub: SignalingHub;
  readonly exchange: PresenceExchange;
  receive(node: string, message: Uint8Array): void;
}

/** Connects the hubs. Messages between them arrive immediately. */
export class HubNetwork {
  readonly formerMembers = new Map<string, ReadonlySet<string>>();
  members = new Map([[toHex(POOL[1]), new Set([ANNA, BELA].map(([, user]) => toHex(user)))]]);
  devices = new Map([
    [toHex(id(11)), ANNA],
    [toHex(id(22)), BELA],
    [toHex(id(23)), BELA],
  ]);
  /** By id (hex) of a pool or user. */
  readonly chains = new Map<string, readonly StoredChainEntry[]>();
  readonly refused: string[] = [];
  readonly relayed: string[] = [];
  readonly hubs = new Map<string, NodeHub>();
  cut = false;
  nowMs = 0;
  monotonicMs = () => 0;
  lookups = 0;
  #boots = 0;
  caughtUp: () => unknown = () => {};

  node(name: string) {
    const send = (to: string, message: Uint8Array) => {
      const target = this.hubs.get(to);
      if (this.cut || target === undefined) return false;
      target.receive(name, message);
      return true;
    };
    const exchange = new PresenceExchange({
      self: { node: name, incarnation: new Uint8Array(16), boot: ++this.#boots },
      send,
      connected: () => [...this.hubs.keys()].filter((other) => other !== name),
      touched: (pools) => hub.presenceTouched(pools),
      nowMs: () => this.nowMs,
    });
    const receive = routeNodeMessages({
      presence: (node, message) => exchange.receive(node, message),
      signal: (_node, message) => void hub.deliver(message),
      pairing: () => {},
      room: () => {},
      report: () => {},
      lost: () => {},
      mailbox: () => {},
      refused: (_node, code) => void this.refused.push(code),
    });
    const directory: HubDirectory = {
      poolMembers: async (pool) => this.members.get(toHex(pool[1])),
      wasMember: async (pool, user) => {
        return this.formerMembers.get(toHex(pool[1]))?.has(toHex(user[1])) === true;
      },
      poolHasDevice: async (_pool, device) => {
        this.lookups += 1;
        return this.devices.has(toHex(device));
      },
      deviceActive: async (user, device) => this.devices.get(toHex(device))?.[1] === user[1],
      catchUp: async () => void (await this.caughtUp()),
      page: async (_chain, [, chain], from) => {
        const chainEntries = this.chains.get(toHex(chain));
        return chainEntries && { links: chainEntries.slice(from), more: false };
      },
    };
    const hub: SignalingHub = new SignalingHub(
      {
        directory,
        self: name,
        send,
        monotonicMs: () => this.monotonicMs(),
        relayed: (route) => void this.relayed.push(route),
        nowMs: () => this.nowMs,
      },
      exchange,
    );
    this.hubs.set(name, { hub, exchange, receive });
    return hub;
  }

  async watch(hub: SignalingHub, socket: FakeSocket) {
    hub.attach(socket);
    const watched = await hub.watch(socket, [POOL]);
    this.nowMs += 1000;
    await turn();
    return watched;
  }

  signal(hub: SignalingHub, from: FakeSocket, to: number) {
    const body = new Uint8Array([1, 2, 3]);
    return hub.signal(from, { type: 'signal', re: 1, pool: POOL, to: id(to), body });
  }

  tick() {
    for (const { exchange } of this.hubs.values()) exchange.tick();
  }

  /** The other nodes are not told. */
  kill(name: string) {
    this.hubs.get(name)?.hub.stop();
    this.hubs.get(name)?.exchange.stop();
    this.hubs.delete(name);
  }

  close() {
    for (const name of this.hubs.keys()) this.kill(name);
  }
}

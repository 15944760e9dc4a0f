// The machines of the simulation, and which of them can exchange packets.

import type { Bytes } from '@rockpool/protocol';
import type { SimClock } from './clock.ts';
import type { Dice } from './dice.ts';

/** `cone` lets in whatever comes to a mapped port, `restricted` only answers, and `blocked` lets no UDP out. */
export type Nat = 'none' | 'cone' | 'restricted' | 'symmetric' | 'blocked';

export interface Machine {
  readonly number: number;
  nat: Nat;
  /** Machines in one local network reach each other, whatever their NAT. A path ends when this changes. */
  site: number;
  /** This machine's part of a packet's delay. The other machine adds its own. */
  readonly delayMs: number;
  /** Of what it sends. */
  readonly bytesPerMs: number;
  /** The share of its frames that must be sent again. */
  loss: number;
  /** Its side of a partition. */
  side: 0 | 1;
  /** Each call sends one frame of a bulk channel. The channels take turns, and the first one is sending. */
  readonly turns: (() => void)[];
  /** Lets a bad member change what it sends, or drop it (undefined). */
  tamper: ((label: string, frame: Bytes) => Bytes | undefined) | undefined;
}

/** What the network needs of a connection. */
interface Endpoint {
  /** Paths may have come or gone. */
  checkPath(): void;
}

export class Network<Connection extends Endpoint = Endpoint> {
  readonly clock: SimClock;
  readonly dice: Dice;
  /** Those that are not closed, by id. */
  readonly connections = new Map<number, Connection>();
  connectionsCreated = 0;
  /** Without a STUN server, a machine behind a NAT does not learn its public address. */
  hasStun = true;
  /** The share of pairs that have no path although their NATs would allow one. */
  badPairs = 0;

  constructor(clock: SimClock, dice: Dice) {
    this.clock = clock;
    this.dice = dice;
  }

  /** Whether ICE finds a path between these machines now. */
  canConnect(a: Machine, b: Machine): boolean {
    if (a.side !== b.side) return false;
    if (a.site === b.site) return true;
    const has = (nat: Nat) => a.nat === nat || b.nat === nat;
    if (has('blocked') || this.#isBadPair(a, b)) return false;
    if (has('none')) return true;
    return this.hasStun && (has('cone') || !has('symmetric'));
  }

  /** To be called after every change of machines. */
  changed(): void {
    for (const connection of [...this.connections.values()]) connection.checkPath();
  }

  #isBadPair(a: Machine, b: Machine): boolean {
    const mixed = Math.imul(Math.imul(a.site + 1, b.site + 1) ^ (a.site + b.site), 0x9e3779b1);
    return (mixed >>> 0) / 2 ** 32 < this.badPairs;
  }
}

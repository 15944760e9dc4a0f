// [APP-8] Tracks which peers are in which app room, at this node and at the others, and routes signals between them. At
// each change and each heartbeat, a node sends the full list of its own peers in a room to the other nodes, so a lost
// message needs no retry.

import { type Bytes, toHex } from '@rockpool/protocol';
import {
  type AppNodeFrame,
  KNOWN_PEERS_MAX,
  type PeerCard,
  peerIdOf,
} from '@rockpool/protocol/app';
import { ROOM_PEERS_MAX } from '@rockpool/protocol/limits';
import { encodeNodeMessage, type RoomMessage } from '../node-messages/node-messages.ts';

/** Another node's peers are dropped after this many heartbeats without an update from that node. */
const MISSED_HEARTBEATS_MAX = 3;

export interface Occupant {
  /** `room` and `id` are in hex. `room` is derived from the pool, the app's origin and the room's name. */
  readonly room: string;
  readonly id: string;
  readonly card: PeerCard;
  send(frame: AppNodeFrame): void;
}

export interface RoomPorts {
  send(node: string, message: Bytes): boolean;
  connected(): readonly string[];
}

interface Room {
  /** The map's keys are peer ids. `told` lists the other peers about which the occupant has been told. */
  readonly local: Map<string, { readonly occupant: Occupant; told: ReadonlySet<string> }>;
  /** The map's keys are node ids. */
  readonly remote: Map<string, { readonly cards: ReadonlyMap<string, PeerCard>; missed: number }>;
}

export class Rooms {
  readonly #ports: RoomPorts;
  readonly #rooms = new Map<string, Room>();

  constructor(ports: RoomPorts) {
    this.#ports = ports;
  }

  /** Asks the other nodes for their rooms, because messages that came before this node listened are lost. */
  start(): void {
    const ask = encodeNodeMessage({ v: 1, type: 'askRooms' });
    for (const node of this.#ports.connected()) this.#ports.send(node, ask);
  }

  cardsIn(key: string): ReadonlyMap<string, PeerCard> {
    const room = this.#rooms.get(key);
    const local = [...(room?.local ?? [])].map(
      ([id, { occupant }]) => [id, occupant.card] as const,
    );
    const remote = [...(room?.remote.values() ?? [])].flatMap(({ cards }) => [...cards]);
    return new Map([...local, ...remote].slice(0, KNOWN_PEERS_MAX));
  }

  /** Returns false if the room is full. A peer that comes back replaces its earlier socket. */
  enter(occupant: Occupant): boolean {
    const cards = this.cardsIn(occupant.room);
    if (cards.size >= ROOM_PEERS_MAX && !cards.has(occupant.id)) return false;
    this.#open(occupant.room).local.set(occupant.id, { occupant, told: new Set() });
    this.#announce(occupant.room);
    this.#notifyLocalPeers(occupant.room);
    return true;
  }

  leave(occupant: Occupant): void {
    const local = this.#rooms.get(occupant.room)?.local;
    if (local?.get(occupant.id)?.occupant !== occupant) return;
    local.delete(occupant.id);
    this.#announce(occupant.room);
    this.#notifyLocalPeers(occupant.room);
  }

  /**
   * Every node that lists the peer gets the signal, because after a change of network the peer may still have a dead
   * socket at another node.
   */
  signal({ room: key, id }: Occupant, to: Bytes, body: Bytes): void {
    const message = {
      v: 1,
      type: 'roomSignal',
      room: idOf(key),
      from: idOf(id),
      to,
      body,
    } as const;
    this.#deliver(message);
    for (const [node, { cards }] of this.#rooms.get(key)?.remote ?? []) {
      if (cards.has(toHex(to))) this.#ports.send(node, encodeNodeMessage(message));
    }
  }

  receive(node: string, message: RoomMessage): void {
    if (message.type === 'askRooms') this.nodeChanged(node, true);
    else if (message.type === 'roomSignal') this.#deliver(message);
    else {
      const key = toHex(message.room);
      const cards = new Map(message.cards.map((card) => [toHex(peerIdOf(card)), card]));
      const { remote } = this.#open(key);
      if (cards.size === 0) remote.delete(node);
      else remote.set(node, { cards, missed: 0 });
      this.#notifyLocalPeers(key);
    }
  }

  nodeChanged(node: string, isConnected: boolean): void {
    for (const [key, { local, remote }] of this.#rooms) {
      if (isConnected && local.size > 0) this.#announce(key, [node]);
      if (!isConnected && remote.delete(node)) this.#notifyLocalPeers(key);
    }
  }

  heartbeat(): void {
    for (const [key, { local, remote }] of this.#rooms) {
      if (local.size > 0) this.#announce(key);
      for (const [node, part] of remote) {
        part.missed += 1;
        if (part.missed > MISSED_HEARTBEATS_MAX && remote.delete(node)) this.#notifyLocalPeers(key);
      }
    }
  }

  #open(key: string): Room {
    return this.#rooms.get(key) ?? this.#add(key);
  }

  #add(key: string): Room {
    const room = { local: new Map(), remote: new Map() };
    this.#rooms.set(key, room);
    return room;
  }

  #deliver({ room, from, to, body }: Extract<RoomMessage, { type: 'roomSignal' }>): void {
    const receiver = this.#rooms.get(toHex(room))?.local.get(toHex(to));
    receiver?.occupant.send({ type: 'signal', from, body });
  }

  #announce(key: string, nodes = this.#ports.connected()): void {
    const cards = [...this.#open(key).local.values()].map(({ occupant }) => occupant.card);
    const message = encodeNodeMessage({ v: 1, type: 'room', room: idOf(key), cards });
    for (const node of nodes) this.#ports.send(node, message);
  }

  /** Tells this node's peers what has changed for them, and forgets an empty room. */
  #notifyLocalPeers(key: string): void {
    const cards = this.cardsIn(key);
    for (const [own, entry] of this.#open(key).local) {
      const others = [...cards].filter(([id]) => id !== own);
      const up = others.filter(([id]) => !entry.told.has(id)).map(([, card]) => card);
      const down = [...entry.told].filter((id) => !cards.has(id)).map(idOf);
      entry.told = new Set(others.map(([id]) => id));
      if (up.length + down.length > 0) entry.occupant.send({ type: 'peers', up, down });
    }
    if (cards.size === 0) this.#rooms.delete(key);
  }
}

function idOf(hex: string): Bytes {
  return Buffer.from(hex, 'hex');
}

// Tracks who is online in which pool. Each node is the authority for its own sockets. Another node's data is valid only
// for that node's current run (incarnation and boot number) and while it renews its lease, so that the devices of a
// dead or paused node disappear. The class is pure: callers pass in the time.

import { type Bytes, equalBytes, type Ref, toHex } from '@rockpool/protocol';
import {
  type ChangeEntry,
  type NodeMessage,
  type OnlineEntry,
  PRESENCE_ENTRIES_PER_MESSAGE_MAX,
  type PresenceUpdate,
  RESET_PARTS_MAX,
} from '../node-messages/node-messages.ts';

export const PRESENCE_LEASE_MS = 3000;
/** A node renews its lease this often, so that the lease survives two lost renewals. */
export const PRESENCE_RENEW_MS = 1000;
/** A node is asked for its full state at most this often. */
export const PRESENCE_ASK_GAP_MS = 500;
/**
 * A node accepts this many presence entries from each other node. There is one for each pool and device, so about 1,600
 * devices with 500 pools each fill the list.
 */
const ENTRIES_PER_NODE_MAX = PRESENCE_ENTRIES_PER_MESSAGE_MAX * RESET_PARTS_MAX;

export interface PresentDevice {
  readonly user: Ref;
  readonly device: Bytes;
  readonly sinceMs: number;
  /** This is the id, in hex, of the node to which the device is connected. */
  readonly node: string;
}

export interface PresenceIdentity {
  /** The node id is in hex. */
  readonly node: string;
  readonly incarnation: Bytes;
  readonly boot: number;
}

export interface Received {
  /** The set of devices may have changed in these pools (ids in hex). */
  readonly touched: ReadonlySet<string>;
  /** If true, the caller must send an `ask` to the sender of the message. */
  readonly ask: boolean;
}

type Pools = Map<string, Map<string, OnlineEntry>>;

interface RemoteNode {
  incarnation: Bytes;
  boot: number;
  seq: number;
  leaseUntilMs: number;
  pools: Pools;
  entries: number;
}

/** Collects the parts of another node's full state until all have arrived. */
interface PartialReset {
  readonly boot: number;
  readonly seq: number;
  next: number;
  readonly devices: OnlineEntry[];
}

const NO_POOLS: ReadonlySet<string> = new Set();

export class Presence {
  readonly #self: PresenceIdentity;
  readonly #local: Pools = new Map();
  readonly #remote = new Map<string, RemoteNode>();
  readonly #partialResets = new Map<string, PartialReset>();
  readonly #askedAtMs = new Map<string, number>();
  #pending: ChangeEntry[] = [];
  #seq = 0;

  constructor(self: PresenceIdentity) {
    this.#self = self;
  }

  /**
   * Records that a device at this node came online in a pool. The method is called for each of the device's sockets,
   * and the newest socket wins.
   */
  enter(pool: Ref, user: Ref, device: Bytes, sinceMs: number): void {
    put(this.#local, [pool, user, device, sinceMs]);
    this.#pending.push([pool, user, device, sinceMs, 1]);
  }

  /** Records that a device's last socket at this node has left a pool. */
  leave(pool: Ref, device: Bytes): void {
    const gone = remove(this.#local, pool, device);
    if (gone !== undefined) this.#pending.push([...gone, 0]);
  }

  /** Returns the changes since the last call, as messages for all other nodes. */
  applyDeltas(): readonly NodeMessage[] {
    const messages: NodeMessage[] = [];
    for (const changes of chunks(this.#pending)) {
      this.#seq += 1;
      messages.push({ v: 1, type: 'delta', ...this.#source(), seq: this.#seq, changes });
    }
    this.#pending = [];
    return messages;
  }

  lease(): NodeMessage {
    return { v: 1, type: 'lease', ...this.#source(), seq: this.#seq };
  }

  /** Returns this node's full state as messages. Call applyDeltas first: the state already has the unsent changes. */
  reset(): readonly NodeMessage[] {
    const all = [...this.#local.values()].flatMap((devices) => [...devices.values()]);
    const parts = chunks(all);
    if (parts.length === 0) parts.push([]);
    const shared = { v: 1, type: 'reset', ...this.#source(), seq: this.#seq } as const;
    return parts.map((devices, part) => ({ ...shared, part, parts: parts.length, devices }));
  }

  receive(node: string, message: PresenceUpdate, nowMs: number): Received {
    if (message.type === 'reset') return this.#receiveReset(node, message, nowMs);
    const held = this.#remote.get(node);
    const expected = held === undefined ? -1 : held.seq + (message.type === 'delta' ? 1 : 0);
    const fits =
      held !== undefined &&
      held.leaseUntilMs > nowMs &&
      held.boot === message.boot &&
      equalBytes(held.incarnation, message.incarnation) &&
      message.seq === expected;
    if (!fits) return { touched: NO_POOLS, ask: this.#mayAsk(node, nowMs) };
    held.leaseUntilMs = nowMs + PRESENCE_LEASE_MS;
    if (message.type === 'lease') return { touched: NO_POOLS, ask: false };
    held.seq = message.seq;
    const touched = new Set<string>();
    for (const change of message.changes) applyChange(held, change, touched);
    return { touched, ask: false };
  }

  /** Removes nodes whose lease has expired. Returns the pools (ids in hex) that lost devices. */
  expire(nowMs: number): ReadonlySet<string> {
    const touched = new Set<string>();
    for (const [node, held] of this.#remote) {
      if (held.leaseUntilMs > nowMs) continue;
      this.#remote.delete(node);
      for (const pool of held.pools.keys()) touched.add(pool);
    }
    return touched;
  }

  /** Returns the devices online in a pool. A device with several sockets is listed once, at the node of its newest socket. */
  devices(pool: Ref): readonly PresentDevice[] {
    const key = toHex(pool[1]);
    const found = new Map<string, PresentDevice>();
    for (const [node, pools] of this.#poolsByNode()) {
      for (const [id, entry] of pools.get(key) ?? []) {
        const newest = newer(found.get(id), entry, node);
        if (newest !== undefined) found.set(id, newest);
      }
    }
    return [...found.values()];
  }

  /** Finds a device's newest socket in a pool. Both ids are in hex. */
  find(pool: string, device: string): PresentDevice | undefined {
    let found = newer(undefined, this.#local.get(pool)?.get(device), this.#self.node);
    for (const [node, { pools }] of this.#remote)
      found = newer(found, pools.get(pool)?.get(device), node);
    return found;
  }

  /** Returns the numbers of (pool, device) entries, for metrics. */
  counts(): { readonly local: number; readonly remote: number } {
    let local = 0;
    let remote = 0;
    for (const devices of this.#local.values()) local += devices.size;
    for (const held of this.#remote.values()) remote += held.entries;
    return { local, remote };
  }

  #receiveReset(
    node: string,
    message: Extract<PresenceUpdate, { type: 'reset' }>,
    nowMs: number,
  ): Received {
    const { boot, seq, incarnation } = message;
    if (message.part === 0) this.#partialResets.set(node, { boot, seq, next: 0, devices: [] });
    const staging = this.#partialResets.get(node);
    const continues =
      staging?.boot === boot && staging.seq === seq && staging.next === message.part;
    if (staging === undefined || !continues || message.part >= message.parts) {
      this.#partialResets.delete(node);
      return { touched: NO_POOLS, ask: this.#mayAsk(node, nowMs) };
    }
    staging.next += 1;
    staging.devices.push(...message.devices);
    if (staging.next < message.parts) return { touched: NO_POOLS, ask: false };
    this.#partialResets.delete(node);
    const touched = new Set(this.#remote.get(node)?.pools.keys() ?? []);
    const leaseUntilMs = nowMs + PRESENCE_LEASE_MS;
    const held: RemoteNode = { incarnation, boot, seq, leaseUntilMs, pools: new Map(), entries: 0 };
    for (const entry of staging.devices) applyChange(held, [...entry, 1], touched);
    this.#remote.set(node, held);
    return { touched, ask: false };
  }

  #mayAsk(node: string, nowMs: number): boolean {
    const askedAtMs = this.#askedAtMs.get(node);
    if (askedAtMs !== undefined && nowMs - askedAtMs < PRESENCE_ASK_GAP_MS) return false;
    this.#askedAtMs.set(node, nowMs);
    return true;
  }

  #poolsByNode(): readonly (readonly [string, Pools])[] {
    const remote = [...this.#remote].map(([node, held]) => [node, held.pools] as const);
    return [[this.#self.node, this.#local], ...remote];
  }

  #source(): { readonly incarnation: Bytes; readonly boot: number } {
    return { incarnation: this.#self.incarnation, boot: this.#self.boot };
  }
}

function newer(
  known: PresentDevice | undefined,
  entry: OnlineEntry | undefined,
  node: string,
): PresentDevice | undefined {
  if (entry === undefined || (known !== undefined && !isNewer(entry[3], node, known))) return known;
  return { user: entry[1], device: entry[2], sinceMs: entry[3], node };
}

function isNewer(sinceMs: number, node: string, other: PresentDevice): boolean {
  return sinceMs > other.sinceMs || (sinceMs === other.sinceMs && node > other.node);
}

function applyChange(held: RemoteNode, change: ChangeEntry, touched: Set<string>): void {
  const [pool, user, device, sinceMs, up] = change;
  touched.add(toHex(pool[1]));
  if (up === 0) {
    if (remove(held.pools, pool, device) !== undefined) held.entries -= 1;
  } else if (held.entries < ENTRIES_PER_NODE_MAX) {
    if (put(held.pools, [pool, user, device, sinceMs])) held.entries += 1;
  }
}

/** Returns true if the device was not in the pool before. */
function put(pools: Pools, entry: OnlineEntry): boolean {
  const key = toHex(entry[0][1]);
  let devices = pools.get(key);
  if (devices === undefined) {
    devices = new Map();
    pools.set(key, devices);
  }
  const before = devices.size;
  devices.set(toHex(entry[2]), entry);
  return devices.size > before;
}

function remove(pools: Pools, pool: Ref, device: Bytes): OnlineEntry | undefined {
  const key = toHex(pool[1]);
  const devices = pools.get(key);
  const id = toHex(device);
  const entry = devices?.get(id);
  devices?.delete(id);
  if (devices?.size === 0) pools.delete(key);
  return entry;
}

function chunks<T>(items: readonly T[]): T[][] {
  const parts: T[][] = [];
  for (let from = 0; from < items.length; from += PRESENCE_ENTRIES_PER_MESSAGE_MAX) {
    parts.push(items.slice(from, from + PRESENCE_ENTRIES_PER_MESSAGE_MAX));
  }
  return parts;
}

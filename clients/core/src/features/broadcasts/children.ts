// [CAST-3] The devices to which this one sends a broadcast, as its source or as a listener.

import { type Bytes, fromHex } from '@rockpool/protocol';
import { BROADCAST_PLACES_MAX } from '@rockpool/protocol/limits';
import {
  BROADCAST_DEPTH_MAX,
  type BroadcastFrame,
  LISTENERS_MAX,
  type Place,
} from '@rockpool/protocol/live';
import { MinuteLimit } from '../../net/mesh/minute-limit.ts';
import type { LivePeer, TopicHost } from '../../pool/live/topic.ts';
import {
  CACHE_BYTES_MAX,
  CACHE_PACKETS_MAX,
  CHILD_GONE_MS,
  CHILD_LAG_MS,
  CHILD_SILENCE_MS,
  JOINS_PER_MINUTE_MAX,
} from './limits.ts';
import { PacketCache, type SignedPacket } from './packet-cache.ts';
import { Uplink } from './uplink.ts';

export type Frame<T extends BroadcastFrame['type']> = Extract<BroadcastFrame, { type: T }>;

export interface ChildrenHost extends TopicHost {
  readonly id: Bytes;
  /** How many children this device may have, if its uplink carries them. */
  capacity(): number;
  /** The way from the source to this device. */
  way(): { readonly depth: number; readonly delay: number; readonly loss: number };
  /** Whether a device may pass the broadcast on. */
  mayRelay(device: string): boolean;
  onSent(bytes: number): void;
}

interface Child extends Pick<Frame<'ack'>, 'slots' | 'listeners' | 'places'> {
  readonly peer: LivePeer;
  /** Sent and not acknowledged, the oldest first. */
  readonly unacked: { readonly seq: number; readonly sentMs: number; readonly bytes: number }[];
  heardMs: number;
  /** It has missed packets, and goes on with a key frame. */
  isPaused: boolean;
}

export class Children {
  readonly cache = new PacketCache();
  readonly uplink = new Uplink();
  readonly #host: ChildrenHost;
  readonly #children = new Map<LivePeer, Child>();
  readonly #joins: MinuteLimit;

  constructor(host: ChildrenHost) {
    this.#joins = new MinuteLimit(host.clock, JOINS_PER_MINUTE_MAX);
    this.#host = host;
  }

  get devices(): readonly string[] {
    return [...this.#children.keys()].map(({ device }) => device);
  }

  get slots(): number {
    return Math.min(this.#host.capacity(), this.uplink.copies(this.#host.clock.nowMs()));
  }

  /** The number of listeners below this device, and the best places for a new listener at this device or below it. */
  summary(): { readonly listeners: number; readonly places: readonly Place[] } {
    const children = [...this.#children.values()];
    const { depth } = this.#host.way();
    const self = fromHex(this.#host.self);
    const rank = { free: depth, instead: depth + BROADCAST_DEPTH_MAX, none: undefined }[
      this.#placeFor(1).place
    ];
    const own: Place[] = self === undefined || rank === undefined ? [] : [[self, rank]];
    // Takes places from the children in turn, so that a child that lies cannot displace the places of the others.
    const below = children.flatMap(({ places }) => places.map((place, turn) => ({ place, turn })));
    below.sort((a, b) => a.turn - b.turn || a.place[1] - b.place[1]);
    const places = [...own, ...below.map(({ place }) => place)].slice(0, BROADCAST_PLACES_MAX);
    const listeners = children.reduce((sum, child) => sum + child.listeners, 0);
    return {
      listeners: Math.min(listeners, LISTENERS_MAX - 1),
      places: places.sort((a, b) => a[1] - b[1]),
    };
  }

  onSeek(peer: LivePeer, { slots }: Frame<'seek'>): void {
    const { id, way } = this.#host;
    const { newest } = this.cache;
    if (newest === undefined) return;
    const { depth, loss } = way();
    const { place } =
      this.#children.has(peer) || this.#joins.isUsedUp(peer.device)
        ? NO_PLACE
        : this.#placeFor(this.#counted(peer, slots));
    const { seq, time } = newest;
    this.#send(peer, { type: 'offer', id, place, depth, slots: this.slots, seq, time, loss });
  }

  /** The caller has checked the ticket. */
  onJoin(peer: LivePeer, join: Frame<'join'>): void {
    const { id, clock } = this.#host;
    if (this.#children.has(peer)) return;
    const slots = this.#counted(peer, join.slots);
    const { place, replaced } = this.#placeFor(slots);
    // Joins are limited, because this device sends its cached packets to each new child.
    if (place === 'none' || !this.#joins.allows(peer.device)) {
      this.#send(peer, { type: 'leave', id });
      return;
    }
    if (replaced !== undefined) this.#dismiss(replaced, fromHex(peer.device));
    const heardMs = clock.nowMs();
    const child = { peer, slots, listeners: 1, places: [], unacked: [], heardMs, isPaused: false };
    this.#children.set(peer, child);
    for (const packet of this.cache.after(join.after)) this.#sendPacket(child, packet);
    this.#host.onWantedChanged();
  }

  onAck(peer: LivePeer, { seq, slots, listeners, places }: Frame<'ack'>): void {
    const child = this.#children.get(peer);
    if (child === undefined) return;
    const heardMs = this.#host.clock.nowMs();
    Object.assign(child, { slots: this.#counted(peer, slots), listeners, places, heardMs });
    while ((child.unacked[0]?.seq ?? Number.POSITIVE_INFINITY) <= seq)
      this.uplink.onAcked(child.unacked.shift()?.bytes ?? 0);
  }

  remove(peer: LivePeer): void {
    if (this.#children.delete(peer)) this.#host.onWantedChanged();
  }

  forward(packet: SignedPacket): void {
    this.cache.add(packet);
    this.uplink.onPacket(packet.body.length);
    for (const child of this.#children.values()) {
      if (this.#lagMs(child) > CHILD_LAG_MS) child.isPaused = true;
      else if (packet.isKey && child.unacked.length === 0) child.isPaused = false;
      if (!child.isPaused) this.#sendPacket(child, packet);
    }
  }

  /** To be called several times a second. */
  check(): void {
    const all = [...this.#children.values()];
    const heard = all.filter((child) => this.#silentMs(child) < CHILD_GONE_MS);
    const isLagging = (child: Child) => child.isPaused || this.#lagMs(child) > CHILD_LAG_MS / 2;
    this.uplink.check(this.#host.clock.nowMs(), heard.length, heard.every(isLagging));
    const kept = heard.sort((a, b) => b.slots - a.slots).slice(0, this.slots);
    for (const child of all) if (!kept.includes(child)) this.#dismiss(child);
  }

  stop(): void {
    for (const child of this.#children.values()) this.#dismiss(child);
  }

  /**
   * A child that forwards nothing gives its place to a device that forwards. Otherwise three such children would fill the tree.
   */
  #placeFor(slots: number): { place: Frame<'offer'>['place']; replaced?: Child } {
    if (this.slots === 0 || this.#host.way().depth >= BROADCAST_DEPTH_MAX) return NO_PLACE;
    const children = [...this.#children.values()];
    if (children.length < this.slots) return { place: 'free' };
    const silent = children.find(
      (child) => this.#silentMs(child) > CHILD_SILENCE_MS + (child.peer.roundTripMs ?? 0),
    );
    if (silent !== undefined) return { place: 'free', replaced: silent };
    const leaf = children.find((child) => child.slots === 0);
    return slots > 0 && leaf !== undefined ? { place: 'instead', replaced: leaf } : NO_PLACE;
  }

  #counted(peer: LivePeer, slots: number): number {
    return this.#host.mayRelay(peer.device) ? slots : 0;
  }

  #lagMs({ unacked: [oldest] }: Child): number {
    return oldest === undefined ? 0 : this.#host.clock.nowMs() - oldest.sentMs;
  }

  #silentMs(child: Child): number {
    return Math.min(this.#lagMs(child), this.#host.clock.nowMs() - child.heardMs);
  }

  #sendPacket(child: Child, { seq, body, sig }: SignedPacket): void {
    const { id, clock, way } = this.#host;
    const { depth, delay } = way();
    const isFull = child.peer.controlBufferedBytes > CACHE_BYTES_MAX;
    child.isPaused = isFull || child.unacked.length > 2 * CACHE_PACKETS_MAX;
    if (child.isPaused) return;
    child.unacked.push({ seq, sentMs: clock.nowMs(), bytes: body.length });
    this.#send(child.peer, { type: 'packet', id, body, sig, depth, delay });
    this.#host.onSent(body.length);
  }

  #dismiss({ peer }: Child, instead?: Bytes): void {
    this.#send(peer, { type: 'leave', id: this.#host.id, ...(instead && { instead }) });
    this.remove(peer);
  }

  #send(peer: LivePeer, frame: BroadcastFrame): void {
    this.#host.send(peer, frame);
  }
}

const NO_PLACE = { place: 'none' } as const;

// [CAST-3] Manages this device's children in a broadcast's tree: the devices to which it sends, as the source or as a
// listener.

import { type Bytes, fromHex } from '@rockpool/protocol';
import { BROADCAST_PLACES_MAX } from '@rockpool/protocol/limits';
import {
  type AnnouncedBroadcast,
  BROADCAST_DEPTH_MAX,
  type BroadcastFrame,
  LISTENERS_MAX,
  type Place,
} from '@rockpool/protocol/live';
import { MinuteLimit } from '../../net/mesh/minute-limit.ts';
import type { LivePeer, TopicDeps } from '../../pool/live/topic.ts';
import { Feed } from './feed.ts';
import { InFlight } from './in-flight.ts';
import {
  CACHE_BYTES_MAX,
  CHILD_GONE_MS,
  CHILD_LAG_MS,
  CHILD_SILENCE_MS,
  FILM_PICTURE_WAIT_MS,
  JOINS_PER_MINUTE_MAX,
  PICTURE_WAIT_MS,
} from './limits.ts';
import { PacketCache } from './packet-cache.ts';
import type { SignedPacket } from './packets.ts';
import { Uplink } from './uplink.ts';

export type Frame<T extends BroadcastFrame['type']> = Extract<BroadcastFrame, { type: T }>;

export interface ChildrenDeps extends TopicDeps {
  readonly id: Bytes;
  readonly broadcast: Pick<AnnouncedBroadcast, 'audio' | 'film'>;
  /** Returns how many children this device may have, provided that its uplink is fast enough. */
  capacity(): number;
  /** Describes the path from the source to this device. */
  way(): { readonly depth: number; readonly delay: number; readonly loss: number };
  /** Returns whether the device may relay the broadcast. */
  mayRelay(device: string): boolean;
  onSent(bytes: number): void;
}

/** Each field counts listening devices. */
export interface Audience {
  readonly listeners: number;
  readonly withGaps: number;
  readonly withFewerPictures: number;
}

interface Child extends Audience, Pick<Frame<'ack'>, 'slots' | 'places' | 'weak'> {
  readonly peer: LivePeer;
  readonly inFlight: InFlight;
  readonly feed: Feed;
  heardMs: number;
}

export class Children {
  readonly cache = new PacketCache();
  readonly uplink = new Uplink();
  readonly #deps: ChildrenDeps;
  readonly #children = new Map<LivePeer, Child>();
  readonly #joins: MinuteLimit;

  constructor(deps: ChildrenDeps) {
    this.#joins = new MinuteLimit(deps.clock, JOINS_PER_MINUTE_MAX);
    this.#deps = deps;
  }

  get devices(): readonly string[] {
    return [...this.#children.keys()].map(({ device }) => device);
  }

  get slots(): number {
    return Math.min(this.#deps.capacity(), this.uplink.copies(this.#deps.clock.nowMs()));
  }

  /**
   * Counts the listeners below this device in the tree. Each count stays below LISTENERS_MAX, so that this device can
   * add itself.
   */
  audience(): Audience {
    const children = [...this.#children.values()];
    const count = (key: keyof Audience) =>
      Math.min(
        LISTENERS_MAX - 1,
        children.reduce((sum, it) => sum + Math.min(it[key], it.listeners), 0),
      );
    return {
      listeners: count('listeners'),
      withGaps: count('withGaps'),
      withFewerPictures: count('withFewerPictures'),
    };
  }

  /** Returns the best parents for a new listener, among this device and its descendants. A lower rank is better. */
  places(): readonly Place[] {
    const children = [...this.#children.values()];
    const { depth } = this.#deps.way();
    const self = fromHex(this.#deps.self);
    const rank = { free: depth, instead: depth + BROADCAST_DEPTH_MAX, none: undefined }[
      this.#placeFor(1).place
    ];
    const own: Place[] = self === undefined || rank === undefined ? [] : [[self, rank]];
    // The candidates that the children report are taken round-robin, so that a lying child cannot fill the whole list.
    const below = children.flatMap(({ places }) => places.map((place, turn) => ({ place, turn })));
    below.sort((a, b) => a.turn - b.turn || a.place[1] - b.place[1]);
    const places = [...own, ...below.map(({ place }) => place)].slice(0, BROADCAST_PLACES_MAX);
    return places.sort((a, b) => a[1] - b[1]);
  }

  onSeek(peer: LivePeer, { slots }: Frame<'seek'>): void {
    const { id, way } = this.#deps;
    const { newest } = this.cache;
    if (newest === undefined) return;
    const { depth, loss } = way();
    const { place } =
      this.#children.has(peer) || this.#joins.isUsedUp(peer.device)
        ? NO_PLACE
        : this.#placeFor(this.#permittedSlots(peer, slots));
    const { seq, time } = newest;
    this.#send(peer, { type: 'offer', id, place, depth, slots: this.slots, seq, time, loss });
  }

  /** In a closed broadcast, the caller must already have checked that the source has admitted the joining device. */
  onJoin(peer: LivePeer, join: Frame<'join'>): void {
    const { id, clock } = this.#deps;
    if (this.#children.has(peer)) return;
    const slots = this.#permittedSlots(peer, join.slots);
    const { place, replaced } = this.#placeFor(slots);
    // Joins are limited, because this device sends its cached packets to each new child.
    if (place === 'none' || !this.#joins.allows(peer.device)) {
      this.#send(peer, { type: 'leave', id });
      return;
    }
    if (replaced !== undefined) this.#dismiss(replaced, fromHex(peer.device));
    const [heardMs, inFlight] = [clock.nowMs(), new InFlight()];
    const { feed, cached } = this.#feedFor(join, inFlight);
    const child = { ...ONE_LISTENER, peer, slots, places: [], inFlight, feed, heardMs };
    this.#children.set(peer, child);
    for (const packet of cached) feed.add(packet, heardMs);
    this.#sendDue(child);
    this.#deps.onWantedChanged();
  }

  onAck(peer: LivePeer, frame: Frame<'ack' | 'got'>): void {
    const child = this.#children.get(peer);
    if (child === undefined) return;
    if (frame.type === 'ack') {
      const { listeners, places, withGaps = 0, withFewerPictures = 0, weak = 0 } = frame;
      const slots = this.#permittedSlots(peer, frame.slots);
      Object.assign(child, { slots, listeners, places, withGaps, withFewerPictures, weak });
    }
    child.heardMs = this.#deps.clock.nowMs();
    this.uplink.onAcked(child.inFlight.onAcked(frame.seq, child.heardMs));
    this.#sendDue(child);
  }

  remove(peer: LivePeer): void {
    if (this.#children.delete(peer)) this.#deps.onWantedChanged();
  }

  forward(packet: SignedPacket): void {
    this.cache.add(packet);
    this.uplink.onPacket(packet.body.length);
    for (const child of this.#children.values()) {
      child.feed.add(packet, this.#deps.clock.nowMs());
      this.#sendDue(child);
    }
  }

  /** Call this method several times a second. */
  check(): void {
    const nowMs = this.#deps.clock.nowMs();
    const all = [...this.#children.values()];
    const heard = all.filter((child) => this.#silentMs(child) < CHILD_GONE_MS);
    // Dropping a child relieves the uplink, but that child then needs another parent. If none of its siblings can
    // relay, all children are kept: sound for all is better than video for some.
    const mayShed =
      this.#deps.broadcast.audio === undefined ||
      heard.some(({ slots }) => slots > 0) ||
      heard.every(({ inFlight }) => inFlight.queuedMs(nowMs) > CHILD_LAG_MS / 2);
    const isEachLagging = heard.every(({ feed }) => feed.isLagging(nowMs));
    this.uplink.check(nowMs, heard.length, isEachLagging, mayShed);
    const kept = heard.sort((a, b) => b.slots - a.slots).slice(0, this.slots);
    for (const child of all) {
      if (kept.includes(child)) this.#sendDue(child);
      else this.#dismiss(child);
    }
  }

  stop(): void {
    for (const child of this.#children.values()) {
      if (!child.feed.isLagging(this.#deps.clock.nowMs()))
        for (const packet of child.feed.rest()) this.#sendPacket(child, packet);
      this.#dismiss(child);
    }
  }

  #feedFor({ after, picture }: Frame<'join'>, inFlight: InFlight) {
    const { cache } = this;
    const waitMs = this.#deps.broadcast.film ? FILM_PICTURE_WAIT_MS : PICTURE_WAIT_MS;
    return { feed: new Feed(inFlight, waitMs), cached: cache.after(after, picture) };
  }

  /**
   * Finds a place for a device that can relay to `slots` others. If all places are taken, a device that relays replaces
   * a child that does not, because the tree could not grow otherwise. Failing that, it replaces a child on a weak path,
   * whose own children would get as few pictures as that child does.
   */
  #placeFor(slots: number): { place: Frame<'offer'>['place']; replaced?: Child } {
    if (this.slots === 0 || this.#deps.way().depth >= BROADCAST_DEPTH_MAX) return NO_PLACE;
    const children = [...this.#children.values()];
    if (children.length < this.slots) return { place: 'free' };
    const silent = children.find(
      (child) => this.#silentMs(child) > CHILD_SILENCE_MS + (child.peer.roundTripMs ?? 0),
    );
    if (silent !== undefined) return { place: 'free', replaced: silent };
    const leaf = children.find((child) => child.slots === 0) ?? children.find(({ weak }) => weak);
    return slots > 0 && leaf !== undefined ? { place: 'instead', replaced: leaf } : NO_PLACE;
  }

  #permittedSlots(peer: LivePeer, slots: number): number {
    return this.#deps.mayRelay(peer.device) ? slots : 0;
  }

  #silentMs({ inFlight, heardMs }: Child): number {
    const nowMs = this.#deps.clock.nowMs();
    return Math.min(inFlight.lagMs(nowMs), nowMs - heardMs);
  }

  #sendDue(child: Child): void {
    const nowMs = this.#deps.clock.nowMs();
    for (let packet = child.feed.next(nowMs); packet; packet = child.feed.next(nowMs))
      this.#sendPacket(child, packet);
  }

  #sendPacket({ peer, inFlight }: Child, { seq, body, sig }: SignedPacket): void {
    const { id, clock, way } = this.#deps;
    if (peer.controlBufferedBytes > CACHE_BYTES_MAX || inFlight.isFull) return;
    inFlight.onSent(seq, body.length, clock.nowMs());
    this.#send(peer, { type: 'packet', id, body, sig, ...way() });
    this.#deps.onSent(body.length);
  }

  #dismiss({ peer }: Child, instead?: Bytes): void {
    this.#send(peer, { type: 'leave', id: this.#deps.id, ...(instead && { instead }) });
    this.remove(peer);
  }

  #send(peer: LivePeer, frame: BroadcastFrame): void {
    this.#deps.send(peer, frame);
  }
}

const ONE_LISTENER: Audience = { listeners: 1, withGaps: 0, withFewerPictures: 0 };
const NO_PLACE = { place: 'none' } as const;

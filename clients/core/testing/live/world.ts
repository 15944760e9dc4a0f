// Devices with the real topics of src/pool/live over a simulated mesh: neighbours as in a pool, further connections after a delay,
// round trips, limited uplinks, and devices that crash without a word.

import { type ChannelFrame, toHex } from '@rockpool/protocol';
import { Log } from '../../src/base/log.ts';
import type { ClosableScope } from '../../src/base/scope.ts';
import { Broadcasts } from '../../src/features/broadcasts/broadcasts.ts';
import { CONNECTIONS_MAX } from '../../src/net/limits.ts';
import type { MeshDevice } from '../../src/net/mesh/mesh-deps.ts';
import { Ring } from '../../src/net/mesh/neighbours.ts';
import { Scores } from '../../src/net/mesh/scores.ts';
import type { LivePeer, TopicDeps } from '../../src/pool/live/topic.ts';
import { Topics } from '../../src/pool/live/topics.ts';
import { cheapCrypto, createPoint, sign } from '../mesh/cheap-crypto.ts';
import { SimClock } from '../mesh/clock.ts';
import { Dice } from '../mesh/dice.ts';
import { scopeOn } from '../scope-on.ts';

/** Signals, ICE, DTLS and hello. */
const CONNECT_ROUND_TRIPS = 8;
/** Until pings show that the other end is gone. */
const NOTICE_MS = 30_000;
const FRAME_OVERHEAD_BYTES = 100;
const WEAK_LATENCY_MS = 50;
/** A weak path loses one packet in so many bytes. */
const BYTES_PER_LOSS = 120_000;
/** So many losses are noticed only by a timer, which stops the connection for TIMEOUT_MS. */
const TIMEOUT_SHARE = 0.03;
const TIMEOUT_MS = 400;

export interface DeviceOptions {
  readonly uplinkBitsPerSecond?: number;
  readonly mayRelay?: boolean;
  readonly isOwner?: boolean;
  /** Each of its connections has this rate in each direction, a round trip of over 100 ms, and loses 1 % of the packets. */
  readonly weakBitsPerSecond?: number;
  /** The topic's code of another version. */
  readonly Broadcasts?: new (
    deps: TopicDeps,
  ) => Broadcasts;
}

export class LiveDevice {
  readonly id: string;
  readonly identity: MeshDevice;
  readonly scope: ClosableScope;
  readonly topics: Topics;
  readonly broadcasts: Broadcasts;
  readonly scores: Scores;
  readonly peers = new Map<LiveDevice, LivePeer>();
  /** One way to the middle of the network. */
  readonly latencyMs: number;
  readonly options: DeviceOptions;
  /** Changes what it sends. Undefined drops the frame. */
  tamper?: (frame: ChannelFrame, to: LiveDevice) => ChannelFrame | undefined;
  /** Added to all that it sends. */
  heldBackMs = 0;
  forwardedBytes = 0;
  isCrashed = false;
  /** Until when each connection has something to send. Those that have share the uplink. */
  readonly busyUntilMs = new Map<LiveDevice, number>();

  constructor(world: LiveWorld, options: DeviceOptions) {
    const { clock, dice } = world;
    const point = createPoint(dice);
    const user = [0, dice.bytes(32)] as const;
    this.identity = { user, device: dice.bytes(32), sign: point, ecdh: point, kind: 'browser' };
    this.id = toHex(this.identity.device);
    this.options = options;
    this.latencyMs = options.weakBitsPerSecond ? WEAK_LATENCY_MS : dice.between(5, 30);
    this.scores = new Scores(clock, () => {});
    const { verifyP256 = async () => false } = cheapCrypto(dice);
    this.scope = scopeOn(clock);
    this.topics = new Topics({
      scope: this.scope,
      ...{ clock, random: dice, crypto: { verifyP256 }, pool: world.pool, self: this.id },
      log: new Log(undefined, 'live'),
      sign: async (message) => sign(point, message),
      serverMs: () => clock.nowMs(),
      device: (id) => world.devices.get(id)?.identity,
      isOwner: (id) => world.devices.get(id)?.options.isOwner === true,
      isReachable: () => true,
      mayWrite: () => true,
      whyUnwritable: () => 'POOL_OWNERS_WRITE',
      isBlocked: () => false,
      relayQuota: {
        mayRelay: options.mayRelay ?? true,
        add: (bytes) => {
          this.forwardedBytes += bytes;
        },
      },
      onWantedChanged: () => clock.after(0, () => world.connect(this, this.topics.wanted())),
      changed: () => {},
    });
    const Version = options.Broadcasts ?? Broadcasts;
    this.broadcasts = this.topics.add('broadcast', (deps) => new Version(deps));
  }
}

export class LiveWorld {
  readonly clock = new SimClock();
  readonly dice: Dice;
  readonly pool: Uint8Array;
  readonly devices = new Map<string, LiveDevice>();
  readonly #ring = new Ring();
  readonly #connecting = new Set<string>();

  constructor(seed: number) {
    this.dice = new Dice(seed);
    this.pool = this.dice.bytes(32);
  }

  /** Resolves when the devices are connected with their neighbours. */
  async add(count: number, options: (index: number) => DeviceOptions = () => ({})) {
    const added = Array.from({ length: count }, (_, at) => new LiveDevice(this, options(at)));
    for (const device of added) {
      this.devices.set(device.id, device);
      this.#ring.add(device.id);
    }
    this.#connectNeighbours();
    await this.clock.pass(1_500);
    return added;
  }

  crash(device: LiveDevice): void {
    device.isCrashed = true;
    void device.scope.close();
    device.topics.stop();
    this.clock.after(NOTICE_MS, () => {
      for (const other of device.peers.keys()) this.disconnect(device, other);
      this.#ring.delete(device.id);
      this.#connectNeighbours();
    });
  }

  disconnect(a: LiveDevice, b: LiveDevice): void {
    for (const [from, to] of [[a, b] as const, [b, a] as const]) {
      const peer = from.peers.get(to);
      from.peers.delete(to);
      if (peer !== undefined) from.topics.removePeer(peer);
    }
  }

  connect(a: LiveDevice, others: readonly string[]): void {
    for (const b of others.flatMap((id) => this.devices.get(id) ?? [])) {
      const pair = [a.id, b.id].sort().join();
      if (a === b || a.peers.has(b) || this.#connecting.has(pair)) continue;
      this.#connecting.add(pair);
      this.clock.after(CONNECT_ROUND_TRIPS * 2 * (a.latencyMs + b.latencyMs), () => {
        this.#connecting.delete(pair);
        if ([a, b].some((end) => end.isCrashed || end.peers.size >= CONNECTIONS_MAX)) return;
        const [toB, toA] = [this.#peer(a, b), this.#peer(b, a)];
        a.topics.addPeer(toB);
        b.topics.addPeer(toA);
      });
    }
  }

  #connectNeighbours(): void {
    for (const device of this.devices.values())
      this.connect(device, this.#ring.neighbours(device.id));
  }

  /** Returns a function from the time a frame is sent to the time it arrives. A lost frame is sent again, and delays all later ones. */
  #path(latencyMs: number, [one, other]: readonly [DeviceOptions, DeviceOptions]) {
    let [freeMs, arrivedMs] = [0, 0];
    return (bytes: number, leftMs: number): number => {
      const weakBitsPerSecond = one.weakBitsPerSecond ?? other.weakBitsPerSecond;
      if (weakBitsPerSecond === undefined) return leftMs + latencyMs;
      const isLost = this.dice.chance(Math.max(0.01, bytes / BYTES_PER_LOSS));
      freeMs = Math.max(freeMs, leftMs) + (8_000 * bytes) / weakBitsPerSecond;
      if (isLost && this.dice.chance(TIMEOUT_SHARE)) freeMs += TIMEOUT_MS;
      arrivedMs = Math.max(arrivedMs + 0.01, freeMs + (isLost ? 4 : 1) * latencyMs);
      return arrivedMs;
    };
  }

  #peer(from: LiveDevice, to: LiveDevice): LivePeer {
    const { clock } = this;
    const latencyMs = from.latencyMs + to.latencyMs;
    const carry = this.#path(latencyMs, [from.options, to.options]);
    const peer: LivePeer = {
      device: to.id,
      controlBufferedBytes: 0,
      roundTripMs: 2 * latencyMs,
      relayed: false,
      score: from.scores.of(to.id),
      send: (sent) => {
        const frame = from.tamper ? from.tamper(sent, to) : sent;
        if (frame === undefined || from.isCrashed) return true;
        const bytes = ('body' in frame ? frame.body.length : 0) + FRAME_OVERHEAD_BYTES;
        const { busyUntilMs, options } = from;
        for (const [other, ms] of busyUntilMs) if (ms <= clock.nowMs()) busyUntilMs.delete(other);
        const startMs = busyUntilMs.get(to) ?? clock.nowMs();
        const sharing = busyUntilMs.set(to, startMs).size;
        const endMs = startMs + (8_000 * bytes * sharing) / (options.uplinkBitsPerSecond ?? 20e6);
        busyUntilMs.set(to, endMs);
        clock.after(carry(bytes, endMs) - clock.nowMs() + from.heldBackMs, () => {
          const back = to.peers.get(from);
          if (back && from.peers.get(to) === peer && !to.isCrashed) to.topics.onFrame(back, frame);
        });
        return true;
      },
    };
    from.peers.set(to, peer);
    return peer;
  }
}

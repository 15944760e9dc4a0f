// The connected devices of one pool: passes their frames on, and knows whether something is on its way.

import { toHex, type VectorEntry } from '@rockpool/protocol';
import { knows } from '../net/mesh/levels.ts';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import { deviceOf, logKeyOf, type Position } from '../records/logs/device-log.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import { PoolSync } from '../records/sync/pool-sync.ts';
import { Deliveries } from './delivery/deliveries.ts';
import type { Review } from './removal/review.ts';
import { RoomLive } from './room-live.ts';
import type { RoomParts } from './room-parts.ts';

export interface RoomPeersParts extends RoomParts {
  readonly log: PoolLogs;
  readonly review: Review;
  changed(): void;
}

/** Frames that show that records or files are moving, in either direction. */
const TRAFFIC = new Set(['vector', 'records', 'early', 'request', 'proof']);

export class RoomPeers {
  /** When records or files last moved. */
  trafficMs = Number.NEGATIVE_INFINITY;
  readonly sync: PoolSync;
  readonly deliveries: Deliveries;
  readonly live: RoomLive;
  readonly #parts: RoomPeersParts;
  /** What each device had when it connected, as far as this device lacks it. */
  readonly #missing = new Map<Peer, readonly VectorEntry[]>();
  /** Devices (hex), as of their last change. */
  readonly #online = new Set<string>();
  #hasCaughtUp = false;
  #met: ReadonlySet<string> = new Set();

  constructor(parts: RoomPeersParts) {
    const { host, pool, log, members, released, entries, recipients, changed } = parts;
    const { platform, writer } = host;
    const isOwn = (logKey: string) => parts.authors.userOf(deviceOf(logKey)) === parts.userId;
    this.#parts = parts;
    this.live = new RoomLive(parts, changed);
    this.deliveries = new Deliveries({
      platform,
      writer,
      pool,
      device: toHex(parts.self.device),
      recipients,
      // Nobody is shown who has a reaction. Own logs count in full, because their whispers may not be read yet.
      lengthOf: (key) =>
        log.isSecond(key) && !isOwn(key)
          ? Math.min(this.#lengthOf(key), parts.whispers.endOf(key))
          : this.#lengthOf(key),
      authorDevices: (key) => this.#onlineDevices(parts.authors.userOf(deviceOf(key)) ?? ''),
      // The view shows the deliveries of this person's messages only.
      changed: (key) => {
        if (!isOwn(key)) return;
        if (log.isSecond(key)) entries.recountWhispers();
        changed();
      },
    });
    this.sync = new PoolSync({
      clock: {
        nowMs: () => host.session.nowMs(),
        after: (delayMs, run) => platform.clock.after(delayMs, run),
      },
      log,
      isReadable: (deviceLog, level) => {
        if (knows({ level }, 'secondLogs')) return true;
        const author = members.device(toHex(deviceLog.device));
        if (author === undefined || log.isSecond(deviceLog.key)) return false;
        return released.canRead(deviceLog, author);
      },
      sentTo: (device, records) => parts.keeping.sentTo(device, records),
      isAuthor: (device, key) =>
        members.deviceInUse(deviceOf(key), host.session.nowMs()) === device,
      refreshChains: () => host.refreshChains(pool),
      onHeld: (device, held) => {
        entries.updateHolders(device, held);
        this.deliveries.onHeld(device, held);
      },
      onSuspect: (device, result) => parts.reports.onRefused(device, result),
      onStoreFailed: () =>
        host.notify('bad', 'This device could not store new messages. Free some space.'),
    });
  }

  #lengthOf(logKey: string): number {
    return this.#parts.log.log(logKey)?.length ?? 0;
  }

  #onlineDevices(user: string): readonly string[] {
    const devices = [...(this.#parts.members.all().get(user)?.devices.keys() ?? [])];
    return devices.filter((device) => this.#isOnline(device));
  }

  #isOnline(device: string): boolean {
    const { host, pool, self } = this.#parts;
    const { path } = host.mesh.path(toHex(pool[1]), device);
    return path !== 'offline' || device === toHex(self.device);
  }

  /** Most changes of the path to a device (hex) are new round-trip times. */
  onPathChanged(device: string): void {
    const isOnline = this.#isOnline(device);
    if (isOnline === this.#online.has(device)) return;
    if (isOnline) this.#online.add(device);
    else this.#online.delete(device);
    this.deliveries.onPathsChanged();
  }

  /** Whether some device has said that a member (hex) has this record. */
  isDelivered(user: string, [logKey, seq]: Position): boolean {
    const recipient = this.#parts.recipients.ofUser(user);
    return recipient !== undefined && seq < this.deliveries.lengthAt(recipient, logKey);
  }

  /** Whether this device has, since it started, fetched all that some other device had. */
  get hasCaughtUp(): boolean {
    for (const [peer, entries] of this.#hasCaughtUp ? [] : this.#missing) {
      const missing = entries.filter(([device, incarnation, length]) => {
        const key = logKeyOf(device, incarnation);
        return Math.min(length, this.#parts.log.endOf(key)?.count ?? length) > this.#lengthOf(key);
      });
      this.#missing.set(peer, missing);
      this.#hasCaughtUp ||= missing.length === 0;
    }
    return this.#hasCaughtUp;
  }

  /** The devices (hex) that have told this one what they have, since it came online. Replaced when it changes. */
  get met(): ReadonlySet<string> {
    return this.#met;
  }

  markTraffic(): void {
    this.trafficMs = this.#parts.host.platform.clock.nowMs();
  }

  add(peer: Peer): PeerHandlers {
    const { sync, deliveries } = this;
    const { review } = this.#parts;
    const { exchange } = this.#parts.host.swarm;
    const { topics, ofProgram } = this.live;
    deliveries.addPeer(peer);
    sync.addPeer(peer);
    review.addPeer(peer);
    exchange.addPeer(peer);
    if (knows(peer, 'liveTopics')) topics.addPeer(peer);
    return {
      onFrame: (frame, via) => {
        if (topics.onFrame(peer, frame) || review.onFrame(peer, frame)) return;
        if (TRAFFIC.has(frame.type)) this.markTraffic();
        if (frame.type === 'vector' && !this.#missing.has(peer)) {
          this.#missing.set(peer, frame.entries);
          this.#met = new Set(this.#met).add(peer.device);
          this.#parts.changed();
        }
        if (frame.type === 'draft' && this.#parts.ignored.isBlocked(peer.user)) return;
        if (frame.type === 'delivered') deliveries.onDelivered(peer, frame.logs);
        else if (!sync.onFrame(peer, frame)) exchange.onFrame(peer, frame, via);
      },
      onBulk: (frame) => {
        if (!ofProgram.some((topic) => topic.onBulk(peer, frame))) exchange.onBulk(peer, frame);
      },
      onBulkOpen: () => {
        exchange.onBulkReady(peer);
        for (const topic of ofProgram) topic.onBulkReady(peer);
      },
      onBulkDrained: () => {
        exchange.onDrained(peer);
        for (const topic of ofProgram) topic.onBulkReady(peer);
      },
      onExtraClosed: (connection) => {
        exchange.onExtraClosed(peer, connection);
        for (const topic of ofProgram) topic.onExtraClosed(peer);
      },
      onControlDrained: () => sync.onDrained(peer),
      onClosed: () => {
        this.#hasCaughtUp = this.hasCaughtUp;
        this.#missing.delete(peer);
        if (!this.#parts.host.session.online) this.#met = new Set();
        deliveries.removePeer(peer);
        sync.removePeer(peer);
        review.removePeer(peer);
        exchange.removePeer(peer);
        topics.removePeer(peer);
      },
    };
  }
}

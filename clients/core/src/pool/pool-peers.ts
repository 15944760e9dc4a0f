// Dispatches the frames of one pool's connected devices, and tracks whether records are still on their way from those
// devices.

import type { Ref } from '@rockpool/protocol';
import { toHex, type VectorEntry } from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import type { Scope } from '../base/scope.ts';
import { joined } from '../base/text/wording.ts';
import { FREE_SPACE } from '../base/texts.ts';
import { withholdFrom } from '../blocks/files/audience.ts';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import { deviceOf, logKeyOf, type Position } from '../records/logs/device-log.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import { PoolSync } from '../records/sync/pool-sync.ts';
import { Deliveries } from './delivery/deliveries.ts';
import type { Recipients } from './delivery/recipients.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import type { PrivateMessages } from './entries/private-messages.ts';
import type { Topics } from './live/topics.ts';
import type { IgnoredPeople } from './members/ignored-people.ts';
import type { Members } from './members/members.ts';
import type { RecordAuthors } from './members/record-authors.ts';
import type { PoolEvents } from './pool-events.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { PoolPlugin } from './pool-plugin.ts';
import type { Review } from './removal/review.ts';
import type { Keeping } from './rules/keeping.ts';
import { say } from './texts.ts';

export interface PoolForPeers {
  readonly deps: PoolInstanceDeps;
  readonly scope: Scope;
  readonly ref: Ref;
  readonly userId: string;
  readonly deviceId: string;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly recipients: Recipients;
  readonly keeping: Keeping;
  readonly entries: PoolEntries;
  readonly logs: PoolLogs;
  readonly history: { readonly isReading: boolean; readonly hasUnreadFiles: boolean };
  readonly review: Review;
  readonly topics: Topics;
  readonly events: PoolEvents;
  readonly plugins: ReadonlyMap<string, PoolPlugin>;
  readonly privateMessages: PrivateMessages | undefined;
  changed(): void;
}

export class PoolPeers {
  /**
   * The devices (hex ids) that have reported their log lengths since this device came online. Each change creates a new
   * set, so that callers can compare by identity.
   */
  met: ReadonlySet<string> = new Set();
  readonly sync: PoolSync;
  readonly deliveries: Deliveries;
  readonly #openPool: PoolForPeers;
  /** For each peer, the log lengths that it reported when it connected and that this device has not reached yet. */
  readonly #missing = new Map<Peer, readonly VectorEntry[]>();
  /** The devices (hex) that were online when their path last changed. */
  readonly #online = new Set<string>();
  /**
   * The logs of which another device has a different branch. Such logs may never grow on this device, so nothing waits
   * for them.
   */
  readonly #forked = new Set<string>();
  #hasCaughtUp = false;

  constructor(openPool: PoolForPeers) {
    const { deps, ref: pool, logs: log, entries, recipients, changed } = openPool;
    const { platform } = openPool.scope;
    const isOwn = (logKey: string) => openPool.authors.userOf(deviceOf(logKey)) === openPool.userId;
    this.#openPool = openPool;
    this.deliveries = new Deliveries({
      platform,
      writer: deps.writer,
      pool,
      device: openPool.deviceId,
      recipients,
      // In a second log only whispers have a delivery status, so other people's are tracked up to their last whisper.
      // This user's own are tracked in full, because their whispers may not have been loaded yet.
      lengthOf: (key) =>
        log.isSecond(key) && !isOwn(key)
          ? Math.min(this.#lengthOf(key), openPool.privateMessages?.endOf(key) ?? 0)
          : this.#lengthOf(key),
      authorDevices: (key) => this.#onlineDevices(openPool.authors.userOf(deviceOf(key)) ?? ''),
      // The view shows the deliveries of this user's messages only.
      changed: (key) => {
        if (!isOwn(key)) return;
        if (log.isSecond(key)) entries.copies.recountPrivate();
        changed();
      },
    });
    this.sync = new PoolSync({
      scope: openPool.scope,
      clock: {
        nowMs: () => deps.session.nowMs(),
        after: (delayMs, run) => platform.clock.after(delayMs, run),
      },
      log,
      sentTo: (device, records) => openPool.keeping.sentTo(device, records),
      isAuthor: (device, key) => speaksFor(openPool, device, deviceOf(key)),
      refreshChains: () => deps.refreshChains(pool),
      onStored: (device, stored) => {
        entries.copies.heardOf(device, deps.session.nowMs());
        entries.copies.onLengths(device, stored);
        this.deliveries.onStored(device, stored);
      },
      onSuspect: (device, result) => {
        for (const { logKey } of result.contradicting) this.#forked.add(logKey);
        if (!this.#hasCaughtUp) changed();
        openPool.events.emit('refused', device, result);
      },
      onFailed: logOf(platform, 'sync').warning('A page of records was not handled.'),
      onStoreFailed: () => deps.notify('bad', joined(say('notStored'), FREE_SPACE)),
    });
  }

  #lengthOf(logKey: string): number {
    return this.#openPool.logs.log(logKey)?.length ?? 0;
  }

  #onlineDevices(user: string): readonly string[] {
    const devices = [...(this.#openPool.members.all().get(user)?.devices.keys() ?? [])];
    return devices.filter((device) => this.#isOnline(device));
  }

  #isOnline(device: string): boolean {
    const { deps, ref, deviceId } = this.#openPool;
    return deps.mesh.path(toHex(ref[1]), device).path !== 'offline' || device === deviceId;
  }

  /** Acts only if the device (hex) came online or went offline. Most changes of a path are just new round-trip times. */
  onPathChanged(device: string): void {
    const isOnline = this.#isOnline(device);
    if (isOnline === this.#online.has(device)) return;
    if (isOnline) this.#online.add(device);
    else this.#online.delete(device);
    this.deliveries.onPathsChanged();
  }

  /** Returns true if some device has reported that a member (hex id) has this record. */
  isDelivered(user: string, [logKey, seq]: Position): boolean {
    const recipient = this.#openPool.recipients.ofUser(user);
    return recipient !== undefined && seq < this.deliveries.lengthAt(recipient, logKey);
  }

  /** Returns true if this device has, since it started, fetched everything that at least one other device had. */
  get hasCaughtUp(): boolean {
    for (const [peer, entries] of this.#hasCaughtUp ? [] : this.#missing) {
      const missing = entries.filter(([device, incarnation, length]) => {
        const key = logKeyOf(device, incarnation);
        if (this.#forked.has(key)) return false;
        return (
          Math.min(length, this.#openPool.logs.endOf(key)?.count ?? length) > this.#lengthOf(key)
        );
      });
      this.#missing.set(peer, missing);
      this.#hasCaughtUp ||= missing.length === 0;
    }
    return this.#hasCaughtUp;
  }

  /**
   * [CHAT-7] Returns true if the pool began as a private chat, the file dates from then, and the peer joined later.
   * Such a peer may know the file's id, because releases up to 0.3.0 passed the ids on.
   */
  #mustWithholdFile({ user }: Peer, fileId: string): boolean {
    const { keeping, entries, history } = this.#openPool;
    if (keeping.chatClosedTo(user) === undefined) return false;
    const offers = entries.files.offersOf(fileId);
    // A file that is in no message may belong to a shared folder, which is not private. But its message may just not be
    // loaded yet, so the file is withheld until all records are loaded.
    if (offers.length === 0) return history.isReading || history.hasUnreadFiles;
    return offers.every((it) => keeping.isPrivate(it));
  }

  add(peer: Peer): PeerHandlers {
    const { sync, deliveries } = this;
    const { review, topics } = this.#openPool;
    const { exchange } = this.#openPool.deps.swarm;
    deliveries.addPeer(peer);
    sync.addPeer(peer);
    review.addPeer(peer);
    withholdFrom(peer, (fileId) => this.#mustWithholdFile(peer, fileId));
    exchange.addPeer(peer);
    topics.addPeer(peer);
    const ofPlugins = [...this.#openPool.plugins.values()].flatMap(
      (plugin) => plugin.onPeer?.(peer) ?? [],
    );
    return {
      onFrame: (frame, via) => {
        for (const plugin of ofPlugins) plugin.onFrame?.(frame, via);
        if (topics.onFrame(peer, frame) || review.onFrame(peer, frame)) return;
        if (frame.type === 'vector' && !this.#missing.has(peer)) {
          this.#missing.set(peer, frame.entries);
          this.met = new Set(this.met).add(peer.device);
          this.#openPool.deps.followUpRemovalsSoon();
          this.#openPool.changed();
        }
        if (frame.type === 'draft' && this.#openPool.ignored.isBlocked(peer.user)) return;
        if (frame.type === 'delivered') deliveries.onDelivered(peer, frame.logs);
        else if (!sync.onFrame(peer, frame)) exchange.onFrame(peer, frame, via);
      },
      onBulk: (frame) => {
        if (!ofPlugins.some((plugin) => plugin.onBulk?.(frame))) exchange.onBulk(peer, frame);
      },
      onBulkOpen: () => {
        exchange.onBulkReady(peer);
        for (const plugin of ofPlugins) plugin.onBulkOpen?.();
      },
      onBulkDrained: () => {
        exchange.onDrained(peer);
        for (const plugin of ofPlugins) plugin.onBulkDrained?.();
      },
      onExtraClosed: (connection) => {
        exchange.onExtraClosed(peer, connection);
        for (const plugin of ofPlugins) plugin.onExtraClosed?.(connection);
      },
      onControlDrained: () => {
        for (const plugin of ofPlugins) plugin.onControlDrained?.();
        sync.onDrained(peer);
      },
      onClosed: () => {
        for (const plugin of ofPlugins) plugin.onClosed?.();
        this.#hasCaughtUp = this.hasCaughtUp;
        this.#missing.delete(peer);
        if (!this.#openPool.deps.session.online) this.met = new Set();
        deliveries.removePeer(peer);
        sync.removePeer(peer);
        review.removePeer(peer);
        exchange.removePeer(peer);
        topics.removePeer(peer);
      },
    };
  }
}

/**
 * Returns true if `device` is `author` (both hex ids), possibly with renewed keys. Once the author's device is out of
 * use, the other devices of its user count instead.
 */
function speaksFor(
  { members, authors, deps }: PoolForPeers,
  device: string,
  author: string,
): boolean {
  const inUse = members.deviceInUse(author, deps.session.nowMs());
  return inUse === undefined ? authors.userOf(device) === authors.userOf(author) : inUse === device;
}

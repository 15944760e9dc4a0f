// Manages the whiteboard of one pool: its viewers, the boards open on this device, and the updates that this device
// adds.

import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import { type ActionResult, succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { notify } from '../../pool/live/notify.ts';
import type { LivePeer, Topic, TopicDeps } from '../../pool/live/topic.ts';
import type { PoolWithLogs, PoolWithMessages, PoolWithPeers } from '../../pool/open-pool.ts';
import { Activities } from './activities.ts';
import type { BoardEvents, board, OpenBoard } from './api.ts';
import { failed } from './api.ts';
import { BoardFeed } from './board-feed.ts';
import { BoardRecords } from './board-records.ts';
import {
  BOARD_BYTES_PER_DAY_MAX,
  BOARD_CHECK_MS,
  BOARD_NEIGHBOURS_MAX,
  OPEN_BOARDS_MAX,
} from './limits.ts';

const DAY_MS = 24 * 3600 * 1000;
const VIEWING = encodeCbor({ v: 1 });

export function start(): DevicePluginOf<
  typeof board,
  PoolWithMessages & PoolWithPeers & PoolWithLogs
> {
  return {
    pool: (openPool) => {
      const records = new BoardRecords(openPool);
      const topic = openPool.topics.add('board', (deps) => new Board(deps, records));
      return {
        readers: [records],
        view: () => (topic.userIds.length > 0 ? { boardUserIds: topic.userIds } : {}),
        actions: {
          openBoard: (events) => topic.open(events),
          changeBoard: (updates) =>
            topic.change(updates, (update) => openPool.writeSecond('board', { v: 1, update })),
        },
      };
    },
  };
}

class Board implements Topic {
  /** These people are viewing the board on other devices. The array keeps its identity until its content changes. */
  userIds: readonly string[] = [];
  readonly #deps: TopicDeps;
  readonly #source: BoardRecords;
  readonly #activities: Activities;
  readonly #feeds = new Set<BoardFeed>();
  #wantedPeers: readonly string[] = [];
  #written = { day: 0, bytes: 0 };
  #cancelCheck: (() => void) | undefined;

  constructor(deps: TopicDeps, source: BoardRecords) {
    this.#deps = deps;
    this.#source = source;
    this.#activities = new Activities(deps, () => this.#tellViewers());
  }

  open(events: BoardEvents): ActionResult<OpenBoard> {
    if (this.#feeds.size >= OPEN_BOARDS_MAX) [...this.#feeds][0]?.close('failed');
    const feed: BoardFeed = new BoardFeed(this.#source, events, () => {
      this.#feeds.delete(feed);
      this.#activities.show({});
      this.#update();
    });
    this.#feeds.add(feed);
    this.#update();
    this.#tellViewers();
    return succeeded({
      show: async (activity) => {
        if (!feed.isClosed) this.#activities.show(activity);
        return !feed.isClosed;
      },
      // After the board has closed, the ids may be stale: they are log positions, which may hold other records by then.
      retract: (ids) => this.#source.retract(feed.isClosed ? [] : ids),
      close: async () => feed.close(),
    });
  }

  async change(
    updates: readonly Bytes[],
    write: (update: Bytes) => Promise<unknown>,
  ): Promise<ActionResult> {
    const { mayWrite, self, serverMs } = this.#deps;
    if (!mayWrite(self)) return failed(this.#deps.whyUnwritable());
    const fits = (it: Bytes) => it.length > 0 && it.length <= BOARD_UPDATE_BYTES_MAX;
    if (!updates.every((it) => it instanceof Uint8Array && fits(it))) return failed('BOARD_UPDATE');
    const added = updates.reduce((sum, { length }) => sum + length, 0);
    if (added > BOARD_BYTES_PER_DAY_MAX) return failed('BOARD_UPDATE');
    const day = Math.floor(serverMs() / DAY_MS);
    const bytes = added + (day === this.#written.day ? this.#written.bytes : 0);
    if (bytes > BOARD_BYTES_PER_DAY_MAX) return failed('BOARD_DAILY_LIMIT');
    this.#written = { day, bytes };
    await Promise.all(updates.map(write));
    return succeeded();
  }

  onFrame(peer: LivePeer, body: Bytes): void {
    if (this.#feeds.size > 0) this.#activities.onFrame(peer, body);
  }

  onAnnounced(): void {
    this.#update();
  }

  onPeer(peer: LivePeer): void {
    this.#activities.onPeer(peer);
  }

  onPeerClosed(peer: LivePeer): void {
    this.#activities.forget(peer.device);
  }

  onMembersChanged(): void {
    this.#source.onMembersChanged();
    this.#update();
  }

  wanted(): readonly string[] {
    return this.#wantedPeers;
  }

  stop(): void {
    for (const feed of [...this.#feeds]) feed.close('outdated');
  }

  #update(): void {
    const { announced, isBlocked, device, self } = this.#deps;
    const isOpen = this.#feeds.size > 0;
    const viewers = [...announced().keys()].filter((it) => !isBlocked(it)).sort();
    this.#deps.announce(isOpen ? VIEWING : undefined);
    this.#activities.setViewers(isOpen ? viewers : []);
    if (!isOpen) this.#cancelCheck?.();

    const wanted = reuseIfEqual(this.#wantedPeers, isOpen ? neighboursOf(self, viewers) : []);
    if (wanted !== this.#wantedPeers) {
      this.#wantedPeers = wanted;
      this.#deps.onWantedChanged();
    }
    const users = viewers.flatMap((it) => device(it) ?? []).map(({ user }) => toHex(user[1]));
    const userIds = reuseIfEqual(this.userIds, [...new Set(users)]);
    if (userIds === this.userIds) return;
    this.userIds = userIds;
    this.#deps.changed();
  }

  #tellViewers(): void {
    this.#cancelCheck?.();
    if (this.#feeds.size === 0) return;
    this.#cancelCheck = this.#deps.clock.after(BOARD_CHECK_MS, () => this.#tellViewers());
    const viewers = this.#activities.others();
    for (const feed of this.#feeds) {
      notify(
        () => feed.events.onViewers(viewers),
        () => feed.close(),
      );
    }
  }
}

/**
 * [BOARD-4] Returns the nearest devices on both sides in the circle of sorted ids. The choice is symmetric: if one
 * device wants to connect to another, the reverse is also true.
 */
export function neighboursOf(self: string, sorted: readonly string[]): readonly string[] {
  const ring = [...sorted.filter((it) => it > self), ...sorted.filter((it) => it < self)];
  const half = BOARD_NEIGHBOURS_MAX / 2;
  return ring.filter((_, at) => at < half || at >= ring.length - half);
}

// The devices online in a pool, as last sent to the sockets that watch it here. All these sockets get the same changes at the same time,
// so each change is encoded once. A new socket gets this whole list, and then the same changes.

import {
  type Bytes,
  encodeCbor,
  ONLINE_DEVICES_PER_FRAME_MAX,
  type OnlineDevice,
  type Ref,
  type ServerFrame,
  toHex,
} from '@rockpool/protocol';
import type { HubSocket } from './hub-socket.ts';
import { LeveledFrames } from './leveled-frames.ts';

/** Longer lists are seldom equal, and are encoded once for all sockets. */
const COMPARED_DEVICES_MAX = 8;

export class OnlineList {
  readonly #pool: Ref;
  /** By device id (hex). The device that has been online longest comes first. */
  readonly #devices = new Map<string, OnlineDevice>();
  #all: LeveledFrames | undefined;

  constructor(pool: Ref) {
    this.#pool = pool;
  }

  /** [HUB-17] In most pools of a person, only their own devices are online. */
  static pushAll(lists: readonly OnlineList[], socket: HubSocket): void {
    const groups = Map.groupBy(lists, (list) =>
      socket.level < 3 || list.size > COMPARED_DEVICES_MAX
        ? list
        : [...list.#devices]
            .map(([id, { user }]) => id + toHex(user[1]))
            .sort()
            .join(),
    );
    for (const [first, ...others] of groups.values()) {
      if (first === undefined) continue;
      const also = others.map((list) => list.#pool);
      if (also.length === 0) first.all().push(socket);
      else socket.push(encodeCbor({ ...first.#pages()[0], also }));
    }
  }

  get size(): number {
    return this.#devices.size;
  }

  /** The whole list, for a socket that starts to watch. */
  all(): LeveledFrames {
    this.#all ??= new LeveledFrames(
      () => [this.#presence()],
      () => this.#pages(),
    );
    return this.#all;
  }

  /** Replaces the list. Returns the frames to send to the sockets; undefined if nothing changed. */
  update(present: readonly OnlineDevice[]): LeveledFrames | undefined {
    const gone = new Map(this.#devices);
    const up: OnlineDevice[] = [];
    let hasMoved = false;
    for (const device of present) {
      const id = toHex(device.device);
      const before = this.#devices.get(id);
      if (before === undefined) up.push(device);
      else hasMoved ||= before.node !== device.node;
      this.#devices.set(id, device);
      gone.delete(id);
    }
    for (const id of gone.keys()) this.#devices.delete(id);
    if (up.length === 0 && gone.size === 0 && !hasMoved) return undefined;
    this.#all = undefined;
    const down = [...gone.values()].map(({ device }) => device);
    return new LeveledFrames(
      () => [this.#presence()],
      () => this.#changes(up, down),
    );
  }

  /**
   * The list as one frame. Clients of level 1 accept at most FRAME_BYTES_MAX, so the list is cut in a larger pool. One device of each member
   * comes first, so that as many members as possible are shown as online.
   */
  #presence(): ServerFrame {
    const users = new Set<string>();
    const first: OnlineDevice[] = [];
    const others: OnlineDevice[] = [];
    for (const device of this.#devices.values()) {
      const user = toHex(device.user[1]);
      (users.has(user) ? others : first).push(device);
      users.add(user);
    }
    const devices = [...first, ...others].slice(0, ONLINE_DEVICES_PER_FRAME_MAX);
    return { type: 'presence', pool: this.#pool, devices };
  }

  #pages(): readonly ServerFrame[] {
    const pages = splitIntoFrames([...this.#devices.values()]);
    if (pages.length === 0) pages.push([]);
    return pages.map((page, i) => ({
      type: 'online',
      pool: this.#pool,
      devices: page.map(entryOf),
      more: i < pages.length - 1 ? 1 : 0,
    }));
  }

  #changes(up: readonly OnlineDevice[], down: readonly Bytes[]): readonly ServerFrame[] {
    const frame = { type: 'onlineChanged', pool: this.#pool, up: [], down: [] } as const;
    return [
      ...splitIntoFrames(down).map((part) => ({ ...frame, down: part })),
      ...splitIntoFrames(up).map((part) => ({ ...frame, up: part.map(entryOf) })),
    ];
  }
}

function entryOf({ user, device }: OnlineDevice): readonly [Ref, Bytes] {
  return [user, device];
}

function splitIntoFrames<T>(items: readonly T[]): T[][] {
  const frames: T[][] = [];
  for (let from = 0; from < items.length; from += ONLINE_DEVICES_PER_FRAME_MAX) {
    frames.push(items.slice(from, from + ONLINE_DEVICES_PER_FRAME_MAX));
  }
  return frames;
}

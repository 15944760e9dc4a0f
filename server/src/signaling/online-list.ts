// Tracks the devices online in a pool, as last sent to the local sockets that watch the pool. All these sockets get the
// same changes at the same time, so each change is encoded once. A new socket gets the whole list, and then the same
// changes.

import {
  type Bytes,
  encodeCbor,
  ONLINE_DEVICES_PER_FRAME_MAX,
  type Ref,
  type ServerFrame,
  toHex,
} from '@rockpool/protocol';
import type { HubSocket } from './hub-socket.ts';

/**
 * Pools with the same devices online share one frame, but only for lists up to this length. Longer lists are seldom
 * equal, and their own frames are cached for all sockets.
 */
const COMPARED_DEVICES_MAX = 8;

export interface OnlineDevice {
  readonly user: Ref;
  readonly device: Bytes;
}

export class OnlineList {
  readonly #pool: Ref;
  /** The map's keys are device ids in hex. The device that has been online longest comes first. */
  readonly #devices = new Map<string, OnlineDevice>();
  #all: readonly Bytes[] | undefined;
  /** Counts how often the list has changed. */
  changes = 0;

  constructor(pool: Ref) {
    this.#pool = pool;
  }

  /**
   * [HUB-17] Sends equal lists of several pools in one frame, because in most of a person's pools only that person's
   * devices are online.
   */
  static pushAll(lists: readonly OnlineList[], socket: HubSocket): void {
    const groups = Map.groupBy(lists, (list) =>
      list.size > COMPARED_DEVICES_MAX
        ? list
        : [...list.#devices]
            .map(([id, { user }]) => id + toHex(user[1]))
            .sort()
            .join(),
    );
    for (const [first, ...others] of groups.values()) {
      if (first === undefined) continue;
      const also = others.map((list) => list.#pool);
      if (also.length === 0) for (const frame of first.#encoded()) socket.push(frame);
      else socket.push(encodeCbor({ ...first.#pages()[0], also }));
    }
  }

  get size(): number {
    return this.#devices.size;
  }

  /** Replaces the list. Returns the frames to send to the sockets, or undefined if nothing has changed. */
  update(present: readonly OnlineDevice[]): readonly Bytes[] | undefined {
    const gone = new Map(this.#devices);
    const up: OnlineDevice[] = [];
    for (const device of present) {
      const id = toHex(device.device);
      if (!this.#devices.has(id)) up.push(device);
      this.#devices.set(id, device);
      gone.delete(id);
    }
    for (const id of gone.keys()) this.#devices.delete(id);
    if (up.length === 0 && gone.size === 0) return undefined;
    this.#all = undefined;
    this.changes += 1;
    const down = [...gone.values()].map(({ device }) => device);
    return this.#differences(up, down).map(encodeCbor);
  }

  #encoded(): readonly Bytes[] {
    this.#all ??= this.#pages().map(encodeCbor);
    return this.#all;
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

  #differences(up: readonly OnlineDevice[], down: readonly Bytes[]): readonly ServerFrame[] {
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

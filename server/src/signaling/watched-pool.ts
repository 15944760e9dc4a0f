// Tracks a pool that sockets of this node watch, and its members according to this node's applied state. The first
// change of presence is sent to the sockets at once, and later ones are batched for a time that grows with the pool.
// Otherwise each of the many clients that reconnect after a node's restart would cause a frame to all others.

import { type Ref, toHex } from '@rockpool/protocol';
import { type BucketLimit, TokenBucket } from '../limits/token-bucket.ts';
import type { HubSocket } from './hub-socket.ts';
import { OnlineList } from './online-list.ts';

/** The gap between two presence pushes of a large pool is at most this long. */
const PUSH_GAP_MAX_MS = 1000;
const PUSH_GAP_MS_PER_DEVICE = 2;
/** Limits the searches for devices that are not online: each search reads the chains of all members. */
const LOOKUP_LIMIT: BucketLimit = { burst: 20, perSecond: 1 };
/** The members are read again if they changed during the read, at most this many times. */
const LOAD_TRIES_MAX = 10;

export type Members = ReadonlySet<string>;

export class WatchedPool {
  readonly ref: Ref;
  /** The pool id is in hex. */
  readonly id: string;
  readonly online: OnlineList;
  /** The set has the members' user ids in hex. It is undefined until the members are read, or if there is no such pool. */
  members: Members | undefined;
  /** Counts the requests that are waiting for this pool's members. */
  pendingReads = 0;
  readonly #byDevice = new Map<string, HubSocket[]>();
  #version = 0;
  #push: NodeJS.Timeout | undefined;
  #pushedAtMs = Number.NEGATIVE_INFINITY;
  readonly #lookups = new TokenBucket(LOOKUP_LIMIT);

  constructor(ref: Ref) {
    this.ref = ref;
    this.id = toHex(ref[1]);
    this.online = new OnlineList(ref);
  }

  /** Reads the members, and reads them again if the pool changed meanwhile. */
  async load(read: (pool: Ref) => Promise<Members | undefined>): Promise<void> {
    for (let tries = 0; tries < LOAD_TRIES_MAX; tries += 1) {
      const version = this.#version;
      this.members = await read(this.ref);
      if (version === this.#version) return;
    }
  }

  changed(): void {
    this.#version += 1;
  }

  hasMember(user: Ref): boolean {
    return this.hasMemberId(toHex(user[1]));
  }

  /** [HUB-16] A user's own pool has the user's id and no chain. */
  hasMemberId(user: string): boolean {
    return user === this.id || this.members?.has(user) === true;
  }

  add(socket: HubSocket): void {
    const id = toHex(socket.device);
    this.#byDevice.set(id, (this.#byDevice.get(id) ?? []).concat(socket));
  }

  /** Returns true if the socket was the device's last one in this pool at this node. */
  remove(socket: HubSocket): boolean {
    const id = toHex(socket.device);
    const rest = (this.#byDevice.get(id) ?? []).filter((other) => other !== socket);
    if (rest.length > 0) this.#byDevice.set(id, rest);
    else this.#byDevice.delete(id);
    return rest.length === 0;
  }

  /** Returns the device's newest socket, because an older connection may already be dead. */
  socketOf(deviceHex: string): HubSocket | undefined {
    return this.#byDevice.get(deviceHex)?.at(-1);
  }

  sockets(): readonly HubSocket[] {
    return [...this.#byDevice.values()].flat();
  }

  mayLookUp(nowMs: number): boolean {
    return this.#lookups.consume(nowMs);
  }

  get empty(): boolean {
    return this.#byDevice.size === 0;
  }

  /** Runs `push` after the current event-loop turn, or when the gap after the last push is over. */
  schedule(nowMs: number, push: () => void): void {
    if (this.#push !== undefined) return;
    const gapMs = Math.min(PUSH_GAP_MAX_MS, this.online.size * PUSH_GAP_MS_PER_DEVICE);
    // The clock may have been set back since the last push.
    const waitMs = Math.max(0, Math.min(gapMs, this.#pushedAtMs + gapMs - nowMs));
    this.#push = setTimeout(() => {
      this.#pushedAtMs = nowMs + waitMs;
      push();
    }, waitMs);
  }

  /** Clears the pending push, so that any later change schedules another one. */
  pushBegins(): void {
    this.#push = undefined;
  }

  close(): void {
    clearTimeout(this.#push);
    this.#push = undefined;
  }
}

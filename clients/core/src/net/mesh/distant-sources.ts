// [MESH-8] Finds sources for a requested file that no neighbour has, which can happen in a large pool. The device sends
// a `locate` query through the pool, first over a few hops and then to all devices. Devices that have the file connect
// to the asking device. All ids are in hex.

import { type Bytes, type ChannelFrame, fromHex, SIGNAL_HOPS_MAX, toHex } from '@rockpool/protocol';
import { LOCATE_RELAYS_MAX, LOCATED_FILES_MAX } from '@rockpool/protocol/limits';
import type { Platform } from '../../base/ports.ts';
import {
  ASKER_KEPT_MS,
  ASKERS_MAX,
  LOCATE_CHECK_MS,
  LOCATE_PAUSE_MAX_MS,
  LOCATES_PER_MINUTE_MAX,
  RELAY_BUFFER_HIGH_BYTES,
} from '../limits.ts';
import { MinuteLimit } from './minute-limit.ts';
import type { Peer } from './peer.ts';
import { RecentIds } from './recent-ids.ts';

type Locate = Extract<ChannelFrame, { type: 'locate' }>;

export interface DistantSourcesDeps {
  readonly platform: Pick<Platform, 'clock' | 'random'>;
  readonly self: Bytes;
  peers(): readonly Peer[];
  mayRelay(peer: Peer): boolean;
  /** Returns the root hashes of requested files that no connected device is sending. */
  stalled(): readonly Bytes[];
  serves(root: Bytes): boolean;
  /** Called when the result of `wanted` has changed. */
  onChanged(): void;
}

/**
 * The hop limits of the first queries. The limits are low because, if many devices have the file, only the near devices
 * should connect.
 */
const FIRST_HOP_LIMITS = [2, 3];

export class DistantSources {
  readonly #deps: DistantSourcesDeps;
  readonly #seen = new RecentIds();
  readonly #limit: MinuteLimit;
  /** The devices that have asked for a file which this device serves, by device id. */
  readonly #askers = new Map<string, { readonly relays: readonly string[]; cancel(): void }>();
  /** For each file's root hash, the map has the number of queries so far and the number of checks until the next query. */
  #queriesByFile = new Map<string, { questions: number; pause: number }>();
  #cancelCheck: (() => void) | undefined;

  constructor(deps: DistantSourcesDeps) {
    this.#deps = deps;
    this.#limit = new MinuteLimit(deps.platform.clock, LOCATES_PER_MINUTE_MAX);
  }

  /** Returns the devices to connect to: those that asked for a file served here, and the relays that they named. */
  wanted(): readonly string[] {
    return [...this.#askers].flatMap(([device, { relays }]) => [device, ...relays]);
  }

  /** Starts or stops the periodic queries. A device has to ask for sources only in a large pool. */
  setAsking(isAsking: boolean): void {
    if (isAsking) {
      this.#cancelCheck ??= this.#deps.platform.clock.after(LOCATE_CHECK_MS, () => this.#check());
    } else {
      this.#cancelCheck?.();
      this.#cancelCheck = undefined;
    }
  }

  stop(): void {
    this.setAsking(false);
    for (const { cancel } of this.#askers.values()) cancel();
  }

  onLocate(from: Peer, frame: Locate): void {
    if (this.#seen.has(frame.id) || !this.#limit.allows(from.device)) return;
    this.#seen.add(frame.id);
    const lacking = frame.roots.filter((root) => !this.#deps.serves(root));
    const isAnswered = lacking.length < frame.roots.length && this.#addAsker(frame);
    const roots = isAnswered ? lacking : frame.roots;
    if (roots.length > 0 && frame.hops > 1)
      this.#send({ ...frame, roots, hops: frame.hops - 1 }, from);
  }

  /** Records the device that sent the query. Returns false if too many devices are asking already. */
  #addAsker({ from, relays }: Locate): boolean {
    const device = toHex(from);
    if (!this.#askers.has(device) && this.#askers.size >= ASKERS_MAX) return false;
    this.#askers.get(device)?.cancel();
    const cancel = this.#deps.platform.clock.after(ASKER_KEPT_MS, () => {
      this.#askers.delete(device);
      this.#deps.onChanged();
    });
    this.#askers.set(device, { relays: relays.map(toHex), cancel });
    this.#deps.onChanged();
    return true;
  }

  #check(): void {
    this.#cancelCheck = undefined;
    this.setAsking(true);
    const stalled = this.#deps.stalled().map((root) => {
      return { root, state: this.#queriesByFile.get(toHex(root)) ?? { questions: 0, pause: 0 } };
    });
    this.#queriesByFile = new Map(stalled.map(({ root, state }) => [toHex(root), state]));
    // When the query for one file is due, it names the other stalled files too, so that more files do not cause more
    // queries.
    const isDue = stalled.filter(({ state }) => state.pause-- === 0).length > 0;
    const asked = stalled
      .toSorted((a, b) => a.state.questions - b.state.questions)
      .slice(0, LOCATED_FILES_MAX);
    const round = asked[0]?.state.questions;
    if (!isDue || round === undefined) return;
    for (const { state } of asked) state.questions++;
    const pause = Math.min(2 ** round, LOCATE_PAUSE_MAX_MS / LOCATE_CHECK_MS);
    for (const { state } of stalled) state.pause = pause;
    this.#ask(
      asked.map(({ root }) => root),
      round,
    );
  }

  /**
   * Sends a query. Most devices can connect directly, so the first query names no relays. Each later query names
   * different relays.
   */
  #ask(roots: readonly Bytes[], round: number): void {
    const { platform, self, peers, mayRelay } = this.#deps;
    const all = peers().filter(mayRelay);
    const first = (round * LOCATE_RELAYS_MAX) % all.length;
    const named = round === 0 ? [] : [...all.slice(first), ...all.slice(0, first)];
    const relays = named.slice(0, LOCATE_RELAYS_MAX).flatMap(({ device }) => fromHex(device) ?? []);
    const id = platform.random.bytes(16);
    this.#seen.add(id);
    const hops = FIRST_HOP_LIMITS[round] ?? SIGNAL_HOPS_MAX;
    this.#send({ type: 'locate', id, from: self, roots, relays, hops });
  }

  #send(frame: Locate, except?: Peer): void {
    for (const peer of this.#deps.peers()) {
      if (peer !== except && peer.controlBufferedBytes <= RELAY_BUFFER_HIGH_BYTES) peer.send(frame);
    }
  }
}

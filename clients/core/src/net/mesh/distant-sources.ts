// [MESH-8] In a large pool, it can happen that no neighbour has a file that a person has asked for. The device then sends a
// question through the pool, first a few hops and then to all. Devices that have the file connect to it. All ids are hex.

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
  /** The roots of requested files that no connected device sends. */
  stalled(): readonly Bytes[];
  serves(root: Bytes): boolean;
  /** `wanted` has changed. */
  onChanged(): void;
}

/** The hops of the first questions. If many devices have the file, only the near ones should connect. */
const FIRST_HOPS = [2, 3];

export class DistantSources {
  readonly #deps: DistantSourcesDeps;
  readonly #seen = new RecentIds();
  readonly #limit: MinuteLimit;
  /** The devices that have asked for a file which is here. */
  readonly #askers = new Map<string, { readonly relays: readonly string[]; cancel(): void }>();
  /** By root: the number of questions so far, and the checks until the next one. */
  #asked = new Map<string, { questions: number; pause: number }>();
  #cancelCheck: (() => void) | undefined;

  constructor(deps: DistantSourcesDeps) {
    this.#deps = deps;
    this.#limit = new MinuteLimit(deps.platform.clock, LOCATES_PER_MINUTE_MAX);
  }

  /** The devices to connect to, and the relays through which they can be reached. */
  wanted(): readonly string[] {
    return [...this.#askers].flatMap(([device, { relays }]) => [device, ...relays]);
  }

  /** Only in a large pool does a device have to ask for sources. */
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

  /** False if too many devices are asking already. */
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
      return { root, state: this.#asked.get(toHex(root)) ?? { questions: 0, pause: 0 } };
    });
    this.#asked = new Map(stalled.map(({ root, state }) => [toHex(root), state]));
    // When one file is due, the question names the other stalled files too, so that more files do not cause more questions.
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

  /** Most devices connect directly, so the first question names no relays. Each later question names different ones. */
  #ask(roots: readonly Bytes[], round: number): void {
    const { platform, self, peers, mayRelay } = this.#deps;
    const all = peers().filter(mayRelay);
    const first = (round * LOCATE_RELAYS_MAX) % all.length;
    const named = round === 0 ? [] : [...all.slice(first), ...all.slice(0, first)];
    const relays = named.slice(0, LOCATE_RELAYS_MAX).flatMap(({ device }) => fromHex(device) ?? []);
    const id = platform.random.bytes(16);
    this.#seen.add(id);
    const hops = FIRST_HOPS[round] ?? SIGNAL_HOPS_MAX;
    this.#send({ type: 'locate', id, from: self, roots, relays, hops });
  }

  #send(frame: Locate, except?: Peer): void {
    for (const peer of this.#deps.peers()) {
      if (peer !== except && peer.controlBufferedBytes <= RELAY_BUFFER_HIGH_BYTES) peer.send(frame);
    }
  }
}

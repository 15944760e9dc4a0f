// [FILE-21] Decides which devices keep a file. All devices sort the candidates in the same order, and each device
// relies only on the copies of devices before it. The first copy therefore survives whichever device frees space, at
// whatever moment, and without any two devices having to meet.

import { COPIES_KEPT, COPIES_KEPT_IN_SMALL_POOL, SMALL_POOL_DEVICES_MAX } from '../limits.ts';

/**
 * Describes one offer of a file. Devices are named by the first id (in hex) that they had, so that new keys do not
 * change the order.
 */
export interface KeptOffer {
  /** The file id begins with the root in hex. */
  readonly fileId: string;
  readonly author: string;
  readonly self: string;
  /** The candidates are the pool's devices that follow these rules for keeping files. */
  readonly candidates: ReadonlySet<string>;
}

/**
 * A standing says how much the copy on this device is needed, from most to least:
 * - `only`: no other copy is known
 * - `first`: other copies exist, but their devices may delete them without asking
 * - `keeper`: some devices before this device keep the file, but too few
 * - `spare`: enough devices before this device keep the file
 */
const STANDINGS = ['only', 'first', 'keeper', 'spare'] as const;
export type Standing = (typeof STANDINGS)[number];

/** `holders` lists the other devices that may have the file and have confirmed a copy. */
export function standingOf(offer: KeptOffer, holders: readonly string[]): Standing {
  if (holders.length === 0) return 'only';
  const before = [...new Set(holders)].filter((device) => isBefore(offer, device)).length;
  if (before === 0) return 'first';
  return before < copiesKept(offer) ? 'keeper' : 'spare';
}

/** Combines the standings of a file with several offers. A file without any offer is `spare`, because nobody relies on it. */
export function mostNeeded(standings: readonly Standing[]): Standing {
  // If any offer knows another copy, this copy is not the only one, but the pool that lacks another copy still relies
  // on it.
  if (standings.includes('only')) return standings.every((it) => it === 'only') ? 'only' : 'first';
  return STANDINGS.find((it) => standings.includes(it)) ?? 'spare';
}

export function isLastCopy(standing: Standing): boolean {
  return standing === 'only' || standing === 'first';
}

/** Returns whether this device would keep the file if every candidate that may have the file did have it. */
export function isKeeper(offer: KeptOffer, mayHave: (device: string) => boolean): boolean {
  let before = 0;
  for (const device of offer.candidates) {
    if (isBefore(offer, device) && mayHave(device) && ++before >= copiesKept(offer)) return false;
  }
  return true;
}

function copiesKept({ candidates }: KeptOffer): number {
  return candidates.size > SMALL_POOL_DEVICES_MAX ? COPIES_KEPT : COPIES_KEPT_IN_SMALL_POOL;
}

/**
 * Returns whether this device may rely on `device`. Nobody relies on a device that is not a candidate, so such a device
 * comes last.
 */
function isBefore(offer: KeptOffer, device: string): boolean {
  const { self, candidates } = offer;
  if (!candidates.has(device) || !candidates.has(self)) return candidates.has(device);
  const [place, own] = [placeOf(offer, device), placeOf(offer, self)];
  return place < own || (place === own && device < self);
}

/** Orders the devices by rendezvous hashing. Both ids are hashes already, so MurmurHash3's finaliser mixes them well enough. */
function placeOf({ fileId, author }: KeptOffer, device: string): number {
  if (device === author) return -1;
  let mixed = Number.parseInt(fileId.slice(0, 8), 16) ^ Number.parseInt(device.slice(0, 8), 16);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

// [FILE-21] Which devices keep a file. All devices put them in the same order, and each relies only on copies before its own. So
// the first copy stays whoever makes room, at whatever moment, and without any two devices having to meet.

import { COPIES_KEPT, COPIES_KEPT_IN_SMALL_POOL, SMALL_POOL_DEVICES_MAX } from '../limits.ts';

/** One offer of a file. Devices are named by the first id (hex) that they had, so that new keys do not change the order. */
export interface KeptOffer {
  /** It begins with the root in hex. */
  readonly fileId: string;
  readonly author: string;
  readonly self: string;
  /** The devices of the pool that follow these rules. */
  readonly candidates: ReadonlySet<string>;
}

/**
 * What the copy on this device is, from the most needed to the least:
 * - `only`: no other copy is known
 * - `first`: there are others, but their devices may delete them without a question
 * - `keeper`: a device before this one keeps the file, but too few do
 * - `spare`: enough do
 */
const STANDINGS = ['only', 'first', 'keeper', 'spare'] as const;
export type Standing = (typeof STANDINGS)[number];

/** `holders`: the other devices that may have the file, and have confirmed a copy. */
export function standingOf(offer: KeptOffer, holders: readonly string[]): Standing {
  if (holders.length === 0) return 'only';
  const before = [...new Set(holders)].filter((device) => isBefore(offer, device)).length;
  if (before === 0) return 'first';
  return before < copiesKept(offer) ? 'keeper' : 'spare';
}

/** Of a file with several offers. Without any, nobody relies on it. */
export function mostNeeded(standings: readonly Standing[]): Standing {
  // One other copy is enough for a file not to exist only here, but the pool that lacks it still relies on this one.
  if (standings.includes('only')) return standings.every((it) => it === 'only') ? 'only' : 'first';
  return STANDINGS.find((it) => standings.includes(it)) ?? 'spare';
}

export function isLastCopy(standing: Standing): boolean {
  return standing === 'only' || standing === 'first';
}

/** Whether this device would keep the file if all candidates had it that may have it. */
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

/** Whether this device may rely on the other. Nobody relies on a device that is no candidate, so it comes last. */
function isBefore(offer: KeptOffer, device: string): boolean {
  const { self, candidates } = offer;
  if (!candidates.has(device) || !candidates.has(self)) return candidates.has(device);
  const [place, own] = [placeOf(offer, device), placeOf(offer, self)];
  return place < own || (place === own && device < self);
}

/** Rendezvous hashing. Both ids are hashes already, so MurmurHash3's finalizer mixes them well enough. */
function placeOf({ fileId, author }: KeptOffer, device: string): number {
  if (device === author) return -1;
  let mixed = Number.parseInt(fileId.slice(0, 8), 16) ^ Number.parseInt(device.slice(0, 8), 16);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

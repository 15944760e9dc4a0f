// [FILE-21] Decides which of a pool's devices must keep a copy of a file. Every device computes the same ranking of the
// devices, and deletes its copy only if devices ranked before it have one. So the highest-ranked copy always survives,
// whenever devices free space, and they need no coordination.

import { COPIES_KEPT, COPIES_KEPT_IN_SMALL_POOL, SMALL_POOL_DEVICES_MAX } from '../limits.ts';

/**
 * Describes one offer of a file. Each device is identified by its original id (in hex), so that renewing its keys does
 * not change its rank.
 */
export interface KeptOffer {
  /** The file id begins with the root in hex. */
  readonly fileId: string;
  readonly author: string;
  readonly self: string;
  /** The pool's devices that take part in the ranking. Only their copies can be relied on. */
  readonly candidates: ReadonlySet<string>;
}

/**
 * Says how much the pool needs this device's copy, from most to least:
 * - `only`: no other copy is known
 * - `first`: other copies exist, but only on lower-ranked devices, which may delete them at any time
 * - `keeper`: higher-ranked devices have copies, but too few
 * - `spare`: enough higher-ranked devices have copies
 */
const COPY_NEEDS = ['only', 'first', 'keeper', 'spare'] as const;
export type Standing = (typeof COPY_NEEDS)[number];

/** `holders` lists the other devices that are allowed to have the file and have confirmed a copy. */
export function standingOf(offer: KeptOffer, holders: readonly string[]): Standing {
  if (holders.length === 0) return 'only';
  const before = [...new Set(holders)].filter((device) => ranksBeforeSelf(offer, device)).length;
  if (before === 0) return 'first';
  return before < requiredCopyCount(offer) ? 'keeper' : 'spare';
}

/** Returns the greatest need among a file's offers. A file without offers is `spare`, because nobody relies on it. */
export function mostNeeded(standings: readonly Standing[]): Standing {
  // If one pool has no other copy but a second pool has, the result is 'first': this copy is not the only one, yet the
  // first pool depends on it.
  if (standings.includes('only')) return standings.every((it) => it === 'only') ? 'only' : 'first';
  return COPY_NEEDS.find((it) => standings.includes(it)) ?? 'spare';
}

export function isLastCopy(standing: Standing): boolean {
  return standing === 'only' || standing === 'first';
}

/** Returns whether this device ranks high enough to keep the file even if all permitted candidates had a copy. */
export function isKeeper(offer: KeptOffer, mayHave: (device: string) => boolean): boolean {
  let before = 0;
  for (const device of offer.candidates) {
    if (ranksBeforeSelf(offer, device) && mayHave(device) && ++before >= requiredCopyCount(offer))
      return false;
  }
  return true;
}

function requiredCopyCount({ candidates }: KeptOffer): number {
  return candidates.size > SMALL_POOL_DEVICES_MAX ? COPIES_KEPT : COPIES_KEPT_IN_SMALL_POOL;
}

/**
 * Returns whether `device` ranks before this device, so that this device may rely on its copy. Devices that are not
 * candidates rank last.
 */
function ranksBeforeSelf(offer: KeptOffer, device: string): boolean {
  const { self, candidates } = offer;
  if (!candidates.has(device) || !candidates.has(self)) return candidates.has(device);
  const [place, own] = [deviceRankOf(offer, device), deviceRankOf(offer, self)];
  return place < own || (place === own && device < self);
}

/** Orders the devices by rendezvous hashing. Both ids are hashes already, so MurmurHash3's finaliser mixes them well enough. */
function deviceRankOf({ fileId, author }: KeptOffer, device: string): number {
  if (device === author) return -1;
  let mixed = Number.parseInt(fileId.slice(0, 8), 16) ^ Number.parseInt(device.slice(0, 8), 16);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

// [CAST-2] Chooses a listener's parent in a broadcast's tree from the offers of other devices. A new parent must have
// newer packets than the listener, or be no deeper in the tree. No descendant qualifies, so loops cannot form.

import type { Frame } from './children.ts';
import { BEHIND_MS, LOSS_PERCENT_MAX, THINNED_PERCENT_MAX } from './limits.ts';

export interface ParentOffer extends Omit<Frame<'offer'>, 'type' | 'id'> {
  readonly roundTripMs: number;
  /** A relayed connection runs through a member or a TURN server, and so uses that relay's bandwidth too. */
  readonly isRelayed: boolean;
  /** The penalty grows with the device's recent strikes, which it gets for failing as a parent. */
  readonly penalty: number;
}

/** Describes the listener's own state: its newest packet, its depth in the tree, and its loss. */
export interface Standing extends Pick<ParentOffer, 'seq' | 'time' | 'depth' | 'loss'> {
  /** The listener has no parent, or its parent has stopped sending. */
  readonly isCutOff: boolean;
  /** The listener misses this percentage of the video. It is 0 if trying another parent is pointless for now. */
  readonly thinned: number;
  /** The listener misses much more video than its parent does, so its own connection may be too slow. */
  readonly isWeak: boolean;
}

export type Reason = 'cutOff' | 'behind' | 'loss' | 'thinned' | 'nearer';

/** The costs below are expressed in milliseconds of round-trip time. */
const HOP_COST = 100;
const SLOT_GAIN = 30;
const RELAYED_COST = 300;
const LOSS_COST = 20;
const DISPLACEMENT_COST = 1_000;
const STRIKE_COST = 2_000;

export function chooseParent<T extends ParentOffer>(
  own: Standing,
  offers: readonly T[],
): { readonly offer: T; readonly reason: Reason } | undefined {
  const newestTime = Math.max(...offers.map(({ time }) => time));
  // The cost of lagging is capped below that of one strike, so that a device cannot offset a strike by lying about the
  // time of its newest packet.
  const costOf = (offer: ParentOffer) =>
    cost(offer) + Math.min(newestTime - offer.time, STRIKE_COST - 1);
  for (const offer of offers.toSorted((a, b) => costOf(a) - costOf(b))) {
    const reason = reasonToTake(own, offer);
    if (reason !== undefined) return { offer, reason };
  }
  return undefined;
}

/**
 * Returns true if the old parent is not to blame for the move, and so gets no strike: the listener only moves nearer to
 * the source, a slow connection explains the problem, or the parent's own offer (`said`) admits the loss or lag.
 */
export function isExcused(reason: Reason, own: Standing, said: ParentOffer | undefined): boolean {
  if (reason === 'nearer' || reason === 'thinned') return true;
  if (said === undefined) return false;
  return reason === 'loss' ? said.loss > own.loss / 2 : said.time - own.time < BEHIND_MS / 2;
}

function reasonToTake(own: Standing, offer: ParentOffer): Reason | undefined {
  if (offer.place === 'none') return undefined;
  if (own.isCutOff) return offer.seq > own.seq ? 'cutOff' : undefined;
  if (offer.penalty > 0 || own.time - offer.time > BEHIND_MS / 2) return undefined;
  const hasMore = own.thinned > THINNED_PERCENT_MAX && offer.loss < own.thinned / 2;
  // A listener with a good connection may displace another child, so that slow devices end up as leaves of the tree.
  const mayTake = offer.place === 'free' || !own.isWeak;
  if (hasMore && mayTake && offer.depth <= own.depth) return 'thinned';
  if (offer.place !== 'free') return undefined;
  if (offer.time - own.time > BEHIND_MS) return 'behind';
  const losesLess = own.loss > LOSS_PERCENT_MAX && offer.loss < own.loss / 2;
  if (losesLess && offer.depth <= own.depth) return 'loss';
  const isSound = offer.loss <= LOSS_PERCENT_MAX && !offer.isRelayed;
  return isSound && offer.depth + 1 < own.depth ? 'nearer' : undefined;
}

function cost({ place, depth, slots, loss, roundTripMs, isRelayed, penalty }: ParentOffer): number {
  return (
    roundTripMs +
    depth * HOP_COST -
    slots * SLOT_GAIN +
    loss * LOSS_COST +
    (isRelayed ? RELAYED_COST : 0) +
    (place === 'instead' ? DISPLACEMENT_COST : 0) +
    penalty * STRIKE_COST
  );
}

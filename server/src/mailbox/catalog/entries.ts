// Defines what the mailbox keeps in memory about its items. The items' bytes are only on disk. Ids and names are in
// hex.

import type { MailboxItem, Range } from '@rockpool/protocol/mailbox';

export type Kind = MailboxItem['kind'];

export interface StreamName {
  readonly account: string;
  readonly kind: Kind;
  readonly name: string;
}

export interface ItemFacts {
  /** The id is random and below ID_END. */
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
  readonly expiryMs: number;
  /** An item that was stored later has a higher `order`, even if another mailbox has become active in between. */
  readonly order: number;
}

/** Describes an item together with the full name of its stream, as the item arrives and as it is stored. */
export interface ItemRow extends StreamName, ItemFacts {
  readonly pool: string;
  readonly reader: string | undefined;
  /**
   * Is true if a mailbox of version 0.5.0 or earlier stored the item. Those versions keep no record of deletions, and
   * their `order` values may decrease.
   */
  readonly isUnordered?: boolean;
}

export interface Item extends ItemFacts {
  readonly stream: Stream;
}

export interface Stream extends StreamName {
  readonly namespace: Namespace;
  readonly reader: string | undefined;
  /** The items are sorted by `from`, and then by `to`. */
  items: Item[];
  /** The version is the sum of the items' random ids, so it changes whenever the items change, and survives a restart. */
  version: number;
  /** This field is the namespace's `changes` counter after the stream's last change. */
  changedAt: number;
  /** The ranges are computed on demand and cached. */
  ranges: readonly Range[] | undefined;
}

export interface Switch {
  readonly on: 0 | 1;
  readonly setting: Uint8Array;
}

export interface Namespace extends Scope {
  readonly pool: string;
  /** The incarnation is chosen at random when the namespace is created or loaded, so that no earlier cursor matches. */
  readonly incarnation: number;
  readonly streams: Map<string, Stream>;
  switch: Switch | undefined;
  changes: number;
  /** This field is the `changes` counter after the last removal of a stream. */
  goneAt: number;
  /** No item expires before this time. */
  nextExpiryMs: number;
}

export type Measure = 'bytes' | 'items' | 'streams';
export type Amounts = Record<Measure, number>;

export interface AccountUsage extends Amounts {
  /** The items are in eviction order: files, then records and statuses, then keys. Each set has the oldest first. */
  readonly ranks: readonly [Set<Item>, Set<Item>, Set<Item>];
}

/** A scope is the whole mailbox or one namespace, with what each account stores there. */
export interface Scope {
  readonly total: Amounts;
  readonly holdings: Map<string, AccountUsage>;
}

export const ID_END = 2 ** 52;
/** An item costs this much disk space beyond its own bytes, for its database rows or for the rest of its file's last page. */
const OVERHEAD_BYTES = { key: 512, status: 512, records: 512, file: 4096 } as const;
const EVICTION_RANK = { file: 0, records: 1, status: 1, key: 2 } as const;

export const noAmounts = (): Amounts => ({ bytes: 0, items: 0, streams: 0 });

export function costOf(kind: Kind, bytes: number): number {
  return bytes + OVERHEAD_BYTES[kind];
}

export function streamKey({ account, kind, name }: StreamName): string {
  return `${account} ${kind} ${name}`;
}

/**
 * Adds an item to the scope's counters, or subtracts it. `isOnly` means that the item's stream is created or removed
 * with the item.
 */
export function count(scope: Scope, item: Item, sign: 1 | -1, isOnly: boolean): void {
  const { account, kind } = item.stream;
  const holding: AccountUsage = scope.holdings.get(account) ?? {
    ...noAmounts(),
    ranks: [new Set(), new Set(), new Set()],
  };
  for (const amounts of [scope.total, holding]) {
    amounts.bytes += sign * costOf(kind, item.bytes);
    amounts.items += sign;
    if (isOnly) amounts.streams += sign;
  }
  if (sign === 1) holding.ranks[EVICTION_RANK[kind]].add(item);
  else holding.ranks[EVICTION_RANK[kind]].delete(item);
  if (holding.items === 0) scope.holdings.delete(account);
  else scope.holdings.set(account, holding);
}

/** Returns the index at which an item with the given range is, or would be inserted. */
export function placeOf(items: readonly Item[], from: number, to: number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = items[middle];
    if (item !== undefined && (item.from - from || item.to - to) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

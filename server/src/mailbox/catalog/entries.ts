// What the mailbox keeps in memory about its items. Their bytes are only on the disk. Ids and names are in hex.

import type { MailboxItem, Range } from '@rockpool/protocol/mailbox';

export type Kind = MailboxItem['kind'];

export interface StreamName {
  readonly account: string;
  readonly kind: Kind;
  readonly name: string;
}

export interface ItemFacts {
  /** Random, and below ID_END. */
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
  readonly expiryMs: number;
  /** An item that was stored later has a higher number, also if a later active mailbox has stored it. */
  readonly order: number;
}

/** An item with all that names its stream, as it arrives and as it is stored. */
export interface ItemRow extends StreamName, ItemFacts {
  readonly pool: string;
  readonly reader: string | undefined;
  /** A mailbox of 0.5.0 or earlier has stored it. Those record no drops, and their orders may go back. */
  readonly isUnordered?: boolean;
}

export interface Item extends ItemFacts {
  readonly stream: Stream;
}

export interface Stream extends StreamName {
  readonly namespace: Namespace;
  readonly reader: string | undefined;
  /** Sorted by `from`, and then by `to`. */
  items: Item[];
  /** The sum of its items' random ids. So it differs whenever the items do, and a restart keeps it. */
  version: number;
  /** The box's count of changes after the last change of this stream. */
  changedAt: number;
  /** Computed when it is needed. */
  ranges: readonly Range[] | undefined;
}

export interface Switch {
  readonly on: 0 | 1;
  readonly setting: Uint8Array;
}

export interface Namespace extends Scope {
  readonly pool: string;
  /** Drawn when the box is made or loaded, so that no cursor from before that fits. */
  readonly incarnation: number;
  readonly streams: Map<string, Stream>;
  switch: Switch | undefined;
  changes: number;
  /** The count of changes after a stream has last gone. */
  goneAt: number;
  /** No item ends before this time. */
  nextExpiryMs: number;
}

export type Measure = 'bytes' | 'items' | 'streams';
export type Amounts = Record<Measure, number>;

export interface Holding extends Amounts {
  /** The items in the order of eviction: by their rank, and within a rank the oldest first. */
  readonly ranks: readonly [Set<Item>, Set<Item>, Set<Item>];
}

/** The whole mailbox or one box, with what each account has in it. */
export interface Scope {
  readonly total: Amounts;
  readonly holdings: Map<string, Holding>;
}

export const ID_END = 2 ** 52;
/** What an item costs on the disk beside its own bytes: its rows, or the rest of its file's last page. */
const OVERHEAD_BYTES = { key: 512, status: 512, records: 512, file: 4096 } as const;
const RANK = { file: 0, records: 1, status: 1, key: 2 } as const;

export const noAmounts = (): Amounts => ({ bytes: 0, items: 0, streams: 0 });

export function costOf(kind: Kind, bytes: number): number {
  return bytes + OVERHEAD_BYTES[kind];
}

export function streamKey({ account, kind, name }: StreamName): string {
  return `${account} ${kind} ${name}`;
}

/** Counts an item in or out. `isOnly`: its stream begins or ends with it. */
export function count(scope: Scope, item: Item, sign: 1 | -1, isOnly: boolean): void {
  const { account, kind } = item.stream;
  const holding: Holding = scope.holdings.get(account) ?? {
    ...noAmounts(),
    ranks: [new Set(), new Set(), new Set()],
  };
  for (const amounts of [scope.total, holding]) {
    amounts.bytes += sign * costOf(kind, item.bytes);
    amounts.items += sign;
    if (isOnly) amounts.streams += sign;
  }
  if (sign === 1) holding.ranks[RANK[kind]].add(item);
  else holding.ranks[RANK[kind]].delete(item);
  if (holding.items === 0) scope.holdings.delete(account);
  else scope.holdings.set(account, holding);
}

/** The place at which an item with this range is, or belongs. */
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

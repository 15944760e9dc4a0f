// [BOX-3] Chooses the items that a `put` evicts. The choice changes no state, because a `put` that cannot get enough
// space must evict nothing.

import {
  type Amounts,
  costOf,
  type Item,
  type ItemRow,
  type Measure,
  type Namespace,
  noAmounts,
  type Scope,
  type Stream,
  streamKey,
} from './entries.ts';

export interface Quotas {
  readonly diskBytes: number;
  readonly namespaceBytes: number;
  readonly accountBytes: number;
  readonly items: number;
  readonly namespaceItems: number;
  readonly namespaceStreams: number;
}

export interface Arrival {
  readonly all: Scope;
  readonly namespace: Namespace;
  readonly account: string;
  readonly rows: readonly ItemRow[];
  readonly replaced: ReadonlySet<Item>;
}

/** Returns the items to evict, or undefined if no permitted eviction frees enough space. */
export function makeSpace(arrival: Arrival, quotas: Quotas): readonly Item[] | undefined {
  const plan = new Plan(arrival);
  const { all, namespace } = arrival;
  // The quotas of the account and the namespace come first, because evicting for them also frees the total quota.
  const fits =
    plan.shrinkAccount(quotas.accountBytes) &&
    plan.shrink(namespace, 'streams', quotas.namespaceStreams) &&
    plan.shrink(namespace, 'bytes', quotas.namespaceBytes) &&
    plan.shrink(namespace, 'items', quotas.namespaceItems) &&
    plan.shrink(all, 'bytes', quotas.diskBytes) &&
    plan.shrink(all, 'items', quotas.items);
  return fits ? [...plan.evicted] : undefined;
}

const TOTAL = '';

class Plan {
  readonly evicted = new Set<Item>();
  readonly #arrival: Arrival;
  readonly #hasFile: boolean;
  /** The `put` adds items to these existing streams. */
  readonly #growing = new Set<Stream>();
  /** Records how much the plan changes each scope. The inner map's keys are account ids, and TOTAL for the sum. */
  readonly #changes = new Map<Scope, Map<string, Amounts>>();

  constructor(arrival: Arrival) {
    const { namespace, account, rows, replaced } = arrival;
    this.#arrival = arrival;
    this.#hasFile = rows.some(({ kind }) => kind === 'file');
    for (const { kind, bytes } of rows) {
      this.#change(namespace, account, { bytes: costOf(kind, bytes), items: 1, streams: 0 });
    }
    for (const key of new Set(rows.map(streamKey))) {
      const stream = namespace.streams.get(key);
      if (stream === undefined) this.#change(namespace, account, { ...noAmounts(), streams: 1 });
      else this.#growing.add(stream);
    }
    for (const item of replaced) this.#subtractItem(item);
  }

  shrinkAccount(bytesMax: number): boolean {
    const { all, account } = this.#arrival;
    const own = this.#evictable(all, account, 'bytes');
    while (this.#amount(all, account, 'bytes') > bytesMax) {
      const { value } = own.next();
      if (value === undefined) return false;
      this.#evict(value);
    }
    return true;
  }

  /**
   * Evicts items until the scope is within `max`, always from the account that uses the most. Another account than the
   * uploader's is spared if it uses no more than an equal share of `max`, or no more than the uploader.
   */
  shrink(scope: Scope, measure: Measure, max: number): boolean {
    const amount = (account: string) => this.#amount(scope, account, measure);
    if (amount(TOTAL) <= max) return true;
    const uploader = this.#arrival.account;
    const accounts = new Set([uploader, ...scope.holdings.keys()]);
    const share = max / accounts.size;
    const candidates = new Map<string, Iterator<Item, undefined>>();
    for (const account of accounts) {
      if (account === uploader || amount(account) > share)
        candidates.set(account, this.#evictable(scope, account, measure));
    }
    while (amount(TOTAL) > max) {
      let [largest, most] = [uploader, amount(uploader)];
      for (const account of candidates.keys()) {
        const has = amount(account);
        if (has > most && has > share) [largest, most] = [account, has];
      }
      const item = candidates.get(largest)?.next().value;
      if (item === undefined && largest === uploader) return false;
      if (item === undefined) candidates.delete(largest);
      else if (measure === 'streams') this.#evictStream(item.stream);
      else this.#evict(item);
    }
    return true;
  }

  *#evictable(scope: Scope, account: string, measure: Measure): Generator<Item, undefined> {
    const ranks = scope.holdings.get(account)?.ranks ?? [];
    // A file's new blocks must not evict its earlier blocks, or the device would upload the file again and again.
    const sparesGrowing = this.#hasFile || measure === 'streams';
    for (const items of this.#hasFile ? ranks.slice(0, 1) : ranks) {
      for (const item of items) {
        const isGone = this.evicted.has(item) || this.#arrival.replaced.has(item);
        if (!isGone && !(sparesGrowing && this.#growing.has(item.stream))) yield item;
      }
    }
  }

  #evictStream(stream: Stream): void {
    for (const item of stream.items) if (!this.evicted.has(item)) this.#evict(item);
    this.#change(stream.namespace, stream.account, { ...noAmounts(), streams: -1 });
  }

  #evict(item: Item): void {
    this.evicted.add(item);
    this.#subtractItem(item);
  }

  #subtractItem({ stream, bytes }: Item): void {
    const change = { bytes: -costOf(stream.kind, bytes), items: -1, streams: 0 };
    this.#change(stream.namespace, stream.account, change);
  }

  #change(namespace: Namespace, account: string, change: Amounts): void {
    for (const scope of [namespace, this.#arrival.all]) {
      const changes = this.#changes.get(scope) ?? new Map<string, Amounts>();
      this.#changes.set(scope, changes);
      for (const key of [account, TOTAL]) {
        const { bytes, items, streams } = changes.get(key) ?? noAmounts();
        changes.set(key, {
          bytes: bytes + change.bytes,
          items: items + change.items,
          streams: streams + change.streams,
        });
      }
    }
  }

  #amount(scope: Scope, account: string, measure: Measure): number {
    const before = account === TOTAL ? scope.total : scope.holdings.get(account);
    return (before?.[measure] ?? 0) + (this.#changes.get(scope)?.get(account)?.[measure] ?? 0);
  }
}

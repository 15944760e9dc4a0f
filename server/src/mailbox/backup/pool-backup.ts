// [BKP-2] to [BKP-5] Keeps the backup of one pool and its index. A change reaches the index once the change is durable.
// Callers must not run changes concurrently.

import { crc32 } from 'node:zlib';
import { decodeCbor, encodeCbor, type Schema } from '@rockpool/protocol';
import { BACKUP_PERSON_STREAMS_MAX, BACKUP_UNDO_MS } from '@rockpool/protocol/limits';
import {
  type BackupAnswer,
  type BackupItem,
  type BackupRequest,
  mergeRanges,
} from '@rockpool/protocol/mailbox';
import { Refusal } from '../refusal.ts';
import { hex } from '../requests.ts';
import { type Item, isFor, Listings, type Stream } from './listings.ts';
import {
  DELETED_AT_ONCE_MAX,
  type Facts,
  itemName,
  metadataObjectName,
  OBJECT_BYTES_MAX,
  type parseName,
  ROOT,
  type StreamName,
} from './names.ts';
import { deletedSchema, type State, stateSchema } from './notes.ts';
import type { Objects } from './objects.ts';
import {
  type Charge,
  DELETED_PERSON_ITEMS_MAX,
  includesDeletedItems,
  isPoolLimitCharge,
  SHARES,
  type Usage,
} from './usage.ts';

export interface PoolDeps {
  /** `get` resolves only with intact objects. */
  readonly objects: Pick<Objects, 'get' | 'put' | 'remove'>;
  readonly usage: Usage;
  nowMs(): number;
  newId(): number;
}

const HOUR_MS = 3_600_000;
/** A sweep erases at most this many items at a time, so that the pool's other queued changes can run in between. */
const ERASED_AT_ONCE_MAX = 128;
/** A bucket may still store an object some time after the upload request has failed. */
const UNCONFIRMED_KEPT_MS = 120_000;
/**
 * [BKP-18] The backup of an ended pool reports this value as its on/off switch. The `setting` is not a valid record,
 * so a device cannot mistake it for an owner's decision.
 */
const ENDED_SWITCH = { v: 1, on: 0, setting: Uint8Array.of(0) } as const;

export class PoolBackup {
  readonly #deps: PoolDeps;
  readonly #pool: string;
  readonly #streams = new Map<string, Stream>();
  /** These two maps give the names of the `state` and `deleted` objects, keyed by `order`. Only the newest state is in force. */
  readonly #states = new Map<number, string>();
  readonly #deletions = new Map<number, string>();
  #stateOrder: number | undefined;
  /** Is true once the nodes have confirmed again, after the 7 days allowed for an undo, that the pool has ended. */
  #isEndConfirmed = false;
  #state: State = {};
  #order = 0;
  /** Items written before this time are hidden. */
  #sinceMs = 0;
  readonly #listings: Listings;

  constructor(deps: PoolDeps, pool: string) {
    this.#deps = deps;
    this.#pool = pool;
    this.#listings = new Listings(deps.newId(), this.#streams);
  }

  /** Adds an object from the store's listing to the index. The caller must call `load` after the last object. */
  found(object: NonNullable<ReturnType<typeof parseName>>, isDamaged = false): void {
    const { stream, facts, note, order, crc } = object;
    this.#order = Math.max(this.#order, order);
    if (stream) this.#add(stream, facts, isDamaged ? 'damaged' : undefined);
    else
      (note === 'state' ? this.#states : this.#deletions).set(
        order,
        this.#path(metadataObjectName(note, order, crc)),
      );
  }

  async load(): Promise<void> {
    const [order, newest] = [...this.#states].sort(([a], [b]) => a - b).at(-1) ?? [];
    this.#stateOrder = order;
    if (newest) this.#state = (await this.#decode(newest, stateSchema)) ?? {};
    // Version 0.5.0 recorded the end of a pool by overwriting the owner's switch.
    const { switch: switched, ...others } = this.#state;
    if (switched?.on === 0 && hex(switched.setting) === hex(ENDED_SWITCH.setting))
      this.#state = { ...others, ended: 1 };
    const deletable = this.#deletions.size > 0 ? this.#items() : [].values();
    const byOrder = new Map(deletable.map((item) => [item.order, item]));
    for (const [deletion, name] of this.#deletions) {
      const orders = (await this.#decode(name, deletedSchema)) ?? [];
      this.#setDeletion(
        orders.flatMap((order) => byOrder.get(order) ?? []),
        deletion,
      );
    }
    this.#relistAll();
    this.#applyLimit();
    this.#listings.onLoaded();
  }

  /** Removes the pool's items from the quota counters, because the index is being replaced. */
  unload(): void {
    for (const item of this.#items()) this.#forget(item);
  }

  /** Yields the names of the objects that the store should have. */
  *names(): Generator<string> {
    yield* this.#states.values();
    yield* this.#deletions.values();
    for (const item of this.#items()) if (item.fault !== 'unconfirmed') yield this.#nameOf(item);
  }

  /**
   * Yields the names of damaged items that nobody needs, because the items are deleted or hidden, or some account has
   * uploaded them again.
   */
  *superseded(): Generator<string> {
    const placeOf = ({ kind, name }: Stream) => `${kind} ${name}`;
    const places = Map.groupBy(this.#streams.values(), placeOf);
    for (const item of this.#items().filter(({ fault }) => fault === 'damaged')) {
      const listed = (places.get(placeOf(item.stream)) ?? []).flatMap(({ items }) =>
        [...items].filter((it) => it.isListed),
      );
      const isBack = mergeRanges(listed.map(({ from, to }) => [from, to])).some(
        ([from, to]) => from <= item.from && item.to <= to,
      );
      if (isBack || item.deletion !== undefined || this.#isHidden(item)) yield this.#nameOf(item);
    }
  }

  /**
   * [BKP-18] Returns `open` while the pool is in use, and `ended` once the nodes have reported its end. `due` means
   * that the backup is erased as soon as they confirm the end. Returns undefined if there is nothing to ask the nodes.
   */
  get ending(): 'open' | 'ended' | 'due' | undefined {
    if (this.#state.ended !== 1) return this.#state.switch?.on === 0 ? undefined : 'open';
    if (this.#isEndConfirmed) return undefined;
    return this.#isOlderThan(this.#stateOrder) && this.#streams.size > 0 ? 'due' : 'ended';
  }

  /**
   * [BKP-18] Applies the nodes' answer on whether the pool has ended. Resolves with whether the answer changed the
   * stored state.
   */
  async setEnded(hasEnded: boolean): Promise<boolean> {
    const isNew = hasEnded !== (this.#state.ended === 1);
    if (isNew) await this.set({ ended: hasEnded ? 1 : 0 });
    else this.#isEndConfirmed = this.ending === 'due';
    return isNew;
  }

  list(viewer: string, request: BackupRequest<'look'>): BackupAnswer<'look'> {
    this.#applyLimit();
    const [switched, { limit }] = [this.#switch, this.#state];
    const tellsSpace = request.kinds.includes('file');
    return {
      v: 1,
      ...this.#listings.list(viewer, request),
      ...(tellsSpace && { room: this.#deps.usage.freeBytesForFolders(this.#pool, viewer) }),
      ...(switched && { switch: { on: switched.on, setting: switched.setting } }),
      ...(limit && { limit: { keptMs: limit.keptMs, beforeMs: limit.beforeMs } }),
    };
  }

  /**
   * Returns the listed items that overlap a slice, in ascending order. `withFaulty` adds damaged and unconfirmed items.
   * A deletion needs those, because a standby or the operator's backup folder may still have them.
   */
  find(
    viewer: string,
    part: BackupRequest<'read'>['parts'][number],
    withFaulty = false,
  ): readonly Item[] {
    this.#applyLimit();
    const key = keyOf({ kind: part.kind, account: hex(part.account), name: hex(part.name) });
    return this.#listed(this.#streams.get(key), viewer, withFaulty)
      .filter(({ from, to }) => Math.max(from, part.from) < Math.min(to, part.to))
      .sort((a, b) => a.from - b.from || a.order - b.order);
  }

  /** [BKP-6] Returns the first item of each of the newest `person` streams, the newest first. */
  personItems(viewer: string): readonly Item[] {
    const newestFirst = (items: readonly Item[]) => items.toSorted((a, b) => b.order - a.order);
    const firsts = [...this.#streams.values()]
      .filter(({ kind }) => kind === 'person')
      .flatMap((it) => newestFirst(this.#listed(it, viewer)).find(({ to }) => to === 1) ?? []);
    return newestFirst(firsts).slice(0, BACKUP_PERSON_STREAMS_MAX);
  }

  /**
   * Resolves with the item's bytes. `missing` means that the item is lost and is no longer listed. `erased` means that
   * the item was erased on purpose during this call.
   */
  async dataOf(item: Item): Promise<Uint8Array | 'missing' | 'erased'> {
    const data = await this.#deps.objects.get(this.#nameOf(item));
    if (data !== undefined) return data;
    if (item.deletion !== undefined || this.#isHidden(item)) return 'erased';
    item.fault = 'damaged';
    this.#relist(item);
    return 'missing';
  }

  async put(account: string, items: readonly BackupItem[]): Promise<void> {
    const { objects, usage } = this.#deps;
    if (this.#switch?.on === 0) throw new Refusal('off');
    const rows = items.map(({ kind, name, reader, from, to, data, writtenMs = 0 }) => ({
      stream: { kind, account, name: hex(name), reader: reader && hex(reader) },
      facts: {
        from,
        to,
        writtenMs,
        bytes: data.length,
        order: this.#nextSequenceNumber(),
        crc: crc32(data),
      },
      data,
    }));
    const reserved = this.#reserve(rows);
    const writes = rows.map((it) =>
      objects.put(this.#path(itemName(it.stream, it.facts)), it.data),
    );
    const results = await Promise.allSettled(writes);
    usage.add(reserved, -1);
    const stored = rows.filter((_, at) => results[at]?.status === 'fulfilled');
    for (const row of rows)
      this.#add(row.stream, row.facts, stored.includes(row) ? undefined : 'unconfirmed');
    await this.delete(stored.flatMap(({ stream, facts }) => this.#replacedBy(stream, facts)));
    await Promise.all(writes);
  }

  /**
   * Charges the rows to the quotas before the rows are written, because other pools write concurrently. Throws if the
   * rows do not fit.
   */
  #reserve(rows: readonly { stream: StreamName; facts: Facts }[]): readonly Charge[] {
    const { usage } = this.#deps;
    const charges: Charge[] = [];
    const begun = new Map<string, StreamName>();
    let share = Infinity;
    for (const { stream, facts } of rows) {
      const known = this.#streams.get(keyOf(stream)) ?? begun.get(keyOf(stream));
      if (known && known.reader !== stream.reader) throw new Refusal('otherReader');
      if (!known) charges.push(usage.chargeOfStream(this.#pool, stream));
      begun.set(keyOf(stream), stream);
      charges.push(...usage.chargesOfItem(this.#pool, stream, facts.bytes));
      const replaced = this.#replacedBy(stream, facts).filter((it) => it.fault !== 'unconfirmed');
      const freed = replaced.reduce((sum, { bytes }) => sum + bytes, 0);
      if (freed < facts.bytes) share = Math.min(share, SHARES[stream.kind]);
    }
    usage.add(charges, 1);
    // A device deletes content by replacing an item, so replacing must work in a full backup too.
    const fit = (some: readonly Charge[]) =>
      usage.fit(some, share) && usage.fit(some.filter(includesDeletedItems), 1);
    if (fit(charges)) return charges;
    const isAtLimit = !fit(charges.filter(isPoolLimitCharge));
    usage.add(charges, -1);
    throw new Refusal(isAtLimit ? 'atLimit' : 'full');
  }

  #replacedBy(stream: StreamName, { from, to, order }: Facts): readonly Item[] {
    return [...(this.#streams.get(keyOf(stream))?.items ?? [])].filter(
      (it) => it.deletion === undefined && it.order < order && from <= it.from && it.to <= to,
    );
  }

  async delete(items: Iterable<Item>): Promise<void> {
    const { values = [], kept = [] } = Object.groupBy(new Set(items), ({ stream }) =>
      stream.kind === 'values' ? 'values' : 'kept',
    );
    for (let at = 0; at < kept.length; at += DELETED_AT_ONCE_MAX) {
      const some = kept.slice(at, at + DELETED_AT_ONCE_MAX);
      const [deletion, orders] = [this.#nextSequenceNumber(), some.map(({ order }) => order)];
      this.#deletions.set(deletion, await this.#putMetadataObject('deleted', deletion, orders));
      this.#setDeletion(some, deletion);
    }
    // `values` items get the deletion time 0, so that the next sweep erases them at once if erasing fails here.
    this.#setDeletion(values, 0);
    await this.#erase(values);
    if (!kept.some(({ stream }) => stream.kind === 'person')) return;
    // Only the oldest deleted `person` items are kept for an undo. So a stolen device that uploads and deletes many
    // items can neither push the earlier ones out nor block the account's allowance for a week.
    const deleted = [...this.#items().filter((it) => it.stream.kind === 'person' && it.deletion)];
    await this.#erase(deleted.sort((a, b) => a.order - b.order).slice(DELETED_PERSON_ITEMS_MAX));
  }

  async undo(): Promise<void> {
    const byDeletion = Map.groupBy(this.#items(), ({ deletion }) => deletion);
    for (const [deletion, name] of this.#deletions) {
      await this.#removeMetadataObject(this.#deletions, deletion, name);
      this.#setDeletion(byDeletion.get(deletion) ?? [], undefined);
    }
  }

  async set(changed: State): Promise<void> {
    // If an owner can still set the switch, the pool has not ended.
    const revived: State = changed.switch && this.#state.ended ? { ended: 0 } : {};
    const state = structuredClone({ ...this.#state, ...revived, ...changed });
    const order = this.#nextSequenceNumber();
    this.#states.set(order, await this.#putMetadataObject('state', order, state));
    [this.#state, this.#stateOrder, this.#isEndConfirmed] = [state, order, false];
    this.#relistAll();
    for (const [earlier, name] of this.#states)
      if (earlier !== order) await this.#removeMetadataObject(this.#states, earlier, name);
  }

  /** Erases one batch of the items that can no longer be restored. Resolves with whether more items are due. */
  async sweep(): Promise<boolean> {
    this.#applyLimit();
    const hasStood = this.#isOlderThan(this.#stateOrder) && this.ending !== 'due';
    const isDue = (it: Item) =>
      this.#isOlderThan(it.deletion) ||
      (hasStood && this.#isHidden(it)) ||
      (it.fault === 'unconfirmed' && this.#isOlderThan(it.order, UNCONFIRMED_KEPT_MS));
    const due = this.#items()
      .filter(isDue)
      .take(ERASED_AT_ONCE_MAX + 1)
      .toArray();
    await this.#erase(due.slice(0, ERASED_AT_ONCE_MAX));
    if (due.length > ERASED_AT_ONCE_MAX) return true;
    for (const [deletion, name] of this.#deletions)
      if (this.#isOlderThan(deletion))
        await this.#removeMetadataObject(this.#deletions, deletion, name);
    return false;
  }

  get #switch(): State['switch'] {
    return this.#state.ended === 1 ? ENDED_SWITCH : this.#state.switch;
  }

  #isOlderThan(order = Infinity, afterMs = BACKUP_UNDO_MS): boolean {
    return order / 1000 <= this.#deps.nowMs() - afterMs;
  }

  /** Resolves with the name of the stored object. */
  async #putMetadataObject(
    note: string,
    order: number,
    content: State | readonly number[],
  ): Promise<string> {
    const data = encodeCbor(content);
    const name = this.#path(metadataObjectName(note, order, crc32(data)));
    await this.#deps.objects.put(name, data);
    return name;
  }

  async #removeMetadataObject(
    notes: Map<number, string>,
    order: number,
    name: string,
  ): Promise<void> {
    await this.#deps.objects.remove(name);
    notes.delete(order);
  }

  async #erase(items: readonly Item[]): Promise<void> {
    const removals = items.map(async (item) => {
      await this.#deps.objects.remove(this.#nameOf(item));
      this.#forget(item);
    });
    await Promise.allSettled(removals);
    await Promise.all(removals);
  }

  /** Items carry their time in whole hours, so the listing needs to change only on the hour. */
  #applyLimit(): void {
    const { keptMs = 0, beforeMs = 0 } = this.#state.limit ?? {};
    const ms = Math.max(beforeMs, keptMs && this.#deps.nowMs() - keptMs);
    const sinceMs = Math.ceil(ms / HOUR_MS) * HOUR_MS;
    if (sinceMs === this.#sinceMs) return;
    this.#sinceMs = sinceMs;
    this.#relistAll();
  }

  #isHidden({ writtenMs }: Item): boolean {
    return this.#switch?.on === 0 || (writtenMs > 0 && writtenMs < this.#sinceMs);
  }

  #relist(item: Item): void {
    const isListed = item.deletion === undefined && !item.fault && !this.#isHidden(item);
    this.#listings.setListed(item, isListed);
  }

  #relistAll(): void {
    for (const item of this.#items()) this.#relist(item);
  }

  #listed(stream: Stream | undefined, viewer: string, withFaulty = false): readonly Item[] {
    const counts = (it: Item) =>
      it.isListed || (withFaulty && it.fault && it.deletion === undefined);
    return stream && isFor(viewer, stream) ? [...stream.items].filter(counts) : [];
  }

  *#items(): Generator<Item> {
    for (const { items } of this.#streams.values()) yield* items;
  }

  #add(name: StreamName, facts: Facts, fault: Item['fault']): void {
    const { usage } = this.#deps;
    const stream = this.#streams.get(keyOf(name)) ?? {
      ...name,
      items: new Set(),
      changedAt: 0,
    };
    if (stream.items.size === 0) usage.add([usage.chargeOfStream(this.#pool, stream)], 1);
    const item = { ...facts, stream, deletion: undefined, fault, isListed: false };
    this.#streams.set(keyOf(name), stream);
    stream.items.add(item);
    this.#count(item, 1);
    this.#relist(item);
    // The stream is reported as changed although the item is unlisted. Otherwise the uploader would go on assuming that
    // the item is listed.
    if (!item.isListed) this.#listings.onChanged(stream, item.order);
  }

  #setDeletion(items: readonly Item[], deletion: number | undefined): void {
    for (const item of items) {
      this.#count(item, -1);
      item.deletion = deletion;
      this.#count(item, 1);
      this.#relist(item);
    }
  }

  #forget(item: Item): void {
    const [{ usage }, { stream }] = [this.#deps, item];
    this.#count(item, -1);
    this.#listings.setListed(item, false);
    stream.items.delete(item);
    if (stream.items.size > 0) return;
    usage.add([usage.chargeOfStream(this.#pool, stream)], -1);
    this.#streams.delete(keyOf(stream));
    this.#listings.shorten();
  }

  #count({ stream, bytes, deletion }: Item, sign: 1 | -1): void {
    const { usage } = this.#deps;
    usage.add(usage.chargesOfItem(this.#pool, stream, bytes, deletion !== undefined), sign);
  }

  /**
   * Reads a `state` or `deleted` object. A damaged one resolves with undefined, and so deletes and hides nothing. An
   * owner's device then sends the on/off switch and the time limit again.
   */
  async #decode<T>(name: string, schema: Schema<T>): Promise<T | undefined> {
    const data = await this.#deps.objects.get(name);
    const read = data && decodeCbor(data, schema, OBJECT_BYTES_MAX);
    return read?.ok ? read.value : undefined;
  }

  #nextSequenceNumber(): number {
    this.#order = Math.max(this.#order + 1, Math.floor(this.#deps.nowMs()) * 1000);
    return this.#order;
  }

  #nameOf(item: Item): string {
    return this.#path(itemName(item.stream, item));
  }

  #path(name: string): string {
    return `${ROOT}${this.#pool}/${name}`;
  }
}

function keyOf({ kind, account, name }: Omit<StreamName, 'reader'>): string {
  return `${kind} ${account} ${name}`;
}

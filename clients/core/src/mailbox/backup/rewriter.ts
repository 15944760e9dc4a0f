// [BKP-9] [BKP-11] Rewrites the backup's record items, to remove retracted bodies or to merge many items into one. The
// rewriter works from the items themselves, because this device may lack their records. It stores the new item before
// dropping the old, because this device may never come online again.

import { encodeCbor, toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_SPAN_MAX } from '@rockpool/protocol/limits';
import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { recordIn } from '../../records/logs/loose-records.ts';
import { type LogSlice, recordsIn } from '../fetch-records.ts';
import { FOR_ALL } from '../key-rules.ts';
import { RECORD_ITEM_BYTES } from '../limits.ts';
import { allItemsOf, endOf, type Item } from '../namespace.ts';
import type { Source } from '../stream-index.ts';
import { NotNow } from '../task.ts';
import { writtenMsOf } from '../upload-records.ts';
import type { Components } from './components.ts';
import { slicesIn } from './fetch-newest.ts';
import { MERGED_RECORDS } from './limits.ts';

export class Rewriter {
  readonly #components: Components;
  /** Maps the id of each stream that has grown since the last `merge` to its previous end. */
  readonly #grown = new Map<string, number>();

  constructor(components: Components) {
    this.#components = components;
  }

  /** Runs an upload, and records which streams the upload has made longer. */
  async noting<T>(upload: () => Promise<T>): Promise<T> {
    const { namespace } = this.#components;
    const before = new Map(namespace.streams);
    const result = await upload();
    for (const [id, stream] of namespace.streams) {
      const end = endOf(before.get(id));
      if (end > 0 && end < endOf(stream) && !this.#grown.has(id)) this.#grown.set(id, end);
    }
    return result;
  }

  async merge(): Promise<void> {
    const { openPool, namespace } = this.#components;
    if (this.#grown.size === 0) return;
    // Under a retention limit, items with bodies are not merged, because an item expires with its oldest message.
    const mayMerge = (it: Source) =>
      this.#isOwn(it) && (it.layer === 'headers' || openPool.rules.current.keptDays === 0);
    const components = this.#streams()
      .filter(mayMerge)
      .flatMap((it) => {
        const range = completedPage(this.#grown.get(it.stream.id) ?? Infinity, endOf(it.stream));
        return range ? [{ ...it, range }] : [];
      });
    this.#grown.clear();
    for await (const { slice: part, items } of namespace.readSlices(components)) {
      for (const run of runsOf(items).filter(({ length }) => length > 1)) {
        const opened = await Promise.all(run.map((item) => open(item, part)));
        if (opened.every((it) => it !== undefined)) await this.#put(part, opened.flat());
      }
    }
  }

  /** Removes from the backup the retracted bodies, and the records that this device has moved to another log. */
  async carryOutDrops(): Promise<void> {
    const { openPool, namespace, drops, needs, uploader } = this.#components;
    const { due } = drops;
    if (due.length === 0) return;
    const found = await Promise.all(
      due.map(({ of }) => (of ? openPool.logs.messages.withEdits(of) : [])),
    );
    const slices = due.some(({ what }) => what === 'all')
      ? this.#streams()
      : found
          .flat()
          .flatMap(({ logKey, header: { seq } }) =>
            slicesIn(this.#components, logKey, [seq, seq + 1]),
          );
    await this.#removeRetractedBodies(slices.filter((it) => openPool.isOwner || this.#isOwn(it)));
    if (due.some(({ what }) => what === 'moved')) {
      const isEarlier = (key: string) => needs.isOwn(key) && !openPool.logs.ownKeys.includes(key);
      await namespace.drop(this.#streams().filter((it) => this.#isOwn(it) && isEarlier(it.logKey)));
    }
    uploader.forgetUploads();
    drops.onDone(due);
  }

  /**
   * Drops outdated copies of record headers. Whenever a member joins from whom the history is hidden, all headers are
   * uploaded again under a new key that everybody has, which makes the earlier copies redundant.
   */
  async dropSpareHeaders(): Promise<void> {
    const { namespace, index, keys } = this.#components;
    const isForAll = ({ key }: Source) => keys.rules.hasSameAudience(key.statement, FOR_ALL);
    const spare = this.#streams().filter((it) => {
      if (it.layer !== 'headers' || !this.#isOwn(it) || isForAll(it)) return false;
      const newer = index
        .ofLog(it.logKey)
        .filter((other) => other.layer === 'headers' && isForAll(other));
      const ranges = newer.flatMap(({ stream }) => stream.ranges);
      return it.stream.ranges.every((range) => rangesWithout(range, ranges).length === 0);
    });
    if (spare.length > 0) await namespace.drop(spare);
  }

  async #removeRetractedBodies(slices: readonly LogSlice[]): Promise<void> {
    const { namespace, openPool } = this.#components;
    const cleaned = new Set<string>();
    for await (const { slice, items } of namespace.readSlices(slices)) {
      const replaced: LogSlice[] = [];
      for (const item of items) {
        const place = `${slice.stream.id}/${item.from}/${item.to}`;
        const records = cleaned.has(place) ? undefined : await open(item, slice);
        if (!records?.some((it) => this.#isRetracted(it))) continue;
        const isStored = await this.#put(slice, records).then(
          () => true,
          (cause: unknown) => {
            // A deletion must not wait for free space. This device uploads the item's other records again once the
            // backup has space.
            const isStored = (openPool.logs.log(slice.logKey)?.length ?? 0) >= item.to;
            if (!(cause instanceof NotNow && cause.reason === 'full' && isStored)) throw cause;
          },
        );
        cleaned.add(place);
        // Retracting a shared folder's bundle is only housekeeping. If the rewritten item could not be stored, the old
        // one stays, because its other records may be the only ones that name the folder's files.
        const isRoutine = (it: StoredRecord) => !this.#isRetracted(it) || isBundle(it);
        if (!isStored && records.every(isRoutine)) continue;
        if (!isStored || !this.#isOwn(slice))
          replaced.push({ ...slice, range: [item.from, item.to] });
      }
      if (replaced.length > 0) await namespace.drop(replaced);
    }
  }

  async #put(
    { stream: { kind, name }, key }: LogSlice,
    all: readonly StoredRecord[],
  ): Promise<void> {
    const { openPool, namespace, index } = this.#components;
    const records = all.map((it) =>
      this.#isRetracted(it) ? { ...it, wire: { record: it.wire.record } } : it,
    );
    const from = records[0]?.header.seq ?? 0;
    const place = { kind, name, from, to: from + records.length };
    const data = await key.cipher.encrypt(place, [encodeCbor(records.map(({ wire }) => wire))]);
    await namespace.put([{ ...place, data, writtenMs: await writtenMsOf(openPool, records) }]);
    await index.update();
  }

  #isRetracted(record: StoredRecord): boolean {
    return record.wire.body !== undefined && this.#components.openPool.logs.isRetracted(record);
  }

  #isOwn({ stream }: Source): boolean {
    return toHex(stream.account) === this.#components.openPool.userId;
  }

  #streams(): readonly LogSlice[] {
    const { index } = this.#components;
    return index
      .logKeys()
      .flatMap((logKey) =>
        index.ofLog(logKey).map((it) => ({ ...it, ...allItemsOf(it.stream), logKey })),
      );
  }
}

function isBundle({ header }: StoredRecord): boolean {
  return header.kind === 'parcel' || header.kind === 'backupParcel';
}

async function open(item: Item, slice: LogSlice): Promise<readonly StoredRecord[] | undefined> {
  const records = (await recordsIn(item, slice))?.map((wire) => recordIn({ wire }));
  return records?.every((it) => it !== undefined) ? records : undefined;
}

/**
 * Returns the range of records to merge after a stream has grown from `before` to `end`: the aligned block of
 * MAILBOX_ITEM_SPAN_MAX records that this has filled up, or else the one of MERGED_RECORDS, if any.
 */
function completedPage(before: number, end: number): Range | undefined {
  return [MAILBOX_ITEM_SPAN_MAX, MERGED_RECORDS]
    .map(
      (size): Range => [Math.floor(before / size) * size, (Math.floor(before / size) + 1) * size],
    )
    .find(([, to]) => to <= end);
}

/** Groups consecutive items that fit into a single item. */
function runsOf(items: readonly Item[]): readonly (readonly Item[])[] {
  const runs: Item[][] = [];
  for (const item of items) {
    const run = runs.at(-1) ?? [];
    const bytes = run.reduce((sum, { data }) => sum + data.length, item.data.length);
    const fits =
      bytes <= RECORD_ITEM_BYTES && item.to - (run[0]?.from ?? 0) <= MAILBOX_ITEM_SPAN_MAX;
    if (fits && run.at(-1)?.to === item.from) run.push(item);
    else runs.push([item]);
  }
  return runs;
}

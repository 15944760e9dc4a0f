// [BOX-13] Drops from the namespace the items that a retraction or a shorter retention limit has deleted, and the
// records that this device has moved to another log. Pending drops are stored, because the mailbox may not be reachable
// until after a restart.

import {
  array,
  type Bytes,
  bytes,
  encodeCbor,
  FLAG_BULK,
  FLAG_ROUTINE,
  map,
  oneOf,
  type SchemaType,
  toHex,
} from '@rockpool/protocol';
import type { OpenPool } from '../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../records/logs/device-log.ts';
import { entryId } from '../records/logs/entry-id.ts';
import { secondBodyOf } from '../records/logs/second-body.ts';
import { decoded } from './forms.ts';
import { DUE_DROPS_MAX } from './limits.ts';
import { allItemsOf, type Slice } from './namespace.ts';
import type { UploadDeps } from './upload-records.ts';

/** `isOwn` is 1 if this device wrote the record that caused the drop. `of` is the id of a retracted record. */
const dueSchema = map(
  { what: oneOf('retracted', 'moved', 'all'), isOwn: oneOf(0, 1) },
  { of: bytes(32) },
);
const rowSchema = map({ v: oneOf(1), due: array(dueSchema, DUE_DROPS_MAX) });
type Due = SchemaType<typeof dueSchema>;

export class DueDrops {
  readonly #openPool: OpenPool;
  readonly #rowKey: string;
  #due: readonly Due[] = [];

  constructor(openPool: OpenPool, rowSuffix = '') {
    this.#openPool = openPool;
    this.#rowKey = `mailboxDrops/${openPool.id}${rowSuffix}`;
  }

  async load(): Promise<void> {
    const row = decoded(await this.#openPool.deps.platform.store.get(this.#rowKey), rowSchema);
    this.#add(row?.due ?? []);
  }

  /** Handles a new record of any kind. Returns whether the record has made a drop due. */
  onRecord(record: StoredRecord): boolean {
    const isOwn = deviceOf(record.logKey) === this.#openPool.deviceId;
    // Retractions that are only housekeeping (FLAG_ROUTINE) may fill at most half of the list. There can be thousands,
    // and if the list overflows, all mail is dropped.
    const isRoutine = ((record.header.flags ?? 0) & FLAG_ROUTINE) !== 0;
    if (isRoutine && (!isOwn || this.#due.length >= DUE_DROPS_MAX / 2)) return false;
    const due = dueAfter(record, isOwn ? 1 : 0);
    if (due !== undefined) this.add(due);
    return due !== undefined;
  }

  get due(): readonly Due[] {
    return this.#due;
  }

  add(due: Due): void {
    this.#add([due]);
    this.#save();
  }

  onDone(due: readonly Due[]): void {
    this.#due = this.#due.filter((it) => !due.includes(it));
    this.#save();
  }

  #add(due: readonly Due[]): void {
    const all = [...this.#due, ...due];
    const isOwn = all.some((it) => it.isOwn === 1) ? 1 : 0;
    this.#due = all.length > DUE_DROPS_MAX ? [{ what: 'all', isOwn }] : all;
  }

  /** If this write fails and the device also stops, the items stay in the mailbox until they expire. */
  #save(): void {
    const row = this.#due.length > 0 ? encodeCbor({ v: 1, due: this.#due }) : undefined;
    this.#openPool.deps.writer.putUnawaited(this.#rowKey, row);
  }
}

export class Drops extends DueDrops {
  readonly #deps: UploadDeps;
  readonly #openPool: OpenPool;

  constructor(deps: UploadDeps) {
    super(deps.openPool);
    this.#deps = deps;
    this.#openPool = deps.openPool;
  }

  /**
   * Ignores bulk deletions, such as clearing a whiteboard, once the list of pending drops is half full, because an
   * overflow would drop undelivered mail. Those records are then removed only from the backup.
   */
  override onRecord(record: StoredRecord): boolean {
    const isBulk = ((record.header.flags ?? 0) & FLAG_BULK) !== 0;
    return !(isBulk && this.due.length >= DUE_DROPS_MAX / 2) && super.onRecord(record);
  }

  /** Resolves with true if anything was dropped. */
  async carryOut(): Promise<boolean> {
    const { namespace, needs, index } = this.#deps;
    const { due } = this;
    if (due.length === 0) return false;
    const slices: Slice[] = [];
    for (const it of due) {
      // Each account drops the items that it uploaded. An owner who made the deletion also drops other accounts' items,
      // because those accounts may stay offline for a long time.
      const mayDrop = ({ stream }: Slice) =>
        (it.isOwn && this.#openPool.isOwner) || toHex(stream.account) === this.#openPool.userId;
      slices.push(...(await this.#slicesFor(it)).filter(mayDrop));
    }
    const dropped = new Set(slices.map(({ stream }) => stream.id));
    for (const logKey of index.logKeys()) {
      const streams = index.ofLog(logKey).filter(({ stream }) => dropped.has(stream.id));
      for (const { stream } of streams) needs.refill(logKey, stream.ranges[0]?.[0] ?? 0);
    }
    if (slices.length > 0) await namespace.drop(slices);
    this.onDone(due);
    return slices.length > 0;
  }

  async #slicesFor({ what, of }: Due): Promise<readonly Slice[]> {
    const { namespace, index, needs } = this.#deps;
    if (of !== undefined) return this.#slicesWith(of);
    if (what === 'all')
      return [...namespace.ofKind('records'), ...namespace.ofKind('file')].map(allItemsOf);
    // This device has moved its records out of a forked log. That log's streams are dropped, because they conflict with
    // the records that other devices have at the same positions.
    const earlier = index
      .logKeys()
      .filter((key) => needs.isOwn(key) && !this.#openPool.logs.ownKeys.includes(key));
    const streams = earlier.flatMap((logKey) => index.ofLog(logKey)).map(({ stream }) => stream);
    return streams
      .filter(({ account }) => toHex(account) === this.#openPool.userId)
      .map(allItemsOf);
  }

  async #slicesWith(id: Bytes): Promise<readonly Slice[]> {
    const { logs } = this.#openPool;
    const { index } = this.#deps;
    const deleted = (await logs.messages.withEdits(id)).filter((record) => logs.isDeleted(record));
    return deleted.flatMap(({ logKey, header: { seq } }): Slice[] => [
      ...index.ofFile(entryId(logKey, seq)).map(({ stream }) => allItemsOf(stream)),
      ...index
        .ofLog(logKey)
        .filter(
          ({ layer, stream }) =>
            layer === 'whole' && stream.ranges.some(([from, to]) => from <= seq && seq < to),
        )
        .map(({ stream }): Slice => ({ stream, range: [seq, seq + 1] })),
    ]);
  }
}

function dueAfter(record: StoredRecord, isOwn: 0 | 1): Due | undefined {
  const body = ['retract', 'moved', 'setting'].includes(record.header.kind)
    ? secondBodyOf(record)
    : undefined;
  if (body?.kind === 'retract') return { what: 'retracted', isOwn, of: body.of };
  if (body?.kind === 'moved' && isOwn) return { what: 'moved', isOwn };
  const isLimit = body?.kind === 'setting' && body.key === 'keptDays' && body.value !== '0';
  return isLimit && isOwn ? { what: 'all', isOwn } : undefined;
}

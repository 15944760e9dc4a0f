// Stores the summaries of pools. Every batch that changes another row of a pool also removes that pool's summary. So
// after any crash, a stored summary hides no record and shows nothing that was deleted.

import { rowKeys } from '../base/store/row-keys.ts';
import { decodeSummary, encodeSummary, type Summary } from '../pool/sleep/summary.ts';
import type { Id } from '../view/entries.ts';
import type { EngineContext } from './context.ts';

const POOL_ROW = /^(\w+)\/([0-9a-f]{64})/;
const CHAIN_ROW = /^(?:chain|fork)\/pool\/([0-9a-f]{64})/;
const RECORD_ROW = /^(record|loose|erasing)/;

export class SummaryRows {
  readonly #engine: EngineContext;
  readonly #stored = new Map<Id, Summary>();
  /** The pools whose summary must be saved again, because `markDue` has dropped its `screen` snapshot. */
  readonly #outdated = new Set<Id>();
  /** Maps a pool's id to its latest unfinished write of records. */
  readonly #writing = new Map<Id, Promise<void>>();

  constructor(engine: EngineContext, onWritten: (pool: Id, isRecord: boolean) => void) {
    this.#engine = engine;
    if (!engine.platform.poolsSleep) return;
    engine.writer.onPut = (key, written) => {
      // A new chain entry may end this person's membership, so the pool must be opened to process it.
      const [, linked] = CHAIN_ROW.exec(key) ?? [];
      if (linked !== undefined) this.markDue(linked);
      const [, name = '', id = ''] = POOL_ROW.exec(key) ?? [];
      const isOfPool = this.#stored.has(id) || engine.pools.get(id)?.isOwn === false;
      if (!isOfPool || key.startsWith(rowKeys.summaries)) return;
      // The summary is erased even if an earlier batch erased it, because that batch may have failed.
      this.#erase(id);
      const isRecord = RECORD_ROW.test(name);
      if (isRecord && this.#writing.get(id) !== written) {
        const end = () => this.#writing.get(id) === written && this.#writing.delete(id);
        this.#writing.set(id, written);
        written.then(end, end);
      }
      onWritten(id, isRecord);
    };
  }

  /**
   * Loads the stored summaries. An engine whose pools do not sleep removes them instead, because it would not keep them
   * up to date.
   */
  async load(): Promise<ReadonlyMap<Id, Summary>> {
    const { platform, session } = this.#engine;
    for (const [key, row] of await platform.store.list(rowKeys.summaries)) {
      const id = key.slice(rowKeys.summaries.length);
      const summary = platform.poolsSleep && decodeSummary(row);
      if (summary && session.nowMs() < (summary.expiryMs ?? Infinity))
        this.#stored.set(id, summary);
      else this.#erase(id);
    }
    return this.#stored;
  }

  has(id: Id): boolean {
    return this.#stored.has(id) && !this.#outdated.has(id);
  }

  isWriting(id: Id): boolean {
    return this.#writing.has(id);
  }

  save(id: Id, summary: Summary): void {
    this.#stored.set(id, summary);
    this.#outdated.delete(id);
    this.#engine.writer.putUnawaited(rowKeys.summaries + id, encodeSummary(summary));
  }

  /**
   * Marks the stored summary so that the pool is opened soon. Also drops `screen`, the snapshot shown at startup,
   * because the change may hide messages in it, for example by blocking a person or setting a time limit.
   */
  markDue(id: Id): void {
    const summary = this.#stored.get(id);
    if (summary === undefined) return;
    if (summary.dueMs > 0 || summary.screen)
      this.save(id, { ...summary, dueMs: 0, screen: undefined });
    if (this.#engine.platform.firstScreen?.screenOf) this.#outdated.add(id);
  }

  remove(id: Id): void {
    if (this.#stored.has(id)) this.#erase(id);
  }

  #erase(id: Id): void {
    this.#stored.delete(id);
    // The error can be ignored here, because the engine logs every failure of its store.
    this.#engine.writer.erase(rowKeys.summaries + id).catch(() => {});
  }
}

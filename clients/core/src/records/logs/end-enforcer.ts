import { SerialQueue } from '@rockpool/async/serial-queue';
import { RECORDS_PER_READ } from '../limits.ts';
import { logIdOf, type StoredRecord } from './device-log.ts';
import type { EarlyRecords } from './early-records.ts';
import { isExpiringRelation } from './expiring-relations.ts';
import type { LogEnds } from './log-ends.ts';
import type { LogReader } from './log-reader.ts';
import type { PoolLog } from './pool-log.ts';
import type { PoolLogsDeps } from './pool-logs-deps.ts';
import type { UnconfirmedRecords } from './unconfirmed-records.ts';

interface EndEnforcerDeps extends Pick<PoolLogsDeps, 'userOf' | 'onEndsChanged' | 'onEndsFailed'> {
  readonly first: PoolLog;
  readonly second: PoolLog;
  readonly ends: LogEnds;
  readonly early: EarlyRecords;
  readonly unconfirmed: UnconfirmedRecords;
  readonly reader: LogReader;
  isSecond(logKey: string): boolean;
  /** Makes the pool and its features forget a log's records from seq `length` on. */
  cut(logKey: string, length: number): void;
}

export class EndEnforcer {
  readonly #deps: EndEnforcerDeps;
  readonly #queue = new SerialQueue();

  constructor(deps: EndEnforcerDeps) {
    this.#deps = deps;
  }

  /** Must be called when the end of any log may have changed. */
  apply(): void {
    const { first, second, early, unconfirmed, onEndsChanged, onEndsFailed } = this.#deps;
    early.removeBeyondEnds();
    const apply = async () => {
      // Records that were accepted a moment ago may still be on their way into the store.
      await Promise.all([first.settled(), second.settled()]);
      const changed = await unconfirmed.update();
      await this.hideBeyondEnds();
      if (changed.length > 0) await this.#showAgain(new Map(changed));
      onEndsChanged(changed.length > 0);
    };
    this.#queue.run(apply).catch(onEndsFailed);
  }

  settled(): Promise<unknown> {
    return this.#queue.settled();
  }

  async hideBeyondEnds(): Promise<void> {
    const { first, second, ends } = this.#deps;
    const endOf = (key: string) => ends.shownEndOf(key);
    await Promise.all([first.hideBeyond(endOf), second.hideBeyond(endOf)]);
  }

  /**
   * Shows records again after they have become unconfirmed, confirmed or disowned. `changed` maps each log key to the
   * first affected seq. Older pictures, pins and reactions of the same authors are read again too: features remember
   * only the newest, and an older one may apply again.
   */
  async #showAgain(changed: ReadonlyMap<string, number>): Promise<void> {
    const { second, reader, userOf, isSecond, cut } = this.#deps;
    const author = (key: string) => userOf(logIdOf(key)[0]);
    const authors = new Set([...changed.keys()].map(author));
    for (const [logKey, from] of changed) if (isSecond(logKey)) cut(logKey, from);
    for (const { key, length } of [...second.logs()]) {
      if (!authors.has(author(key))) continue;
      const isDue = (record: StoredRecord) =>
        isExpiringRelation(record) || record.header.seq >= (changed.get(key) ?? Infinity);
      for (let at = 0; at < length; at += RECORDS_PER_READ) {
        await second.read(key, at, at + RECORDS_PER_READ, (page) => {
          reader.show(page.filter(isDue));
        });
      }
    }
    reader.show(await reader.readState());
  }
}

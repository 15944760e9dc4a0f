// Tracks the deletions that were made on this device and that no other member is known to have.

import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { RecordReader } from '../../records/readers.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { UnsentDeletion } from './api.ts';

export class UnsentDeletions implements RecordReader {
  readonly #openPool: OpenPool;
  /** For each log, the map has the newest deletion. A device that has the newest deletion also has the earlier ones. */
  readonly #newest = new Map<string, { readonly id: Id; readonly timeMs: number }>();
  #last: readonly UnsentDeletion[] | undefined;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
  }

  add({ logKey, header: { kind, seq, ms } }: StoredRecord): void {
    if (kind !== 'retract') return;
    const { members, deviceId, deps } = this.#openPool;
    if (members.deviceInUse(deviceOf(logKey), deps.session.nowMs()) !== deviceId) return;
    const before = this.#newest.get(logKey);
    if (before !== undefined && positionOfEntry(before.id)[1] >= seq) return;
    this.#newest.set(logKey, { id: entryId(logKey, seq), timeMs: ms });
    this.#openPool.changed();
  }

  view(): Pick<PoolView, 'unsentDeletions'> {
    const { entries, authors, userId, isOwn, logs } = this.#openPool;
    const unsent = [...this.#newest.values()].flatMap((deletion) => {
      const [logKey, seq] = positionOfEntry(deletion.id);
      if (seq >= (logs.log(logKey)?.length ?? 0)) return [];
      const holders = entries.holders.devicesWith(logKey, seq);
      if (holders.some((device) => isOwn || authors.userOf(device) !== userId)) return [];
      return { ...deletion, copies: entries.holders.count(logKey, seq) };
    });
    this.#last = reuseIfEqual(this.#last, unsent);
    return unsent.length > 0 ? { unsentDeletions: this.#last } : {};
  }
}

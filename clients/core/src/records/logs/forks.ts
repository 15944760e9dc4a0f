// [REC-15] A removed device's log may have two branches: the one stored here, and the one whose last record the removal
// names as the log's end. This file finds the fork point, before which the records are in both branches. The other
// branch is never stored, so the fork point is saved instead.

import {
  bytes,
  decodeAnyRecord,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  NO_RECORD,
  oneOf,
  recordHash,
  uint,
  type WireRecord,
} from '@rockpool/protocol';
import { logKeys } from '../../base/store/row-keys.ts';
import { logKeyOf, type StoredRecord } from './device-log.ts';
import type { End } from './log-ends.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';

/** Both branches share the first `count` records, the last of which has the id `id`. The other branch ends at `end`. */
const rowSchema = map({ v: oneOf(1), count: uint(), id: bytes(32), end: bytes(32) });
const ROW_BYTES_MAX = 256;

export interface ForksDeps extends Pick<PoolLogDeps, 'platform' | 'writer' | 'pool'> {
  read(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]>;
}

interface Search {
  readonly end: End;
  /** `shared` is the part that both branches have, and `reached` is how far the other branch has been followed. */
  branch?: { readonly shared: End; readonly reached: End };
}

export class Forks {
  readonly #deps: ForksDeps;
  /** The running searches, by log key. */
  readonly #searches = new Map<string, Search>();

  constructor(deps: ForksDeps) {
    this.#deps = deps;
  }

  /** Returns true if the other branch of this log is needed, from its first record on. */
  isSought(logKey: string): boolean {
    return this.#searches.has(logKey);
  }

  forget(logKey: string): void {
    this.#searches.delete(logKey);
  }

  /**
   * Returns how many records the stored log shares with the branch that ends at `end`. If that is not known yet,
   * returns 0 and starts a search for that branch.
   */
  async sharedCount(logKey: string, end: End): Promise<number> {
    const row = await this.#deps.platform.store.get(this.#keyOf(logKey));
    const known = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (
      known?.ok &&
      equalBytes(known.value.end, end.id) &&
      (await this.#storesRecordAt(logKey, known.value))
    )
      return known.value.count;
    this.#searches.set(logKey, { end });
    return 0;
  }

  /**
   * Advances the running searches with these received records. Signatures are not checked, because a search succeeds
   * only if the hashes lead to the log's end. Returns the logs whose fork points were found.
   */
  async follow(wires: readonly WireRecord[]): Promise<readonly string[]> {
    const found: string[] = [];
    for (const { record } of this.#searches.size > 0 ? wires : []) {
      const signed = decodeAnyRecord(record);
      if (!signed.ok) continue;
      const { device, incarnation, seq, previous } = signed.value.header;
      const logKey = logKeyOf(device, incarnation);
      const search = this.#searches.get(logKey);
      if (search === undefined) continue;
      const before = { count: seq, id: previous };
      const reached = { count: seq + 1, id: recordHash(signed.value.headerBytes) };
      const { branch, end } = search;
      const goesOn = branch !== undefined && equalBytes(branch.reached.id, previous);
      if (
        !goesOn &&
        ((await this.#storesRecordAt(logKey, reached)) ||
          !(await this.#storesRecordAt(logKey, before)))
      )
        continue;
      const shared = goesOn ? branch.shared : before;
      search.branch = { shared, reached };
      if (!equalBytes(reached.id, end.id)) continue;
      await this.#deps.writer.put(
        this.#keyOf(logKey),
        encodeCbor({ v: 1, ...shared, end: end.id }),
      );
      found.push(logKey);
    }
    return found;
  }

  async #storesRecordAt(logKey: string, { count, id }: End): Promise<boolean> {
    const [last] =
      count === 0 ? [{ id: NO_RECORD }] : await this.#deps.read(logKey, count - 1, count);
    return last !== undefined && equalBytes(last.id, id);
  }

  #keyOf(logKey: string): string {
    return logKeys(this.#deps.pool, 'first').fork(logKey);
  }
}

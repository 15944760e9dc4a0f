// Tracks the pools from which somebody has removed the person. Each notice stays on all the person's devices until it
// is dismissed, because the person may be away when the pool disappears.

import { FULL_NAME_BYTES_MAX, map, text, uint } from '@rockpool/protocol';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { Id } from '../../view/entries.ts';
import type { RemovalNotice } from './api.ts';

const SECTION = 'removed';
const name = text(2 * FULL_NAME_BYTES_MAX);
const noticeSchema = map({ pool: name, by: name, timeMs: uint() });

export class RemovalNotices {
  readonly #values: SharedValues;
  readonly #onStoreFailed: (cause: unknown) => void;

  constructor(values: SharedValues, onStoreFailed: (cause: unknown) => void) {
    this.#values = values;
    this.#onStoreFailed = onStoreFailed;
  }

  all(): readonly RemovalNotice[] {
    return this.#values.keys(SECTION).flatMap((poolId) => {
      const notice = this.#values.get(SECTION, poolId, noticeSchema);
      return notice === undefined ? [] : { poolId, ...notice };
    });
  }

  /**
   * The version is derived from `seq`, the removal's position in the chain, so that a device that learns of the removal
   * later does not bring back a dismissed notice.
   */
  add({ poolId, ...notice }: RemovalNotice, seq: number): void {
    this.#values.raise(SECTION, poolId, 2 * seq, notice).catch(this.#onStoreFailed);
  }

  dismiss(poolId: Id): void {
    if (this.#values.get(SECTION, poolId, noticeSchema) === undefined) return;
    this.#values
      .raise(SECTION, poolId, this.#values.version(SECTION, poolId) + 1)
      .catch(this.#onStoreFailed);
  }
}

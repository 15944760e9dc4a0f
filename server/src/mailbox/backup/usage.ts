// [BKP-3] [BKP-6] Charges items to the quotas of backups, and decides whether more items fit.

import { BACKUP_ITEMS_MAX, BACKUP_STREAMS_MAX } from '@rockpool/protocol/limits';
import type { StreamName } from './names.ts';

/**
 * Each kind of item may fill a quota up to this share. Files therefore never block messages, and messages never block
 * wrapped keys or deletions.
 */
export const SHARES = { file: 0.9, records: 0.98, key: 1, person: 1, values: 1 } as const;
/** [BKP-19] Shared folders may fill only this share of a quota, which leaves the rest for the files of conversations. */
const FOLDERS_SHARE = 0.7;
const PERSONAL_ITEMS_MAX = 4096;
/** This many deleted `person` items fit into an account's 16 MiB for personal items, whatever their size. */
export const DELETED_PERSON_ITEMS_MAX = 48;
const PAGE_BYTES = 4096;
/** These limits bound what a device must list and keep in memory. `streams` counts the streams of keys and records. */
export const POOL_LIMITS = {
  items: BACKUP_ITEMS_MAX,
  files: BACKUP_STREAMS_MAX,
  streams: 100_000,
} as const;
/**
 * Every item needs memory in the index, so even a tiny item is charged this share of the total quota, or
 * SMALL_BYTES_MAX if that is less.
 */
const SMALL_SHARE = 1e-6;
const SMALL_BYTES_MAX = 32_768;

type BackupQuotas = Readonly<Record<'quotaBytes' | 'poolBytes' | 'accountBytes', number>>;

export type Charge = readonly [counter: string, amount: number, max: number];

export function includesDeletedItems([counter]: Charge): boolean {
  return counter.startsWith('stored ');
}

/** Returns whether the charge's maximum is one of POOL_LIMITS, which no operator can raise. */
export function isPoolLimitCharge([counter]: Charge): boolean {
  return /^(stored )?(items|files|streams) /.test(counter);
}

export function isPersonal({ kind }: Pick<StreamName, 'kind'>): boolean {
  return kind === 'person' || kind === 'values';
}

export class Usage {
  readonly #quotas: BackupQuotas;
  readonly #counters = new Map<string, number>();

  constructor(quotas: BackupQuotas) {
    this.#quotas = quotas;
  }

  of(counter: 'bytes' | 'items' | 'deleted'): number {
    return this.#counters.get(counter) ?? 0;
  }

  /**
   * Returns an item's charges. An item that is deleted but not yet erased counts only towards the `stored` counters,
   * whose maximum is twice the quota.
   */
  chargesOfItem(pool: string, stream: StreamName, size: number, isDeleted = false): Charge[] {
    const { quotaBytes, poolBytes, accountBytes } = this.#quotas;
    const smallBytes = isPersonal(stream) ? 0 : Math.min(SMALL_BYTES_MAX, quotaBytes * SMALL_SHARE);
    const bytes = Math.ceil(Math.max(size, PAGE_BYTES, smallBytes));
    const own: Charge[] = isPersonal(stream)
      ? [[`personal ${pool}`, bytes, PERSONAL_ITEMS_MAX * PAGE_BYTES]]
      : [
          [`pool ${pool}`, bytes, poolBytes],
          [`items ${pool}`, 1, POOL_LIMITS.items],
          [`account ${stream.account}`, bytes, accountBytes],
        ];
    return [
      ['items', 1, Infinity],
      ['bytes', isPersonal(stream) ? 0 : bytes, quotaBytes],
      ['deleted', isDeleted ? bytes : 0, Infinity],
      ...(isDeleted ? [] : own),
      ...own.map(([counter, amount, max]): Charge => [`stored ${counter}`, amount, 2 * max]),
    ];
  }

  chargeOfStream(pool: string, stream: StreamName): Charge {
    if (stream.kind === 'file') return [`files ${pool}`, 1, POOL_LIMITS.files];
    return [`streams ${pool}`, isPersonal(stream) ? 0 : 1, POOL_LIMITS.streams];
  }

  /** [BKP-19] */
  freeBytesForFolders(pool: string, account: string): number {
    const charges = this.chargesOfItem(
      pool,
      { kind: 'file', account, name: '', reader: undefined },
      0,
    );
    const remaining = charges
      .filter((it) => !isPoolLimitCharge(it))
      .map(([counter, , max]) => FOLDERS_SHARE * max - (this.#counters.get(counter) ?? 0));
    return Math.max(0, Math.floor(Math.min(...remaining)));
  }

  add(charges: readonly Charge[], sign: 1 | -1): void {
    for (const [counter, amount] of charges) {
      const sum = (this.#counters.get(counter) ?? 0) + sign * amount;
      if (sum === 0) this.#counters.delete(counter);
      else this.#counters.set(counter, sum);
    }
  }

  /** Returns whether the counters of the charges are within `share` of their quotas. The charges must have been added already. */
  fit(charges: readonly Charge[], share: number): boolean {
    return charges.every(
      ([counter, amount, max]) => amount === 0 || (this.#counters.get(counter) ?? 0) <= share * max,
    );
  }
}

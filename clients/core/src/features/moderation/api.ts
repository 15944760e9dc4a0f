// Declares the actions for muting and blocking members, and for handling misbehaving or removed devices.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { Ignored } from '../../view/pool.ts';

/**
 * Reports that a device has violated the protocol. The proof has been verified here. `twoRecords`: the device signed
 * two records for one position in its log, so members may see different messages. `forged`: the device signed a record
 * in another device's name, which all devices refuse.
 */
export interface Report {
  readonly id: string;
  readonly kind: 'twoRecords' | 'forged';
  readonly person: PersonView;
  readonly deviceId: Id;
  readonly deviceName?: string;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /**
     * Owners see a report until the device or its person is removed, or the report is dismissed. The field is omitted
     * if there are none.
     */
    readonly reports?: readonly Report[];
  }
}

export const moderation = {
  name: 'moderation',
  actions: {
    /**
     * Mutes a member in this pool, or blocks them in all pools. The setting applies on all of this person's devices,
     * and nobody else learns of it. Without `how`, the member is no longer ignored.
     */
    ignore: inPool<(poolId: Id, userId: Id, how?: Ignored) => AsyncActionResult>({
      isNotForOwnPool: true,
      isLocal: true,
    }),
    /** Hides one of the pool's `reports`, on all devices of this person. */
    dismissReport: inPool<(poolId: Id, reportId: string) => AsyncActionResult>({ isLocal: true }),
    /**
     * Decides for everybody about messages of a removed device that the pool lists as `unconfirmed`. They either stay,
     * or are hidden because a thief may have written them.
     */
    decideUnconfirmed: inPool<
      (poolId: Id, questionId: string, keeps: boolean) => AsyncActionResult
    >({
      isNotForOwnPool: true,
    }),
  },
} as const;

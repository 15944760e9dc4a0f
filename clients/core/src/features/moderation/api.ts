// What a person does about other members: ignoring them, and judging what their devices have done.

import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { Ignored } from '../../view/pool.ts';

/**
 * A device has provably broken the rules; this device has checked the proof. `twoRecords`: it has signed two records for one
 * place of its log, so that members may see different messages. `forged`: it has signed a record in the name of another
 * device, which all devices refuse.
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
    /** For owners, until the device or its person is removed, or the report is dismissed. Omitted if there are none. */
    readonly reports?: readonly Report[];
  }
}

export const moderation = {
  name: 'moderation',
  actions: {
    /** Mutes somebody in this pool, or blocks them in all, on all devices of this person; nobody else learns it. Without `how`, the person is ignored no more. */
    ignore: inPool<(poolId: Id, userId: Id, how?: Ignored) => Acted>({
      isNotForOwnPool: true,
      isLocal: true,
    }),
    /** Hides one of the pool's `reports`, on all devices of this person. */
    dismissReport: inPool<(poolId: Id, reportId: string) => Acted>({ isLocal: true }),
    /** Answers one of the pool's `unconfirmed`, for everybody: the messages stay, or are hidden as a thief's. */
    decideUnconfirmed: inPool<(poolId: Id, questionId: string, keeps: boolean) => Acted>({
      isNotForOwnPool: true,
    }),
  },
} as const;

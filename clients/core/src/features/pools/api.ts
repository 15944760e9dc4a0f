// Making pools, and changing their members and rules.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { atOnce, inPool, onDevice } from '../../engine/feature.ts';
import type { InviteNames } from '../../view/client.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolRules } from '../../view/pool.ts';

export interface InviteView {
  /** The id under which the pool's open invites list it. */
  readonly id: Id;
  readonly link: string;
  /** The same invite with the names of the pool and of the person. */
  readonly namedLink: string;
  readonly expiryMs: number;
}

/** `pool` and `by` are the names that the pool and the owner had then. */
export interface RemovalNotice {
  readonly poolId: Id;
  readonly pool: string;
  readonly by: string;
  readonly timeMs: number;
}

declare module '../../view/account.ts' {
  interface Me {
    /** The pools from which the person was removed, until `dismissRemoval`; omitted if there is none. */
    readonly removedFrom?: readonly RemovalNotice[];
    /** The pools that the person has left, of which a client must keep nothing; omitted if there is none. */
    readonly leftPoolIds?: readonly Id[];
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** What the invite link said, as long as `hasInventedName` is set. */
    readonly invitedAs?: InviteNames;
    /** This person is the only owner of a pool that has grown, and has not declined to choose a second one. */
    readonly asksForOwner?: true;
  }
}

const ERRORS = {
  POOL_ONLY_OWNER: {
    message: 'You are the only owner of this pool.',
    remedy: 'Make another member an owner first.',
  },
  MEMBER_DELETED: {
    message: 'This member’s account is deleted, so it cannot become an owner.',
    remedy: 'Choose another member. You can remove this one from the pool.',
  },
  MEMBER_IS_OWNER: {
    message: 'An owner cannot be silenced.',
    remedy: 'Take back the owner’s rights first.',
  },
  POOL_IS_CHAT: {
    message: 'Nobody else can be invited to a private chat.',
    remedy: 'Create a pool, and invite everybody to that.',
  },
  INVITE_DAYS_REFUSED: {
    message: 'An invite link cannot last for that time.',
    remedy: 'Choose 1 to 30 days.',
  },
  RULE_REFUSED: {
    message: 'This setting has no such value.',
    remedy: 'Choose 1 to 10 owners, or 0 to 3650 days.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly pools: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const pools = {
  name: 'pools',
  errors: ERRORS,
  actions: {
    createPool: onDevice<(name: string) => Acted<{ readonly poolId: Id }>>({ order: 'queued' }),
    /** For owners. */
    renamePool: inPool<(poolId: Id, name: string) => Acted>({ isNotForOwnPool: true }),
    /** `uses`: how many people the link admits; 1 by default. `days`: 1 to 30; 7 by default. A private chat takes no invite. */
    invite: inPool<(poolId: Id, uses?: number, days?: number) => Acted<InviteView>>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    withdrawInvite: inPool<(poolId: Id, inviteId: Id) => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** Ends the membership of a user, or that of this person. What was written stays with the others. */
    endMembership: inPool<(poolId: Id, userId: Id) => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
      isLocal: true,
    }),
    /** For owners. Ends the membership of another user, and deletes their texts and files for everybody. It can be repeated. */
    removeWithMessages: inPool<(poolId: Id, userId: Id) => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** For owners. A silenced member only reads, votes, and whispers to owners. */
    setSilenced: inPool<(poolId: Id, userId: Id, isSilenced: boolean) => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    setRole: inPool<(poolId: Id, userId: Id, role: 'owner' | 'member') => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** For owners. Changes the given rules. */
    setRules: inPool<(poolId: Id, rules: Partial<Omit<PoolRules, 'silenced'>>) => Acted>(),
    /** This device deletes older messages and files of the pool, also if the pool keeps them. 0: never. */
    setKeptDaysHere: inPool<(poolId: Id, days: number) => Acted>({ isLocal: true }),
    /** Ends `asksForOwner` of a pool for good, on all the person's devices. */
    declineSecondOwner: atOnce<(poolId: Id) => void>(),
    /** Takes a pool off `me.removedFrom`, on all the person's devices. */
    dismissRemoval: atOnce<(poolId: Id) => void>(),
  },
} as const;

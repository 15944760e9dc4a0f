// Declares the actions that create pools and change their members and rules.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, inPool, onDevice } from '../../engine/feature.ts';
import type { InviteNames } from '../../view/client.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolRules } from '../../view/pool.ts';

export interface InviteView {
  /** The pool's open invites list the invite under this id. */
  readonly id: Id;
  readonly link: string;
  /** This link is for the same invite, but also carries the names of the pool and of the inviting person. */
  readonly namedLink: string;
  readonly expiryMs: number;
}

/** `pool` and `by` are the names that the pool and the removing owner had at the time. */
export interface RemovalNotice {
  readonly poolId: Id;
  readonly pool: string;
  readonly by: string;
  readonly timeMs: number;
}

declare module '../../view/account.ts' {
  interface Me {
    /** Lists the pools from which the person was removed, until `dismissRemoval`. The field is omitted if there are none. */
    readonly removedFrom?: readonly RemovalNotice[];
    /**
     * The person has left these pools, so a client must delete what it stores about them. Omitted if there are none.
     */
    readonly leftPoolIds?: readonly Id[];
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The names of the pool and the inviter from the invite link. They are set until the pool's real name arrives. */
    readonly invitedAs?: InviteNames;
    /**
     * The client should suggest a second owner: this person is the only one, the pool has at least
     * SECOND_OWNER_FROM_MEMBERS members, and the person has not declined the suggestion.
     */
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
    createPool: onDevice<(name: string) => AsyncActionResult<{ readonly poolId: Id }>>({
      order: 'queued',
    }),
    /** Only owners can rename a pool. */
    renamePool: inPool<(poolId: Id, name: string) => AsyncActionResult>({ isNotForOwnPool: true }),
    /**
     * `uses` is how many people the link admits (1 by default). `days` is how long the link is valid, from 1 to 30 (7
     * by default). A private chat cannot have invites.
     */
    invite: inPool<(poolId: Id, uses?: number, days?: number) => AsyncActionResult<InviteView>>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    withdrawInvite: inPool<(poolId: Id, inviteId: Id) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** Ends the membership of another user or of this person. The other members keep what that user wrote. */
    endMembership: inPool<(poolId: Id, userId: Id) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
      isLocal: true,
    }),
    /**
     * Lets an owner end another user's membership and delete that user's texts and files for everybody. The action can
     * be repeated.
     */
    removeWithMessages: inPool<(poolId: Id, userId: Id) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** Lets an owner silence a member, who can then only read, vote, and whisper to owners. */
    setSilenced: inPool<(poolId: Id, userId: Id, isSilenced: boolean) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    setRole: inPool<(poolId: Id, userId: Id, role: 'owner' | 'member') => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** Lets an owner change the pool's settings, such as who may write. Those that are omitted stay as they are. */
    setRules:
      inPool<(poolId: Id, rules: Partial<Omit<PoolRules, 'silenced'>>) => AsyncActionResult>(),
    /**
     * Makes this device delete the pool's messages and files after `days`, even if the pool keeps them longer. With 0,
     * the device has no limit of its own.
     */
    setKeptDaysHere: inPool<(poolId: Id, days: number) => AsyncActionResult>({ isLocal: true }),
    /** Clears a pool's `asksForOwner` for good, on all the person's devices. */
    declineSecondOwner: atOnce<(poolId: Id) => void>(),
    /** Removes a pool from `me.removedFrom`, on all the person's devices. */
    dismissRemoval: atOnce<(poolId: Id) => void>(),
  },
} as const;

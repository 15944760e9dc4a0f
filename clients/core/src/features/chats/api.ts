// Declares private chats: pools of two people, each of whom sees the chat under the other person's name.
// docs/internals/protocol/chats.md has the rules.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import type { Id, PersonView } from '../../view/entries.ts';

export interface ChatView {
  readonly partner: PersonView;
  /**
   * - `starting`: no record of the partner has arrived in this pool yet.
   * - `open`: both people take part in this pool.
   * - `ended`: the partner is not in this pool, and no shared pool exists through which they could be invited.
   */
  readonly state: 'starting' | 'open' | 'ended';
  /** If both people started a chat, it has several pools. These are hidden, and this one shows their messages. */
  readonly replaces: readonly Id[];
  /** The partner wrote the first message, which has not arrived yet. */
  readonly awaitsFirst?: true;
  /** The chat is starting, and the partner has a device that does not join automatically, so a call cannot ring yet. */
  readonly needsAccepting?: true;
}

/** Describes a chat that another member has started and that this person has not joined. */
export interface ChatRequest {
  readonly invite: Message;
  /** The chat's notifications refer to this pool id. */
  readonly poolId?: Id;
  /**
   * These messages arrived as whispers, because one of the two people has a device that joins no chat automatically.
   * The oldest comes first.
   */
  readonly messages: readonly Message[];
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /**
     * The field is set if the pool is a private chat. The pool's name, colour and picture are then the partner's, who
     * is listed in `members` even while the chat is starting.
     */
    readonly chat?: ChatView;
    /** The pool was a private chat until this third person joined it, which releases up to 0.3.0 allowed. */
    readonly wasChatUntil?: PersonView;
    /** This member added the person to the pool without an invite link. */
    readonly addedBy?: PersonView;
    /** `addedBy` added the person at this time. The person actually joins later if all their devices were offline. */
    readonly addedMs?: number;
    /**
     * The requests' `messages` are included in this pool's `entries` and `unread`, so that they can be read before the
     * chat is accepted.
     */
    readonly chatRequests?: readonly ChatRequest[];
    /** Lists the whispers in this pool that ask the person to join a new pool and can still be accepted. */
    readonly poolRequests?: readonly Message[];
  }
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** The whisper invites its recipient to a private chat. Calling `startChat` with the whisper's author accepts the invite. */
    readonly isChatInvite?: true;
    /**
     * The whisper adds its recipient to the given pool or, if `isRequest` is set, asks them to join. `name` is empty if
     * the pool has no name.
     */
    readonly addsTo?: { readonly poolId: Id; readonly name: string; readonly isRequest?: true };
    /**
     * The whisper is shown in a private chat, where it need not look different from other messages. Like any whisper,
     * it cannot have relations such as reactions or edits.
     */
    readonly isInChat?: true;
  }
}

const ERRORS = {
  CHAT_ENDED: {
    message: 'This person is not in the chat, and there is no pool in which you can reach them.',
    remedy: 'Invite them to one of your pools.',
  },
  REQUEST_ENDED: {
    message: 'This request has expired or was withdrawn.',
    remedy: 'Ask its sender to add you.',
  },
  PERSON_UNREACHABLE: {
    message: 'There is no pool or chat in which you can write to this person.',
    remedy: 'Send them an invite link.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly chats: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const chats = {
  name: 'chats',
  errors: ERRORS,
  actions: {
    /**
     * Resolves to the private chat with a member of this pool. If no chat exists, the action accepts the member's
     * invite or creates a chat. The member learns of a new chat with its first message.
     */
    startChat: inPool<(poolId: Id, userId: Id) => AsyncActionResult<{ readonly poolId: Id }>>({
      remote: 'idempotent',
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /**
     * Lets an owner invite somebody from another pool or a chat, whose device then joins automatically. If the invitee
     * has blocked the owner, the action succeeds but has no effect.
     */
    addMember: inPool<(poolId: Id, userId: Id) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /**
     * Lets an owner ask people from the pool `formerId` to join this pool. `unreached` lists the people to whom the
     * owner cannot write in any pool.
     */
    askToJoin: inPool<
      (
        poolId: Id,
        formerId: Id,
        userIds: readonly Id[],
      ) => AsyncActionResult<{ readonly unreached: readonly Id[] }>
    >({ isNotForOwnPool: true, order: 'queued' }),
    /** Accepts a request that was whispered in this pool, and joins the pool that the request names. */
    acceptPoolRequest: inPool<
      (poolId: Id, entryId: Id) => AsyncActionResult<{ readonly poolId: Id }>
    >({
      isNotForOwnPool: true,
      isLocal: true,
      order: 'queued',
    }),
  },
} as const;

// Private chats: pools of two people, shown by the other one's name. docs/internals/protocol/chats.md has the rules.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import type { Id, PersonView } from '../../view/entries.ts';

export interface ChatView {
  readonly partner: PersonView;
  /**
   * - `starting`: nothing of the partner has come through this pool yet.
   * - `open`: both take part in this pool.
   * - `ended`: the partner is not in it, and there is no shared pool through which they could be invited.
   */
  readonly state: 'starting' | 'open' | 'ended';
  /** The other pools of the same two people. They are not listed, and this chat shows their messages. */
  readonly replaces: readonly Id[];
  /** The partner has written first, and that has not arrived. */
  readonly awaitsFirst?: true;
  /** It is starting, and the partner has a device that does not join by itself. So a call cannot ring yet. */
  readonly needsAccepting?: true;
}

/** A chat that a member has started and that this person has not joined. */
export interface ChatRequest {
  readonly invite: Message;
  /** The pool of the chat, which its notifications name. */
  readonly poolId?: Id;
  /** What has come as whispers, because one of the two has a device that joins no chat by itself. Oldest first. */
  readonly messages: readonly Message[];
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The pool is a private chat. Its name, colour and picture are those of the partner, who is in `members` while it starts. */
    readonly chat?: ChatView;
    /** The pool was this person's private chat until a release up to 0.3.0 let this third person in. */
    readonly wasChatUntil?: PersonView;
    /** Who has added this person to the pool without a link. */
    readonly addedBy?: PersonView;
    /** When they did so. The person's devices join later, if all were off. */
    readonly addedMs?: number;
    /** Their `messages` are among this pool's `entries` and `unread`, so that they can be read before the chat is accepted. */
    readonly chatRequests?: readonly ChatRequest[];
    /** The whispers here that ask this person into a new pool, while they can be accepted. */
    readonly poolRequests?: readonly Message[];
  }
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** The whisper invites its recipient to a private chat. `startChat` with its author accepts. */
    readonly isChatInvite?: true;
    /** The whisper adds its recipient to this pool, or with `isRequest` asks them. `name` is empty if the pool has none. */
    readonly addsTo?: { readonly poolId: Id; readonly name: string; readonly isRequest?: true };
    /** The whisper is shown in a private chat, where it need not be told from other messages. It still takes no notes. */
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
     * Resolves with the private chat with a member of this pool. If there is none, it accepts their invite, or makes a new chat.
     * The member learns of a new chat with its first message.
     */
    startChat: inPool<(poolId: Id, userId: Id) => Acted<{ readonly poolId: Id }>>({
      remote: 'idempotent',
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /**
     * For owners. Invites somebody from another pool or a chat, whose device then joins by itself. It also succeeds if they
     * have blocked this person, and then nothing happens.
     */
    addMember: inPool<(poolId: Id, userId: Id) => Acted>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
    /** For owners. Asks people of the pool `formerId` to join this one. `unreached`: those to whom this person can write nowhere. */
    askToJoin: inPool<
      (
        poolId: Id,
        formerId: Id,
        userIds: readonly Id[],
      ) => Acted<{ readonly unreached: readonly Id[] }>
    >({ isNotForOwnPool: true, order: 'queued' }),
    /** Joins the pool into which a whisper of this pool asks the person. */
    acceptPoolRequest: inPool<(poolId: Id, entryId: Id) => Acted<{ readonly poolId: Id }>>({
      isNotForOwnPool: true,
      isLocal: true,
      order: 'queued',
    }),
  },
} as const;

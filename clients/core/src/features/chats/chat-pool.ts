// Defines what the list of chats needs to know about a pool, whether the pool is open or asleep.

import type { ListedPool } from '../../pool/open-pool.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { Copy } from './by-whisper/copies.ts';

export interface ChatMemo {
  /** The partner is undefined unless the pool is a private chat. */
  readonly partner: Id | undefined;
  /** Describes the partner as this pool knows them. */
  readonly person: PersonView | undefined;
  /** The flag is true if the partner has ever joined, even if they have left since. */
  readonly wasJoined: boolean;
  /** The flag is true once a record of the partner has arrived in this pool. */
  readonly isOpen: boolean;
  readonly hasOpenInvite: boolean;
  /** The flag is true if this device created the chat. */
  readonly isMadeHere: boolean;
  /** The flag is true if this person uses a name other than their usual one in this pool. */
  readonly hasAlias: boolean;
  /**
   * If this person is out of the pool, this is when their membership ended. Otherwise it is when the partner's
   * membership last ended, or 0 if it never did.
   */
  readonly leftMs: number;
  /**
   * Describes the newest message that this person wrote here while the partner was not a member. The field is undefined
   * if the partner has joined since.
   */
  readonly waiting: { readonly timeMs: number; readonly isFromHere: boolean } | undefined;
  readonly copies: readonly Copy[];
  /** Lists the invites, and the whispers that may belong to a chat. */
  readonly whispers: readonly Message[];
}

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly chats: ChatMemo & { readonly deletedWhispers: readonly Id[] };
  }
}

export interface ChatPool extends ChatMemo {
  readonly openPool: ListedPool;
  readonly hasPartner: boolean;
  has(userId: Id): boolean;
  /** Returns whether this person may whisper to `userId` in this pool. */
  reaches(userId: Id): boolean;
  /** Returns whether a deleted entry was a whisper, which the entry itself no longer shows. */
  wasWhisper(entryId: Id): boolean;
}

export function sleepingChatPool(pool: ListedPool): ChatPool | undefined {
  const memo = pool.summary?.memos.chats;
  if (memo === undefined) return undefined;
  const { members, rules, role, alarm } = pool.view();
  const roles = new Map(members.map((it) => [it.userId, it.role]));
  const isUsable = pool.isMember && alarm?.level !== 'stop';
  const self = members.find(({ isMe }) => isMe)?.userId ?? '';
  const mayWrite = rules === undefined || letsWrite(rules, self) || role === 'owner';
  return {
    ...memo,
    openPool: pool,
    hasPartner: roles.has(memo.partner ?? ''),
    has: (userId) => roles.has(userId),
    reaches: (userId) => isUsable && (mayWrite ? roles.has(userId) : roles.get(userId) === 'owner'),
    wasWhisper: (entryId) => memo.deletedWhispers.includes(entryId),
  };
}

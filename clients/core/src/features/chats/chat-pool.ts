// What the list of chats needs to know of a pool, whether it is open or asleep.

import type { ListedPool } from '../../pool/open-pool.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { Copy } from './by-whisper/copies.ts';

export interface ChatMemo {
  /** Undefined unless the pool is a private chat. */
  readonly partner: Id | undefined;
  /** The partner, as this pool knows them. */
  readonly person: PersonView | undefined;
  /** Whether the partner has ever joined, even if they have left since. */
  readonly wasJoined: boolean;
  /** A record of the partner has come through this pool. */
  readonly isOpen: boolean;
  readonly hasOpenInvite: boolean;
  /** This device has made the chat. */
  readonly isMadeHere: boolean;
  /** This person has another name here than their usual one. */
  readonly hasAlias: boolean;
  /** When this person's membership ended or, while they are a member, the partner's. 0 if it never did. */
  readonly leftMs: number;
  /** The newest message that this person has written here while the partner was no member, unless they have joined since. */
  readonly waiting: { readonly timeMs: number; readonly isFromHere: boolean } | undefined;
  readonly copies: readonly Copy[];
  /** The invites, and the whispers that may belong to a chat. */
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
  /** Whether this person may whisper to that one here. */
  reaches(userId: Id): boolean;
  /** A deleted entry does not say so itself. */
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

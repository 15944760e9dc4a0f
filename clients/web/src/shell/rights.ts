// Decides what a person may do in a pool. The engine checks these permissions again.

import type {
  ClientView,
  FileEntry,
  Id,
  MemberView,
  PoolView,
  TextEntry,
} from '@rockpool/client-core';
import { messageTraits, poolTraits } from './traits.ts';

export type Message = TextEntry | FileEntry;

export type PoolRights = Pick<PoolView, 'role' | 'members'> & {
  readonly rules?: PoolView['rules'] | undefined;
  readonly alarm?: PoolView['alarm'] | undefined;
  /** True for a private chat. Needed only if the caller passes too little of the view for `poolTraits` to find out. */
  readonly isPair?: boolean;
};

/** A member who may write may also start a call, broadcast and draw. */
export function mayWrite(pool: PoolRights): boolean {
  return pool.role === 'owner' || (pool.rules?.writers !== 'owners' && !isSilenced(pool));
}

/** Returns true if an owner has silenced `member`, which defaults to this device's person. */
export function isSilenced({ rules, members }: PoolRights, member?: MemberView): boolean {
  if (rules?.silenced === undefined) return false;
  const it = member ?? members.find(({ isMe }) => isMe);
  return it?.role === 'member' && rules.silenced.includes(it.userId);
}

/** A private chat begins as whispers in a shared pool. It has only texts and files until both use a pool of its own. */
export function hasAllFeatures(pool: PoolRights): boolean {
  return !poolTraits(pool).isLimited;
}

/**
 * Returns the members to whom this person may whisper. The list is empty in a private chat, which has nobody to hide a
 * message from.
 */
export function whisperPartners(pool: PoolRights): readonly MemberView[] {
  if (pool.isPair ?? poolTraits(pool).pair) return [];
  return pool.members.filter(({ isMe, role }) => !isMe && (mayWrite(pool) || role === 'owner'));
}

/**
 * Returns the recipient if the message is shown as a whisper. The whispers that begin a private chat are shown as
 * ordinary messages.
 */
export function whisperedTo(entry: Message): Message['whisperTo'] {
  return messageTraits(entry).hidesWhisper ? undefined : entry.whisperTo;
}

/** Returns the user id of the other person in a whisper. */
export function partnerOf(entry: Message): Id | undefined {
  const to = whisperedTo(entry);
  return to && (entry.mine ? to : entry.author).userId;
}

export function mayEdit(entry: Message, pool: PoolRights): entry is TextEntry {
  const isOwnText = entry.kind === 'text' && entry.mine && entry.whisperTo === undefined;
  return isOwnText && !entry.isFixed && mayWrite(pool);
}

/**
 * Returns true if the other members would have no owner without this person. An owner whose account is deleted does not
 * count.
 */
export function isOnlyOwner({ role, members }: PoolView): boolean {
  const others = members.filter(({ isMe }) => !isMe);
  const living = others.filter(({ isDeleted }) => !isDeleted);
  // A pool must have an owner even if all its other members have deleted their accounts.
  const needing = living.length > 0 ? living : others;
  return role === 'owner' && needing.length > 0 && needing.every((it) => it.role === 'member');
}

/** Returns false while a security alarm about the signed logs of the pool or its members stops all sending. */
export function maySend({ alarm }: PoolRights): boolean {
  return alarm?.level !== 'stop';
}

/** Returns true if this person, as an owner, may pin the message, mark it as important or delete it. */
export function mayModerate(entry: Message, pool: PoolRights): boolean {
  return maySend(pool) && entry.whisperTo === undefined && pool.role === 'owner';
}

/** Returns false on a borrowed computer. */
export function isFullDevice({ me }: ClientView): boolean {
  return me?.temporaryUntilMs === undefined;
}

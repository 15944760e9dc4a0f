// What a person may do in a pool. The engine checks it again.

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
  /** For a caller that passes too little of the view for `poolTraits`. */
  readonly isPair?: boolean;
};

/** Who may write may also start a call, broadcast and draw. */
export function mayWrite(pool: PoolRights): boolean {
  return pool.role === 'owner' || (pool.rules?.writers !== 'owners' && !isSilenced(pool));
}

/** Whether an owner has silenced this member, or without one this person. */
export function isSilenced({ rules, members }: PoolRights, member?: MemberView): boolean {
  if (rules?.silenced === undefined) return false;
  const it = member ?? members.find(({ isMe }) => isMe);
  return it?.role === 'member' && rules.silenced.includes(it.userId);
}

/** A private chat carries only texts and files until both people have used its own pool. */
export function hasAllFeatures(pool: PoolRights): boolean {
  return !poolTraits(pool).isLimited;
}

/** The members to whom this person may whisper. A private chat has nobody to hide a message from. */
export function whisperPartners(pool: PoolRights): readonly MemberView[] {
  if (pool.isPair ?? poolTraits(pool).pair) return [];
  return pool.members.filter(({ isMe, role }) => !isMe && (mayWrite(pool) || role === 'owner'));
}

/** The recipient of a message that is shown as a whisper. Those with which a private chat begins look like its other messages. */
export function whisperedTo(entry: Message): Message['whisperTo'] {
  return messageTraits(entry).hidesWhisper ? undefined : entry.whisperTo;
}

/** The other person of a whisper. */
export function partnerOf(entry: Message): Id | undefined {
  const to = whisperedTo(entry);
  return to && (entry.mine ? to : entry.author).userId;
}

export function mayEdit(entry: Message, pool: PoolRights): entry is TextEntry {
  const isOwnText = entry.kind === 'text' && entry.mine && entry.whisperTo === undefined;
  return isOwnText && !entry.isFixed && mayWrite(pool);
}

/** Whether the others would have no owner without this person. A deleted one is of no use to anybody. */
export function isOnlyOwner({ role, members }: PoolView): boolean {
  const others = members.filter(({ isMe }) => !isMe);
  const living = others.filter(({ isDeleted }) => !isDeleted);
  // The pool's chain demands an owner even for members who are all deleted.
  const needing = living.length > 0 ? living : others;
  return role === 'owner' && needing.length > 0 && needing.every((it) => it.role === 'member');
}

/** An alarm about the pool's chains can stop all sending. */
export function maySend({ alarm }: PoolRights): boolean {
  return alarm?.level !== 'stop';
}

/** Whether this person may pin, mark or delete the message as an owner. */
export function mayModerate(entry: Message, pool: PoolRights): boolean {
  return maySend(pool) && entry.whisperTo === undefined && pool.role === 'owner';
}

/** False on a borrowed computer. */
export function isFullDevice({ me }: ClientView): boolean {
  return me?.temporaryUntilMs === undefined;
}

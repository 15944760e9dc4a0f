// What a person may do with a message. The engine checks it again.

import type { FileEntry, Id, MemberView, PoolView, TextEntry } from '@rockpool/client-core';
import { fileMenu } from '../../features/files/next-step.ts';

export type Message = TextEntry | FileEntry;

/** In the order of the menu. */
const ACTIONS = [
  'react',
  'reply',
  'whisper',
  'edit',
  'copy',
  'copyLink',
  'fileLink',
  'save',
  'fetch',
  'keep',
  'unkeep',
  'cancelDownload',
  'deleteHere',
  'pin',
  'unpin',
  'important',
  'confirm',
  'unconfirm',
  'unmark',
  'details',
  'retract',
] as const;

export type MessageAction = (typeof ACTIONS)[number];

export type PoolRights = Pick<PoolView, 'role' | 'members'> & {
  readonly rules?: PoolView['rules'] | undefined;
  readonly alarm?: PoolView['alarm'] | undefined;
};

export function mayWrite({ role, rules }: PoolRights): boolean {
  return role === 'owner' || rules?.writers !== 'owners';
}

/** The members to whom this person may whisper. */
export function whisperPartners(pool: PoolRights): readonly MemberView[] {
  return pool.members.filter(({ isMe, role }) => !isMe && (mayWrite(pool) || role === 'owner'));
}

/** The other person of a whisper. */
export function partnerOf({ whisperTo, mine, author }: Message): Id | undefined {
  return whisperTo && (mine ? whisperTo : author).userId;
}

export function mayEdit(entry: Message, pool: PoolRights): entry is TextEntry {
  return entry.kind === 'text' && entry.mine && entry.whisperTo === undefined && mayWrite(pool);
}

/** `ownPool`: whether the message is in "My devices", or that exists beside its pool, or not yet. */
export function allowedActions(
  entry: Message,
  pool: PoolRights,
  ownPool: 'this' | 'other' | 'none',
): readonly MessageAction[] {
  const sends = pool.alarm?.level !== 'stop';
  const partner = partnerOf(entry);
  const isPublic = partner === undefined;
  const reaches = (id: Id) => whisperPartners(pool).some(({ userId }) => userId === id);
  const marks = sends && isPublic && pool.role === 'owner';
  const { importance } = entry;
  const supports = pool.members.some((it) => it.isMe && importance?.userIds.includes(it.userId));
  const isAllowed: Partial<Record<MessageAction, boolean>> = {
    ...(entry.kind === 'file' && fileMenu(entry)),
    react: sends && isPublic,
    reply: sends && (isPublic ? mayWrite(pool) : reaches(partner)),
    whisper: sends && isPublic && reaches(entry.author.userId),
    edit: sends && mayEdit(entry, pool),
    copy: entry.kind === 'text',
    copyLink: isPublic,
    save: ownPool === 'other' && (entry.kind === 'text' || entry.transfer.state === 'complete'),
    pin: marks && !entry.isPinned,
    unpin: marks && entry.isPinned === true,
    important: marks && ownPool !== 'this' && importance === undefined,
    confirm: marks && importance !== undefined && importance.missing > 0 && !supports,
    unconfirm: marks && supports && importance !== undefined && importance.userIds.length > 1,
    unmark: marks && importance !== undefined,
    details: isPublic,
    retract: marks || (sends && entry.mine),
  };
  return ACTIONS.filter((action) => isAllowed[action]);
}

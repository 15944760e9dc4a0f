// Converts the engine's entries, and updates about them, to the events that programs receive.

import type { FileEntry, PersonView, PoolView, TextEntry } from '@rockpool/client-core';
import { isMentioned, sharesNameWith } from '@rockpool/client-core/for-commands';
import { shortMessageId } from './find-messages.ts';
import type { MessageEvents } from './message-events.ts';
import type { Message, MessageFacts, Named, PoolEvent } from './pool-events.ts';
import type { Update } from './report-entries.ts';

/**
 * The test for shared names is cached per member list, because otherwise every message of a long list would search the
 * members again.
 */
const nameTests = new WeakMap<PoolView['members'], ReturnType<typeof sharesNameWith>>();

export function eventOf(update: Update, events: readonly MessageEvents[]): PoolEvent {
  const { pool, entry } = update;
  if (update.kind === 'reacted') {
    const { userId: id, emoji, isOn } = update;
    const { name = 'A former member' } = pool.members.find(({ userId }) => userId === id) ?? {};
    return {
      event: 'reacted',
      ...messageFacts(pool, update.entry, events),
      by: named(pool, { userId: id, name }),
      emoji,
      isOn,
    };
  }
  const facts = entryFacts(pool, entry);
  const by = 'by' in entry && entry.by !== undefined ? { by: named(pool, entry.by) } : {};
  switch (entry.kind) {
    case 'text':
    case 'file': {
      const message = messageOf(pool, entry, events);
      if (update.kind === 'entry') return message;
      if (update.kind === 'changed') return { ...message, event: update.event } as PoolEvent;
      if (message.event === 'file') return { ...message, event: 'received' };
      return { ...message, event: 'edited' };
    }
    case 'retracted':
      return { event: 'retracted', ...facts, shortId: shortMessageId(entry.id), ...by };
    case 'membership':
      return { event: 'membership', ...facts, change: entry.change, ...by };
    case 'setting': {
      const { key, value, whom, folder } = entry;
      return {
        event: 'setting',
        ...facts,
        key,
        value,
        ...(whom && { whom: named(pool, whom) }),
        ...(folder && { folder }),
      };
    }
    case 'renamed':
      return { event: 'renamed', ...facts, nameBefore: entry.nameBefore, name: entry.name };
    case 'joined':
      return {
        event: 'joined',
        ...facts,
        ...(entry.inviteId && { invite: entry.inviteId }),
        ...(entry.mine && { isMe: true }),
      };
    case 'unreadable':
      return { event: 'unreadable', ...facts };
  }
}

export function messageOf(
  pool: PoolView,
  entry: TextEntry | FileEntry,
  events: readonly MessageEvents[],
): Message {
  const facts = messageFacts(pool, entry, events);
  if (entry.kind === 'file') {
    const { name, size, mediaType, folder } = entry;
    return { event: 'file', ...facts, name, size, mediaType, ...(folder && { folder }) };
  }
  const edit = entry.versions?.at(-1);
  return { event: 'message', ...facts, text: entry.text, ...(edit && { editedMs: edit.timeMs }) };
}

function messageFacts(
  pool: PoolView,
  entry: TextEntry | FileEntry,
  events: readonly MessageEvents[],
): MessageFacts {
  const { replyTo, whisperTo, reactions, isPinned, importance, isUnpermitted } = entry;
  const me = pool.members.find(({ isMe }) => isMe);
  const answered = replyTo?.entryId;
  const facts: MessageFacts = {
    ...entryFacts(pool, entry),
    shortId: shortMessageId(entry.id),
    isMine: entry.mine,
    isFromThisDevice: me?.devices.find(({ isThis }) => isThis)?.deviceId === entry.deviceId,
    ...(replyTo && {
      replyTo: answered === undefined ? {} : { entry: answered, shortId: shortMessageId(answered) },
    }),
    ...(whisperTo && { whisperTo: named(pool, whisperTo) }),
    // Only counts are given, because in a large pool the ids of the people would not fit into a frame.
    ...(reactions && {
      reactions: reactions.map(({ emoji, userIds }) => ({ emoji, count: userIds.length })),
    }),
    ...(me !== undefined && isMentioned(entry, me) && { mentionsMe: true }),
    ...(entry.isForwarded && { isForwarded: true }),
    ...(isPinned && { isPinned }),
    ...(importance?.missing === 0 && { isImportant: true }),
    ...(isUnpermitted && { isUnpermitted }),
  };
  for (const it of events)
    Object.assign(
      facts,
      it.fieldsOf?.(entry, (person) => named(pool, person), pool),
    );
  return facts;
}

function entryFacts(pool: PoolView, entry: Update['entry']) {
  const { id, name } = pool;
  return {
    pool: { id, name },
    from: named(pool, entry.author),
    entry: entry.id,
    timeMs: entry.timeMs,
  };
}

function named({ members }: PoolView, person: Pick<PersonView, 'userId' | 'name'>): Named {
  const sharesName = nameTests.get(members) ?? sharesNameWith(members);
  nameTests.set(members, sharesName);
  return {
    id: person.userId,
    name: person.name,
    ...(sharesName(person) && { isNameShared: true }),
  };
}

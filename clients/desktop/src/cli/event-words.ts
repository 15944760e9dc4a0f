// Describes a pool's events for a person on a terminal. Labels such as "whisper" come before the author's name, so that
// a member's name or text cannot make a labelled message look unlabelled. A name that could look like a label is
// quoted.

import {
  bytesInWords,
  countInWords,
  nameWithId,
  settingInWords,
} from '@rockpool/client-core/for-commands';
import type { MessageEvents } from '../agent/message-events.ts';
import type { FileMessage, MessageFacts, Named, PoolEvent } from '../agent/pool-events.ts';
import { plainLine, plainLines, plainName } from '../platform/plain-text.ts';

const CONTINUATION_INDENT = '  | ';
const CHANGE_WORDS = {
  ended: 'is no member any more',
  owner: 'is an owner',
  member: 'is no owner',
};

/** Returns text that begins with the pool's name and is safe to print on a terminal. */
export function eventInWords(event: PoolEvent, events: readonly MessageEvents[]): string {
  const added = events.flatMap((it) => ('isMine' in event && it.inWords?.(event)) || []);
  const text = added.find((it) => it.text)?.text ?? ('text' in event ? event.text : undefined);
  const head = plainLine(
    headOf(
      event,
      added.map(({ mark }) => mark),
    ),
  );
  const rest = text === undefined ? '' : ` ${plainLines(text, CONTINUATION_INDENT)}`;
  return `${plainName(event.pool.name)}  ${head}${rest}`;
}

function headOf(event: PoolEvent, marks: readonly string[]): string {
  const author = nameOf(event.from);
  const by = 'by' in event && event.by !== undefined ? ` (by ${nameOf(event.by)})` : '';
  switch (event.event) {
    case 'file':
      return `${marksOf(event, marks)}${author} offers ${fileInWords(event)}`;
    case 'received':
      return `${fileInWords(event, plainName)} has been downloaded`;
    case 'reacted':
      return event.isOn
        ? `${nameOf(event.by)} reacts with ${event.emoji} to a message of ${author}`
        : `${nameOf(event.by)} takes back ${event.emoji} from a message of ${author}`;
    case 'retracted':
      return `A message of ${author} was deleted${by}`;
    case 'joined':
      return `${author} joined`;
    case 'membership':
      return `${author} ${CHANGE_WORDS[event.change]}${by}`;
    case 'setting':
      return `${author} ${settingInWords(event, event.whom && nameOf(event.whom))}`;
    case 'renamed':
      return `${plainName(event.nameBefore)} is now called ${plainName(event.name)}`;
    case 'unreadable':
      return `${author} wrote something that this version cannot show. Update to see it.`;
    default:
      return `${marksOf(event, marks, event.event === 'edited' || 'editedMs' in event)}${author}:`;
  }
}

/** Returns text such as `film.mkv (3.0 MB)` or `photos/ (12 files, 40.1 MB)`. */
export function fileInWords(
  { name, size, folder }: Pick<FileMessage, 'name' | 'size' | 'folder'>,
  shown = (text: string) => text,
): string {
  if (folder === undefined) return `${shown(name)} (${bytesInWords(size)})`;
  return `${shown(folder.name)}/ (${countInWords(folder.files, 'file', 'files')}, ${bytesInWords(size)})`;
}

function marksOf(message: MessageFacts, added: readonly string[], isEdited = false): string {
  const { whisperTo, replyTo, reactions = [] } = message;
  const marks = [
    whisperTo && `whisper to ${message.isMine ? nameOf(whisperTo) : 'you'}`,
    message.isUnpermitted && 'not permitted: the author could not write',
    message.isImportant && 'important',
    message.isPinned && 'pinned',
    message.isForwarded && 'forwarded',
    replyTo && `reply to ${replyTo.shortId ?? 'a message that is not here'}`,
    isEdited && 'edited',
    ...added,
    ...reactions.map(({ emoji, count }) => `${plainName(emoji)} ${count}`),
  ].filter(Boolean);
  return marks.length === 0 ? '' : `[${marks.join(', ')}] `;
}

export function nameOf({ id: userId, name, isNameShared }: Named): string {
  return isNameShared ? nameWithId({ userId, name: plainName(name) }) : plainName(name);
}

// Writes a text or the offer of a file, with what the author says about it, or as a whisper.

import { type FileBody, fromHex, MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import { type ActionError, failed, succeeded } from '../base/result.ts';
import { cleanLines, isBlank } from '../base/text/clean-text.ts';
import type { SendOptions } from '../features/search/api.ts';
import type { HeldRecord } from '../records/logs/device-log.ts';
import type { ActionResult, Id } from '../view/client.ts';
import { mentionedIn } from '../view/mentions.ts';
import { isTextOrFile } from './notes/marked-entry.ts';
import type { PoolRoom } from './pool-room.ts';

type Content = { readonly text: string } | { readonly file: FileBody };

/** Writes the message, and resolves with the id of its entry. */
export type WriteMessage = (content: Content) => Promise<ActionResult<{ readonly entryId: Id }>>;

export async function sendText(
  room: PoolRoom,
  typed: string,
  options: SendOptions = {},
): Promise<ActionResult<{ readonly entryId?: Id }>> {
  const text = cleanLines(typed);
  if (isBlank(text)) return succeeded({});
  if (utf8(text).length > MESSAGE_TEXT_BYTES_MAX) return failedFinally('PROTOCOL_TOO_LARGE');
  const write = await prepareMessage(room, options);
  return write.ok ? write.value({ text }) : write;
}

/** Refuses before the content is needed, because reading a file takes long. */
export async function prepareMessage(
  room: PoolRoom,
  { replyTo, mentions, whisperTo }: SendOptions,
): Promise<ActionResult<WriteMessage>> {
  const recipient = whisperTo === undefined ? undefined : room.members.get(whisperTo)?.entry;
  if (whisperTo !== undefined && (recipient === undefined || whisperTo === room.parts.userId)) {
    return failedFinally('WHISPER_NO_RECIPIENT');
  }
  const mayWrite = room.parts.rules.current.writers === 'everybody' || room.isOwner;
  if (!mayWrite && recipient?.role !== 'owner') return failed('POOL_OWNERS_WRITE');
  const answered = replyTo === undefined ? undefined : await findAnswered(room, replyTo, whisperTo);
  if (answered?.ok === false) return answered;
  const to = answered?.value.id;
  return succeeded<WriteMessage>(async (content) => {
    if (recipient !== undefined) {
      const { chains, session } = room.parts.host;
      // Nodes report a member's new and removed devices only to devices that are online at that moment.
      if (session.online) await chains.refreshUser(recipient.user);
      const sealed = await room.parts.whispers.seal(recipient.user, {
        ...content,
        ...(to && { replyTo: to }),
      });
      if (sealed === undefined) return failed('WHISPER_NO_RECIPIENT');
      return succeeded({ entryId: await room.writeSecond('whisper', sealed) });
    }
    const users = taggedUsers(room, 'text' in content ? content.text : '', mentions);
    const writeNotes = ({ id: of }: HeldRecord) =>
      Promise.all([
        to && room.writeSecond('reply', { v: 1, of, to }),
        users && room.writeSecond('mention', { v: 1, of, users }),
      ]);
    const entryId = await ('text' in content
      ? room.write('text', { v: 1, text: content.text }, writeNotes)
      : room.write('file', content.file, writeNotes));
    return succeeded({ entryId });
  });
}

function failedFinally(code: ActionError['code']): ReturnType<typeof failed> {
  return { ok: false, error: { ...failed(code).error, isFinal: true } };
}

async function findAnswered(
  room: PoolRoom,
  entryId: Id,
  whisperTo: Id | undefined,
): Promise<ActionResult<HeldRecord>> {
  const { entry, record } = await room.message(entryId);
  if (!isTextOrFile(entry) || record === undefined) return failedFinally('MESSAGE_UNKNOWN');
  const other = entry.mine ? entry.whisperTo : entry.author;
  const wouldTell = entry.whisperTo !== undefined && other?.userId !== whisperTo;
  return wouldTell ? failedFinally('MESSAGE_IS_WHISPER') : succeeded(record);
}

/** Undefined if neither the author nor the text tags anybody. */
function taggedUsers(room: PoolRoom, text: string, chosen: readonly Id[] | undefined) {
  const named = text.includes('@') ? mentionedIn(text, room.view().members) : [];
  if (named.length === 0 && !chosen?.length) return undefined;
  const isOther = (id: Id) => id !== room.parts.userId && room.members.has(id);
  const users = [...new Set(chosen ?? named)].filter(isOther);
  return users.map(fromHex).filter((id) => id !== undefined);
}

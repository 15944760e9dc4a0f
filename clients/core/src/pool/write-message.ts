// Writes a text or a file offer, either as a whisper or together with its relations, such as a reply or mentions. The
// functions refuse to write anything that other devices would ignore.

import type { Bytes } from '@rockpool/protocol';
import { type FileBody, fromHex, MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import type { Preview } from '@rockpool/protocol/conversation';
import type { ActionResult, EngineErrorCode, Failure } from '../base/result.ts';
import { failed, succeeded } from '../base/result.ts';
import { cleanLines } from '../base/text/clean-text.ts';
import type { StoredRecord } from '../records/logs/device-log.ts';
import { type RecordBatch, relation } from '../records/logs/record-batch.ts';
import { letsWrite } from '../view/default-rules.ts';
import type { Id } from '../view/entries.ts';
import { mentionedIn } from '../view/mentions.ts';
import type { BasePool, PoolWithMessages } from './open-pool.ts';
import type { Message } from './relations/aggregate-entry.ts';
import { isTextOrFile } from './relations/aggregate-entry.ts';

export interface SendOptions {
  /** The entry that this message answers. The answer to a whisper must be a whisper to the same person. */
  readonly replyTo?: Id;
  /**
   * The members who are notified. By default, these are the members whose name follows an `@` in the text, or everybody
   * for `@all`.
   */
  readonly mentions?: readonly Id[];
  /** The only member, apart from the author, who can read the message. */
  readonly whisperTo?: Id;
  /** A random id, without a slash. A message whose id this device has stored already is not sent again. */
  readonly sendId?: string;
  /**
   * [PUSH-19] In "My devices", the other devices notify the user of a message only if this option is set. Other pools
   * ignore the option.
   */
  readonly notifiesMe?: boolean;
}

/**
 * Inside the engine, `whisperTo` is required even if it is undefined, so that no caller can send a whisper to everybody
 * by forgetting the field.
 */
type Addressed = Omit<SendOptions, 'whisperTo'> & { readonly whisperTo: Id | undefined };

type Content = { readonly text: string } | { readonly file: FileBody; readonly preview?: Preview };

/** Writes the message, and resolves with the id of its entry. A whisper gets no relations. */
export type WriteMessage = (
  content: Content,
  relationsOf?: RecordBatch['relationsOf'],
) => Promise<ActionResult<{ readonly entryId: Id }>>;

/**
 * Checks that a message may be sent, and returns the function that writes it. The check is a separate step so that it
 * can fail before a large file is read. With `isQuiet`, the pool emits no event about the message. With `isUnpushed`,
 * no push is sent.
 */
export async function prepareMessage(
  openPool: PoolWithMessages,
  { replyTo, mentions, whisperTo, sendId, notifiesMe = false }: Addressed,
  { isQuiet = false, isUnpushed = false } = {},
): Promise<ActionResult<WriteMessage>> {
  // A repeat of a stored message must succeed even if the user may no longer write, so it is checked first.
  const earlier = await openPool.sent.find(sendId);
  if (earlier !== undefined) return succeeded(async () => succeeded({ entryId: earlier }));
  const recipient =
    whisperTo === undefined ? undefined : openPool.members.all().get(whisperTo)?.entry;
  if (whisperTo !== undefined && (recipient === undefined || whisperTo === openPool.userId)) {
    return failedPermanently('WHISPER_NO_RECIPIENT');
  }
  const refusal = recipient?.role === 'owner' ? undefined : refusalToWrite(openPool);
  if (refusal !== undefined) return refusal;
  const answered =
    replyTo === undefined ? undefined : await findReplyTarget(openPool, replyTo, whisperTo);
  if (answered?.ok === false) return answered;
  const to = answered?.value.id;
  const hasNoPush = isUnpushed || (openPool.isOwn && !notifiesMe);
  const write = async (content: Content, { relationsOf, rowsOf }: RecordBatch) => {
    if (recipient !== undefined)
      return openPool.privateMessages?.write(
        recipient.user,
        { ...content, ...(to && { replyTo: to }) },
        rowsOf,
      );
    const users = mentionedUsers(openPool, 'text' in content ? content.text : '', mentions);
    const preview = 'file' in content ? content.preview : undefined;
    const allRelationsOf = (of: Bytes) => [
      ...(to ? [relation('reply', { v: 1, of, to })] : []),
      ...(users ? [relation('mention', { v: 1, of, users })] : []),
      ...(preview ? [relation('preview', { ...preview, of })] : []),
      ...(openPool.isOwn && notifiesMe ? [relation('notify', { v: 1, of })] : []),
      ...(relationsOf?.(of) ?? []),
    ];
    const batch = { relationsOf: allRelationsOf, rowsOf };
    return 'text' in content
      ? openPool.write('text', { v: 1, text: content.text }, batch)
      : openPool.write('file', content.file, batch);
  };
  const send: WriteMessage = async (content, relationsOf) => {
    const writeAndTell = async (rowsOf?: RecordBatch['rowsOf']) => {
      const entryId = await write(content, { relationsOf, rowsOf });
      if (entryId !== undefined && !isQuiet) openPool.events.emit('sent', entryId, hasNoPush);
      return entryId;
    };
    const entryId = await openPool.sent.once(sendId, writeAndTell);
    return entryId === undefined ? failed('WHISPER_NO_RECIPIENT') : succeeded({ entryId });
  };
  return succeeded<WriteMessage>((content, relationsOf) => {
    const written = send(content, relationsOf);
    if (!isQuiet && !hasNoPush) openPool.events.emit('sending', written);
    return written;
  });
}

/** [CON-7] Returns undefined if this user may write to everybody, and the refusal otherwise. */
export function refusalToWrite(openPool: BasePool): Failure | undefined {
  const rules = openPool.rules.current;
  if (openPool.isOwner || letsWrite(rules, openPool.userId)) return undefined;
  return failed(rules.silenced?.includes(openPool.userId) ? 'POOL_SILENCED' : 'POOL_OWNERS_WRITE');
}

/** [CON-13] Returns a refusal if an owner has silenced this user, and undefined otherwise. */
export function refusalIfSilenced(openPool: BasePool): Failure | undefined {
  const isSilenced =
    !openPool.isOwner && openPool.rules.current.silenced?.includes(openPool.userId);
  return isSilenced ? failed('POOL_SILENCED') : undefined;
}

/**
 * Returns a text for "My devices", below a line that says where the text is from. That line is left out if the result
 * would be too long.
 */
export function withSource(source: string, text: string): string {
  const quoted = cleanLines(`${source}:\n${text}`);
  return utf8(quoted).length <= MESSAGE_TEXT_BYTES_MAX ? quoted : text;
}

export function failedPermanently(code: EngineErrorCode): Failure {
  return { ok: false, error: { ...failed(code).error, isFinal: true } };
}

async function findReplyTarget(
  openPool: PoolWithMessages,
  entryId: Id,
  whisperTo: Id | undefined,
): Promise<ActionResult<StoredRecord>> {
  const { entry, record } = await openPool.message(entryId);
  if (!isTextOrFile(entry) || record === undefined) return failedPermanently('MESSAGE_UNKNOWN');
  const other = entry.mine ? entry.whisperTo : entry.author;
  const wouldTell = entry.whisperTo !== undefined && other?.userId !== whisperTo;
  return wouldTell ? failedPermanently('MESSAGE_IS_WHISPER') : succeeded(record);
}

/** Returns the mentioned users, or undefined if neither the author's choice nor the text mentions anybody. */
function mentionedUsers(
  openPool: PoolWithMessages,
  text: string,
  chosen: readonly Id[] | undefined,
) {
  const named = text.includes('@') ? mentionedIn(text, openPool.view().members) : [];
  if (named.length === 0 && !chosen?.length) return undefined;
  const isOther = (id: Id) => id !== openPool.userId && openPool.members.all().has(id);
  const users = [...new Set(chosen ?? named)].filter(isOther);
  return users.map(fromHex).filter((id) => id !== undefined);
}

/**
 * Runs an action that writes a relation about a text or file. `of` is the id of the message's record. Whispers are
 * refused, because they have no relations.
 */
export async function withMessage(
  openPool: PoolWithMessages,
  entryId: Id,
  run: (entry: Message, of: Bytes) => Promise<ActionResult>,
): Promise<ActionResult> {
  const { entry, record } = await openPool.message(entryId);
  if (!isTextOrFile(entry) || record === undefined) return failed('MESSAGE_UNKNOWN');
  return entry.whisperTo === undefined ? run(entry, record.id) : failed('MESSAGE_IS_WHISPER');
}

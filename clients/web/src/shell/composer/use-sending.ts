// Derives the state of the message field, and sends its content as a message, a whisper or an edit.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { useEffect, useMemo } from 'react';
import type { ComposerProps } from '../feature.ts';
import { taggedIn } from '../message/tags.ts';
import { mayEdit, maySend, mayWrite, type PoolRights, whisperPartners } from '../rights.ts';
import { type Audience, optionsOf } from './audience.ts';
import { withAudience } from './choose-audience.ts';
import type { Draft } from './draft.ts';
import type { Outbox, Outgoing } from './outbox.ts';
import { usePhotoSize } from './photo-size.ts';

const VISIBLE = /[^\s\p{Cc}\p{Default_Ignorable_Code_Point}]/u;

/** Returns the text that the field shows, and whether it can be sent. */
export function fieldState(pool: PoolRights, { edit, whisperTo, ...draft }: Draft) {
  const text = edit?.text ?? draft.text;
  const hasText = VISIBLE.test(text);
  const isTooLong = new TextEncoder().encode(text).length > MESSAGE_TEXT_BYTES_MAX;
  const partner = whisperPartners(pool).find(({ userId }) => userId === whisperTo);
  const reaches = whisperTo === undefined ? mayWrite(pool) : partner !== undefined;
  const isPaused = !maySend(pool);
  const hasFiles = draft.files.length + draft.folders.length > 0;
  const hasContent = edit ? hasText : reaches && (hasText || hasFiles);
  return {
    text,
    partner,
    isTooLong,
    isPaused,
    isEmptyEdit: edit !== undefined && !hasText,
    canSend: hasContent && !isTooLong && !isPaused,
    canAttach: reaches && !isPaused,
  };
}

/** Returns the send option that notifies the members tagged in a text. Tags in a whisper notify nobody. */
export function tagsIn(text: string, pool: PoolRights, to: Audience, chosen: readonly Id[]) {
  return to.whisperTo ? {} : { mentions: taggedIn(text, pool.members, chosen) };
}

/** Sends the text and then the files. In a reply, the files quote the original only if there is no text. */
function sendDraft(
  pool: PoolRights,
  to: Audience,
  draft: Draft,
  outbox: Outbox,
  isSmaller: boolean,
) {
  const { text } = draft;
  const tags = tagsIn(text, pool, to, draft.tagged);
  const caption = VISIBLE.test(text)
    ? outbox.sendText(to, { text }, tags).then((sent) => (sent.ok ? sent.value.entryId : undefined))
    : undefined;
  const files = [...draft.files, ...draft.folders];
  outbox.sendFiles(caption ? { ...to, replyTo: undefined } : to, files, { caption, isSmaller });
  draft.clear();
}

/**
 * Sends a recording that was recovered from a closed page. A whisper keeps its recipient; any other recording gets its
 * audience like a new message.
 */
export function sendOrphanedRecording(
  item: Outgoing,
  { pool, draft, outbox }: Omit<ComposerProps, 'disabled'>,
): void {
  if (item.options?.whisperTo !== undefined) outbox.retry(item);
  else
    withAudience({ pool, draft, way: 'field' }, (to) =>
      outbox.retry({ ...item, options: optionsOf(to) }),
    );
}

export function useSending(pool: PoolView, draft: Draft, outbox: Outbox) {
  const { edit, replyTo } = draft;
  const edited = useEntry(pool, edit?.entryId);
  const original = useEntry(pool, replyTo);
  useEffect(() => {
    if (edited?.kind === 'retracted' || (edit && !mayWrite(pool))) draft.setEdit(undefined);
    if (original?.kind === 'retracted') draft.reply(undefined);
  });
  const { setAttached } = outbox;
  const isSmaller = usePhotoSize() === 'smaller';
  useEffect(() => {
    setAttached(pool.id, draft.files, isSmaller);
  }, [setAttached, pool.id, draft.files, isSmaller]);
  useEffect(() => () => void setAttached(pool.id, []), [setAttached, pool.id]);

  const field = fieldState(pool, draft);
  const saveEdit = (edits: Id) => {
    const { text } = field;
    // An edit always goes to everybody, because whispers cannot be edited.
    const to = { poolId: pool.id, whisperTo: undefined };
    if (edited?.kind !== 'text' || edited.text !== text) void outbox.sendText(to, { text, edits });
    draft.setEdit(undefined);
  };
  return {
    ...field,
    original,
    write(newText: string) {
      if (edit) draft.setEdit({ ...edit, text: newText });
      else draft.write(newText);
    },
    send(): void {
      if (!field.canSend) return;
      if (edit) saveEdit(edit.entryId);
      else
        withAudience({ pool, draft, way: 'field' }, (to) =>
          sendDraft(pool, to, draft, outbox, isSmaller),
        );
    },
    /** Starts editing the person's last editable text. Returns false if there is none. */
    editLast(): boolean {
      const last = pool.entries.findLast((it) => it.kind === 'text' && mayEdit(it, pool));
      if (last?.kind === 'text')
        draft.setEdit({ entryId: last.id, text: last.text, original: last.text });
      return last !== undefined;
    },
  };
}

export type Sending = ReturnType<typeof useSending>;

function useEntry({ entries, earlier }: PoolView, entryId: Id | undefined) {
  return useMemo(() => {
    if (entryId === undefined) return undefined;
    const isWanted = ({ id }: Entry) => id === entryId;
    return entries.findLast(isWanted) ?? earlier?.entries.find(isWanted);
  }, [entries, earlier, entryId]);
}

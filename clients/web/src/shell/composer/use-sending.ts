// What the message field holds, and what sending it does: a message, a whisper, or an edit.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { useEffect, useMemo } from 'react';
import { useServices } from '../../platform/services.ts';
import { useAction } from '../../ui/use-action.ts';
import { taggedIn } from '../message/tags.ts';
import { mayEdit, maySend, mayWrite, type PoolRights, whisperPartners } from '../rights.ts';
import type { Draft } from './draft.ts';
import type { Outbox } from './outbox.ts';
import { usePhotoSize } from './photo-size.ts';

const VISIBLE = /[^\s\p{Cc}\p{Default_Ignorable_Code_Point}]/u;

/** What the field shows, and whether that can be sent. */
export function fieldState(pool: PoolRights, { edit, whisperTo, replyTo, ...draft }: Draft) {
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
    address: {
      ...(whisperTo !== undefined && { whisperTo }),
      ...(replyTo !== undefined && { replyTo }),
    },
  };
}

/** Sends the text and then the files. The files are sent as the reply only if there is no text. */
export function sendDraft(
  pool: PoolRights & { readonly id: Id },
  draft: Draft,
  outbox: Outbox,
  isSmaller = false,
): void {
  const { text, address } = fieldState(pool, draft);
  const { replyTo: _replyTo, ...audience } = address;
  const hasText = VISIBLE.test(text);
  const tags = draft.whisperTo ? {} : { mentions: taggedIn(text, pool.members, draft.tagged) };
  const caption = hasText
    ? outbox.sendText(pool.id, text, { ...address, ...tags }, draft.afterMs)
    : undefined;
  outbox.sendFiles(pool.id, [...draft.files, ...draft.folders], hasText ? audience : address, {
    caption,
    isSmaller,
  });
  draft.clear();
}

export function useSending(pool: PoolView, draft: Draft, outbox: Outbox) {
  const { rockpool } = useServices();
  const saving = useAction();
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

  const { text, partner, isTooLong, isEmptyEdit, isPaused, canAttach, address, ...field } =
    fieldState(pool, draft);
  const saveEdit = async (entryId: Id) => {
    const isSame = edited?.kind === 'text' && edited.text === text;
    if (isSame || (await saving.run(() => rockpool.editText(pool.id, entryId, text))).ok) {
      draft.setEdit(undefined);
    }
  };
  const canSend = field.canSend && !saving.busy;
  return {
    text,
    original,
    partner,
    isTooLong,
    isEmptyEdit,
    isPaused,
    canSend,
    canAttach,
    editError: edit && saving.error,
    write(newText: string) {
      saving.forgetError();
      if (edit) draft.setEdit({ ...edit, text: newText });
      else draft.write(newText);
    },
    send(): void {
      if (!canSend) return;
      if (edit) return void saveEdit(edit.entryId);
      sendDraft(pool, draft, outbox, isSmaller);
    },
    sendFile(file: File) {
      outbox.sendFiles(pool.id, [file], address);
      draft.reply(undefined);
    },
    /** False if this person has written nothing that can be edited. */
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

// What the message field holds, and what sending it does: a message, a whisper, or an edit.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { useEffect, useMemo } from 'react';
import { useServices } from '../../platform/services.ts';
import { useAction } from '../../ui/use-action.ts';
import { bodyOf } from '../feature.ts';
import { taggedIn } from '../message/tags.ts';
import { mayEdit, mayWrite, whisperPartners } from '../rights.ts';
import { useSlots } from '../slots.tsx';
import type { Draft } from './draft.ts';
import type { Outbox } from './outbox.ts';

const VISIBLE = /[^\s\p{Cc}\p{Default_Ignorable_Code_Point}]/u;

export function useSending(pool: PoolView, draft: Draft, outbox: Outbox) {
  const { rockpool } = useServices();
  const { messageBodies } = useSlots();
  const saving = useAction();
  const { edit, whisperTo, replyTo } = draft;
  const edited = useEntry(pool, edit?.entryId);
  const original = useEntry(pool, replyTo);
  useEffect(() => {
    if (edited?.kind === 'retracted' || (edit && !mayWrite(pool))) draft.setEdit(undefined);
    if (original?.kind === 'retracted') draft.reply(undefined);
  });

  const text = edit?.text ?? draft.text;
  const hasText = VISIBLE.test(text);
  const isTooLong = new TextEncoder().encode(text).length > MESSAGE_TEXT_BYTES_MAX;
  const partner = whisperPartners(pool).find(({ userId }) => userId === whisperTo);
  const reaches = whisperTo === undefined ? mayWrite(pool) : partner !== undefined;
  const isPaused = pool.alarm?.level === 'stop';
  const attached = [...draft.files, ...draft.folders];
  const hasContent = edit ? hasText : reaches && (hasText || attached.length > 0);
  const whisper = whisperTo === undefined ? {} : { whisperTo };
  const address = replyTo === undefined ? whisper : { ...whisper, replyTo };

  const saveEdit = async (entryId: Id) => {
    const isSame = edited?.kind === 'text' && edited.text === text;
    if (isSame || (await saving.run(() => rockpool.editText(pool.id, entryId, text))).ok) {
      draft.setEdit(undefined);
    }
  };
  const canSend = hasContent && !isTooLong && !isPaused && !saving.busy;
  return {
    text,
    original,
    partner,
    isTooLong,
    isEmptyEdit: edit !== undefined && !hasText,
    isPaused,
    canSend,
    canAttach: reaches && !isPaused,
    editError: edit && saving.error,
    write(newText: string) {
      saving.forgetError();
      if (edit) draft.setEdit({ ...edit, text: newText });
      else draft.write(newText);
    },
    send() {
      if (!canSend) return;
      if (edit) return void saveEdit(edit.entryId);
      const tags = whisperTo ? {} : { mentions: taggedIn(text, pool.members, draft.tagged) };
      if (hasText) outbox.sendText(pool.id, text, { ...address, ...tags });
      outbox.sendFiles(pool.id, attached, hasText ? whisper : address);
      draft.clear();
    },
    sendFile(file: File) {
      outbox.sendFiles(pool.id, [file], address);
      draft.reply(undefined);
    },
    /** False if this person has written nothing that can be edited. */
    editLast(): boolean {
      const last = pool.entries.findLast(
        (it) => it.kind === 'text' && mayEdit(it, pool) && bodyOf(it, messageBodies) === undefined,
      );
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

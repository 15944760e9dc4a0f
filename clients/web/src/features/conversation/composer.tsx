import type { PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { Paperclip, SendHorizontal } from 'lucide-react';
import { type ClipboardEvent, type KeyboardEvent, useEffect, useRef } from 'react';
import { Button, IconButton } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Attachments } from '../sending/attachments.tsx';
import type { Outbox } from '../sending/outbox.ts';
import { OutgoingList } from '../sending/outgoing-list.tsx';
import { pastedFiles } from '../sending/transferred-files.ts';
import type { Draft } from './draft.ts';
import { t } from './texts.ts';
import './composer.css';

/**
 * Some input methods confirm a word with an Enter that has this key code instead of `isComposing` (Safari on
 * macOS).
 */
const INPUT_METHOD_KEY_CODE = 229;

/** Otherwise the browser stores the text with its open tabs, also if this page encrypts drafts. */
const NOT_IN_BROWSER_FILES = 'off';

/** Enter sends and Shift+Enter starts a new line. On a phone, Enter starts a new line and the button sends. */
export function Composer(props: {
  readonly pool: PoolView;
  readonly placeholder: string;
  readonly draft: Draft;
  readonly outbox: Outbox;
}) {
  const { pool, draft, outbox } = props;
  const picker = useRef<HTMLInputElement>(null);
  const field = useRef<HTMLTextAreaElement>(null);
  const paused = pool.alarm?.level === 'stop';
  const isEmpty = draft.text.trim() === '' && draft.files.length === 0;
  const isTooLong = utf8Bytes(draft.text) > MESSAGE_TEXT_BYTES_MAX;

  useEffect(() => {
    // Do not focus on a phone, where the keyboard would cover half of the conversation.
    const isFree = document.querySelector('dialog[open]') === null && hasKeyboard();
    if (isFree) field.current?.focus({ preventScroll: true });
  }, []);

  const send = () => {
    if (isEmpty || isTooLong || paused) return;
    if (draft.text.trim() !== '') outbox.sendText(pool.id, draft.text);
    outbox.sendFiles(pool.id, draft.files);
    draft.clear();
    field.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || event.shiftKey || isConfirmingWord(event) || !hasKeyboard())
      return;
    event.preventDefault();
    send();
  };
  const onPaste = (event: ClipboardEvent) => {
    const pasted = pastedFiles(event.clipboardData);
    if (pasted === undefined) return;
    event.preventDefault();
    draft.attach(pasted);
  };

  return (
    <div className="composer">
      <OutgoingList
        items={outbox.items.filter(({ poolId }) => poolId === pool.id)}
        outbox={outbox}
      />
      {draft.folders.length > 0 && (
        <Caution>{t('noFolders', { names: draft.folders.join(', ') })}</Caution>
      )}
      {isTooLong && (
        <div className="composer-too-long">
          <Caution>{t('tooLong')}</Caution>
          <Button onClick={() => draft.attachText()}>{t('sendAsFile')}</Button>
        </div>
      )}
      <Attachments files={draft.files} onRemove={draft.detach} />
      <div className="composer-row">
        <input
          ref={picker}
          type="file"
          multiple
          hidden
          onChange={(event) => {
            draft.attach({ files: [...(event.target.files ?? [])], folders: [] });
            event.target.value = '';
            field.current?.focus();
          }}
        />
        <IconButton
          label={t('attach')}
          icon={<Paperclip />}
          disabled={paused}
          onClick={() => picker.current?.click()}
        />
        <textarea
          autoComplete={NOT_IN_BROWSER_FILES}
          ref={field}
          aria-label={t('message')}
          placeholder={props.placeholder}
          dir="auto"
          rows={1}
          value={draft.text}
          disabled={paused}
          onChange={(event) => draft.write(event.target.value)}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
        />
        <span className="composer-send">
          <IconButton
            label={t('send')}
            icon={<SendHorizontal />}
            disabled={paused || isEmpty || isTooLong}
            onClick={send}
          />
        </span>
      </div>
    </div>
  );
}

function isConfirmingWord({ nativeEvent, keyCode }: KeyboardEvent): boolean {
  return nativeEvent.isComposing || keyCode === INPUT_METHOD_KEY_CODE;
}

function utf8Bytes(text: string): number {
  return new TextEncoder().encode(text).length;
}

function hasKeyboard(): boolean {
  return !matchMedia('(pointer: coarse)').matches;
}

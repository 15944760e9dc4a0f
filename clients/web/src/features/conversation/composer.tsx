import type { PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { Paperclip, SendHorizontal } from 'lucide-react';
import { type ClipboardEvent, type KeyboardEvent, useEffect, useLayoutEffect, useRef } from 'react';
import { Button, IconButton } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { KeepOpenNote } from '../files/keep-open-note.tsx';
import { isMoving } from '../files/transfers.tsx';
import { Attachments } from '../sending/attachments.tsx';
import { isBeingPrepared, type Outbox } from '../sending/outbox.ts';
import { OutgoingList } from '../sending/outgoing-list.tsx';
import { pastedFiles } from '../sending/transferred-files.ts';
import type { Draft } from './draft.ts';
import { FileButton, PictureButtons } from './file-button.tsx';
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
  const field = useRef<HTMLTextAreaElement>(null);
  const paused = pool.alarm?.level === 'stop';
  const isEmpty = draft.text.trim() === '' && draft.files.length === 0;
  const isTooLong = utf8Bytes(draft.text) > MESSAGE_TEXT_BYTES_MAX;

  useEffect(() => {
    // Do not focus on a phone, where the keyboard would cover half of the conversation.
    const isFree = document.querySelector('dialog[open]') === null && !isTouchScreen();
    if (isFree) field.current?.focus({ preventScroll: true });
  }, []);
  useLayoutEffect(() => fitHeight(field.current));

  const send = () => {
    if (isEmpty || isTooLong || paused) return;
    if (draft.text.trim() !== '') outbox.sendText(pool.id, draft.text);
    outbox.sendFiles(pool.id, draft.files);
    if (draft.text !== '' || !isTouchScreen()) field.current?.focus();
    draft.clear();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const sends = event.ctrlKey || event.metaKey || !(event.shiftKey || isTouchScreen());
    if (event.key !== 'Enter' || !sends || isConfirmingWord(event)) return;
    event.preventDefault();
    send();
  };
  const onPaste = (event: ClipboardEvent) => {
    const pasted = pastedFiles(event.clipboardData);
    if (pasted === undefined) return;
    event.preventDefault();
    draft.attach(pasted);
  };
  const choice = {
    disabled: paused,
    onChosen(files: readonly File[]) {
      draft.attach({ files, folders: [] });
      if (!isTouchScreen()) field.current?.focus();
    },
  };

  return (
    <div className="composer">
      <FilesNote pool={pool} outbox={outbox} />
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
        <FileButton label={t('attach')} icon={<Paperclip />} {...choice} />
        <textarea
          autoComplete={NOT_IN_BROWSER_FILES}
          ref={field}
          aria-label={t('message')}
          placeholder={paused ? t('paused') : props.placeholder}
          dir="auto"
          rows={1}
          value={draft.text}
          disabled={paused}
          onChange={(event) => draft.write(event.target.value)}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
        />
        {isTouchScreen() && <PictureButtons hidden={draft.text !== ''} {...choice} />}
        <span className="composer-send">
          <IconButton
            label={t('send')}
            icon={<SendHorizontal />}
            disabled={paused || isEmpty || isTooLong}
            // The field keeps the focus, so that a phone's keyboard stays open.
            onMouseDown={(event) => event.preventDefault()}
            onClick={send}
          />
        </span>
      </div>
    </div>
  );
}

function FilesNote({ pool, outbox }: { readonly pool: PoolView; readonly outbox: Outbox }) {
  if (outbox.items.some(isBeingPrepared)) return <KeepOpenNote filesAre="prepared" />;
  return pool.files.some(isMoving) && <KeepOpenNote filesAre="moving" />;
}

function isConfirmingWord({ nativeEvent, keyCode }: KeyboardEvent): boolean {
  return nativeEvent.isComposing || keyCode === INPUT_METHOD_KEY_CODE;
}

function utf8Bytes(text: string): number {
  return new TextEncoder().encode(text).length;
}

/** For browsers without `field-sizing`. */
function fitHeight(field: HTMLTextAreaElement | null): void {
  if (field === null || CSS.supports('field-sizing', 'content')) return;
  field.style.height = '';
  field.style.height = `${field.scrollHeight}px`;
}

// The composer: the message field with its buttons, attachments and unsent messages.

import type { PoolView } from '@rockpool/client-core';
import { Check, SendHorizontal, Smile } from 'lucide-react';
import {
  type ClipboardEvent,
  type KeyboardEvent,
  type RefObject,
  useCallback,
  useEffect,
  useId,
  useLayoutEffect,
  useRef,
  useState,
} from 'react';
import { places } from '../../platform/place/use-place.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Popup } from '../../ui/popup.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { focusFirstOf, isFocusLost } from '../focus.ts';
import { EmojiGrid } from '../message/emoji-grid.tsx';
import { mayWrite } from '../rights.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { AddMenu, CameraButton } from './add-menu.tsx';
import { Attachments } from './attachments.tsx';
import {
  changeAndFocusField,
  EditNotice,
  OnlyOwnersWrite,
  ReplyNotice,
  WhisperNotice,
} from './composer-notices.tsx';
import type { Draft } from './draft.ts';
import { AUTOCOMPLETE_OFF, isImeComposing, isSendKey } from './message-field.ts';
import type { Outbox } from './outbox.ts';
import { OutgoingList } from './outgoing-list.tsx';
import { t } from './texts.ts';
import { pastedFiles, type Transferred } from './transferred-files.ts';
import { useLatestDraft } from './use-drafts.ts';
import { type Sending, sendOrphanedRecording, useSending } from './use-sending.ts';
import { useTagList } from './use-tag-list.tsx';
import { WhisperGuardNotice } from './whisper-guard.tsx';
import './composer.css';

interface FieldProps {
  readonly pool: PoolView;
  readonly placeholder: string;
  readonly draft: Draft;
}

export function Composer(props: FieldProps & { readonly outbox: Outbox }) {
  const { pool, outbox } = props;
  const draft = useLatestDraft(props.draft);
  const sending = useSending(pool, draft, outbox);
  const outgoing = outbox.items.filter(({ poolId }) => poolId === pool.id);
  const hasField = mayWrite(pool) || draft.whisperTo !== undefined;
  const hadField = useRef(hasField);
  useEffect(() => {
    // The person has lost the right to write, and a notice has replaced the field. Focus the notice's text, not its
    // button: the person may still be typing, and a space would press the button.
    if (hadField.current && !hasField && isFocusLost()) focusFirstOf('.composer-closed p');
    hadField.current = hasField;
  }, [hasField]);
  return (
    <div className="composer">
      {outgoing.length > 0 && (
        <OutgoingList
          items={outgoing}
          members={pool.members}
          outbox={outbox}
          onSendNow={(item) => sendOrphanedRecording(item, { pool, draft, outbox })}
        />
      )}
      {sending.isTooLong && (
        <div className="composer-too-long">
          <Caution>{t('tooLong')}</Caution>
          {!draft.edit && (
            <Button onClick={() => changeAndFocusField(draft.attachText)}>{t('sendAsFile')}</Button>
          )}
        </div>
      )}
      {sending.isEmptyEdit && (
        <div role="alert">
          <Caution>{t('emptyEdit')}</Caution>
        </div>
      )}
      {!draft.edit && draft.files.length + draft.folders.length > 0 && (
        <Attachments draft={draft} />
      )}
      {hasField ? (
        <Box {...props} draft={draft} sending={sending} />
      ) : (
        <OnlyOwnersWrite pool={pool} draft={draft}>
          <AddMenu pool={pool} draft={draft} onChosen={undefined} />
        </OnlyOwnersWrite>
      )}
    </div>
  );
}

/** Renders the message field, its buttons and the notices about what will be sent. */
function Box(props: FieldProps & { readonly sending: Sending; readonly outbox: Outbox }) {
  const { pool, draft, sending, outbox } = props;
  const field = useRef<HTMLTextAreaElement>(null);
  const notesId = useId();
  const { composerButtons } = useSlots();
  const isWhisper = draft.whisperTo !== undefined && !draft.edit;
  const isEmpty =
    sending.text === '' && draft.files.length + draft.folders.length === 0 && !draft.edit;
  const attach = useAttach(draft, field);
  const disabled = !sending.canAttach || draft.edit !== undefined;
  return (
    <div className="composer-box" data-whisper={isWhisper}>
      <div id={notesId}>
        <WhisperGuardNotice {...{ pool, draft }} />
        {draft.edit && <EditNotice draft={draft} />}
        {isWhisper && <WhisperNotice pool={pool} draft={draft} />}
        {draft.replyTo && !draft.edit && <ReplyNotice draft={draft} original={sending.original} />}
      </div>
      <div className="composer-row" data-empty={isEmpty}>
        <AddMenu {...{ pool, draft }} onChosen={disabled ? undefined : attach} />
        <Field {...props} sending={sending} field={field} describedBy={notesId} />
        {isTouchScreen() && (
          <CameraButton hidden={sending.text !== ''} {...{ disabled }} onChosen={attach} />
        )}
        {/* Touch screens need no emoji button, because their keyboard has all emoji. */}
        {!isTouchScreen() && (
          <EmojiButton field={field} disabled={sending.isPaused} onWrite={sending.write} />
        )}
        {renderSlot(composerButtons, { pool, draft, outbox, disabled })}
        <span className="composer-send">
          <IconButton
            label={draft.edit ? t('saveEdit') : isWhisper ? t('sendWhisper') : t('send')}
            icon={draft.edit ? <Check /> : <SendHorizontal />}
            disabled={!sending.canSend}
            // The field keeps the focus, so that a phone's keyboard stays open.
            onMouseDown={(event) => event.preventDefault()}
            onClick={() => {
              if (sending.text !== '' || !isTouchScreen()) field.current?.focus();
              sending.send();
            }}
          />
        </span>
      </div>
    </div>
  );
}

/**
 * Returns a function that attaches files to the latest draft, because the draft may have changed while the system's
 * file dialog was open.
 */
function useAttach(draft: Draft, field: RefObject<HTMLTextAreaElement | null>) {
  return (chosen: Transferred) => {
    draft.to(draft.whisperTo).attach(chosen);
    if (!isTouchScreen()) field.current?.focus();
  };
}

function Field(
  props: FieldProps & {
    readonly sending: Sending;
    readonly field: RefObject<HTMLTextAreaElement | null>;
    readonly describedBy: string;
  },
) {
  const { draft, sending, field } = props;
  const { text, partner, isPaused } = sending;
  const isPlain = draft.whisperTo === undefined && draft.edit === undefined;
  const tags = useTagList({
    field,
    text,
    // Tags in whispers and edits notify nobody, so no members are suggested.
    members: isPlain ? props.pool.members : [],
    onChoose(newText, userId) {
      draft.write(newText);
      if (userId !== undefined) draft.tag(userId);
    },
  });
  useEffect(() => {
    // Do not focus on a phone, where the keyboard would cover half of the conversation.
    const isFree = document.querySelector('dialog[open]') === null && !isTouchScreen();
    if (isFree) field.current?.focus({ preventScroll: true });
  }, [field]);
  const attach = useCallback(
    (element: HTMLTextAreaElement | null) => {
      field.current = element;
      // Put the cursor at the end of the draft.
      element?.setSelectionRange(element.value.length, element.value.length);
    },
    [field],
  );
  useLayoutEffect(() => fitHeight(field.current));

  const onKeyDown = (event: KeyboardEvent) => {
    if (isImeComposing(event) || tags.takesKey(event)) return;
    const { key, altKey, shiftKey } = event;
    const hasControl = event.ctrlKey || event.metaKey;
    const editsLast = key === 'ArrowUp' && !(altKey || shiftKey || hasControl) && text === '';
    if (isSendKey(event)) sending.send();
    else if (key === 'Escape' && draft.edit) draft.setEdit(undefined);
    else if (key === 'Escape' && draft.replyTo) draft.reply(undefined);
    else if (!(editsLast && isPlain && sending.editLast())) return;
    event.preventDefault();
  };
  const onPaste = (event: ClipboardEvent) => {
    const pasted = pastedFiles(event.clipboardData);
    if (pasted === undefined || draft.edit) return;
    event.preventDefault();
    draft.attach(pasted);
  };
  const placeholder = partner ? t('whisperPlaceholder', { name: partner.name }) : props.placeholder;
  return (
    <>
      {tags.list}
      <textarea
        // The key gives each audience a new field, so that Undo cannot bring a whisper into the field for everybody.
        key={draft.whisperTo}
        {...tags.fieldProps}
        autoComplete={AUTOCOMPLETE_OFF}
        ref={attach}
        aria-label={t('message')}
        aria-describedby={props.describedBy}
        placeholder={isPaused ? t('paused') : draft.edit ? undefined : placeholder}
        // With `dir="auto"`, an empty field and its placeholder would always run from left to right.
        dir={text === '' ? undefined : 'auto'}
        rows={1}
        value={text}
        disabled={isPaused}
        onChange={({ target }) => {
          sending.write(target.value);
          tags.onTyped(target);
        }}
        onKeyDown={onKeyDown}
        onPaste={onPaste}
      />
    </>
  );
}

/** Fits the field to its text in browsers without `field-sizing`. */
function fitHeight(field: HTMLTextAreaElement | null): void {
  if (field === null || CSS.supports('field-sizing', 'content')) return;
  field.style.height = '';
  field.style.height = `${field.scrollHeight}px`;
}

/** Puts an emoji into the message field, in place of its selection. */
function EmojiButton(props: {
  readonly field: RefObject<HTMLTextAreaElement | null>;
  readonly disabled: boolean;
  readonly onWrite: (text: string) => void;
}) {
  const [beside, setBeside] = useState<DOMRect>();
  useEffect(() => places.subscribe(() => setBeside(undefined)), []);
  const insert = (emoji: string) => {
    const field = props.field.current;
    if (field === null) return;
    const { value, selectionStart, selectionEnd } = field;
    const upToCaret = value.slice(0, selectionStart) + emoji;
    changeAndFocusField(() => {
      setBeside(undefined);
      props.onWrite(upToCaret + value.slice(selectionEnd));
    });
    field.setSelectionRange(upToCaret.length, upToCaret.length);
  };
  return (
    <>
      <span className="composer-emoji-button">
        <IconButton
          label={t('emoji.insert')}
          icon={<Smile />}
          aria-haspopup="dialog"
          disabled={props.disabled}
          onClick={({ currentTarget }) => setBeside(currentTarget.getBoundingClientRect())}
        />
      </span>
      {beside && (
        <Popup title={t('emoji.insert')} beside={beside} onClose={() => setBeside(undefined)}>
          <EmojiGrid onChoose={insert} />
          <p className="popup-note soft small">{t('emoji.others')}</p>
        </Popup>
      )}
    </>
  );
}

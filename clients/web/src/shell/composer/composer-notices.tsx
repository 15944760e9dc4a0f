// The lines above the message field that say what sending will do.

import type { Entry, PoolView } from '@rockpool/client-core';
import { Ear, Megaphone, Pencil, Reply, X } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { flushSync } from 'react-dom';
import { rich } from '../../platform/language/rich.ts';
import { places } from '../../platform/place/use-place.ts';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { Popup } from '../../ui/popup.tsx';
import { focusFirstOf, MESSAGE_FIELD } from '../focus.ts';
import { beginningOf } from '../message/quote.tsx';
import { isSilenced, whisperPartners } from '../rights.ts';
import type { Draft } from './draft.ts';
import { t } from './texts.ts';
import './composer-notices.css';

interface NoteProps {
  readonly pool: PoolView;
  readonly draft: Draft;
}

/** Applies `change` and then focuses the message field, because the change removes the button that was pressed. */
export function changeAndFocusField(change: () => void): void {
  flushSync(change);
  focusFirstOf(MESSAGE_FIELD, '.composer-closed button', '.composer fieldset button:last-child');
}

function Note(props: {
  readonly icon: ReactNode;
  readonly cancel: string;
  readonly onCancel: () => void;
  readonly children: ReactNode;
}) {
  return (
    <div className="composer-note small">
      {props.icon}
      <p className="composer-note-line">{props.children}</p>
      <IconButton
        label={props.cancel}
        icon={<X />}
        onClick={() => changeAndFocusField(props.onCancel)}
      />
    </div>
  );
}

export function EditNotice({ draft }: { readonly draft: Draft }) {
  return (
    <Note
      icon={<Pencil aria-hidden="true" />}
      cancel={t('edit.cancel')}
      onCancel={() => draft.setEdit(undefined)}
    >
      <strong>{t('edit.title')}</strong> <span className="soft">{t('edit.hint')}</span>
    </Note>
  );
}

/** `original` is undefined if the quoted message is older than the entries in the view. */
export function ReplyNotice(props: {
  readonly draft: Draft;
  readonly original: Entry | undefined;
}) {
  const { draft, original } = props;
  return (
    <Note
      icon={<Reply aria-hidden="true" />}
      cancel={t('reply.cancel')}
      onCancel={() => draft.reply(undefined)}
    >
      {original?.kind === 'text' || original?.kind === 'file' ? (
        <span className="quoted-line">
          {rich(t, 'reply.to', { name: shownName(original.author), text: beginningOf(original) })}
        </span>
      ) : (
        t('reply.earlier')
      )}
    </Note>
  );
}

/** Only this notice's button ends whispering: neither sending nor Escape does. */
export function WhisperNotice({ pool, draft }: NoteProps) {
  const member = whisperPartners(pool).find(({ userId }) => userId === draft.whisperTo);
  return (
    <div className="composer-note composer-whisper small">
      <Ear aria-hidden="true" />
      <p>
        {member === undefined
          ? t('whisper.gone')
          : rich(t, 'whisper.to', { name: <PersonName person={member} /> })}
      </p>
      <Button variant="quiet" onClick={() => changeAndFocusField(draft.to(undefined).open)}>
        {t('whisper.stop')}
      </Button>
    </div>
  );
}

/** Replaces the message field in a pool in which this person may not write. */
export function OnlyOwnersWrite({
  pool,
  draft,
  children,
}: NoteProps & { readonly children: ReactNode }) {
  const [beside, setBeside] = useState<DOMRect>();
  return (
    <div className="composer-closed">
      <Megaphone aria-hidden="true" />
      <p className="soft" tabIndex={-1}>
        {t(isSilenced(pool) ? 'silenced' : 'onlyOwners')}
      </p>
      {mayWhisper(pool) && (
        <Button
          icon={<Ear aria-hidden="true" />}
          aria-haspopup="dialog"
          onClick={({ currentTarget }) => setBeside(currentTarget.getBoundingClientRect())}
        >
          {t('whisper.owner')}
        </Button>
      )}
      {children}
      {beside && <WhisperPopup {...{ pool, draft, beside }} onClose={() => setBeside(undefined)} />}
    </div>
  );
}

export function mayWhisper(pool: PoolView): boolean {
  return whisperPartners(pool).length > 0 && pool.alarm?.level !== 'stop';
}

/** Lets the person choose to whom they whisper. */
export function WhisperPopup(
  props: NoteProps & { readonly beside: DOMRect; readonly onClose: () => void },
) {
  const { pool, draft, beside, onClose } = props;
  useEffect(() => places.subscribe(onClose), [onClose]);
  return (
    <Popup title={t('whisper.choose')} beside={beside} onClose={onClose}>
      <p className="popup-note soft small">{t('whisper.lead')}</p>
      <div className="popup-choices">
        {whisperPartners(pool).map((member) => (
          <button
            key={member.userId}
            type="button"
            onClick={() =>
              changeAndFocusField(() => {
                onClose();
                draft.whisper(member.userId);
              })
            }
          >
            <PersonAvatar person={member} />
            <PersonName person={member} />
          </button>
        ))}
      </div>
    </Popup>
  );
}

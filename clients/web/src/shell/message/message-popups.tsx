import { asEmoji, type PoolView } from '@rockpool/client-core';
import { type FormEvent, useEffect, useState } from 'react';
import { MessageDetails } from '../../features/messages/message-details.tsx';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Popup } from '../../ui/popup.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { useAction } from '../../ui/use-action.ts';
import { focusFirstOf, isFocusLost } from '../focus.ts';
import { ACTION_ICONS } from './action-icons.ts';
import type { Message } from './allowed-actions.ts';
import { EmojiGrid } from './emoji-grid.tsx';
import { useMessageContext } from './message-context.ts';
import { beginningOf } from './quote.tsx';
import { t } from './texts.ts';
import type { Opened } from './use-message-actions.ts';

const EMOJI_IN_MENU = 6;

interface PopupProps {
  readonly entry: Message;
  readonly beside: DOMRect | undefined;
  readonly onClose: () => void;
}

/** What is open for a message. It is outside the rows, which come and go while the list scrolls. */
export function MessagePopups(props: {
  readonly pool: PoolView;
  readonly opened: Opened;
  readonly onClose: () => void;
}) {
  const { opened, onClose } = props;
  const entry = props.pool.entries.findLast(({ id }) => id === opened.entryId);
  const isGone = entry?.kind !== 'text' && entry?.kind !== 'file';
  useEffect(() => {
    if (!isGone) return;
    onClose();
    if (isFocusLost()) focusFirstOf('.entry-list');
  });
  if (isGone) return null;
  const Shown = {
    menu: Menu,
    react: Picker,
    details: MessageDetails,
    retract: Retract,
    deleteHere: DeleteOnlyCopy,
  }[opened.kind];
  return <Shown entry={entry} beside={opened.beside} onClose={onClose} />;
}

function Menu({ entry, beside, onClose }: PopupProps) {
  const { allowed, run } = useMessageContext();
  const actions = allowed(entry);
  return (
    <Popup title={t('actions')} beside={beside} onClose={onClose}>
      {isTouchScreen() && <About entry={entry} />}
      {actions.includes('react') && <ReactionGrid entry={entry} count={EMOJI_IN_MENU} />}
      <div className="popup-choices">
        {actions.map((action) => {
          const Icon = ACTION_ICONS[action];
          return (
            <button
              key={action}
              type="button"
              data-action={action}
              onClick={() => run(action, entry)}
            >
              <Icon aria-hidden="true" />
              {action === 'retract' && entry.kind === 'file'
                ? t('retract.confirm')
                : t(`action.${action}`)}
            </button>
          );
        })}
      </div>
    </Popup>
  );
}

/** A dialog may cover the message. */
function About({ entry }: { readonly entry: Message }) {
  return (
    <p className="popup-about soft">
      <bdi>{entry.author.name}</bdi>: <bdi>{beginningOf(entry)}</bdi>
    </p>
  );
}

function ReactionGrid({ entry, count }: { readonly entry: Message; readonly count?: number }) {
  const { me, toggleReaction } = useMessageContext();
  const own = entry.reactions?.filter(({ userIds }) => userIds.includes(me.userId)) ?? [];
  return (
    <EmojiGrid
      count={count}
      isChosen={(emoji) => own.some((it) => it.emoji === emoji)}
      onChoose={(emoji) => toggleReaction(entry, emoji)}
    />
  );
}

/** Any other emoji comes from the system's own picker, so that the page needs no list of them. */
function Picker({ entry, beside, onClose }: PopupProps) {
  const { toggleReaction } = useMessageContext();
  const [typed, setTyped] = useState('');
  const [isRefused, setIsRefused] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const emoji = asEmoji(typed.trim());
    if (emoji === undefined) setIsRefused(true);
    else toggleReaction(entry, emoji);
  };
  return (
    <Popup title={t('action.react')} beside={beside} onClose={onClose}>
      <ReactionGrid entry={entry} />
      <form className="emoji-other" onSubmit={submit}>
        <TextField
          label={t('otherEmoji')}
          value={typed}
          onChange={({ target }) => {
            setTyped(target.value);
            setIsRefused(false);
          }}
        />
        <p className={isRefused ? 'field-wrong small' : 'soft small'} aria-live="polite">
          {isRefused ? t('noEmoji') : t('otherEmojiHint')}
        </p>
        <Button type="submit">{t('addReaction')}</Button>
      </form>
    </Popup>
  );
}

function DeleteOnlyCopy({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  const remove = async () => {
    if ((await run(() => rockpool.deleteFileHere(poolId, entry.id))).ok) onClose();
  };
  return (
    <Dialog title={t('deleteHere.title')} onClose={onClose}>
      <About entry={entry} />
      <p>{t('deleteHere.effect')}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel')}
        </Button>
        <Button look="danger" busy={busy} onClick={remove}>
          {t('action.deleteHere')}
        </Button>
      </div>
    </Dialog>
  );
}

/** It closes when the message is gone. */
function Retract({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  return (
    <Dialog title={t('retract.title')} onClose={onClose}>
      <About entry={entry} />
      <p>{t('retract.effect')}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel')}
        </Button>
        <Button
          look="danger"
          busy={busy}
          onClick={() => run(() => rockpool.retract(poolId, entry.id))}
        >
          {t('retract.confirm')}
        </Button>
      </div>
    </Dialog>
  );
}

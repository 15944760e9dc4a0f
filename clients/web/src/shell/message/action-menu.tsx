// Renders the controls for a message's actions: the buttons in its row, its menu, and the confirmation before a
// deletion.

import type { ActionResult, Id, Rockpool } from '@rockpool/client-core';
import { Ellipsis } from 'lucide-react';
import { type KeyboardEvent, useEffect } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { Popup } from '../../ui/popup.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { useAction } from '../../ui/use-action.ts';
import type { MessageAction, PoolProps, PopupProps } from '../feature.ts';
import { focusFirstOf, isFocusLost } from '../focus.ts';
import type { Message } from '../rights.ts';
import { filesOf, hasPart } from './albums.ts';
import { useMessageContext } from './message-context.ts';
import { beginningOf } from './quote.tsx';
import { t } from './texts.ts';
import type { OpenPopup } from './use-message-actions.ts';
import './action-bar.css';

/**
 * Renders the popup that is open for a message. The popup is outside the rows, because rows are mounted and unmounted
 * as the list scrolls.
 */
export function MessagePopup({
  pool,
  popup,
  onClose,
}: PoolProps & { readonly popup: OpenPopup; readonly onClose: () => void }) {
  const row = pool.entries.findLast((it) => hasPart(it, popup.entryId));
  const entry = popup.isAlbum
    ? row
    : ((row && filesOf(row).find(({ id }) => id === popup.entryId)) ?? row);
  const isGone = entry?.kind !== 'text' && entry?.kind !== 'file';
  useEffect(() => {
    if (!isGone) return;
    onClose();
    if (isFocusLost()) focusFirstOf('.entry-list');
  });
  return !isGone && <popup.Popup entry={entry} beside={popup.beside} onClose={onClose} />;
}

export const openMenu: MessageAction['run'] = (_entry, { open }) => open(Menu);

const openRare: MessageAction['run'] = (_entry, { open }) =>
  open((props) => <Menu {...props} showsRare />);

function Menu({
  entry,
  beside,
  onClose,
  showsRare = false,
}: PopupProps & { readonly showsRare?: boolean }) {
  const { allowed, run } = useMessageContext();
  const all = allowed(entry);
  const actions = all.filter(({ isRare = false }) => isRare === showsRare);
  return (
    <Popup title={t(showsRare ? 'moreActions' : 'actions')} beside={beside} onClose={onClose}>
      {isTouchScreen() && <MessageExcerpt entry={entry} />}
      {actions.map(({ name, InMenu }) => InMenu && <InMenu key={name} entry={entry} />)}
      <div className="popup-choices">
        {actions.map(({ name, Icon, label }) => (
          <button key={name} type="button" data-action={name} onClick={() => run(name, entry)}>
            <Icon aria-hidden="true" />
            {label(entry)}
          </button>
        ))}
        {!showsRare && actions.length < all.length && (
          <button type="button" aria-haspopup="dialog" onClick={() => run(openRare, entry)}>
            <Ellipsis aria-hidden="true" />
            {t('more')}
          </button>
        )}
      </div>
    </Popup>
  );
}

/** Asks for confirmation before an irreversible action on a message. */
export function ConfirmAtMessage(
  props: PopupProps & {
    readonly title: string;
    readonly effect: string;
    readonly confirm: string;
    readonly action: (rockpool: Rockpool, poolId: Id) => Promise<ActionResult<unknown>>;
  },
) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      <MessageExcerpt entry={props.entry} />
      <p>{props.effect}</p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={props.onClose}>
          {t('cancel')}
        </Button>
        <Button
          variant="danger"
          busy={busy}
          onClick={() => run(() => props.action(rockpool, poolId))}
        >
          {props.confirm}
        </Button>
      </div>
    </Dialog>
  );
}

/** Shows the message's author and beginning, because a dialog may cover the message. */
function MessageExcerpt({ entry }: { readonly entry: Message }) {
  return (
    <p className="quoted-line soft">
      <span>
        <bdi>{shownName(entry.author)}</bdi>:
      </span>{' '}
      <bdi>{beginningOf(entry)}</bdi>
    </p>
  );
}

/**
 * A message's buttons. The menu button is always rendered, for keyboards and screen readers; the others only for the
 * row that is hovered or was tapped. Only one message's menu button is a tab stop, so that Tab does not lead through
 * the whole history. Arrow keys reach the other messages.
 */
export function ActionBar(props: {
  readonly entry: Message;
  readonly isPointed: boolean;
  readonly isTabStop: boolean;
}) {
  const { entry, isPointed } = props;
  const { allowed, run } = useMessageContext();
  const actions = isPointed ? allowed(entry).filter(({ isInBar }) => isInBar) : [];
  return (
    <span className="entry-bar">
      {actions.map(({ name, Icon, label }) => (
        <IconButton
          key={name}
          label={label(entry)}
          icon={<Icon />}
          tabIndex={-1}
          onClick={({ currentTarget }) => run(name, entry, currentTarget)}
        />
      ))}
      <span className="entry-more">
        <IconButton
          label={t('actions')}
          icon={<Ellipsis />}
          tabIndex={props.isTabStop ? 0 : -1}
          aria-haspopup="dialog"
          aria-description={t('arrowKeys')}
          onClick={({ currentTarget }) => run(openMenu, entry, currentTarget)}
          onKeyDown={focusNeighbour}
        />
      </span>
    </span>
  );
}

function focusNeighbour(event: KeyboardEvent<HTMLElement>): void {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (step === undefined || event.altKey) return;
  const buttons = [...document.querySelectorAll<HTMLElement>('.entry-more button')];
  const neighbour = buttons[buttons.indexOf(event.currentTarget) + step];
  if (neighbour === undefined) return;
  event.preventDefault();
  neighbour.focus();
}

import { Ellipsis } from 'lucide-react';
import type { KeyboardEvent } from 'react';
import { IconButton } from '../../ui/button.tsx';
import { ACTION_ICONS } from './action-icons.ts';
import type { Message, MessageAction } from './allowed-actions.ts';
import { useMessageContext } from './message-context.ts';
import { t } from './texts.ts';
import './action-bar.css';

const IN_BAR: readonly MessageAction[] = ['react', 'reply', 'edit', 'save'];

/**
 * The button for the menu is always there, for keyboards and screen readers. Tab stops at one of these only, or it would
 * lead through the whole history; arrow keys reach the others. The rest is rendered for the row at the pointer.
 */
export function ActionBar(props: {
  readonly entry: Message;
  readonly isPointed: boolean;
  readonly isTabStop: boolean;
}) {
  const { entry, isPointed } = props;
  const { allowed, run } = useMessageContext();
  const actions = isPointed ? allowed(entry).filter((action) => IN_BAR.includes(action)) : [];
  return (
    <span className="entry-bar">
      {actions.map((action) => {
        const Icon = ACTION_ICONS[action];
        return (
          <IconButton
            key={action}
            label={t(`action.${action}`)}
            icon={<Icon />}
            tabIndex={-1}
            onClick={({ currentTarget }) => run(action, entry, currentTarget)}
          />
        );
      })}
      <span className="entry-more">
        <IconButton
          label={t('actions')}
          icon={<Ellipsis />}
          tabIndex={props.isTabStop ? 0 : -1}
          aria-haspopup="dialog"
          aria-description={t('arrowKeys')}
          onClick={({ currentTarget }) => run('menu', entry, currentTarget)}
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

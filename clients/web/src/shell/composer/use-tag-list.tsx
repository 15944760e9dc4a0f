// The list of names that opens above the message field after an `@`. The focus stays in the field.

import type { Id, MemberView } from '@rockpool/client-core';
import { Users } from 'lucide-react';
import { type KeyboardEvent, type RefObject, useId, useState } from 'react';
import { flushSync } from 'react-dom';
import { Avatar } from '../../ui/avatar.tsx';
import { PersonName } from '../../ui/person-name.tsx';
import { type TagSuggestion, tagSuggestions } from './tag-offers.ts';
import { t } from './texts.ts';
import './tag-list.css';

export function useTagList(deps: {
  readonly field: RefObject<HTMLTextAreaElement | null>;
  readonly text: string;
  readonly members: readonly MemberView[];
  readonly onChoose: (text: string, userId: Id | undefined) => void;
}) {
  const { field, text, members } = deps;
  const id = useId();
  /** The caret is undefined while the list is closed. Only typing opens the list. */
  const [caret, setCaret] = useState<number>();
  const [moves, setMoves] = useState(0);
  const { start, offers } = tagSuggestions(text.slice(0, caret ?? 0), members);
  const isOpen = offers.length > 0;
  const active = ((moves % offers.length) + offers.length) % offers.length;
  const close = () => setCaret(undefined);

  const choose = ({ name, member }: TagSuggestion) => {
    const before = `${text.slice(0, start)}@${name} `;
    flushSync(() => {
      deps.onChoose(before + text.slice(caret).replace(/^ /, ''), member?.userId);
      close();
    });
    field.current?.setSelectionRange(before.length, before.length);
  };
  /** Returns true if the list has handled the key. */
  const takesKey = (event: KeyboardEvent): boolean => {
    const offer = offers[active];
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    if (offer === undefined || altKey || ctrlKey || metaKey || shiftKey) return false;
    if (key === 'ArrowDown' || key === 'ArrowUp') setMoves(active + (key === 'ArrowUp' ? -1 : 1));
    else if (key === 'Enter' || key === 'Tab') choose(offer);
    else if (key === 'Escape') close();
    else return false;
    event.preventDefault();
    return true;
  };
  return {
    takesKey,
    onTyped({ selectionStart }: HTMLTextAreaElement) {
      setCaret(selectionStart);
      setMoves(0);
    },
    // HTML does not allow the role `combobox` on a textarea, but a text box may have the same ARIA attributes that link
    // it to its list.
    fieldProps: {
      'aria-autocomplete': 'list',
      'aria-controls': isOpen ? id : undefined,
      'aria-activedescendant': isOpen ? `${id}-${active}` : undefined,
      onBlur: close,
      onSelect: () => field.current?.selectionStart !== caret && isOpen && close(),
    } as const,
    list: isOpen && <TagList {...{ id, offers, active, members }} onChoose={choose} />,
  };
}

function TagList(props: {
  readonly id: string;
  readonly offers: readonly TagSuggestion[];
  readonly active: number;
  readonly members: readonly MemberView[];
  readonly onChoose: (offer: TagSuggestion) => void;
}) {
  return (
    <div id={props.id} role="listbox" className="tag-list" aria-label={t('tag.list')}>
      {props.offers.map(({ name, member }, index) => (
        <button
          key={member?.userId ?? name}
          ref={(it) => void (index === props.active && it?.scrollIntoView({ block: 'nearest' }))}
          id={`${props.id}-${index}`}
          type="button"
          role="option"
          tabIndex={-1}
          aria-selected={index === props.active}
          // Preventing the default keeps the focus in the message field.
          onMouseDown={(event) => event.preventDefault()}
          onClick={() => props.onChoose(member ? { name, member } : { name })}
        >
          {member ? (
            <>
              <Avatar name={name} hue={member.hue} picture={member.picture} />
              <PersonName person={member} />
            </>
          ) : (
            <>
              <Users aria-hidden="true" />
              <code>{name}</code> <span className="soft small">{t('tag.everybody')}</span>
            </>
          )}
        </button>
      ))}
    </div>
  );
}

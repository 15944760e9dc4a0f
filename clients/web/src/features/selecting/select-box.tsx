// The checkbox on each message while the person is selecting messages.

import type { Id } from '@rockpool/client-core';
import { Check } from 'lucide-react';
import type { KeyboardEvent } from 'react';
import type { MessageProps } from '../../shell/feature.ts';
import { beginningOf } from '../../shell/message/quote.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import type { Selection } from './selection.ts';
import { selection } from './selection.ts';
import { toggled } from './selection-rules.ts';
import { t } from './texts.ts';

/** The ids of all messages in the list, including those that are not rendered. The selection bar keeps the ids up to date. */
export const listed: { ids: readonly Id[] } = { ids: [] };

/** The checkbox covers its whole message, so that a press anywhere on the message selects it. */
export function SelectBox(props: MessageProps & { readonly selected: Selection }) {
  const { entry, selected } = props;
  const move = (event: KeyboardEvent<HTMLElement>) => {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step === undefined || event.altKey) return;
    const boxes = [...document.querySelectorAll<HTMLInputElement>('.select-box input')];
    const next = boxes[boxes.indexOf(event.currentTarget as HTMLInputElement) + step];
    if (next === undefined) return;
    event.preventDefault();
    next.focus();
    if (event.shiftKey)
      selection.set({ ids: new Set([...selected.ids, entry.id, next.value]), lastId: next.value });
  };
  return (
    <span className="select-box">
      <input
        type="checkbox"
        value={entry.id}
        aria-label={t('message', { name: shownName(entry.author), text: beginningOf(entry) })}
        tabIndex={props.tabIndex}
        checked={selected.ids.has(entry.id)}
        onKeyDown={move}
        onChange={({ nativeEvent }) => {
          const isRange = nativeEvent instanceof MouseEvent && nativeEvent.shiftKey;
          selection.set(toggled(selected, entry.id, isRange ? listed.ids : []));
        }}
      />
      <Check aria-hidden="true" />
    </span>
  );
}

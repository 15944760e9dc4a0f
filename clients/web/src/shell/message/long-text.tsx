import type { Id } from '@rockpool/client-core';
import { type ComponentProps, useState } from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { MessageText } from './message-text.tsx';
import { t } from './texts.ts';

/** A message that the address names is unfolded, because a search may have found its end. */
export function LongText(
  props: ComponentProps<typeof MessageText> & {
    readonly folded: string;
    readonly entryId: Id;
    readonly isTabStop: boolean;
  },
) {
  const { text, folded, entryId, isTabStop, ...tags } = props;
  const isAddressed = usePlace().entryId === entryId;
  const [chosen, setChosen] = useState<boolean>();
  const isOpen = chosen ?? isAddressed;
  return (
    <>
      <MessageText text={isOpen ? text : folded} {...tags} />{' '}
      <button
        type="button"
        className="entry-fold"
        tabIndex={isTabStop ? 0 : -1}
        onClick={({ currentTarget }) => {
          if (!isOpen) keepInPlace(currentTarget.parentElement);
          setChosen(!isOpen);
        }}
      >
        {isOpen ? t('showLess') : t('showAll')}
      </button>
    </>
  );
}

/** The list measures a row and follows its end within this number of frames, also on a busy device. */
const SETTLE_FRAMES = 12;

/** The list keeps what is below a growing row in view, and so would skip the text. */
function keepInPlace(text: HTMLElement | null): void {
  if (text === null) return;
  const { top } = text.getBoundingClientRect();
  const restore = (framesLeft: number) => {
    text.closest('.entry-list')?.scrollBy(0, text.getBoundingClientRect().top - top);
    if (framesLeft > 0) requestAnimationFrame(() => restore(framesLeft - 1));
  };
  requestAnimationFrame(() => restore(SETTLE_FRAMES));
}

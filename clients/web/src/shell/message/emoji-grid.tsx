import { useState } from 'react';
import { offeredEmoji } from './recent-emoji.ts';
import '../../ui/popup.css';

export function EmojiGrid(props: {
  readonly count?: number | undefined;
  /** Only for buttons that toggle. */
  readonly isChosen?: (emoji: string) => boolean;
  readonly onChoose: (emoji: string) => void;
}) {
  const [offered] = useState(() => offeredEmoji(props.count));
  return (
    <div className="emoji-grid">
      {offered.map((emoji, index) => (
        <button
          key={emoji}
          type="button"
          data-first={index === 0 || undefined}
          aria-pressed={props.isChosen?.(emoji)}
          onClick={() => props.onChoose(emoji)}
        >
          {emoji}
        </button>
      ))}
    </div>
  );
}

// Renders a grid of emoji buttons, and remembers the emoji that were used recently.

import { asEmoji } from '@rockpool/client-core';
import { useState } from 'react';
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import '../../ui/popup.css';

export function EmojiGrid(props: {
  readonly count?: number | undefined;
  /** This callback is given only if the emoji buttons are toggles. */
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

const KEY = 'rockpool-recent-emoji';
const RECENT_MAX = 6;
const COMMON = '👍 ❤️ 😂 😮 😢 🙏 🎉 👀 ✅ 👎 🔥 🤔 👏 😊 😍 😅 😡 💯 🙌 💪 🤝 👋 ⭐ ❌'.split(' ');

/** Returns the thumbs-up, which always comes first, then the emoji used most recently in this browser, then common emoji. */
function offeredEmoji(count = COMMON.length): readonly string[] {
  return [...new Set(['👍', ...recentEmoji(), ...COMMON])].slice(0, count);
}

export function rememberEmoji(emoji: string): void {
  const recent = [...new Set([emoji, ...recentEmoji()])].slice(0, RECENT_MAX);
  storeIfPossible(KEY, recent.join(' '));
}

function recentEmoji(): readonly string[] {
  return (pageStorage().getItem(KEY) ?? '').split(' ').flatMap((it) => asEmoji(it) ?? []);
}

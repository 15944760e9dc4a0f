// The feature for emoji reactions to messages.

import { asEmoji } from '@rockpool/client-core';
import { SmilePlus } from 'lucide-react';
import { type FormEvent, useState } from 'react';
import english from '../../../messages/en/reactions.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature, MessageProps, PopupProps } from '../../shell/feature.ts';
import { EmojiGrid, rememberEmoji } from '../../shell/message/emoji-grid.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { namesInWords } from '../../shell/message/people-in-words.ts';
import { isSilenced, type Message, maySend } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { TextField } from '../../ui/field.tsx';
import { Popup } from '../../ui/popup.tsx';
import './reactions.css';

const t = texts('reactions', english);

const EMOJI_IN_MENU = 6;

function ReactionGrid({ entry, count }: { readonly entry: Message; readonly count?: number }) {
  const { me } = useMessageContext();
  const toggleReaction = useToggleReaction();
  const own = entry.reactions?.filter(({ userIds }) => userIds.includes(me.userId)) ?? [];
  return (
    <EmojiGrid
      count={count}
      isChosen={(emoji) => own.some((it) => it.emoji === emoji)}
      onChoose={(emoji) => toggleReaction(entry, emoji)}
    />
  );
}

/** Emoji that are not in the grid are typed with the system's own picker, so that the page needs no list of all emoji. */
function Picker({ entry, beside, onClose }: PopupProps) {
  const toggleReaction = useToggleReaction();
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

/** A row shows this many reactions; the others are in the message's details. */
const REACTIONS_IN_ROW = 8;

function Reactions({ entry, tabIndex }: MessageProps) {
  const { me, members, run } = useMessageContext();
  const toggleReaction = useToggleReaction();
  const { reactions, moreReactions = 0 } = entry;
  if (reactions === undefined) return null;
  const folded = reactions
    .slice(REACTIONS_IN_ROW)
    .reduce((sum, { userIds }) => sum + userIds.length, moreReactions);
  return (
    <p className="entry-reactions small">
      {reactions.slice(0, REACTIONS_IN_ROW).map(({ emoji, userIds }) => {
        const words = t('reaction', {
          emoji,
          count: userIds.length,
          names: namesInWords(userIds, members),
        });
        return (
          <button
            key={emoji}
            type="button"
            tabIndex={tabIndex}
            title={words}
            aria-label={words}
            aria-pressed={userIds.includes(me.userId)}
            onClick={() => toggleReaction(entry, emoji)}
          >
            <span>
              <span className="entry-emoji">{emoji}</span> {userIds.length}
            </span>
          </button>
        );
      })}
      {folded > 0 && (
        <button
          type="button"
          tabIndex={tabIndex}
          onClick={({ currentTarget }) => run('details', entry, currentTarget)}
        >
          <span>{t('moreReactions', { count: folded })}</span>
        </button>
      )}
    </p>
  );
}

/** Returns a function that adds this person's reaction, or removes the reaction if it is already there. */
function useToggleReaction() {
  const { me, run } = useMessageContext();
  return (entry: Message, emoji: string) =>
    run(({ id, reactions }, { rockpool, poolId, succeeds }) => {
      const isOn = !reactions?.some((it) => it.emoji === emoji && it.userIds.includes(me.userId));
      if (isOn) rememberEmoji(emoji);
      void succeeds(rockpool.react(poolId, id, emoji, isOn));
    }, entry);
}

export const reactions: Feature = {
  messageParts: [Reactions],
  messageActions: [
    {
      name: 'react',
      Icon: SmilePlus,
      label: () => t('action.react'),
      isInBar: true,
      InMenu: ({ entry }) => <ReactionGrid entry={entry} count={EMOJI_IN_MENU} />,
      isAllowed: ({ whisperTo }, rights) =>
        maySend(rights) && !isSilenced(rights) && whisperTo === undefined,
      run: (_entry, { open }) => open(Picker),
    },
  ],
};

// What a message shows around its text or file.

import type { Importance, PersonView } from '@rockpool/client-core';
import { Check, CheckCheck, Clock3, Eye, Lock, Megaphone, Pin } from 'lucide-react';
import { rich } from '../../platform/language/rich.ts';
import { Button } from '../../ui/button.tsx';
import { sharesName } from '../../ui/distinct-name.ts';
import { PersonName } from '../../ui/person-name.tsx';
import type { Message } from './allowed-actions.ts';
import { useMessageContext } from './message-context.ts';
import { namesInWords, notSeenBy } from './people-in-words.ts';
import { t } from './texts.ts';
import './message-marks.css';

/** The others are in the details. */
const REACTIONS_IN_ROW = 8;

interface MarkProps {
  readonly entry: Message;
  readonly tabIndex: number;
}

export function Labels({ entry }: { readonly entry: Message }) {
  const { whisperTo, isPinned, importance, mine, isUnconfirmed } = entry;
  const isImportant = importance?.missing === 0;
  const isFolded = mine && entry.isUnpermitted;
  if (!whisperTo && !isPinned && !isImportant && !isFolded && !isUnconfirmed) return null;
  return (
    <p className="entry-labels small">
      {whisperTo && (
        <span data-label="whisper">
          <Lock aria-hidden="true" />
          {mine ? <WhisperTo person={whisperTo} /> : t('whisperToMe')}
        </span>
      )}
      {isImportant && (
        <span data-label="important">
          <Megaphone aria-hidden="true" />
          {t('important')}
        </span>
      )}
      {isFolded && <span>{t('foldedForOthers')}</span>}
      {isUnconfirmed && <span>{t('byRemoved')}</span>}
      {isPinned && (
        <span>
          <Pin aria-hidden="true" />
          {t('pinned')}
        </span>
      )}
    </p>
  );
}

function WhisperTo({ person }: { readonly person: PersonView }) {
  const isShared = sharesName(person, useMessageContext().members);
  return <span>{rich(t, 'whisperTo', { name: <PersonName {...{ person, isShared }} /> })}</span>;
}

/** Who has seen an own message, or else how many other devices store it, because no server does. */
export function DeliveryMark(props: {
  readonly entry: Message;
  readonly copies: number;
  readonly inWords: boolean;
}) {
  const { copies } = props;
  const { seenBy = [] } = props.entry;
  const { members } = useMessageContext();
  const stored = copies === 0 ? t('waitingForDevice') : t('onOtherDevices', { count: copies });
  const isSeen = seenBy.length > 0;
  const words = isSeen ? t('seenBy', { names: namesInWords(seenBy, members) }) : stored;
  const Icon = isSeen ? Eye : copies === 0 ? Clock3 : copies === 1 ? Check : CheckCheck;
  return (
    <span className="entry-delivery small" title={words} data-seen={isSeen}>
      <Icon aria-hidden="true" />
      <span className={props.inWords ? undefined : 'visually-hidden'}>{words}</span>
    </span>
  );
}

/** Who must still confirm a message as important; after that, who has seen it. */
export function ImportanceNote(props: MarkProps & { readonly importance: Importance }) {
  const { entry, importance, tabIndex } = props;
  const { me, members, sharesSeen, allowed, run } = useMessageContext();
  if (importance.missing > 0) {
    const others = members.flatMap(({ userId, role }) =>
      role === 'owner' && !importance.userIds.includes(userId) ? userId : [],
    );
    return (
      <div className="entry-note small">
        <p className="soft">
          {t('unconfirmed', { count: importance.missing })}{' '}
          {others.length > 0 && t('mayConfirm', { names: namesInWords(others, members) })}
        </p>
        {allowed(entry).includes('confirm') && (
          <Button tabIndex={tabIndex} onClick={() => run('confirm', entry)}>
            {t('action.confirm')}
          </Button>
        )}
      </div>
    );
  }
  const { seenBy = [] } = entry;
  // Automatic read receipts do not count for an edited important message, so everybody gets the button.
  const isEdited = entry.kind === 'text' && entry.versions !== undefined;
  const notSeen = notSeenBy(entry, members);
  const parts = [
    seenBy.length > 0 ? t('seenBy', { names: namesInWords(seenBy, members) }) : [],
    notSeen.length > 0 ? t('notSeenBy', { names: namesInWords(notSeen, members) }) : [],
  ];
  return (
    <div className="entry-note small">
      <p className="soft">{parts.flat().join(' · ')}</p>
      {!entry.mine && (!sharesSeen || isEdited) && !seenBy.includes(me.userId) && (
        <Button tabIndex={tabIndex} onClick={() => run('seen', entry)}>
          {t('markSeen')}
        </Button>
      )}
    </div>
  );
}

export function Reactions({ entry, tabIndex }: MarkProps) {
  const { me, members, run, toggleReaction } = useMessageContext();
  const { reactions = [], moreReactions = 0 } = entry;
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

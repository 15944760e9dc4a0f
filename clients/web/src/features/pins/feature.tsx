// The feature for pinned and important messages.

import type { PoolView } from '@rockpool/client-core';
import {
  BadgeCheck,
  BadgeMinus,
  List,
  type LucideIcon,
  Megaphone,
  MegaphoneOff,
  Pin,
  PinOff,
} from 'lucide-react';
import english from '../../../messages/en/pins.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog, openEntry } from '../../platform/place/use-place.ts';
import { inPool } from '../../shell/dialogs.tsx';
import type { Feature, MessageAction, MessageProps, PoolProps } from '../../shell/feature.ts';
import { atEnd } from '../../shell/feature.ts';
import { withoutMarkup } from '../../shell/message/markdown.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { namesInWords, notSeenBy } from '../../shell/message/people-in-words.ts';
import { t as ofMessages } from '../../shell/message/texts.ts';
import { mayModerate } from '../../shell/rights.ts';
import { messageTraits } from '../../shell/traits.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { fileName } from '../../ui/file-name.ts';
import { MarkedDialog } from './marked-dialog.tsx';
import { isImportant, marksOf } from './marks.ts';
import './marked.css';

const t = texts('pins', english);

export const pins: Feature = {
  messageTraits: [(entry) => (isImportant(entry) ? { isImportant: true } : undefined)],
  messageLabels: [
    {
      name: 'important',
      Icon: Megaphone,
      text: (it) => (isImportant(it) ? ofMessages('important') : undefined),
    },
    atEnd({ name: 'pinned', Icon: Pin, text: (it) => it.isPinned && ofMessages('pinned') }),
  ],
  dialogs: { marked: inPool(MarkedDialog) },
  poolBars: [MarkedBar],
  messageParts: [ImportanceNotice],
  messageActions: [
    markAction('pin', Pin, ['pin', true], ({ isPinned }) => !isPinned),
    markAction('unpin', PinOff, ['pin', false], ({ isPinned }) => isPinned === true),
    markAction(
      'important',
      Megaphone,
      ['important', true],
      ({ importance }, { ownPool }) => ownPool !== 'this' && importance === undefined,
    ),
    markAction(
      'confirm',
      BadgeCheck,
      ['confirm', true],
      ({ importance }, { userId }) =>
        importance !== undefined && importance.missing > 0 && !importance.userIds.includes(userId),
    ),
    markAction(
      'unconfirm',
      BadgeMinus,
      ['confirm', false],
      ({ importance }, { userId }) =>
        importance !== undefined &&
        importance.userIds.length > 1 &&
        importance.userIds.includes(userId),
    ),
    markAction(
      'unmark',
      MegaphoneOff,
      ['important', false],
      ({ importance }) => importance !== undefined,
    ),
  ],
  detailButtons: [MarkedButton],
};

/**
 * Creates an owner's action that pins a message, marks it as important, or undoes that. The action is offered only
 * while `fits` returns true.
 */
function markAction(
  name: 'pin' | 'unpin' | 'important' | 'confirm' | 'unconfirm' | 'unmark',
  Icon: LucideIcon,
  [mark, isOn]: readonly ['pin' | 'important' | 'confirm', boolean],
  fits: MessageAction['isAllowed'],
): MessageAction {
  return {
    name,
    Icon,
    label: () => t(`action.${name}`),
    isRare: mark !== 'pin',
    isAllowed: (entry, rights) => mayModerate(entry, rights) && fits(entry, rights),
    run: ({ id }, { rockpool, poolId, succeeds }) =>
      succeeds(rockpool.markEntry(poolId, id, mark, isOn)),
  };
}

function MarkedButton({ pool }: PoolProps) {
  return (
    pool.marked !== undefined && (
      <Button variant="quiet" onClick={() => openDialog('marked')}>
        {t('open')}
      </Button>
    )
  );
}

/** Shows which owners can still confirm that a message is important. Once enough have, shows who has seen it. */
function ImportanceNotice({ entry, tabIndex }: MessageProps) {
  const { importance } = entry;
  const { me, members, sharesSeen, allowed, run } = useMessageContext();
  if (importance === undefined) return null;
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
        {allowed(entry).some(({ name }) => name === 'confirm') && (
          <Button tabIndex={tabIndex} onClick={() => run('confirm', entry)}>
            {t('action.confirm')}
          </Button>
        )}
      </div>
    );
  }
  const { seenBy = [] } = entry;
  // Automatic read receipts do not count for an edited important message, so everybody gets the "seen" button.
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
        <Button tabIndex={tabIndex} onClick={() => run(markSeen, entry)}>
          {t('markSeen')}
        </Button>
      )}
    </div>
  );
}

const markSeen: MessageAction['run'] = ({ id }, { rockpool, poolId, succeeds }) =>
  succeeds(rockpool.markSeen(poolId, id));

/** The text in the bar is cut to this length, which is more than the widest bar can show. */
const CHARACTERS_MAX = 300;

/** Shows the newest pinned or important message, and leads to the list of all of them. */
function MarkedBar({ pool }: { readonly pool: PoolView }) {
  const { shown, unconfirmed, waitingForMe } = marksOf(pool);
  const newest = shown[0] ?? unconfirmed[0];
  if (newest === undefined) return null;
  const mark = isImportant(newest) ? 'important' : newest.isPinned ? 'pinned' : 'unconfirmed';
  const text =
    messageTraits(newest).words ??
    (newest.kind === 'text' ? withoutMarkup(newest.text) : fileName(newest));
  const openList = () => openDialog('marked');
  return (
    <section className="marked-bar small" aria-label={t('title')} data-mark={mark}>
      <button type="button" className="marked-newest" onClick={() => openEntry(pool.id, newest.id)}>
        {mark === 'pinned' ? <Pin aria-hidden="true" /> : <Megaphone aria-hidden="true" />}
        <strong>{t(`mark.${mark}`)}</strong>{' '}
        <bdi>{text.slice(0, CHARACTERS_MAX).toWellFormed()}</bdi>
      </button>
      {waitingForMe.length > 0 ? (
        <Button variant="quiet" onClick={openList}>
          {t('toConfirm', { count: waitingForMe.length })}
        </Button>
      ) : (
        <IconButton label={t('showAll')} icon={<List />} onClick={openList} />
      )}
    </section>
  );
}

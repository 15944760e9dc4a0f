// Renders one row of the conversation.

import type { Entry, Id, RetractedEntry } from '@rockpool/client-core';
import { memo } from 'react';
import { Button } from '../../ui/button.tsx';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { dayInWords, timeInWords } from '../../ui/words.ts';
import { useMessageContext } from '../message/message-context.ts';
import { MessageRow, type RowState } from '../message/message-row.tsx';
import { PlainMessage } from '../message/plain-message.tsx';
import type { Message } from '../rights.ts';
import { whisperedTo } from '../rights.ts';
import { messageTraits } from '../traits.ts';
import { changeInWords } from './change-in-words.ts';
import { t } from './texts.ts';
import './entry-row.css';

/** Messages from one device within this time form a group. */
const GROUP_MS = 5 * 60 * 1000;

interface EntryRowProps extends RowState {
  readonly entry: Entry;
  readonly before: Entry | undefined;
  /** True if the previous row is a placeholder for hidden messages. */
  readonly followsHidden: boolean;
  readonly isFirstUnread: boolean;
  /** If set, the row is a placeholder for this many hidden messages. */
  readonly hidden: number | undefined;
  readonly onOpen: (id: Id) => void;
  /** The time zone is a prop so that the row's times are formatted again when the zone changes. */
  readonly zone: string;
}

export const EntryRow = memo(function EntryRow(props: EntryRowProps) {
  const { entry, hidden } = props;
  return (
    <ErrorBoundary
      subject={entry}
      fallback={hidden === undefined && <PlainMessage entry={entry} />}
    >
      <DatedEntry {...props} />
    </ErrorBoundary>
  );
});

/** One entry, preceded by a line where a new day or the unread messages begin. */
function DatedEntry(props: EntryRowProps) {
  const { entry, before, hidden, isFirstUnread } = props;
  const day = dayInWords(entry.timeMs, Date.now());
  const newDay = before === undefined || dayInWords(before.timeMs, Date.now()) !== day;
  const isOtherRun = isUnconfirmed(entry) !== isUnconfirmed(before);
  const isApart = newDay || isFirstUnread || props.followsHidden || isOtherRun;
  return (
    <>
      {newDay && <p className="entry-day">{day}</p>}
      {isFirstUnread && <p className="entry-unread">{t('unreadLine')}</p>}
      {isOtherRun && isUnconfirmed(entry) && (
        <p className="entry-joined soft small">{t('unconfirmedLine')}</p>
      )}
      {entry.kind === 'retracted' ? (
        <Retracted entry={entry} />
      ) : entry.kind !== 'text' && entry.kind !== 'file' ? (
        <p className="entry-joined soft small">
          <bdi dir={document.dir}>{changeInWords(entry)}</bdi> · {timeInWords(entry.timeMs)}
        </p>
      ) : hidden !== undefined ? (
        <Hidden entry={entry} count={hidden} onOpen={props.onOpen} />
      ) : (
        <MessageRow {...props} entry={entry} startsGroup={isApart || !continues(entry, before)} />
      )}
    </>
  );
}

function isUnconfirmed(entry: Entry | undefined): boolean {
  return (entry?.kind === 'text' || entry?.kind === 'file') && entry.isUnconfirmed === true;
}

export function continues(entry: Message, before: Entry): boolean {
  return (
    (before.kind === 'text' || before.kind === 'file') &&
    before.author.userId === entry.author.userId &&
    before.deviceId === entry.deviceId &&
    whisperedTo(before)?.userId === whisperedTo(entry)?.userId &&
    !messageTraits(entry).isImportant &&
    entry.timeMs - before.timeMs <= GROUP_MS
  );
}

function Retracted({ entry }: { readonly entry: RetractedEntry }) {
  const { unreached = 0 } = entry;
  return (
    <p className="entry-retracted soft small" data-mine={entry.mine}>
      <i dir={document.dir}>{changeInWords(entry)}</i> · {timeInWords(entry.timeMs)}
      {unreached > 0 && ` · ${t('unreached', { count: unreached })}`}
    </p>
  );
}

function Hidden(props: {
  readonly entry: Message;
  readonly count: number;
  readonly onOpen: (id: Id) => void;
}) {
  const { id, author } = props.entry;
  const isBlocked = useMessageContext().ignored[author.userId]?.how === 'blocked';
  const values = { count: props.count, name: author.name };
  return (
    <p className="entry-joined soft small">
      {t(isBlocked ? 'blockedMessages' : 'unpermittedMessages', values)}{' '}
      <Button variant="quiet" onClick={() => props.onOpen(id)}>
        {t('show')}
      </Button>
    </p>
  );
}

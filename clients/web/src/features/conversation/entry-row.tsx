import type { Entry, Id, TextEntry } from '@rockpool/client-core';
import { Check, CheckCheck, Clock3 } from 'lucide-react';
import { memo } from 'react';
import { hashOf } from '../../place/place.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { Button } from '../../ui/button.tsx';
import { PersonName } from '../../ui/person-name.tsx';
import { dayInWords, timeInWords } from '../../ui/words.ts';
import { FileCard } from '../files/file-card.tsx';
import { canBeSaved, SaveEntryButton } from '../own-pool/save-entry.tsx';
import { changeInWords } from './change-in-words.ts';
import type { RowFacts } from './row-facts.ts';
import { splitAtLinks } from './text-links.ts';
import { t } from './texts.ts';
import './entry-row.css';

/** Entries of one author within this time form a group. */
const GROUP_MS = 5 * 60 * 1000;

interface EntryRowProps extends RowFacts {
  readonly entry: Entry;
  readonly before: Entry | undefined;
  readonly poolId: Id;
  readonly isNewest: boolean;
  /** Somebody else in the pool has the author's name. */
  readonly isNameShared: boolean;
  /** This many entries of a blocked person are hidden here. */
  readonly hidden?: number | undefined;
  readonly onOpen: (id: Id) => void;
  /** Omitted where entries cannot be sent to "My devices". */
  readonly onSave: ((entry: Entry) => void) | undefined;
  readonly isTabStop: boolean;
}

/** One entry, preceded by the date or its author's name where a new day or group starts. */
export const EntryRow = memo(function EntryRow(props: EntryRowProps) {
  const { entry, before, hidden, deviceName, delivery, onSave } = props;
  const day = dayInWords(entry.timeMs, Date.now());
  const newDay = before === undefined || dayInWords(before.timeMs, Date.now()) !== day;
  if (entry.kind !== 'text' && entry.kind !== 'file') {
    return (
      <>
        {newDay && <DayLine day={day} />}
        <p className="entry-joined soft small">
          <bdi dir={document.dir}>{changeInWords(entry)}</bdi> · {timeInWords(entry.timeMs)}
        </p>
      </>
    );
  }
  if (hidden !== undefined) {
    return (
      <>
        {newDay && <DayLine day={day} />}
        <p className="entry-joined soft small">
          {t('blockedMessages', { count: hidden, name: entry.author.name })}{' '}
          <Button look="quiet" onClick={() => props.onOpen(entry.id)}>
            {t('show')}
          </Button>
        </p>
      </>
    );
  }
  const newGroup =
    newDay ||
    (before.kind !== 'text' && before.kind !== 'file') ||
    before.author.userId !== entry.author.userId ||
    (deviceName !== undefined && before.deviceId !== entry.deviceId) ||
    entry.timeMs - before.timeMs > GROUP_MS;
  return (
    <>
      {newDay && <DayLine day={day} />}
      <article className="entry" data-group={newGroup}>
        {newGroup ? (
          <Avatar name={entry.author.name} hue={entry.author.hue} picture={props.picture} />
        ) : (
          <span />
        )}
        <div className="entry-content">
          {newGroup && (
            <p className="entry-author">
              <strong>
                {deviceName === undefined ? (
                  <PersonName person={entry.author} isShared={props.isNameShared} />
                ) : (
                  <bdi>{deviceName}</bdi>
                )}
              </strong>
              {entry.mine && deviceName === undefined && <span className="soft"> {t('you')}</span>}{' '}
              <a
                className="entry-time soft small"
                href={hashOf({ poolId: props.poolId, entryId: entry.id })}
                tabIndex={props.isTabStop ? 0 : -1}
              >
                <time dateTime={new Date(entry.timeMs).toISOString()}>
                  {timeInWords(entry.timeMs)}
                </time>
              </a>
            </p>
          )}
          {entry.kind === 'text' ? (
            <TextContent
              entry={entry}
              copies={Math.max(entry.heldByOthers, Number(props.isDelivered))}
              showsCopies={props.isNewest && delivery === undefined}
            />
          ) : (
            <FileCard entry={entry} poolId={props.poolId} />
          )}
          {delivery !== undefined && <p className="entry-recipients soft small">{delivery}</p>}
        </div>
        {onSave !== undefined && canBeSaved(entry) && (
          <SaveEntryButton isTabStop={props.isTabStop} onSave={() => onSave(entry)} />
        )}
      </article>
    </>
  );
});

function TextContent({
  entry,
  copies,
  showsCopies,
}: {
  readonly entry: TextEntry;
  readonly copies: number;
  readonly showsCopies: boolean;
}) {
  return (
    <p className="entry-text">
      <span dir="auto">
        {splitAtLinks(entry.text).map(({ start, text, href }) =>
          href === undefined ? (
            text
          ) : (
            <a key={start} href={href} target="_blank" rel="noopener noreferrer">
              {text}
            </a>
          ),
        )}
      </span>
      {entry.mine && <span className="entry-gap" />}
      {entry.mine && <Copies heldByOthers={copies} inWords={showsCopies} />}
    </p>
  );
}

/** Shows how many other devices store the entry, because no server does. */
function Copies(props: { readonly heldByOthers: number; readonly inWords: boolean }) {
  const { heldByOthers } = props;
  const words =
    heldByOthers === 0 ? t('waitingForDevice') : t('onOtherDevices', { count: heldByOthers });
  const Icon = heldByOthers === 0 ? Clock3 : heldByOthers === 1 ? Check : CheckCheck;
  return (
    <span className="entry-delivery small" title={words}>
      <Icon aria-hidden="true" />
      <span className={props.inWords ? undefined : 'visually-hidden'}>{words}</span>
    </span>
  );
}

function DayLine({ day }: { readonly day: string }) {
  return (
    <p className="entry-day">
      <span>{day}</span>
    </p>
  );
}

import { type Id, isMentioned } from '@rockpool/client-core';
import { FileCard } from '../../features/files/file-card.tsx';
import { hashOf } from '../../platform/place/place.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { DEVICE_KINDS } from '../../ui/device-kinds.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { timeInWords } from '../../ui/words.ts';
import type { RowFacts } from '../conversation/row-facts.ts';
import { ActionBar } from './action-bar.tsx';
import type { Message } from './allowed-actions.ts';
import { foldedText } from './folded-text.ts';
import { LongText } from './long-text.tsx';
import { useMessageContext } from './message-context.ts';
import { DeliveryMark, ImportanceNote, Labels, Reactions } from './message-marks.tsx';
import { MessageText } from './message-text.tsx';
import { deviceOf } from './people-in-words.ts';
import { QuoteLine } from './quote.tsx';
import { t } from './texts.ts';
import './message-row.css';

/** A name in a whisper notifies nobody. */
const NOBODY: readonly Id[] = [];

export interface RowState extends RowFacts {
  readonly isNewest: boolean;
  /** Somebody else in the pool has the author's name. */
  readonly isNameShared: boolean;
  readonly isTabStop: boolean;
  /** It is under the mouse, or was tapped last. */
  readonly isPointed: boolean;
}

type MessageRowProps = RowState & { readonly entry: Message; readonly startsGroup: boolean };

export function MessageRow(props: MessageRowProps) {
  const { entry, startsGroup, isTabStop, isPointed, delivery } = props;
  const { poolId, me } = useMessageContext();
  const { author, importance } = entry;
  const tabIndex = isTabStop ? 0 : -1;
  const tagsMe = !entry.whisperTo && isMentioned(entry, me);
  const look = entry.whisperTo ? 'whisper' : importance?.missing === 0 ? 'important' : undefined;
  return (
    <article
      className="entry"
      data-group={startsGroup}
      data-pointed={isPointed}
      data-look={look ?? (tagsMe ? 'tagged' : undefined)}
    >
      {startsGroup ? (
        <Avatar name={author.name} hue={author.hue} picture={props.picture} />
      ) : (
        <span className="entry-margin">
          {isPointed && <TimeLink entry={entry} poolId={poolId} tabIndex={-1} />}
        </span>
      )}
      <div className="entry-content">
        {startsGroup && <Heading {...props} />}
        {tagsMe && <p className="visually-hidden">{t('tagsMe')}</p>}
        <Labels entry={entry} />
        {entry.replyTo && <QuoteLine quote={entry.replyTo} isTabStop={isTabStop} />}
        <Content {...props} />
        {entry.reactions && <Reactions entry={entry} tabIndex={tabIndex} />}
        {importance && <ImportanceNote entry={entry} importance={importance} tabIndex={tabIndex} />}
        {delivery !== undefined && <p className="entry-recipients soft small">{delivery}</p>}
      </div>
      <ActionBar entry={entry} isPointed={isPointed} isTabStop={isTabStop} />
    </article>
  );
}

function Heading({ entry, deviceName, isNameShared, isTabStop }: MessageRowProps) {
  const { poolId, members } = useMessageContext();
  const device = deviceName === undefined ? deviceOf(entry, members) : undefined;
  const kind = device && DEVICE_KINDS[device.kind];
  return (
    <p className="entry-author">
      <strong>
        {deviceName === undefined ? (
          <PersonName person={entry.author} isShared={isNameShared} />
        ) : (
          <bdi>{deviceName}</bdi>
        )}
      </strong>
      {entry.mine && deviceName === undefined && <span className="soft">{t('you')}</span>}
      <TimeLink entry={entry} poolId={poolId} tabIndex={isTabStop ? 0 : -1} />
      {kind && (
        <span className="entry-device soft small" title={kind.name}>
          <kind.Icon aria-hidden="true" />
          <bdi>{device.name ?? kind.name}</bdi>
        </span>
      )}
    </p>
  );
}

function TimeLink(props: {
  readonly entry: Message;
  readonly poolId: Id;
  readonly tabIndex: number;
}) {
  const { id, timeMs } = props.entry;
  return (
    <a
      className="entry-time soft small"
      href={hashOf({ poolId: props.poolId, entryId: id })}
      tabIndex={props.tabIndex}
    >
      <time dateTime={new Date(timeMs).toISOString()}>{timeInWords(timeMs)}</time>
    </a>
  );
}

function Content({ entry, isNewest, isDelivered, isTabStop, delivery }: MessageRowProps) {
  const { poolId, members, run } = useMessageContext();
  // An important message names those who have seen it on a line of its own.
  const isSeen = (entry.seenBy?.length ?? 0) > 0 && entry.importance?.missing !== 0;
  const mark = entry.mine && (
    <DeliveryMark
      entry={entry}
      copies={Math.max(entry.heldByOthers, Number(isDelivered))}
      inWords={delivery === undefined ? isNewest : isSeen}
    />
  );
  if (entry.kind === 'file') {
    return (
      <>
        <FileCard entry={entry} poolId={poolId} />
        {isSeen && mark}
      </>
    );
  }
  const shown = { text: entry.text, members, mentions: entry.whisperTo ? NOBODY : entry.mentions };
  const folded = foldedText(entry.text);
  return (
    <div className="entry-text">
      {folded === undefined ? (
        <MessageText {...shown} />
      ) : (
        <LongText {...shown} folded={folded} entryId={entry.id} isTabStop={isTabStop} />
      )}
      {(entry.mine || entry.versions) && <span className="entry-gap" />}
      {entry.versions && (
        <button
          type="button"
          className="entry-edited soft small"
          tabIndex={isTabStop ? 0 : -1}
          title={t('showVersions')}
          onClick={({ currentTarget }) => run('details', entry, currentTarget)}
        >
          {t('edited')}
        </button>
      )}
      {mark}
    </div>
  );
}

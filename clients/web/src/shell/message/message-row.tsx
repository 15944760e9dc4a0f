// Renders a message in the conversation: a bubble with its author, body, time and delivery status, and the elements
// around the bubble.

import { type Id, isMentioned, type PersonView, type TextEntry } from '@rockpool/client-core';
import { Check, CheckCheck, Clock3, Ear, Eye } from 'lucide-react';
import {
  type ComponentProps,
  type CSSProperties,
  type MouseEvent,
  type ReactNode,
  useState,
} from 'react';
import { rich } from '../../platform/language/rich.ts';
import { usePlace } from '../../platform/place/use-place.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { fileName } from '../../ui/file-name.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { timeInWords } from '../../ui/words.ts';
import type { RowFacts } from '../conversation/row-facts.ts';
import { type Message, whisperedTo } from '../rights.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { messageTraits } from '../traits.ts';
import { ActionBar } from './action-menu.tsx';
import { foldedText } from './folded-text.ts';
import { useMessageContext } from './message-context.ts';
import { MessageText } from './message-text.tsx';
import { deviceOf } from './people-in-words.ts';
import { QuoteLine } from './quote.tsx';
import { t } from './texts.ts';
import './message-row.css';
import './message-marks.css';

/** A whisper uses this empty list of mentions, because a name in a whisper notifies nobody. */
const NOBODY: readonly Id[] = [];

export interface RowState extends RowFacts {
  /** True if the Tab key stops at this row's controls. */
  readonly isTabStop: boolean;
  /** The row is under the mouse, or was tapped last. */
  readonly isPointed: boolean;
}

type MessageRowProps = RowState & { readonly entry: Message; readonly startsGroup: boolean };

export function MessageRow(props: MessageRowProps) {
  const { entry, startsGroup, isTabStop, isPointed, mark, statusWords } = props;
  const { me } = useMessageContext();
  const { messageParts } = useSlots();
  const { author } = entry;
  const { isImportant } = messageTraits(entry);
  const tabIndex = isTabStop ? 0 : -1;
  const tagsMe = !entry.whisperTo && isMentioned(entry, me);
  const variant = whisperedTo(entry) ? 'whisper' : isImportant ? 'important' : undefined;
  // For own messages and in a two-person pool, the side of the bubble already shows who wrote the message.
  const namesAuthor = !entry.mine && !props.isInPair;
  return (
    <article
      className="entry"
      data-mine={entry.mine}
      data-group={startsGroup}
      data-pointed={isPointed}
      data-look={variant ?? (tagsMe ? 'tagged' : undefined)}
    >
      {namesAuthor && (
        <span className="entry-margin">
          {startsGroup && <Avatar name={author.name} hue={author.hue} picture={props.picture} />}
        </span>
      )}
      <div className="entry-content">
        <div className="entry-bubble">
          {startsGroup && <Heading {...props} namesAuthor={namesAuthor} />}
          {tagsMe && <p className="visually-hidden">{t('tagsMe')}</p>}
          <Labels entry={entry} />
          {entry.replyTo && <QuoteLine quote={entry.replyTo} isTabStop={isTabStop} />}
          <Content {...props} />
        </div>
        {renderSlot(messageParts, { entry, tabIndex })}
        {mark !== undefined && props.isStatusSpelled && (
          <p className="entry-delivery-words soft small">{statusWords}</p>
        )}
      </div>
      <span className="entry-bar-place">
        <ActionBar entry={entry} isPointed={isPointed} isTabStop={isTabStop} />
      </span>
    </article>
  );
}

function Heading(props: MessageRowProps & { readonly namesAuthor: boolean }) {
  const { entry, namesAuthor } = props;
  const { members } = useMessageContext();
  const device = props.changesDevice ? deviceOf(entry, members) : undefined;
  const kind = device && DEVICE_KINDS[device.kind];
  const deviceName = props.deviceName ?? device?.name ?? kind?.name;
  return (
    <p className={namesAuthor || deviceName ? 'entry-author small' : 'visually-hidden'}>
      <strong
        className={namesAuthor ? undefined : 'visually-hidden'}
        style={{ '--hue': entry.author.hue } as CSSProperties}
      >
        {entry.mine ? t('you') : <PersonName person={entry.author} />}
      </strong>
      {deviceName && (
        <span className="entry-device soft">
          {kind && <kind.Icon aria-hidden="true" />}
          <bdi>{deviceName}</bdi>
        </span>
      )}
    </p>
  );
}

function Content(props: MessageRowProps) {
  const { entry, isTabStop } = props;
  const { messageBodies } = useSlots();
  const mark = <TimeAndStatus {...props} />;
  const text = entry.kind === 'text' ? <Text {...{ entry, isTabStop, mark }} /> : undefined;
  const Body = messageBodies.find(({ takes }) => takes(entry))?.Body;
  const plain = entry.kind === 'file' ? <p className="entry-text">{fileName(entry)}</p> : text;
  if (Body === undefined) return plain;
  return (
    <ErrorBoundary subject={entry} fallback={plain}>
      <Body {...{ entry, mark, text }} tabIndex={isTabStop ? 0 : -1} />
    </ErrorBoundary>
  );
}

function Text(props: {
  readonly entry: TextEntry;
  readonly isTabStop: boolean;
  readonly mark: ReactNode;
}) {
  const { entry, isTabStop, mark } = props;
  const { members } = useMessageContext();
  const shown = { text: entry.text, members, mentions: entry.whisperTo ? NOBODY : entry.mentions };
  const folded = foldedText(entry.text);
  return (
    <div className="entry-text">
      {folded === undefined ? (
        <MessageText {...shown} />
      ) : (
        <LongText {...shown} folded={folded} entryId={entry.id} isTabStop={isTabStop} />
      )}
      {mark}
    </div>
  );
}

function Labels({ entry }: { readonly entry: Message }) {
  const whisperTo = whisperedTo(entry);
  const { mine } = entry;
  const labels = useSlots().messageLabels.filter(({ text }) => text(entry));
  const isFolded = mine && entry.isUnpermitted;
  if (!whisperTo && !isFolded && labels.length === 0) return null;
  return (
    <p className="entry-labels small">
      {whisperTo && (
        <span data-label="whisper">
          <Ear aria-hidden="true" />
          {mine ? <WhisperTo person={whisperTo} /> : t('whisperToMe')}
        </span>
      )}
      {labels.map(({ name, Icon, text }) => (
        <span key={name} data-label={name}>
          <Icon aria-hidden="true" />
          {text(entry)}
        </span>
      ))}
      {isFolded && <span>{t('foldedForOthers')}</span>}
    </p>
  );
}

function WhisperTo({ person }: { readonly person: PersonView }) {
  return <span>{rich(t, 'whisperTo', { name: <PersonName person={person} /> })}</span>;
}

const STATUS_ICONS = {
  here: Clock3,
  left: Check,
  delivered: Check,
  withAll: CheckCheck,
  seen: Eye,
};

/**
 * Shows the time and, for the person's own message, the delivery status. The status icon opens the details. It is not a
 * tab stop, because the message's menu has the details too.
 */
function TimeAndStatus({ entry, isTabStop, mark, statusWords, isStatusSpelled }: MessageRowProps) {
  const { run } = useMessageContext();
  const showDetails = ({ currentTarget }: MouseEvent<HTMLElement>) =>
    run('details', entry, currentTarget);
  const Icon = mark && STATUS_ICONS[mark];
  return (
    <span className="entry-stamp">
      {entry.kind === 'text' && entry.versions && (
        <button
          type="button"
          className="entry-edited"
          tabIndex={isTabStop ? 0 : -1}
          title={t('showVersions')}
          onClick={showDetails}
        >
          {t('edited')}
        </button>
      )}
      <time dateTime={new Date(entry.timeMs).toISOString()}>{timeInWords(entry.timeMs)}</time>
      {Icon && (
        <button
          type="button"
          className="entry-delivery"
          data-mark={mark}
          tabIndex={-1}
          title={statusWords}
          onClick={showDetails}
        >
          <Icon aria-hidden="true" />
          {!isStatusSpelled && <span className="visually-hidden">{statusWords}</span>}
        </button>
      )}
    </span>
  );
}

/** The message that the URL points to starts unfolded, because a search may have matched the end of its text. */
function LongText(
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

/** The list needs at most this many frames, even on a busy device, to measure a resized row and scroll to it. */
const SETTLE_FRAMES = 12;

/**
 * Keeps the top of an unfolding text in place. The list would otherwise keep the rows below in view, and scroll past the text.
 */
function keepInPlace(text: HTMLElement | null): void {
  if (text === null) return;
  const { top } = text.getBoundingClientRect();
  const restore = (remainingFrames: number) => {
    text.closest('.entry-list')?.scrollBy(0, text.getBoundingClientRect().top - top);
    if (remainingFrames > 0) requestAnimationFrame(() => restore(remainingFrames - 1));
  };
  requestAnimationFrame(() => restore(SETTLE_FRAMES));
}

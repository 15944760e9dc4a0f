// A message in the conversation: its author, its body, and the marks around it.

import { type Id, isMentioned, type PersonView, type TextEntry } from '@rockpool/client-core';
import { Check, CheckCheck, Clock3, Ear, Eye, Mailbox } from 'lucide-react';
import { type ComponentProps, type ReactNode, useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { hashOf } from '../../platform/place/place.ts';
import { usePlace } from '../../platform/place/use-place.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { sharesName } from '../../ui/distinct-name.ts';
import { fileName } from '../../ui/file-name.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { timeInWords } from '../../ui/words.ts';
import type { RowFacts } from '../conversation/row-facts.ts';
import { type Message, whisperedTo } from '../rights.ts';
import { drawAll, useSlots } from '../slots.ts';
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

/** A name in a whisper notifies nobody. */
const NOBODY: readonly Id[] = [];

export interface RowState extends RowFacts {
  /** Somebody else in the pool has the author's name. */
  readonly isNameShared: boolean;
  readonly isTabStop: boolean;
  /** The row is under the mouse, or was tapped last. */
  readonly isPointed: boolean;
}

type MessageRowProps = RowState & { readonly entry: Message; readonly startsGroup: boolean };

export function MessageRow(props: MessageRowProps) {
  const { entry, startsGroup, isTabStop, isPointed } = props;
  const { poolId, me } = useMessageContext();
  const { messageParts } = useSlots();
  const { author } = entry;
  const { isImportant } = messageTraits(entry);
  const tabIndex = isTabStop ? 0 : -1;
  const tagsMe = !entry.whisperTo && isMentioned(entry, me);
  const look = whisperedTo(entry) ? 'whisper' : isImportant ? 'important' : undefined;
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
        {drawAll(messageParts, { entry, tabIndex })}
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
        <span className="entry-device soft small">
          <kind.Icon aria-hidden="true" />
          <bdi className="entry-device-name">{device.name ?? kind.name}</bdi>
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

function Content(props: MessageRowProps) {
  const { entry, isTabStop } = props;
  const { messageBodies } = useSlots();
  const mark = <DeliveryMark {...props} />;
  const text = entry.kind === 'text' ? <Text {...{ entry, isTabStop, mark }} /> : undefined;
  const Body = messageBodies.find(({ takes }) => takes(entry))?.Body;
  if (Body !== undefined) return <Body {...{ entry, mark, text }} tabIndex={isTabStop ? 0 : -1} />;
  return entry.kind === 'file' ? <p className="entry-text">{fileName(entry)}</p> : text;
}

function Text(props: {
  readonly entry: TextEntry;
  readonly isTabStop: boolean;
  readonly mark: ReactNode;
}) {
  const { entry, isTabStop, mark } = props;
  const { members, run } = useMessageContext();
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
  const isShared = sharesName(person, useMessageContext().members);
  return <span>{rich(t, 'whisperTo', { name: <PersonName {...{ person, isShared }} /> })}</span>;
}

const MARK_ICONS = {
  here: Clock3,
  left: Mailbox,
  delivered: Check,
  withAll: CheckCheck,
  seen: Eye,
};

/** How far an own message has come. It opens the details, which the keyboard reaches in the message's menu. */
function DeliveryMark({ entry, mark, markWords, isMarkSpelled }: MessageRowProps) {
  const { run } = useMessageContext();
  if (mark === undefined) return null;
  const Icon = MARK_ICONS[mark];
  return (
    <button
      type="button"
      className="entry-delivery small"
      data-mark={mark}
      data-spelled={isMarkSpelled}
      tabIndex={-1}
      title={markWords}
      onClick={({ currentTarget }) => run('details', entry, currentTarget)}
    >
      <Icon aria-hidden="true" />
      <span className={isMarkSpelled ? 'entry-delivery-words' : 'visually-hidden'}>
        {markWords}
      </span>
    </button>
  );
}

/** A message that the address names is unfolded, because a search may have found its end. */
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

/** The list measures a row and follows its end within this number of frames, also on a busy device. */
const SETTLE_FRAMES = 12;

/**
 * Keeps the top of an unfolding text in place. The list would otherwise keep the rows below in view, and scroll past the text.
 */
function keepInPlace(text: HTMLElement | null): void {
  if (text === null) return;
  const { top } = text.getBoundingClientRect();
  const restore = (framesLeft: number) => {
    text.closest('.entry-list')?.scrollBy(0, text.getBoundingClientRect().top - top);
    if (framesLeft > 0) requestAnimationFrame(() => restore(framesLeft - 1));
  };
  requestAnimationFrame(() => restore(SETTLE_FRAMES));
}

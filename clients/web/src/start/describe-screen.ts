// Builds the snapshot of a pool that `StoredScreen` draws at startup. Nothing may move when the real list replaces it.
// The list is aligned at the bottom, so the snapshot goes back from the newest row, and stops at the first whose height
// it cannot reproduce, such as an event or a file card.

import { type Entry, isUnread, type PoolView } from '@rockpool/client-core';
import { describeAlbum } from '../features/files/albums/album.tsx';
import { FileBody } from '../features/files/file-body.tsx';
import { describePoll, PollCard } from '../features/polls/poll-card.tsx';
import { firstPoolId } from '../platform/first-screen.ts';
import { zoneKey } from '../platform/language/formatter.ts';
import { language } from '../platform/language/language.ts';
import { lastSentMs } from '../shell/composer/sent-since.ts';
import { earlyLabels } from '../shell/composer/texts.ts';
import { changeInWords } from '../shell/conversation/change-in-words.ts';
import { continues } from '../shell/conversation/entry-row.tsx';
import { type RowFacts, rowFacts } from '../shell/conversation/row-facts.ts';
import { t } from '../shell/conversation/texts.ts';
import type { Slots } from '../shell/feature.ts';
import { filesOf, hasPart, withAlbums } from '../shell/message/albums.ts';
import { foldedText } from '../shell/message/folded-text.ts';
import { withoutMarkup } from '../shell/message/markdown.ts';
import { shownBlocks } from '../shell/message/message-text.tsx';
import { deviceOf } from '../shell/message/people-in-words.ts';
import { t as ofMessages } from '../shell/message/texts.ts';
import { isPicture } from '../shell/pictures/preview-kind.ts';
import { type Message, mayWrite } from '../shell/rights.ts';
import { poolTraits } from '../shell/traits.ts';
import { DEVICE_KINDS } from '../ui/device-words.ts';
import { shownName } from '../ui/distinct-name.ts';
import { poolName } from '../ui/pool-name.ts';
import { dayInWords, timeInWords } from '../ui/words.ts';
import type { Screen, ScreenMessage, ScreenRow } from './stored-screen.tsx';

/** A stored screen's size is limited, because each start reads the summaries of all pools. */
const ROWS_MAX = 24;
const CHARACTERS_MAX = 5_000;
/** A message with more reactions is not stored. They may wrap or be collapsed, so its height is unpredictable. */
const REACTIONS_MAX = 4;
/** Picture previews are stored up to this total size, newest first, and only for the pool that will open at the next start. */
const PREVIEW_BYTES_MAX = 64 * 1024;

const NO_TEXT = { text: '', mentions: undefined, poll: undefined };

type Body = Pick<ScreenMessage, 'blocks' | 'album' | 'poll'>;

export function describeScreen(pool: PoolView, slots: Slots): Screen | undefined {
  // No snapshot is stored for a read-only pool or during an alarm, because the message field has another height then.
  if (!mayWrite(pool) || pool.alarm) return undefined;
  const entries = withAlbums(pool.entries);
  let spareBytes = pool.id === firstPoolId() ? PREVIEW_BYTES_MAX : 0;
  const mayStore = (bytes: number) => {
    spareBytes -= bytes;
    return spareBytes >= 0;
  };
  const bodies = new Map<Entry, Body | undefined>();
  const isCertain = (entry: Entry) => {
    if (entry.kind !== 'text' && entry.kind !== 'file') return entry.kind !== 'retracted';
    if (isPlain(entry, pool, slots)) bodies.set(entry, bodyOf(entry, pool, slots, mayStore));
    return bodies.get(entry) !== undefined;
  };
  const stop = entries.findLastIndex(withinLimits(isCertain));
  const unreadId = pool.entries.find(({ id }) => pool.unread > 0 && isUnread(pool, id))?.id;
  const firstUnread = pool.unread > 0 ? entries.findIndex((it) => hasPart(it, unreadId)) : Infinity;
  // A pool opens at its first unread message. If the rows do not reach back that far, none are stored, because they
  // would only flash up before the list jumps.
  const from = firstUnread > stop && hasAnyMessage(pool) ? stop + 1 : entries.length;
  const facts = rowFacts(pool);
  const rows = entries.slice(from).map((entry, offset): ScreenRow => {
    const before = entries[from + offset - 1];
    const day = dayInWords(entry.timeMs, Date.now());
    const isNewDay = before === undefined || dayInWords(before.timeMs, Date.now()) !== day;
    const isFirstUnread = from + offset === firstUnread;
    const lines = { ...(isNewDay && { day }), ...(isFirstUnread && { unread: t('unreadLine') }) };
    const time = timeInWords(entry.timeMs);
    if (entry.kind !== 'text' && entry.kind !== 'file')
      return { ...lines, change: `${changeInWords(entry)} · ${time}` };
    const startsGroup = isNewDay || isFirstUnread || !continues(entry, before);
    const message = messageOf(entry, pool, { ...facts.of(entry), startsGroup, time });
    return { ...lines, message: { ...message, ...bodies.get(entry) } };
  });
  return {
    userId: pool.members.find(({ isMe }) => isMe)?.userId ?? '',
    language: language().tag,
    zone: zoneKey(),
    date: new Date().toDateString(),
    name: poolName(pool),
    hue: pool.hue,
    isPair: poolTraits(pool).pair !== undefined,
    labels: { back: t('allPools'), ...earlyLabels() },
    hasDraft: !!pool.draft,
    lastSentMs: pool.entries.some(isOwnText) ? lastSentMs(pool.entries) : 0,
    hasMore: from > 0 || pool.hasOlder === true,
    rows,
  };
}

const isOwnText = ({ mine, kind }: Entry) => mine && kind === 'text';

/** Returns true if the pool has a message. A pool without messages shows an invitation instead of the list. */
function hasAnyMessage({ entries }: PoolView): boolean {
  return entries.some(({ kind }) => kind === 'text' || kind === 'file');
}

/**
 * Returns a predicate to apply to entries from the newest backwards. The predicate is true for the first entry that
 * must be omitted.
 */
function withinLimits(isDrawn: (entry: Entry) => boolean): (entry: Entry) => boolean {
  let [rows, characters] = [0, 0];
  return (entry) => {
    characters += entry.kind === 'text' ? entry.text.length : 0;
    return ++rows > ROWS_MAX || characters > CHARACTERS_MAX || !isDrawn(entry);
  };
}

/** Returns true if the stored screen can draw everything that surrounds the message's body, such as its quote and reactions. */
function isPlain(entry: Message, { entries, ignored }: PoolView, slots: Slots): boolean {
  // Whispers are excluded, because a whisper may be stored in another pool, and deleting it there would not remove this
  // stored screen.
  const isOpen = (it: Message) => !it.whisperTo && ignored[it.author.userId]?.how !== 'blocked';
  const { replyTo, reactions = [] } = entry;
  const quoted = replyTo && entries.findLast(({ id }) => id === replyTo.entryId);
  return (
    [entry, ...filesOf(entry)].every(isOpen) &&
    (replyTo === undefined || (quoted?.kind === 'text' && isOpen(quoted))) &&
    !(entry.isUnpermitted || entry.isUnconfirmed || entry.importance) &&
    reactions.length <= REACTIONS_MAX &&
    !slots.messageLabels.some(({ text }) => text(entry))
  );
}

/** Returns undefined if the snapshot cannot draw the message's body at its real height. */
function bodyOf(
  entry: Message,
  { members }: PoolView,
  slots: Slots,
  mayStore: (bytes: number) => boolean,
): Body | undefined {
  const { Body } = slots.messageBodies.find(({ takes }) => takes(entry)) ?? {};
  const { text, mentions, poll } = entry.kind === 'text' ? entry : NO_TEXT;
  if (Body === PollCard && poll && poll.editedText === undefined)
    return { poll: describePoll(poll) };
  if (foldedText(text) !== undefined) return undefined;
  const words = entry.kind === 'text' && { blocks: shownBlocks(text, { members, mentions }) };
  if (Body === undefined) return words || undefined;
  const files = filesOf(entry);
  const album = Body === FileBody && files.every(isPicture) && describeAlbum(files, mayStore);
  return album ? { album, ...words } : undefined;
}

function messageOf(
  entry: Message,
  { members }: PoolView,
  facts: RowFacts & { readonly startsGroup: boolean; readonly time: string },
): ScreenMessage {
  const { author, mine, replyTo, reactions } = entry;
  const { startsGroup, time, statusWords } = facts;
  const device = startsGroup && facts.changesDevice ? deviceOf(entry, members) : undefined;
  return {
    ...{ mine, startsGroup, time },
    ...(startsGroup && !mine && { author: [shownName(author), author.hue] as const }),
    ...(device && { device: device.name ?? DEVICE_KINDS[device.kind].name }),
    ...(replyTo && {
      quote: [
        replyTo.author ? shownName(replyTo.author) : '',
        withoutMarkup(replyTo.text ?? ''),
      ] as const,
    }),
    ...(entry.kind === 'text' && entry.versions && { edited: ofMessages('edited') }),
    ...(facts.mark && { mark: (facts.isStatusSpelled && statusWords) || '' }),
    ...(reactions && { reactions: reactions.map((it) => [it.emoji, it.userIds.length] as const) }),
  };
}

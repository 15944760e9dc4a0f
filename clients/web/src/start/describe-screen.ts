// Says what `StoredScreen` draws of a pool. The list is aligned at its end, so the rows go back only as far as their heights are
// certain. What lies above a picture or a poll appears with the engine, and moves nothing.

import { type Entry, isUnread, type PoolView, type TextEntry } from '@rockpool/client-core';
import { zoneKey } from '../platform/language/formatter.ts';
import { language } from '../platform/language/language.ts';
import { earlyLabels } from '../shell/composer/texts.ts';
import { changeInWords } from '../shell/conversation/change-in-words.ts';
import { continues } from '../shell/conversation/entry-row.tsx';
import { type RowFacts, rowFacts } from '../shell/conversation/row-facts.ts';
import { t } from '../shell/conversation/texts.ts';
import type { Slots } from '../shell/feature.ts';
import { foldedText } from '../shell/message/folded-text.ts';
import { withoutMarks } from '../shell/message/markdown.ts';
import { shownBlocks } from '../shell/message/message-text.tsx';
import { deviceOf } from '../shell/message/people-in-words.ts';
import { t as ofMessages } from '../shell/message/texts.ts';
import { mayWrite } from '../shell/rights.ts';
import { poolTraits } from '../shell/traits.ts';
import { DEVICE_KINDS } from '../ui/device-words.ts';
import { shownName } from '../ui/distinct-name.ts';
import { poolName } from '../ui/pool-name.ts';
import { dayInWords, timeInWords } from '../ui/words.ts';
import type { Screen, ScreenMessage, ScreenRow } from './stored-screen.tsx';

/** Each start reads the summaries of all pools, so a screen has limits. */
const ROWS_MAX = 24;
const CHARACTERS_MAX = 5_000;
/** Further ones may take another line, or are folded. */
const REACTIONS_MAX = 4;

export function describeScreen(pool: PoolView, slots: Slots): Screen | undefined {
  // The field would have another height.
  if (!mayWrite(pool) || pool.draft || pool.alarm) return undefined;
  const { entries } = pool;
  const stop = entries.findLastIndex(withinLimits((entry) => isCertain(entry, pool, slots)));
  const firstUnread =
    pool.unread > 0 ? entries.findIndex(({ id }) => isUnread(pool, id)) : Infinity;
  // The pool opens at its first unread message, so other rows would be replaced.
  const from = firstUnread > stop && isWritten(pool) ? stop + 1 : entries.length;
  const facts = rowFacts(pool);
  const rows = entries.slice(from).map((entry, offset): ScreenRow => {
    const before = entries[from + offset - 1];
    const day = dayInWords(entry.timeMs, Date.now());
    const isNewDay = before === undefined || dayInWords(before.timeMs, Date.now()) !== day;
    const isFirstUnread = from + offset === firstUnread;
    const lines = { ...(isNewDay && { day }), ...(isFirstUnread && { unread: t('unreadLine') }) };
    const time = timeInWords(entry.timeMs);
    if (entry.kind === 'file') throw new Error('the height of a file is not known');
    if (entry.kind !== 'text') return { ...lines, change: `${changeInWords(entry)} · ${time}` };
    const startsGroup = isNewDay || isFirstUnread || !continues(entry, before);
    return { ...lines, message: messageOf(entry, pool, { ...facts.of(entry), startsGroup, time }) };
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
    hasMore: from > 0 || pool.hasOlder === true,
    rows,
  };
}

/** Without any message, the pool shows an invitation instead of the list. */
function isWritten({ entries }: PoolView): boolean {
  return entries.some(({ kind }) => kind === 'text' || kind === 'file');
}

/** Returns a test that is true for the first entry which is left out, when they are tested from the newest on. */
function withinLimits(isDrawn: (entry: Entry) => boolean): (entry: Entry) => boolean {
  let [rows, characters] = [0, 0];
  return (entry) => {
    characters += entry.kind === 'text' ? entry.text.length : 0;
    return ++rows > ROWS_MAX || characters > CHARACTERS_MAX || !isDrawn(entry);
  };
}

function isCertain(entry: Entry, { entries, ignored }: PoolView, slots: Slots): boolean {
  if (entry.kind !== 'text') return entry.kind !== 'file' && entry.kind !== 'retracted';
  // A whisper may be stored in another pool, and deleting it there would not remove this screen.
  const isOpen = (it: Entry | undefined) =>
    it?.kind === 'text' && !it.whisperTo && ignored[it.author.userId]?.how !== 'blocked';
  const { replyTo, reactions = [] } = entry;
  return (
    isOpen(entry) &&
    (replyTo === undefined || isOpen(entries.findLast(({ id }) => id === replyTo.entryId))) &&
    !(entry.isUnpermitted || entry.isUnconfirmed || entry.importance) &&
    reactions.length <= REACTIONS_MAX &&
    foldedText(entry.text) === undefined &&
    !slots.messageBodies.some(({ takes }) => takes(entry)) &&
    !slots.messageLabels.some(({ text }) => text(entry))
  );
}

function messageOf(
  entry: TextEntry,
  { members }: PoolView,
  facts: RowFacts & { readonly startsGroup: boolean; readonly time: string },
): ScreenMessage {
  const { author, mine, replyTo, mentions, reactions } = entry;
  const { startsGroup, time, markWords } = facts;
  const device = startsGroup && facts.changesDevice ? deviceOf(entry, members) : undefined;
  return {
    ...{ mine, startsGroup, time },
    blocks: shownBlocks(entry.text, { members, mentions }),
    ...(startsGroup && !mine && { author: [shownName(author), author.hue] as const }),
    ...(device && { device: device.name ?? DEVICE_KINDS[device.kind].name }),
    ...(replyTo && {
      quote: [
        replyTo.author ? shownName(replyTo.author) : '',
        withoutMarks(replyTo.text ?? ''),
      ] as const,
    }),
    ...(entry.versions && { edited: ofMessages('edited') }),
    ...(facts.mark && { mark: (facts.isMarkSpelled && markWords) || '' }),
    ...(reactions && { reactions: reactions.map((it) => [it.emoji, it.userIds.length] as const) }),
  };
}

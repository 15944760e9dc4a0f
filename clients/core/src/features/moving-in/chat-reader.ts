// Parses the text of a WhatsApp export, line by line. A line that starts no message is appended to the previous
// message, so no line is lost.

import type { ImportedMessage } from './history-file.ts';
import { IMPORTED_MESSAGES_MAX, IMPORTED_NAME_CHARACTERS_MAX } from './limits.ts';
import { CONTENT_PARSERS, MARK, RTL_MARK, withoutDirectionMarks } from './message-content.ts';
import { type Months, monthsFor } from './month-names.ts';
import { type DateOrder, dayOf, readStamp, type Stamp } from './stamp.ts';

const BRACKETS = /^[\u200e\u200f\ufeff]*\[([^\]]{8,70})\] ?/;
const DASH = /^(.{8,70}?)\s[-–]\s/;
/** WhatsApp for iOS wrote this header format until 2017. */
const COLON = /^[\u200e\u200f\ufeff]*([\d./-]{6,10},? \d\d?[:.]\d\d[:.]\d\d(?:\s[AP]M)?): /;

/** WhatsApp Web writes this header format in every language, after a few lines without a date. */
const WEB_START = /^\[\d\d?\/\d\d?\/\d\d, [\d:]{7,8} [AP]M\] /;
const UNDATED_LINES_MAX = 2;

/**
 * A notice with a colon, such as "Ada added you to a group in the community: Harbour", looks like a message from an
 * author with a long name. Only a "name" of at least this many words can be such a notice.
 */
const SENTENCE_WORDS_MIN = 8;
const COMMUNITY = /comm?uni|communaut|topluluk|сообществ/i;

interface MessageBlock {
  /** The blocks of one day share the same date object, so that each date is stored and converted once. */
  readonly date: Stamp['date'];
  readonly clock: string;
  /** The text has all lines of the block, including the header. */
  text: string;
  readonly bodyAt: number;
}

export interface ReadChat {
  /** The dates can be read in these orders, of which the likeliest comes first. */
  readonly orders: readonly [DateOrder, ...DateOrder[]];
  /** The person must be asked, because the dates fit several orders. */
  readonly mustAsk: boolean;
  /** Returns the messages in the order of the file. */
  messages(order: DateOrder): ImportedMessage[];
}

export class ChatReader {
  readonly #hasFile: (name: string) => boolean;
  readonly #blocks: MessageBlock[] = [];
  #first: Stamp | undefined;
  readonly #undated: string[] = [];
  #app: keyof typeof CONTENT_PARSERS = 'android';
  #header = DASH;
  #mark = MARK;
  #months: Months = new Map();
  #hasSeenCrLf = false;
  #isAfterCrLf = false;

  constructor(hasFile: (name: string) => boolean) {
    this.#hasFile = hasFile;
  }

  /** Adds the next line, given without its LF. Returns a reason if the file must be refused. */
  add(written: string): 'foreign' | 'tooLarge' | undefined {
    const endsWithCr = written.endsWith('\r');
    const line = endsWithCr ? written.slice(0, -1) : written;
    const last = this.#blocks.at(-1);
    if (last === undefined) this.#chooseForm(line);
    const block = this.#blockFrom(line);
    if (block !== undefined) this.#blocks.push(block);
    else if (last !== undefined) last.text += `\n${line}`;
    else if (line.trim() !== '') this.#undated.push(line);
    if (this.#undated.length > (block && this.#app !== 'web' ? 0 : UNDATED_LINES_MAX))
      return 'foreign';
    this.#hasSeenCrLf ||= endsWithCr;
    this.#isAfterCrLf = endsWithCr;
    return this.#blocks.length + this.#undated.length > IMPORTED_MESSAGES_MAX
      ? 'tooLarge'
      : undefined;
  }

  #chooseForm(line: string): void {
    this.#header = [BRACKETS, COLON].find((it) => it.test(line)) ?? DASH;
    if (this.#undated.length > 0 && WEB_START.test(line)) this.#app = 'web';
    else this.#app = this.#header === DASH ? 'android' : 'ios';
    // A chat begins with a notice from WhatsApp, whose Unicode direction mark shows whether the language is written
    // from right to left. If the export lacks that notice, an Arabic comma in the header is the only sign.
    const isRtl = /^[^\]]*،|^[^\]]*\] ?(?:[^:]*: )?\u200f/.test(line);
    this.#mark = isRtl ? RTL_MARK : MARK;
  }

  #blockFrom(line: string): MessageBlock | undefined {
    const isIos = this.#app === 'ios';
    // iOS ends a message with CRLF, but a line within a message with LF. So what looks like a header after a bare LF is
    // just text that somebody has pasted.
    if (
      isIos &&
      this.#hasSeenCrLf &&
      !this.#isAfterCrLf &&
      !line.startsWith(this.#mark) &&
      !line.startsWith(MARK)
    )
      return undefined;
    const [header = '', written] = this.#header.exec(line) ?? [];
    const stamp = written === undefined ? undefined : readStamp(written);
    if (stamp === undefined) return undefined;
    this.#first ??= stamp;
    const first = this.#first;
    // Android does not mark the end of a message. So a line starts a new message only if its date has the same format
    // as the first header. Otherwise it is a date that somebody has typed.
    const isAlike = stamp.form === first.form && (first.hasWords || !stamp.hasWords);
    const isSameKind = typeof stamp.date[1] === typeof first.date[1];
    if (!isAlike && !(isIos && isSameKind)) return undefined;
    const before = this.#blocks.at(-1)?.date;
    const date = before?.every((it, at) => it === stamp.date[at]) ? before : stamp.date;
    return { date, clock: stamp.clock, text: line, bodyAt: header.length };
  }

  /** Finishes parsing. Returns undefined if the file does not begin with a message. */
  end(): ReadChat | undefined {
    const names = this.#blocks.flatMap(({ date: [, month] }) =>
      typeof month === 'string' ? month : [],
    );
    this.#months = monthsFor(new Set(names));
    const readings = (['DMY', 'MDY', 'YMD'] as const)
      .map((order) => readingOf(this.#blocks, order, this.#months))
      .filter(({ days }) => days[0] !== undefined)
      .sort((a, b) => a.faults - b.faults || a.movedMs - b.movedMs);
    const [best, ...others] = readings;
    if (best === undefined) return undefined;
    const rivals = others.filter(
      ({ faults, days }) => faults === best.faults && days.some((day, at) => day !== best.days[at]),
    );
    const orders = [best.order, ...rivals.map(({ order }) => order)] as const;
    const isDayFirst =
      best.order === 'DMY' && !orders.includes('MDY') && this.#first?.suggestsDayFirst;
    return {
      orders,
      mustAsk: rivals.length > 0 && !isDayFirst,
      messages: (order) => this.#messages(order),
    };
  }

  #messages(order: DateOrder): ImportedMessage[] {
    const dated: { readonly time: string; text: string; readonly bodyAt: number }[] = [];
    const days = daysOf(this.#blocks, order, this.#months);
    for (const [at, { clock, text, bodyAt }] of this.#blocks.entries()) {
      const day = days[at];
      const last = dated.at(-1);
      if (day !== undefined) dated.push({ time: `${day}T${clock}`, text, bodyAt });
      else if (last !== undefined) last.text += `\n${text}`;
      else throw new Error('the dates of this chat do not have this order');
    }
    const uses = new Map<string, number>();
    let mark = this.#mark;
    for (const { text, bodyAt } of dated) {
      const found = splitAuthor(text.slice(bodyAt));
      if (found && !found.isInQuotes) uses.set(found.author, (uses.get(found.author) ?? 0) + 1);
      // People's own texts may start with a right-to-left mark, but not with a left-to-right mark. So finding the
      // latter proves that WhatsApp uses it in this export.
      if (found?.body.startsWith(MARK)) mark = MARK;
    }
    const isPerson = (name: string) => (uses.get(name) ?? 0) > (isNoticeStart(name, uses) ? 1 : 0);
    const messages = dated.map(({ time, text, bodyAt }): ImportedMessage => {
      const line = text.slice(bodyAt).trimEnd();
      if (this.#app === 'web' && line.startsWith('- '))
        return { time, text: withoutDirectionMarks(line.slice(2)) };
      const { author, body } = splitAuthor(line) ?? {};
      const content =
        body && CONTENT_PARSERS[this.#app](body, this.#hasFile, text.startsWith(mark), mark);
      if (content && author && isPerson(author)) return { time, author, ...content };
      return { time, text: withoutDirectionMarks(line) };
    });
    const text = withoutDirectionMarks(this.#undated.join('\n'));
    if (text !== '' && messages[0]) messages.unshift({ time: messages[0].time, text });
    return messages;
  }
}

/**
 * Returns whether a supposed author's name is really the start of a notice. A notice begins with the person who acted,
 * and continues in words that are not all capitalised like a name.
 */
function isNoticeStart(start: string, authors: ReadonlyMap<string, number>): boolean {
  const words = start.split(' ');
  if (words.length < SENTENCE_WORDS_MIN) return false;
  if (words.filter((it) => /^\p{Lu}/u.test(it)).length > words.length / 2) return false;
  const beginsWithAuthor = words.some((_, at) => authors.has(words.slice(0, at).join(' ')));
  return beginsWithAuthor || start.startsWith('+') || COMMUNITY.test(start);
}

function daysOf(
  blocks: readonly MessageBlock[],
  order: DateOrder,
  months: Months,
): readonly (string | undefined)[] {
  let day: string | undefined;
  return blocks.map(({ date }, at) => {
    if (date !== blocks[at - 1]?.date) day = dayOf(date, order, months);
    return day;
  });
}

function readingOf(blocks: readonly MessageBlock[], order: DateOrder, months: Months) {
  const days = daysOf(blocks, order, months);
  const valid = days.filter((day) => day !== undefined);
  // Read in a wrong order, the dates jump by months or years, so the sum of the jumps ranks the orders.
  let movedMs = 0;
  for (const [at, day] of valid.entries()) {
    const before = valid[at - 1] ?? day;
    if (before !== day) movedMs += Math.abs(Date.parse(day) - Date.parse(before));
  }
  return { order, days, faults: days.length - valid.length, movedMs };
}

function splitAuthor(line: string) {
  const [start = '', written = ''] = /^([^\n]{1,200}?)(?::[ \u00a0]|:(?=\n)|：)/.exec(line) ?? [];
  const author = withoutDirectionMarks(written).replace(/^~\s/, '').replace(/\s+/g, ' ');
  if (author === '' || author.length > IMPORTED_NAME_CHARACTERS_MAX) return undefined;
  const body = line.slice(start.length);
  // A notice may quote a name that contains a colon, in which case the quotation ends after that colon.
  return { author, body, isInQuotes: hasOpenQuote(author) && hasOpenQuote(body) };
}

/** Quotation marks between Hebrew letters are ignored, because Hebrew uses them inside abbreviations such as that of "doctor". */
function hasOpenQuote(text: string): boolean {
  const quotes = text.replace(/[א-ת]"[א-ת]/g, '').match(/["“”„«»「」]/g);
  return (quotes?.length ?? 0) % 2 === 1;
}

// Reads the text of a WhatsApp export, line by line. A line that begins no message belongs to the one before, so none is lost.

import type { ImportedMessage } from './history-file.ts';
import { IMPORTED_MESSAGES_MAX, IMPORTED_NAME_CHARACTERS_MAX } from './limits.ts';
import { CONTENT_OF, MARK, plain } from './message-content.ts';
import { type DateOrder, dayOf, readStamp, type Stamp } from './stamp.ts';

const BRACKETS = /^[\u200e\u200f\ufeff]*\[([^\]]{8,70})\] ?/;
const DASH = /^(.{8,70}?)\s[-–]\s/;
/** iOS wrote this until 2017. */
const COLON = /^[\u200e\u200f\ufeff]*([\d./-]{6,10},? \d\d?[:.]\d\d[:.]\d\d(?:\s[AP]M)?): /;

/** WhatsApp Web writes this form in every language, after some lines without a date. */
const WEB_START = /^\[\d\d?\/\d\d?\/\d\d, [\d:]{7,8} [AP]M\] /;
const UNDATED_LINES_MAX = 2;

/** A notice with a colon, such as "Ada added you to a group in the community: Harbour", begins like a long name. */
const SENTENCE_WORDS_MIN = 8;

interface Block {
  /** The blocks of one day share it, so that it is stored and converted once. */
  readonly date: Stamp['date'];
  readonly clock: string;
  /** All its lines, with the header. */
  text: string;
  readonly bodyAt: number;
}

export interface ReadChat {
  /** The orders in which the dates can be read, the likeliest first. */
  readonly orders: readonly [DateOrder, ...DateOrder[]];
  /** The dates do not tell whether the day or the month comes first. */
  readonly mustAsk: boolean;
  /** In the order of the file. */
  messages(order: DateOrder): ImportedMessage[];
}

export class ChatReader {
  readonly #hasFile: (name: string) => boolean;
  readonly #blocks: Block[] = [];
  #first: Stamp | undefined;
  readonly #undated: string[] = [];
  #app: keyof typeof CONTENT_OF = 'android';
  #header = DASH;
  #hasSeenCrLf = false;
  #isAfterCrLf = false;

  constructor(hasFile: (name: string) => boolean) {
    this.#hasFile = hasFile;
  }

  /** Takes the next line without its LF, and says if the file must be refused. */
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
  }

  #blockFrom(line: string): Block | undefined {
    const isIos = this.#app === 'ios';
    // iOS ends a message with CRLF and a line in it with LF, so a header that somebody has pasted can be told.
    if (isIos && this.#hasSeenCrLf && !this.#isAfterCrLf && !line.startsWith(MARK))
      return undefined;
    const [header = '', written] = this.#header.exec(line) ?? [];
    const stamp = written === undefined ? undefined : readStamp(written);
    if (stamp === undefined) return undefined;
    this.#first ??= stamp;
    const first = this.#first;
    // Android marks no end of a message, so there only the form tells a header from a date that somebody has typed.
    const isAlike = stamp.form === first.form && (first.hasWords || !stamp.hasWords);
    if (!isAlike && !isIos) return undefined;
    const before = this.#blocks.at(-1)?.date;
    const date = before?.every((it, at) => it === stamp.date[at]) ? before : stamp.date;
    return { date, clock: stamp.clock, text: line, bodyAt: header.length };
  }

  /** Undefined if the file begins with no message. */
  end(): ReadChat | undefined {
    const readings = (['DMY', 'MDY', 'YMD'] as const)
      .map((order) => readingOf(this.#blocks, order))
      .filter(({ days }) => days[0] !== undefined)
      .sort((a, b) => a.faults - b.faults || a.movedMs - b.movedMs);
    const [best, ...others] = readings;
    if (best === undefined) return undefined;
    const rivals = others.filter(
      ({ faults, days }) => faults === best.faults && days.some((day, at) => day !== best.days[at]),
    );
    const orders = [best.order, ...rivals.map(({ order }) => order)] as const;
    return {
      orders,
      mustAsk: orders.includes('DMY') && orders.includes('MDY'),
      messages: (order) => this.#messages(order),
    };
  }

  #messages(order: DateOrder): ImportedMessage[] {
    const dated: { readonly time: string; text: string; readonly bodyAt: number }[] = [];
    const days = daysOf(this.#blocks, order);
    for (const [at, { clock, text, bodyAt }] of this.#blocks.entries()) {
      const day = days[at];
      const last = dated.at(-1);
      if (day !== undefined) dated.push({ time: `${day}T${clock}`, text, bodyAt });
      else if (last !== undefined) last.text += `\n${text}`;
      else throw new Error('the dates of this chat do not have this order');
    }
    const uses = new Map<string | undefined, number>();
    for (const { text, bodyAt } of dated) {
      const author = withAuthor(text.slice(bodyAt))?.author;
      uses.set(author, (uses.get(author) ?? 0) + 1);
    }
    const isPerson = (name: string) =>
      uses.get(name) !== 1 || name.split(' ').length < SENTENCE_WORDS_MIN;
    const messages = dated.map(({ time, text, bodyAt }): ImportedMessage => {
      const line = text.slice(bodyAt).trimEnd();
      if (this.#app === 'web' && line.startsWith('- ')) return { time, text: plain(line.slice(2)) };
      const { author, body } = withAuthor(line) ?? {};
      const content = body && CONTENT_OF[this.#app](body, this.#hasFile, text.startsWith(MARK));
      if (content && author && isPerson(author)) return { time, author, ...content };
      return { time, text: plain(line) };
    });
    const text = plain(this.#undated.join('\n'));
    if (text !== '' && messages[0]) messages.unshift({ time: messages[0].time, text });
    return messages;
  }
}

function daysOf(blocks: readonly Block[], order: DateOrder): readonly (string | undefined)[] {
  let day: string | undefined;
  return blocks.map(({ date }, at) => {
    if (date !== blocks[at - 1]?.date) day = dayOf(date, order);
    return day;
  });
}

function readingOf(blocks: readonly Block[], order: DateOrder) {
  const days = daysOf(blocks, order);
  const valid = days.filter((day) => day !== undefined);
  // In a wrong order, the dates jump by months or years.
  let movedMs = 0;
  for (const [at, day] of valid.entries()) {
    const before = valid[at - 1] ?? day;
    if (before !== day) movedMs += Math.abs(Date.parse(day) - Date.parse(before));
  }
  return { order, days, faults: days.length - valid.length, movedMs };
}

function withAuthor(line: string) {
  const [start = '', written = ''] = /^([^\n]{1,200}?)(?:: |:(?=\n)|：)/.exec(line) ?? [];
  const author = plain(written).replace(/^~\s/, '').replace(/\s+/g, ' ');
  // A notice may quote a name that has a colon. Hebrew has a quotation mark inside abbreviations, such as that of "doctor".
  const quotes = author.replace(/[א-ת]"[א-ת]/g, '').match(/["“”„«»「」]/g);
  const isInQuotes = (quotes?.length ?? 0) % 2 === 1;
  if (author === '' || isInQuotes || author.length > IMPORTED_NAME_CHARACTERS_MAX) return undefined;
  return { author, body: line.slice(start.length) };
}

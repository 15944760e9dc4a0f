// Reads the text of a WhatsApp export, line by line. A line that begins no message belongs to the one before, so none is lost.

import type { ImportedMessage } from './history-file.ts';
import { IMPORTED_MESSAGES_MAX, IMPORTED_NAME_CHARACTERS_MAX } from './limits.ts';
import { type DateOrder, DIRECTION_MARKS, dayOf, readStamp, type Stamp } from './stamp.ts';

/** iOS puts this mark before whatever WhatsApp has written itself. */
const MARK = '\u200e';
const IOS_HEADER = /^[\u200e\u200f\ufeff]*\[([^\]]{8,70})\] ?/;
const ANDROID_HEADER = /^(.{8,70}?)\s[-–]\s/;

interface Block {
  /** The blocks of one day share it, so that it is stored and converted once. */
  readonly date: Stamp['date'];
  readonly clock: string;
  /** All its lines, with the header. */
  text: string;
  readonly bodyAt: number;
}

/** @internal */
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
  #isIos = false;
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
    if (last === undefined) this.#isIos = IOS_HEADER.test(line);
    const block = this.#blockFrom(line);
    if (block !== undefined) this.#blocks.push(block);
    else if (last !== undefined) last.text += `\n${line}`;
    else if (line.trim() !== '') return 'foreign';
    this.#hasSeenCrLf ||= endsWithCr;
    this.#isAfterCrLf = endsWithCr;
    return this.#blocks.length > IMPORTED_MESSAGES_MAX ? 'tooLarge' : undefined;
  }

  #blockFrom(line: string): Block | undefined {
    // iOS ends a message with CRLF and a line in it with LF, so a header that somebody has pasted can be told.
    if (this.#isIos && this.#hasSeenCrLf && !this.#isAfterCrLf && !line.startsWith(MARK))
      return undefined;
    const [header = '', written] = (this.#isIos ? IOS_HEADER : ANDROID_HEADER).exec(line) ?? [];
    const stamp = written === undefined ? undefined : readStamp(written);
    if (stamp === undefined) return undefined;
    this.#first ??= stamp;
    const first = this.#first;
    // Android marks no end of a message, so there only the form tells a header from a date that somebody has typed.
    const isAlike = stamp.form === first.form && (first.hasWords || !stamp.hasWords);
    if (!isAlike && !this.#isIos) return undefined;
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
    return dated.map(({ time, text, bodyAt }) => {
      const line = text.slice(bodyAt).trimEnd();
      const { author, body } = withAuthor(line) ?? {};
      const content =
        body &&
        (this.#isIos
          ? iosContent(body, text.startsWith(MARK), this.#hasFile)
          : androidContent(body, this.#hasFile));
      return content && author ? { time, author, ...content } : { time, text: plain(line) };
    });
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

const plain = (text: string) => text.replace(DIRECTION_MARKS, '').trim();

function withAuthor(line: string) {
  const [start = '', written = ''] = /^([^\n]{1,200}?)(?:: |:(?=\n)|：)/.exec(line) ?? [];
  const author = plain(written).replace(/^~\s/, '').replace(/\s+/g, ' ');
  // A notice may quote a name that has a colon.
  const isInQuotes = (author.match(/["“”„«»]/g)?.length ?? 0) % 2 === 1;
  if (author === '' || isInQuotes || author.length > IMPORTED_NAME_CHARACTERS_MAX) return undefined;
  return { author, body: line.slice(start.length) };
}

/** Undefined for a notice. */
type Content = Omit<ImportedMessage, 'time' | 'author'> | undefined;

function iosContent(body: string, isFile: boolean, hasFile: (name: string) => boolean): Content {
  const [marker = '', written] = /<[^<>:：\n]{1,40}[:：] ?([^<>\n]{1,300})>/.exec(body) ?? [];
  const file = plain(written ?? '').normalize();
  if (hasFile(file) || (isFile && marker !== '')) {
    const caption = plain(body.replace(marker, ''));
    // A document has its name and its number of pages in place of a caption.
    const [title = ''] = caption.split(' • ');
    const text = file.endsWith(`-${title}`) && !caption.includes('\n') ? '' : caption;
    return hasFile(file) ? { text, file } : { text, lacksFile: file };
  }
  const markAt = body.lastIndexOf(MARK);
  const [before, last] = markAt < 0 ? ['', ''] : [body.slice(0, markAt), body.slice(markAt + 1)];
  if (isFile && last !== '') return { text: plain(before), lacksFile: last };
  if (plain(before) !== '' && /^<[^<>\n]+>$/.test(last))
    return { text: before.trimEnd(), isEdited: true };
  if (!body.startsWith(MARK)) return { text: body };
  return /https:\/\//.test(body) ? { text: plain(body) } : undefined;
}

const ANDROID_EDIT = ' <This message was edited>';

function androidContent(body: string, hasFile: (name: string) => boolean): Content {
  if (body === 'This message was deleted' || body === 'You deleted this message') return undefined;
  if (!body.endsWith(ANDROID_EDIT)) return androidMessage(body, hasFile);
  return { ...androidMessage(body.slice(0, -ANDROID_EDIT.length), hasFile), isEdited: true };
}

function androidMessage(body: string, hasFile: (name: string) => boolean): NonNullable<Content> {
  const [first = ''] = body.split('\n', 1);
  const [line, rest] = [plain(first), body.slice(first.length + 1)];
  const file = /^(.{1,300}?) ?[(（][^()（）]{1,40}[)）]$/.exec(line)?.[1]?.normalize() ?? '';
  if (hasFile(file)) return { text: rest.normalize() === file ? '' : rest, file };
  if (/^[A-Z]{3}-\d{8}-WA\d+/.test(file)) return { text: rest, lacksFile: file };
  // These words differ by language. They are kept, because a person may have typed them.
  if (body === 'null' || /^<[^<>]{3,60}>$/.test(line)) return { text: rest, lacksFile: line };
  return { text: body };
}

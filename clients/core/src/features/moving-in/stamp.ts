// Parses the date and time before each message of an export. WhatsApp writes them in the format of the exporting
// phone's language.

import { LANGUAGES, type Months, withoutMonthName } from './month-names.ts';

export type DateOrder = 'DMY' | 'MDY' | 'YMD';

export interface Stamp {
  /** The date's numbers are in their written order. If the month is a name, the year comes first. */
  readonly date: readonly [number, number | string, number];
  /** The date looks like `21.06.25`, a format that languages with the year first do not use. */
  readonly suggestsDayFirst: boolean;
  /** The time has the format `HH:MM:SS`. */
  readonly clock: string;
  /** Identifies the date and time format. It is the same for all timestamps of one export. */
  readonly form: string;
  readonly hasWords: boolean;
}

export const DIRECTION_MARKS = /[\u200e\u200f\u061c\u202a-\u202e\u2066-\u2069\ufeff]/g;

const DATE = String.raw`(?<a>\d{1,4})(?<mark>[./-]) ?(?<b>\d{1,2})[./-] ?(?<c>\d{1,4})`;
const CLOCK = String.raw`(?<h>\d{1,2})(?:[:.]| h )(?<m>\d\d)(?:(?:[:.]| min )(?<s>\d\d))?`;
const DATE_FIRST = new RegExp(`^${DATE}(?<before>\\D{1,24})${CLOCK}(?<after>\\D{0,24})$`);
const CLOCK_FIRST = new RegExp(`^(?<before>\\D{0,24})${CLOCK}(?<after>\\D{1,24})${DATE}\\.?$`);

/** WhatsApp was launched in this year, so no export has an earlier date. */
const FIRST_YEAR = 2009;
const LAST_YEAR = 2051;
const DAY_MS = 86_400_000;

export function readStamp(written: string): Stamp | undefined {
  const text = written
    .replace(DIRECTION_MARKS, '')
    .replace(/\s+/g, ' ')
    .replace(/(?![0-9])\p{Nd}/gu, plainDigit)
    .replace(/(?<!\p{L})(R|令和|H|平成)(\d\d?)(?!\d)/u, yearOfJapan)
    .replace(/(\d{4}) ?[年년] ?(\d\d?) ?[月월] ?(\d\d?)[日일]/, '$1/$2/$3 ')
    .trim();
  const named =
    DATE_FIRST.test(text) || CLOCK_FIRST.test(text) ? undefined : withoutMonthName(text);
  const dateFirst = DATE_FIRST.exec(named?.text ?? text);
  const found = (dateFirst ?? CLOCK_FIRST.exec(named?.text ?? text))?.groups;
  if (found === undefined) return undefined;
  const { a = '', b, c = '', mark, h, m = '', s, before = '', after = '' } = found;
  const hasWords = /\p{L}/u.test(before + after);
  const hour = hasWords ? hourOfDay(Number(h), [after, before]) : Number(h);
  if (hour > 23 || Number(m) > 59 || Number(s) > 59) return undefined;
  return {
    date: [Number(a), named?.month ?? Number(b), Number(c)],
    suggestsDayFirst: text.includes(`${a}.${b}.${c}`),
    clock: `${twoDigits(hour)}:${m}:${s ?? '00'}`,
    form: [mark, a.length > 2, c.length > 2, s === undefined, dateFirst === null, !named].join(),
    hasWords,
  };
}

/** Converts a year of a Japanese era: Reiwa since 2019, and Heisei before. */
function yearOfJapan(_written: string, era: string, year: string): string {
  return String(Number(year) + (era === 'R' || era === '令和' ? 2018 : 1988));
}

const twoDigits = (value: number) => String(value).padStart(2, '0');

/** Converts a digit of any script to ASCII. Unicode has each script's digits in a consecutive run that begins with zero. */
function plainDigit(digit: string): string {
  const code = digit.codePointAt(0) ?? 0;
  let zero = code;
  while (/\p{Nd}/u.test(String.fromCodePoint(zero - 1))) zero--;
  return String((code - zero) % 10);
}

/** Converts the hour to the 24-hour clock. Words that name no time of day, such as the Finnish "klo", do not change the hour. */
function hourOfDay(hour: number, places: readonly string[]): number {
  if (hour > 12) return hour;
  for (const place of places) {
    const words = wordsOf(place);
    for (let from = 0; from < words.length; from++) {
      const name = words.slice(from).join('');
      if (name === 'am' || name === 'pm') return (hour % 12) + (name === 'pm' ? 12 : 0);
      const hours = timesOfDay().get(name);
      if (hours === undefined) continue;
      // Of a.m. and p.m., the one nearer to the word's hours is chosen. An exact match is not required, because the
      // phone may let "evening", for example, begin at a slightly different hour.
      const distance = (to: number) =>
        Math.min(...hours.map((it) => Math.min(Math.abs(it - to), 24 - Math.abs(it - to))));
      return (hour % 12) + (distance((hour % 12) + 12) < distance(hour % 12) ? 12 : 0);
    }
  }
  return hour;
}

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{M}]+/gu) ?? [];
}

let knownTimesOfDay: Map<string, readonly number[]> | undefined;

/** Maps each word for a time of day, such as "abends" or "下午", to the hours that it covers. */
function timesOfDay(): ReadonlyMap<string, readonly number[]> {
  if (knownTimesOfDay !== undefined) return knownTimesOfDay;
  knownTimesOfDay = new Map();
  for (const style of [{}, { dayPeriod: 'short' }, { dayPeriod: 'long' }] as const) {
    for (const language of LANGUAGES) {
      const options = { hour: 'numeric', hour12: true, timeZone: 'UTC', ...style } as const;
      const format = new Intl.DateTimeFormat(language, options);
      const names = Array.from({ length: 24 }, (_, hour) => {
        const parts = format.formatToParts(Date.UTC(2025, 0, 1, hour, 30));
        return wordsOf(parts.find(({ type }) => type === 'dayPeriod')?.value ?? '').join('');
      });
      for (const name of names) {
        if (knownTimesOfDay.has(name)) continue;
        const hours = names.flatMap((it, hour) => (it === name ? [hour] : []));
        knownTimesOfDay.set(name, hours);
      }
    }
  }
  return knownTimesOfDay;
}

/** Returns `YYYY-MM-DD` in the Gregorian calendar, or undefined if the numbers are not a date in this order. */
export function dayOf(
  [a, b, c]: Stamp['date'],
  order: DateOrder,
  months: Months,
): string | undefined {
  const [written, month, day] =
    typeof b === 'string'
      ? [a, months.get(b) ?? 0, c]
      : order === 'YMD'
        ? [a, b, c]
        : order === 'DMY'
          ? [c, b, a]
          : [c, a, b];
  if (written >= 1387 && written < 1500)
    return daysIn(written < 1430 ? 'persian' : 'islamic-umalqura').get(
      [written, month, day].join(),
    );
  const year = gregorianYear(written);
  if (year < FIRST_YEAR || year > LAST_YEAR) return undefined;
  const date = new Date(Date.UTC(year, month - 1, day));
  if (date.getUTCMonth() !== month - 1 || date.getUTCDate() !== day) return undefined;
  return `${year}-${twoDigits(month)}-${twoDigits(day)}`;
}

/**
 * Expands a two-digit year, and converts years of the Thai and Taiwanese calendars. The number alone shows the
 * calendar, because their ranges do not overlap for the years since WhatsApp's launch.
 */
function gregorianYear(year: number): number {
  if (year <= LAST_YEAR - 2000) return year + 2000;
  if (year < 98) return year + 2500 - 543;
  if (year < 200) return year + 1911;
  return year > 2500 ? year - 543 : year;
}

const calendars = new Map<string, Map<string, string>>();

/** `Intl` converts only from the Gregorian calendar to another, so the reverse needs a table. */
function daysIn(calendar: string): ReadonlyMap<string, string> {
  const days = calendars.get(calendar) ?? new Map<string, string>();
  if (days.size > 0) return days;
  const format = new Intl.DateTimeFormat('en-US', { calendar, timeZone: 'UTC' });
  for (let ms = Date.UTC(FIRST_YEAR, 0); ms < Date.UTC(LAST_YEAR, 0); ms += DAY_MS) {
    const [month, day, year] = format.format(ms).match(/\d+/g) ?? [];
    days.set([year, month, day].join(), new Date(ms).toISOString().slice(0, 10));
  }
  calendars.set(calendar, days);
  return days;
}

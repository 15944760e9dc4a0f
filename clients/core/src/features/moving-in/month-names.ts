// Parses dates whose month is a word, in the languages of WhatsApp.

export const LANGUAGES =
  `en de es pt fr it nl ar zh zh-TW ja ko hi af sq am az bn bg ca hr cs da et fil fi el gu ha he hu id ga kn kk lo
  lv lt mk ms ml mr nb fa pl pa ro ru sr sk sl sw sv ta te th tr uk ur uz vi zu fr-CA pt-PT es-MX`.split(
    /\s+/,
  );

/** Maps the names of the months in one language to their numbers, starting at 1. */
export type Months = ReadonlyMap<string, number>;

const DAY = String.raw`(?<!\d)(?<day>\d\d?)(?:st|nd|rd|th|er)?`;
const MONTH = String.raw`(?<month>[\p{L}\p{M}]{3,12})\.?`;
const YEAR = String.raw`(?<year>\d{4}|\d\d)(?![:.]?\d)`;
const FORMS = [
  `${DAY}\\.?[ /-]?(?:de |d’|of )?${MONTH},?[ /-](?:del? )?${YEAR}`,
  `${MONTH}[ /-]${DAY},?[ /-]${YEAR}`,
  `(?<year>\\d{4})\\.?[ /-]${MONTH}[ /-]${DAY}`,
].map((form) => new RegExp(form, 'u'));

let known: readonly Months[] | undefined;

function monthsOfLanguages(): readonly Months[] {
  known ??= [...LANGUAGES, 'en-GB', 'de-AT'].map((language) => {
    const months = new Map<string, number>();
    for (const month of ['long', 'short'] as const) {
      // Both forms are collected, because many languages inflect a month's name when it stands beside a day.
      for (const day of ['numeric', undefined] as const) {
        const options = { month, day, calendar: 'gregory', timeZone: 'UTC' };
        const format = new Intl.DateTimeFormat(language, options);
        for (let at = 0; at < 12; at++) {
          const parts = format.formatToParts(Date.UTC(2025, at, 15));
          const name = parts.find(({ type }) => type === 'month')?.value.toLowerCase() ?? '';
          months.set(name.match(/[\p{L}\p{M}]+/gu)?.at(-1) ?? '', at + 1);
        }
      }
    }
    return months;
  });
  return known;
}

/** Rewrites the date in `text` as `YEAR-0-DAY` without a preceding weekday, and returns the month's name separately. */
export function withoutMonthName(text: string): { text: string; month: string } | undefined {
  for (const form of FORMS) {
    const found = form.exec(text);
    const { year, day, month: written = '' } = found?.groups ?? {};
    const month = written.toLowerCase();
    if (found === null || !monthsOfLanguages().some((it) => it.has(month))) continue;
    const before = text.slice(0, found.index).replace(/^\D*$/, '');
    return { text: `${before}${year}-0-${day}${text.slice(found.index + found[0].length)}`, month };
  }
  return undefined;
}

/**
 * Maps month names to numbers. A name can be ambiguous: "listopada" is October in Croatian and November in Polish. So
 * the language that has most of the export's `names` takes precedence.
 */
export function monthsFor(names: ReadonlySet<string>): Months {
  if (names.size === 0) return new Map();
  const count = (months: Months) => [...names].filter((name) => months.has(name)).length;
  const ranked = monthsOfLanguages().toSorted((a, b) => count(a) - count(b));
  return new Map(ranked.flatMap((months) => [...months]));
}

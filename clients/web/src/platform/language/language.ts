// Keeps the language in use. This module needs neither DOM nor React, so that workers and tests can use it.

import { type Text, textIn, type WithText } from '@rockpool/client-core';
import type { IntlMessageFormat } from 'intl-messageformat';

/** An ICU message: as written, or as the build has parsed it. */
export type Message = ConstructorParameters<typeof IntlMessageFormat>[0];

/** The messages of one area, which is one file in a language's folder, by their keys. */
export type Catalog = Readonly<Record<string, Message>>;

export interface Language {
  /** The tag is also the name of the language's folder in `messages/`. */
  readonly tag: string;
  /** The locale formats dates, numbers and plurals, and may name a region. If it is undefined, the system's locale is used. */
  readonly locale: string | undefined;
  /** The catalogs by area. A message that they lack is shown in English. */
  readonly catalogs: Readonly<Record<string, Catalog>>;
  /** Translates the engine's texts. The function comes from `engineTranslator`, and is absent for English. */
  readonly translate?: (text: Text) => string;
}

export const ENGLISH = 'en';

let current: Language = { tag: ENGLISH, locale: undefined, catalogs: {} };

export function language(): Language {
  return current;
}

/** Must be called before any text is formatted, because existing texts do not change. */
export function setLanguage(next: Language): void {
  current = next;
}

export function translated(text: Text): string {
  const said = current.translate?.(text) ?? text.english;
  return said === text.english && said !== '' ? asEnglish([said]).join('') : said;
}

/** Marks English text as left-to-right. A right-to-left page would otherwise show its full stop at the start. */
export function asEnglish(parts: unknown[]): unknown[] {
  return directionOf(current.tag) === 'rtl' ? ['\u2066', ...parts, '\u2069'] : parts;
}

/** Translates the text in a field of one of the engine's errors, notices, alarms or findings. */
export function fromEngine<Field extends string>(
  holder: WithText<NoInfer<Field>>,
  field: Field,
): string {
  return translated(textIn(holder, field));
}

/** Translates a text that a node sends to administrators. A node's frames carry no message ids. */
export function fromNode(english: string): string {
  return translated({ english, wording: [] });
}

const withoutRegion = (tag: string) => tag.split('-')[0];

/** Returns the first wanted language that is available. A regional tag such as `de-AT` falls back to `de`. */
export function bestLanguage(wanted: readonly string[], available: readonly string[]): string {
  const candidates = wanted.flatMap((tag) => [tag, withoutRegion(tag) ?? tag]);
  return candidates.find((tag) => available.includes(tag)) ?? ENGLISH;
}

/**
 * Returns a locale with the person's region, because `en-US` and `en-GB` write dates differently. A region with another
 * script is ignored, because `zh-TW` would put dates in Traditional Chinese into texts in Simplified Chinese.
 */
export function bestLocale(tag: string, wanted: readonly string[]): string {
  const regional = wanted.find(
    (each) => withoutRegion(each) === tag && scriptOf(each) === scriptOf(tag),
  );
  // English defaults to en-GB: people who read it as a fallback rarely expect "PM" and dates with the month first.
  const locale = regional ?? (tag === ENGLISH ? 'en-GB' : tag);
  if (directionOf(tag) === 'ltr') return locale;
  // Right-to-left locales may default to other digits or calendars. Latin digits and the Gregorian calendar are forced,
  // because codes, counters and date fields always use them.
  return String(new Intl.Locale(locale, { numberingSystem: 'latn', calendar: 'gregory' }));
}

/**
 * Returns an empty string for invalid tags such as `en-US@posix`, which some systems report and for which every
 * formatter throws.
 */
function scriptOf(tag: string): string {
  try {
    return new Intl.Locale(tag).maximize().script ?? '';
  } catch {
    return '';
  }
}

const RIGHT_TO_LEFT_SCRIPTS = ['Adlm', 'Arab', 'Hebr', 'Nkoo', 'Rohg', 'Syrc', 'Thaa'];

/** Derives the direction from the script, because Firefox lacks `Intl.Locale.getTextInfo`. */
export function directionOf(tag: string): 'ltr' | 'rtl' {
  return RIGHT_TO_LEFT_SCRIPTS.includes(scriptOf(tag)) ? 'rtl' : 'ltr';
}

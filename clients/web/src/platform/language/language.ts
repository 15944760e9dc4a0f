// The language in use. Needs neither DOM nor React, so that workers and tests can use it.

import { type Text, textIn, type WithText } from '@rockpool/client-core';
import type { IntlMessageFormat } from 'intl-messageformat';

/** An ICU message: as written, or as the build has parsed it. */
export type Message = ConstructorParameters<typeof IntlMessageFormat>[0];

/** The messages of one area by their keys. */
export type Catalog = Readonly<Record<string, Message>>;

export interface Language {
  /** The name of its folder in `messages/`. */
  readonly tag: string;
  /** For dates, numbers and plurals; may name a region. Undefined: that of the system. */
  readonly locale: string | undefined;
  /** The catalogs by area. A message that they lack is shown in English. */
  readonly catalogs: Readonly<Record<string, Catalog>>;
  /** Made by `engineTranslator`. English needs none. */
  readonly translate?: (text: Text) => string;
}

export const ENGLISH = 'en';

let current: Language = { tag: ENGLISH, locale: undefined, catalogs: {} };

export function language(): Language {
  return current;
}

/** Call this before any text is made, because existing texts do not change. */
export function setLanguage(next: Language): void {
  current = next;
}

export function translated(text: Text): string {
  return current.translate?.(text) ?? text.english;
}

/** The text in a field of an error, a notice, an alarm or a finding of the engine. */
export function fromEngine<Field extends string>(
  holder: WithText<NoInfer<Field>>,
  field: Field,
): string {
  return translated(textIn(holder, field));
}

/** What a node says to administrators. Its frames have no ids. */
export function fromNode(english: string): string {
  return translated({ english, wording: [] });
}

const withoutRegion = (tag: string) => tag.split('-')[0];

/** The first wanted language that is available: `de-AT` is served by `de`. */
export function bestLanguage(wanted: readonly string[], available: readonly string[]): string {
  const candidates = wanted.flatMap((tag) => [tag, withoutRegion(tag) ?? tag]);
  return candidates.find((tag) => available.includes(tag)) ?? ENGLISH;
}

/** Keeps the person's region, because `en-US` and `en-GB` write dates differently. */
export function bestLocale(tag: string, wanted: readonly string[]): string {
  const regional = wanted.find((each) => withoutRegion(each) === tag && isLocale(each));
  // English defaults to en-GB: people who read it as a fallback rarely expect "PM" and dates with the month first.
  return regional ?? (tag === ENGLISH ? 'en-GB' : tag);
}

/** Some systems report tags such as `en-US@posix`, for which every formatter throws. */
function isLocale(tag: string): boolean {
  try {
    return Intl.getCanonicalLocales(tag).length > 0;
  } catch {
    return false;
  }
}

const RIGHT_TO_LEFT_SCRIPTS = ['Adlm', 'Arab', 'Hebr', 'Nkoo', 'Rohg', 'Syrc', 'Thaa'];

/** Firefox lacks `Intl.Locale.getTextInfo`. */
export function directionOf(tag: string): 'ltr' | 'rtl' {
  const { script = '' } = new Intl.Locale(tag).maximize();
  return RIGHT_TO_LEFT_SCRIPTS.includes(script) ? 'rtl' : 'ltr';
}

// Formats the messages of one file in `messages/` (an "area") in the current language. See
// docs/internals/translating.md.

import { IntlMessageFormat } from 'intl-messageformat';
import { hasRightToLeft, isolated } from './isolated.ts';
import { asEnglish, ENGLISH, type Language, language, type Message } from './language.ts';
import { isPlain } from './plain-message.ts';

export type Values = Readonly<Record<string, string | number | boolean>>;

export interface Texts<Key extends string> {
  (key: Key, values?: Values): string;
  /** Returns the message in pieces, so that `rich` can pass values that are not text. */
  parts(key: Key, values: Readonly<Record<string, unknown>>): unknown[];
}

/** The size of this cache is bounded by the number of messages. */
const formats = new WeakMap<Language, Map<Message, IntlMessageFormat>>();

/** `area` is the name of the file from which `english` was imported. */
export function texts<Key extends string>(
  area: string,
  english: Readonly<Record<Key, Message>>,
): Texts<Key> {
  function parts(key: Key, values?: Readonly<Record<string, unknown>>): unknown[] {
    const { tag, locale, catalogs } = language();
    const message = catalogs[area]?.[key];
    if (message !== undefined || tag === ENGLISH)
      return format(message ?? english[key], locale, values);
    // The English fallback uses English plural rules, because the rules of Chinese, for example, would produce "1
    // files".
    return asEnglish(format(english[key], ENGLISH, values));
  }
  return Object.assign((key: Key, values?: Values) => parts(key, values).join(''), { parts });
}

/** Wraps right-to-left strings in bidi isolates. Other values stay as they are, so that ICU's `select` matches them. */
function withIsolatedTexts(values: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === 'string' && hasRightToLeft(value) ? isolated(value) : value,
  ]);
  return Object.fromEntries(entries);
}

function format(
  message: Message,
  locale: string | undefined,
  values?: Readonly<Record<string, unknown>>,
): unknown[] {
  if (typeof message === 'string' && isPlain(message)) return [message];
  const known = formats.get(language()) ?? new Map<Message, IntlMessageFormat>();
  const made = known.get(message) ?? new IntlMessageFormat(message, locale);
  formats.set(language(), known.set(message, made));
  return [made.format<unknown>(values && withIsolatedTexts(values))].flat();
}

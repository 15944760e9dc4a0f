// Replaces the names and telephone numbers that the owner has changed, in everything that an import shows to the
// members.

import { DIRECTION_MARKS } from './stamp.ts';

/** This placeholder replaces a name that the owner has cleared. */
const NOBODY = '…';
const NUMBER_DIGITS_MIN = 7;

const MARKS = DIRECTION_MARKS.source.slice(1, -1);
/** File names have `_` in place of a space. */
const SPACE = `[\\s_${MARKS}]+`;
const DIGIT_SEPARATOR = `[\\p{Zs}\\p{Pd}_()./${MARKS}]{0,4}`;
const DIGITS = new RegExp(`[+(]{0,2}\\d(?:${DIGIT_SEPARATOR}\\d){${NUMBER_DIGITS_MIN - 1},}`, 'gu');

/** These scripts put no spaces around a name. */
const UNSPACED = ['Han', 'Hiragana', 'Katakana', 'Hangul', 'Thai', 'Lao', 'Khmer', 'Myanmar'];
const LETTER = `(?:(?![${UNSPACED.map((it) => `\\p{sc=${it}}`).join('')}])[\\p{L}\\p{M}\\p{N}])`;
const WORD_BOUNDARY = `(?:(?<!${LETTER})|(?!${LETTER}))`;
/** Arabic and Hebrew join words such as "and" to the name that follows. */
const AFTER_PREFIX = `(?<=(?<!${LETTER})[وبلובלמש])`;

const keyOf = (name: string) => name.replace(new RegExp(SPACE, 'g'), ' ').normalize();
const digitsOf = (text: string) => text.replace(/\D/g, '');
const longestFirst = (a: string, b: string) => b.length - a.length;

/** `names` maps old names to new ones. The names in `people` are kept, even if a changed name is part of them. */
export function renamer(
  names: ReadonlyMap<string, string>,
  people: Iterable<string>,
): (text: string) => string {
  const changed = [...names].flatMap(([name, to]) =>
    to.trim() === name ? [] : [[name, to.trim() || NOBODY] as const],
  );
  if (changed.length === 0) return (text) => text;
  const longer = [...people, ...changed.map(([, to]) => to)].filter((it) =>
    changed.some(([name]) => it.includes(name)),
  );
  const all = [
    ...changed.flatMap(otherForms),
    ...longer.map((it) => [it, it] as const),
    ...changed,
  ];
  const byKey = new Map(all.map(([name, to]) => [keyOf(name), to]));
  const spellings = new Set(all.flatMap(([name]) => [name, name.normalize()]));
  const written = [...spellings].sort(longestFirst).map(namePattern).join('|');
  const inText = new RegExp(
    `(?:${WORD_BOUNDARY}|${AFTER_PREFIX})(?:${written})${WORD_BOUNDARY}`,
    'gu',
  );
  // This pattern serves as a pre-check, because it is many times faster than `inText` and most texts contain no name.
  const anywhere = new RegExp(written, 'u');
  const withNames = (text: string) =>
    anywhere.test(text) ? text.replace(inText, (name) => byKey.get(keyOf(name)) ?? name) : text;
  const numbers = changed.flatMap(([name, to]) => numberOf(name, to) ?? []);
  const withNumbers = (run: string) => {
    const digits = digitsOf(run);
    return numbers
      .filter(({ national }) => digits.includes(national))
      .reduce((text, { pattern, to }) => text.replace(pattern, () => to), run);
  };
  return (text) => byKey.get(text) ?? withNames(text).replace(DIGITS, withNumbers);
}

/**
 * Returns a full name in lower case, in upper case and with a final s. A one-word name gets no such variants, because
 * they may be ordinary words, as with "Mark".
 */
function otherForms([name, to]: readonly [string, string]): readonly (readonly [string, string])[] {
  if (!/\p{L}\s+\p{L}/u.test(name)) return [];
  return [
    [name.toLowerCase(), to],
    [name.toUpperCase(), to],
    [`${name}s`, `${to}s`],
  ];
}

/** A one-character name such as "." or "A" also occurs in ordinary sentences, so it is replaced only in mentions. */
function namePattern(name: string): string {
  const pattern = name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/[\s_]+/g, SPACE);
  return /^\p{ASCII}$/u.test(name) ? `(?<=@[~${MARKS}]*)${pattern}` : pattern;
}

/** Matches a telephone number in any grouping, with or without its country code. */
function numberOf(name: string, to: string) {
  const [, code = '', rest = ''] = /^\+(?:(\d{1,3})\s)?([\d\s()\p{Pd}.]+)$/u.exec(name) ?? [];
  const national = digitsOf(rest);
  if (national.length < NUMBER_DIGITS_MIN) return undefined;
  const start = `(?:(?:\\+|00)?${code}${DIGIT_SEPARATOR})?(?:\\((?=\\d+\\)))?(?:0${DIGIT_SEPARATOR})?`;
  const pattern = new RegExp(
    `(?<!\\d)(?!\\s)${start}${[...national].join(DIGIT_SEPARATOR)}(?!\\d)`,
    'gu',
  );
  return { national, pattern, to };
}

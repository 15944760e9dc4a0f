// Finds web addresses, e-mail addresses and telephone numbers in a text.

import { tokenize } from 'linkifyjs';

export interface TextPart {
  /** The offset of this part in the whole text. */
  readonly start: number;
  readonly text: string;
  /** Set if the part is a web or mail address, or a telephone number. */
  readonly href?: string;
}

/** Most texts do not match this quick test and so skip the tokenizer, which takes tens of milliseconds to set up. */
const MAY_HAVE_ADDRESS = /\S@|:\/\/|www\./i;
/**
 * Quotation marks and the punctuation of other scripts end an address. Keyboards insert some of these characters
 * automatically.
 */
const ENDS_ADDRESS = /[“”„‟«»‹›…。、，；：？！（）《》〈〉「」『』【】]|[‘’‚]+$/;

/** Splits a text at its web and e-mail addresses. A bare name such as "notes.md" does not count as a web address. */
export function splitAtLinks(text: string): readonly TextPart[] {
  if (!MAY_HAVE_ADDRESS.test(text)) return text === '' ? [] : [{ start: 0, text }];
  return tokenize(text).flatMap((token) => {
    const start = token.startIndex();
    const part = token.toString();
    const isLink = token.isLink && (token.t === 'email' || /^(https?:\/\/|www\.)/i.test(part));
    if (!isLink) return { start, text: part };
    const end = part.search(ENDS_ADDRESS);
    if (end <= 0) return { start, text: part, href: token.toHref('https') };
    const split = [...splitAtLinks(part.slice(0, end)), { start: end, text: part.slice(end) }];
    return split.map((each) => ({ ...each, start: start + each.start }));
  });
}

/**
 * Matches a number with a country code, a leading zero or an area code in brackets, or in the North American format.
 * Does not match a time, or part of a longer number such as an account number.
 */
const TELEPHONE =
  /(?<![\w+/-]|\d[ .,:])(?:(?:\+\d|0\d|\(\d{2,5}\))(?:(?:[ ./-]| ?\(|\) ?)?\d){5,15}|\d{3}-\d{3}-\d{4})(?!\w|[ .,:/-]\d)/g;
/** Matches dates such as 01.02.2027, and opening hours such as 09.00-12.30. */
const DATE_OR_TIMES = /^\d\d?[./-]\d\d?[./ -]+\d{2,4}(?:[ ./-]\d\d?){0,3}$/;
const DIGITS_MIN = 7;
const DIGITS_MAX = 15;

/** Splits a text at its telephone numbers. The text must contain no web or e-mail addresses. */
export function splitAtNumbers(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  let start = 0;
  for (const { 0: number, index } of text.matchAll(TELEPHONE)) {
    // In "+49 (0)30", the zero is dialled only without the country code.
    const dialled = number.replace(/(?<=\d ?)\(0\)|[^+\d]/g, '');
    const { length } = dialled.replace('+', '');
    const isDate = DATE_OR_TIMES.test(number) && !/^(\d\d\.){4}\d\d$/.test(number);
    if (length < DIGITS_MIN || length > DIGITS_MAX || isDate) continue;
    parts.push({ start, text: text.slice(start, index) });
    parts.push({ start: index, text: number, href: `tel:${dialled}` });
    start = index + number.length;
  }
  return [...parts, { start, text: text.slice(start) }].filter((part) => part.text !== '');
}

import { tokenize } from 'linkifyjs';

export interface TextPart {
  /** Position in the whole text. */
  readonly start: number;
  readonly text: string;
  /** Set if the part is a web or mail address. */
  readonly href?: string;
}

/** Most texts fail this test. They are spared the tokenizer, which takes some tens of milliseconds to set up. */
const MAY_HAVE_ADDRESS = /\S@|:\/\/|www\./i;
/** Quotation marks and the punctuation of other scripts end an address. Keyboards insert some of them by themselves. */
const ENDS_ADDRESS = /[“”„‟«»‹›…。、，；：？！（）《》〈〉「」『』【】]|[‘’‚]+$/;

/**
 * Splits a message at its addresses. A name such as "notes.md" is not an address, although the domain could
 * exist.
 */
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

// Generates pseudo-languages from the English texts, for the gallery only. They reveal untranslated text and overflow.

import { accented } from '../gallery/accented.ts';
import { directionOf } from '../src/platform/language/language.ts';

/** As Android and Chromium name them. */
export const PSEUDO_TAGS = ['en-XA', 'ar-XB'];

/** Translations are often this much longer than English. */
const GROWTH = 0.35;
const RIGHT_TO_LEFT_MARK = '\u200f';
const RIGHT_TO_LEFT_OVERRIDE = '\u202e';
const END_OF_OVERRIDE = '\u202c';

/** Each word grows, because long words are what breaks a layout. */
export function pseudoText(text: string, tag: string): string {
  return text.replace(/[A-Za-z]+/g, (word) => {
    const long = accented(word) + 'ø'.repeat(Math.round((word.length + 1) * GROWTH));
    if (directionOf(tag) === 'ltr') return long;
    return (
      RIGHT_TO_LEFT_MARK + RIGHT_TO_LEFT_OVERRIDE + long + END_OF_OVERRIDE + RIGHT_TO_LEFT_MARK
    );
  });
}

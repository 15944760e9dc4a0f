// Normalises text for searching.

/**
 * Matches accents, and the optional vowel marks of Hebrew and Arabic. The vowel signs of other scripts are kept,
 * because they are part of their words.
 */
const OPTIONAL_MARKS = /[\u0300-\u036f]|[\u0591-\u05c7]|[\u064b-\u065f]/g;
/** Matches characters that affect only the layout: soft hyphen, tatweel, joiners, direction marks and variation selectors. */
const LAYOUT_CHARACTERS =
  /[\u00ad\u0640\u200b-\u200f\u2060]|\p{Bidi_Control}|\p{Variation_Selector}/gu;
/** Matches Arabic and Persian digits. The last four bits of each code point are the digit's value. */
const OTHER_DIGITS = /[\u0660-\u0669\u06f0-\u06f9]/g;
/** Maps each plain form to the characters that the search treats as that form. */
const FORMS = {
  ss: 'ß',
  σ: 'ς',
  i: 'ı',
  l: 'ł',
  o: 'ø',
  d: 'đ',
  "'": '‘’‚ʼ',
  '"': '“”„',
  '-': '\u2010\u2011\u2012\u2013\u2014',
  // Persian keyboards have their own kaf and yeh.
  '\u0643': '\u06a9',
  '\u064a': '\u06cc',
};
const PLAIN_FORMS = new Map(
  Object.entries(FORMS).flatMap(([plain, others]) => Array.from(others, (it) => [it, plain])),
);
const OTHER_FORMS = new RegExp(`[${Object.values(FORMS).join('')}]`, 'g');

/** Normalises a text for the search: lowers its case, removes accents, and replaces variants such as ‘ by their plain form. */
export function foldText(text: string): string {
  if (!/[^ -~\n]/.test(text)) return text.toLowerCase();
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replace(OPTIONAL_MARKS, '')
    .replace(LAYOUT_CHARACTERS, '')
    .replace(OTHER_DIGITS, (digit) => `${digit.charCodeAt(0) % 16}`)
    .replace(OTHER_FORMS, (other) => PLAIN_FORMS.get(other) ?? other)
    .normalize('NFC');
}

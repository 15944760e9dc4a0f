// Makes text from other people safe to print: replaces control characters, which a terminal would execute,
// and characters that hide or reorder text.

const CONTROL = /[\p{Cc}\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/gu;
/** JSON.stringify does not escape these characters, and a terminal may execute some of them. */
const UNSAFE_IN_JSON =
  /[\u007f-\u009f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/gu;
/** Direction marks are removed instead of being replaced, because ordinary Hebrew and Arabic text contains them. */
const DIRECTION_MARKS = /[\u061c\u200e\u200f]/gu;
/**
 * The pattern lists the harmless characters, because Unicode has too many look-alikes of brackets, colons and commas to
 * list the harmful ones.
 */
const NEEDS_QUOTES =
  /[^\p{Lu}\p{Ll}\p{Lo}\p{M}\p{Nd}\p{Emoji}\p{Emoji_Component}\p{Join_Control} ー々・.'’&+@/_!?-]/u;
const TAB = '    ';
const REPLACEMENT = '\ufffd';
const WIDE =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|\p{Extended_Pictographic}/u;

/** Puts the text on one line. */
export function plainLine(text: string): string {
  return text.replace(DIRECTION_MARKS, '').replace(/\s+/gu, ' ').replace(CONTROL, REPLACEMENT);
}

/** Puts a name in quotes if part of the name could be mistaken for a status label, an id or the end of the name. */
export function plainName(name: string): string {
  const line = plainLine(name);
  return NEEDS_QUOTES.test(line) ? JSON.stringify(line) : line;
}

/** Keeps line breaks and spaces. `indent` starts every line but the first, so that no line looks like another message. */
export function plainLines(text: string, indent: string): string {
  return text
    .replace(DIRECTION_MARKS, '')
    .replaceAll('\t', TAB)
    .split(/\r\n|[\n\r\u0085\u2028\u2029]/u)
    .map((line) => line.replace(CONTROL, REPLACEMENT))
    .join(`\n${indent}`);
}

/** Keeps line breaks, tabs and spaces, for a text that may be code or a password. */
export function withoutControls(text: string): string {
  const kept = (found: string) => (found === '\n' || found === '\t' ? found : REPLACEMENT);
  return text.replaceAll('\r\n', '\n').replace(CONTROL, kept);
}

/** Returns one line of JSON that is safe to print. */
export function jsonLine(value: unknown): string {
  return JSON.stringify(value).replace(UNSAFE_IN_JSON, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

/** Returns the approximate width of plain text on a terminal, in columns. */
export function columnsOf(text: string): number {
  let columns = 0;
  for (const character of text) {
    if (/\p{M}/u.test(character)) continue;
    columns += WIDE.test(character) ? 2 : 1;
  }
  return columns;
}

/** Cuts text that is too wide, and ends it with an ellipsis. */
export function truncate(text: string, columnsMax: number): string {
  if (columnsOf(text) <= columnsMax) return text;
  let cut = '';
  for (const character of text) {
    if (columnsOf(cut + character) > columnsMax - 1) break;
    cut += character;
  }
  return `${cut}…`;
}

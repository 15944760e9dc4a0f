// Turns a file name that another person chose into a name that is safe to create in a directory, on any operating
// system.

import { utf8 } from '@rockpool/protocol';

/** File systems allow 255 bytes. The lower limit leaves space for the number that numberedFileName() adds. */
const NAME_BYTES_MAX = 230;
const EXTENSION_CHARACTERS_MAX = 16;

const CONTROL = /[\p{Cc}\p{Cs}\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/gu;
/** Matches path separators, and the characters that Windows does not allow in names. */
const SEPARATORS = /[/\\:*?"<>|]/g;
/** Windows reserves these names for devices, with any extension. */
const RESERVED = /^(con|prn|aux|nul|clock\$|conin\$|conout\$|(com|lpt)[0-9¹²³])\s*(\.|$)/i;

/** The result is not empty, hidden, a command line option or a device name, and has at most 230 bytes. */
export function safeFileName(name: string): string {
  const visible = name.normalize('NFC').replace(CONTROL, '').replace(SEPARATORS, '_');
  // A leading dot hides a file, and programs run or read some hidden files. A leading `-` looks like an option.
  const plain = trimDotsAtEnd(visible.trim().replace(/^[.\-~\s]+/u, '_'));
  if (plain === '' || /^_+$/.test(plain)) return 'file';
  return escapeReservedName(shortened(plain));
}

/** Cleans a name inside a received folder. Unlike `safeFileName`, it keeps a leading dot, as in `.git`, or dash. */
export function portableFileName(name: string): string {
  const visible = name.normalize('NFC').replace(CONTROL, '').replace(SEPARATORS, '_');
  return escapeReservedName(shortened(trimDotsAtEnd(visible.trim())) || '_');
}

/** Numbers a name: "film.mkv", "film (2).mkv", … */
export function numberedFileName(name: string, number: number): string {
  if (number === 1) return name;
  const { stem, extension } = splitExtension(name);
  return `${stem} (${number})${extension}`;
}

/** Puts `_` before a reserved name. This must be the last step, because shortening can produce a reserved name. */
function escapeReservedName(name: string): string {
  return RESERVED.test(name) ? shortened(`_${name}`) : name;
}

function shortened(name: string): string {
  if (utf8(name).length <= NAME_BYTES_MAX) return name;
  const { stem, extension } = splitExtension(name);
  const stemBytesMax = NAME_BYTES_MAX - utf8(extension).length;
  let shortStem = '';
  let bytes = 0;
  for (const character of stem) {
    bytes += utf8(character).length;
    if (bytes > stemBytesMax) break;
    shortStem += character;
  }
  return trimDotsAtEnd(shortStem) + extension;
}

/** Windows ignores dots and spaces at the end of a name. */
function trimDotsAtEnd(name: string): string {
  // A loop is used because a pattern that is anchored at the end would take quadratic time.
  let end = name.length;
  while (end > 0 && /[.\s]/u.test(name.charAt(end - 1))) end--;
  return name.slice(0, end);
}

function splitExtension(name: string): { readonly stem: string; readonly extension: string } {
  const extension = /(\.tar)?\.[^.\s]+$/i.exec(name)?.[0] ?? '';
  const tooLong = extension.length > EXTENSION_CHARACTERS_MAX || extension.length === name.length;
  return tooLong
    ? { stem: name, extension: '' }
    : { stem: name.slice(0, name.length - extension.length), extension };
}

// Cleans typed or pasted text for records: Unicode NFC, without control characters and characters that
// reorder or hide text.

import { toCleanLines, utf8 } from '@rockpool/protocol';

const HIDDEN = /[\p{Cc}\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]/gu;

/** Cleans a text of several lines. Keeps the indentation of the first line, as pasted code needs it. */
export function cleanLines(text: string): string {
  // Removing the leading blank lines may expose another byte order mark, which is removed too.
  return toCleanLines(text)
    .trimEnd()
    .replace(/^\s*\n\ufeff*/, '');
}

/** Returns whether a text has no visible character. */
export function isBlank(text: string): boolean {
  return !/[^\s\p{Default_Ignorable_Code_Point}]/u.test(text);
}

/** Cleans a file name. Keeps its spaces, and shortens it before the extension. */
export function cleanFileName(name: string, bytesMax: number): string {
  const oneLine = name
    .toWellFormed()
    .replace(/[\t\n\v\f\r\u2028\u2029]/g, ' ')
    .replace(HIDDEN, '');
  const plain = oneLine.normalize('NFC').trim() || 'file';
  if (utf8(plain).length <= bytesMax) return plain;
  const dot = plain.lastIndexOf('.');
  const ending = dot > 0 && plain.length - dot <= 16 ? plain.slice(dot) : '';
  const stem = plain.slice(0, plain.length - ending.length);
  return truncate(stem, bytesMax - utf8(ending).length) + ending;
}

/** Cuts only between graphemes. A family emoji, for example, is one grapheme but has eleven code points. */
export function truncate(text: string, bytesMax: number): string {
  if (utf8(text).length <= bytesMax) return text.trim();
  let end = 0;
  let bytes = 0;
  for (const { segment, index } of new Intl.Segmenter().segment(text)) {
    bytes += utf8(segment).length;
    if (bytes > bytesMax) break;
    end = index + segment.length;
  }
  return text.slice(0, end).trim();
}

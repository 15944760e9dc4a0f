// Tells the person that a typed name is too long.

import { t } from './texts.ts';

/**
 * Returns a message that says how many letters would fit, or undefined if the name fits. Names are limited in bytes,
 * but people count letters.
 */
export function tooLongInWords(name: string, bytesMax: number): string | undefined {
  const letters = Array.from(name.trim());
  let bytes = 0;
  const fitting = letters.findIndex((letter) => {
    bytes += new TextEncoder().encode(letter).length;
    return bytes > bytesMax;
  });
  if (fitting === -1) return undefined;
  return t('tooLong', { letters: letters.length, fitting });
}

// Converts a code that a person has typed to Latin letters and digits.

/** Arabic and Persian keyboards have their own digits, and Chinese keyboards produce full-width letters and digits. */
export function inLatin(typed: string): string {
  const digitOf = (digit: string) => String(digit.charCodeAt(0) % 16);
  return typed.normalize('NFKC').replace(/[\u0660-\u0669\u06f0-\u06f9]/g, digitOf);
}

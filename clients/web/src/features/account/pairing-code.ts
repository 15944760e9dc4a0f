// Formats pairing codes for typing, pasting and reading aloud, and the digits to compare.

import { inLatin } from '../../ui/typed-code.ts';

const CODE_LENGTH = 8;
const CODE_GROUP = 4;
const DIGIT_GROUP = 3;

/** Returns the input in capitals and in groups, without any character that is not a letter or a digit. */
export function groupCode(typed: string): string {
  return splitIntoGroups(charactersOf(typed), CODE_GROUP).join('-');
}

/** Returns where the cursor belongs after the typed code has been formatted. */
export function caretInCode(typed: string, caret: number): number {
  return groupCode(typed.slice(0, caret)).length;
}

export function isWholeCode(code: string): boolean {
  return charactersOf(code).length === CODE_LENGTH;
}

export function groupDigits(digits: string): string {
  return splitIntoGroups(digits, DIGIT_GROUP).join(' ');
}

/**
 * Separates the characters, with a pause between groups, so that a screen reader does not read a word or a
 * large number.
 */
export function codeForScreenReader(code: string): string {
  return separateCharacters(splitIntoGroups(charactersOf(code), CODE_GROUP));
}

export function digitsForScreenReader(digits: string): string {
  return separateCharacters(splitIntoGroups(digits, DIGIT_GROUP));
}

function charactersOf(typed: string): string {
  return inLatin(typed)
    .toUpperCase()
    .replaceAll(/[^A-Z0-9]/g, '')
    .slice(0, CODE_LENGTH);
}

function splitIntoGroups(text: string, size: number): string[] {
  const groups: string[] = [];
  for (let from = 0; from < text.length; from += size) groups.push(text.slice(from, from + size));
  return groups;
}

function separateCharacters(groups: readonly string[]): string {
  return groups.map((group) => Array.from(group).join(' ')).join(', ');
}

// Takes commands and settings from the pages of the manual, so that tests run what an operator reads.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Texts of the page, such as its host name, and what an operator would put in their place. */
export type Placeholders = Readonly<Record<string, string>>;

/** The first block of code after these words. */
export function blockOf(page: string, words: string, own: Placeholders = {}): string {
  const [, indent = '', code] = /^( *)```\w*\n(.*?)^ *```/ms.exec(textAfter(page, words)) ?? [];
  if (code === undefined) throw new Error(`${page} has no block after "${words}"`);
  return filledIn(code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''), own);
}

/** The first piece of code within a sentence after these words. */
export function inlineOf(page: string, words: string, own: Placeholders = {}): string {
  const [, code] = /`([^`]+)`/.exec(textAfter(page, words)) ?? [];
  if (code === undefined) throw new Error(`${page} has no code after "${words}"`);
  return filledIn(code, own);
}

/** Reads lines of an .env. */
export function settingsOf(lines: string): Record<string, string> {
  return Object.fromEntries(Array.from(lines.matchAll(/^(\w+)=(.*)$/gm), (line) => line.slice(1)));
}

function textAfter(page: string, words: string): string {
  const text = readFileSync(join(import.meta.dirname, '..', '..', '..', page), 'utf8');
  if (!text.includes(words)) throw new Error(`${page} does not say "${words}"`);
  return text.slice(text.indexOf(words) + words.length);
}

function filledIn(code: string, own: Placeholders): string {
  return Object.entries(own).reduce((text, [printed, value]) => {
    if (!text.includes(printed)) throw new Error(`there is no ${printed} in: ${text}`);
    return text.replaceAll(printed, () => value);
  }, code);
}

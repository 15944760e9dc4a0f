// Finds the mentions `@name` and `@all` in a text. The same matching decides both what is highlighted and who is
// notified.

import type { Id, PersonView } from '@rockpool/client-core';
import { parseMarkdown, proseOf } from './markdown.ts';
import { splitAtLinks } from './text-links.ts';

/** This word is not translated, because all members' devices must understand it. */
export const EVERYBODY = 'all';

/** Matches an @ that is not inside a word or an e-mail address. */
const AT_SIGN = /(?<![\p{Script=Latin}\d])@/gu;
/**
 * Matches a character that continues a word. Scripts without spaces are excluded, because there the next word follows a
 * name directly.
 */
const WORD_GOES_ON =
  /^(?:[\p{M}\d]|(?![\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Han}\p{sc=Hira}\p{sc=Kana}])\p{L})/u;

type Named = Pick<PersonView, 'userId' | 'name'>;

export interface TagPart {
  readonly text: string;
  /** If the part is a mention, this lists everybody who has the mentioned name. */
  readonly userIds?: readonly Id[];
  readonly isEverybody?: boolean;
}

/** Splits a text at its mentions. If several names match, such as "Ann" and "Ann Lee", the longest name wins. */
export function splitAtTags(text: string, people: readonly Named[]): readonly TagPart[] {
  if (!text.includes('@')) return [{ text }];
  const names = new Set([EVERYBODY, ...people.map(({ name }) => name.toLowerCase())]);
  const lengths = [...new Set([...names].map(({ length }) => length))].sort((a, b) => b - a);
  const parts: TagPart[] = [];
  let end = 0;
  for (const { index } of text.matchAll(AT_SIGN)) {
    if (index < end) continue;
    const typed = lengths
      .map((length) => text.slice(index + 1, index + 1 + length))
      .find((it) => {
        const after = index + 1 + it.length;
        return names.has(it.toLowerCase()) && !WORD_GOES_ON.test(text.slice(after, after + 2));
      });
    if (typed === undefined) continue;
    const isEverybody = typed.toLowerCase() === EVERYBODY;
    const meant = people.filter(
      ({ name }) => isEverybody || name.toLowerCase() === typed.toLowerCase(),
    );
    parts.push(
      { text: text.slice(end, index) },
      { text: `@${typed}`, userIds: meant.map(({ userId }) => userId), isEverybody },
    );
    end = index + 1 + typed.length;
  }
  return [...parts, { text: text.slice(end) }];
}

/**
 * Returns the users whom a text notifies. `chosen` has those whom the author picked from the suggestions. If several
 * people share a mentioned name and some of them were picked, only those are notified.
 */
export function taggedIn(text: string, people: readonly Named[], chosen: readonly Id[]): Id[] {
  const tags = proseOf(parseMarkdown(text))
    .flatMap(splitAtLinks)
    .flatMap((part) => (part.href === undefined ? splitAtTags(part.text, people) : []));
  const ids = tags.flatMap(({ userIds = [], isEverybody }) => {
    const meant = isEverybody ? [] : userIds.filter((id) => chosen.includes(id));
    return meant.length > 0 ? meant : userIds;
  });
  return [...new Set(ids)];
}

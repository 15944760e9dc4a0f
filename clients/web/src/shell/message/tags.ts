// Finds `@name` and `@all` in a text. What is highlighted as a tag is also what notifies.

import type { Id, PersonView } from '@rockpool/client-core';
import { parseMarkdown, proseOf } from './markdown.ts';
import { splitAtLinks } from './text-links.ts';

/** The same in every language, because all members' devices must understand it. */
export const EVERYBODY = 'all';

/** Not within a word or an e-mail address. */
const AT_SIGN = /(?<![\p{Script=Latin}\d])@/gu;
/** In scripts without spaces, the next word follows a name directly. */
const WORD_GOES_ON =
  /^(?:[\p{M}\d]|(?![\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Han}\p{sc=Hira}\p{sc=Kana}])\p{L})/u;

type Named = Pick<PersonView, 'userId' | 'name'>;

export interface TagPart {
  readonly text: string;
  /** Set for a tag: everybody who has this name. */
  readonly userIds?: readonly Id[];
  readonly isEverybody?: boolean;
}

/** If several names match, such as "Ann" and "Ann Lee", the longest counts. */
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

/** Whom a text notifies. Of people with the same name, those in `chosen` count if there are any. */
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

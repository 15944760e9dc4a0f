// Finds out which people a message mentions.

import type { FileEntry, Id, PersonView, TextEntry } from './entries.ts';

type Person = Pick<PersonView, 'userId' | 'name'>;

const EVERYBODY = 'all';
/** These scripts have no spaces between words, so a letter may directly follow a mentioned name. */
const UNSPACED = ['Thai', 'Lao', 'Khmer', 'Myanmar', 'Han', 'Hiragana', 'Katakana']
  .map((script) => `\\p{Script=${script}}`)
  .join('');
const NAME_END = `(?![\\p{M}\\d]|(?![${UNSPACED}])\\p{L})`;

/** Returns the ids of the people whose whole name follows an `@` in the text. `@all` mentions everybody. */
export function mentionedIn(text: string, people: readonly Person[]): readonly Id[] {
  if (!text.includes('@')) return [];
  const isForAll = hasMentionOf(text, EVERYBODY);
  return people
    .filter(({ name }) => isForAll || hasMentionOf(text, name))
    .map(({ userId }) => userId);
}

/** Whether another member's message is meant for this person in particular. */
export function isMentioned(entry: TextEntry | FileEntry, { userId, name }: Person): boolean {
  if (entry.author.userId === userId) return false;
  if (entry.whisperTo !== undefined) return entry.whisperTo.userId === userId;
  if (entry.mentions !== undefined) return entry.mentions.includes(userId);
  // The text itself is searched for the name, because early releases wrote no `mention` relation.
  return entry.kind === 'text' && mentionedIn(entry.text, [{ userId, name }]).length > 0;
}

/** The match ignores case, and does not count within a longer name or an e-mail address. */
function hasMentionOf(text: string, name: string): boolean {
  const literal = name.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
  return new RegExp(`(?<![\\p{Script=Latin}\\d])@${literal}${NAME_END}`, 'iu').test(text);
}

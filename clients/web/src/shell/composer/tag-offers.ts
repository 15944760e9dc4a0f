// Finds the members that the message field suggests after an `@`.

import { foldText, type MemberView } from '@rockpool/client-core';
import { EVERYBODY } from '../message/tags.ts';

const SUGGESTIONS_MAX = 6;
/** Matches an `@` that begins a word, and captures what was typed after it on the same line. */
const BEGUN_TAG = /(?<![\p{Script=Latin}\d/])@((?:[^@\s][^@\n]*)?)$/u;
const TYPED_CHARACTERS_MAX = 64;

export interface TagSuggestion {
  readonly name: string;
  /** The member is omitted in the suggestion that tags everybody. */
  readonly member?: MemberView;
}

/** Returns the suggestions, and as `start` the index of the `@`. */
export function tagSuggestions(beforeCaret: string, members: readonly MemberView[]) {
  const typed = BEGUN_TAG.exec(beforeCaret.slice(-TYPED_CHARACTERS_MAX))?.[1];
  const others = members.filter(({ isMe }) => !isMe);
  if (typed === undefined || others.length === 0) return { start: -1, offers: [] };
  const all: TagSuggestion[] = [
    ...others.map((member) => ({ name: member.name, member })),
    { name: EVERYBODY },
  ];
  const wanted = foldText(typed);
  const matching = all.filter(({ name }) => ` ${foldText(name)}`.includes(` ${wanted}`));
  // The tag for everybody comes last, so that nobody chooses it by mistake.
  const offers = matching.filter(({ member }, index) => index < SUGGESTIONS_MAX || !member);
  return { start: beforeCaret.length - typed.length - 1, offers };
}

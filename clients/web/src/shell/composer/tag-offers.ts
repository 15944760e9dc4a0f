// Whom the message field offers after an `@`.

import { foldText, type MemberView } from '@rockpool/client-core';
import { EVERYBODY } from '../message/tags.ts';

const OFFERS_MAX = 6;
/** An `@` that begins a word, and what was typed after it on the same line. */
const BEGUN_TAG = /(?<![\p{Script=Latin}\d/])@((?:[^@\s][^@\n]*)?)$/u;
const TYPED_CHARACTERS_MAX = 64;

export interface TagOffer {
  readonly name: string;
  /** Omitted in the offer that tags everybody. */
  readonly member?: MemberView;
}

/** `start` is the place of the `@`. */
export function tagOffers(beforeCaret: string, members: readonly MemberView[]) {
  const typed = BEGUN_TAG.exec(beforeCaret.slice(-TYPED_CHARACTERS_MAX))?.[1];
  const others = members.filter(({ isMe }) => !isMe);
  if (typed === undefined || others.length === 0) return { start: -1, offers: [] };
  const all: TagOffer[] = [
    ...others.map((member) => ({ name: member.name, member })),
    { name: EVERYBODY },
  ];
  const wanted = foldText(typed);
  const matching = all.filter(({ name }) => ` ${foldText(name)}`.includes(` ${wanted}`));
  // The tag for everybody comes last, so that nobody chooses it by mistake.
  const offers = matching.filter(({ member }, index) => index < OFFERS_MAX || !member);
  return { start: beforeCaret.length - typed.length - 1, offers };
}

// The whispers that invite one person to a chat or a pool.

import { decodeInviteLink, type InviteLink, toHex } from '@rockpool/protocol';
import { INVITE_LIFE_DEFAULT_MS, PERSONAL_INVITE_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import type { Id } from '../../view/entries.ts';

/** These texts mark the invites in signed whispers. They are part of the protocol, and never translated. */
const WORDS = {
  /** [CHAT-8] */
  chat: 'I would like to chat with you privately: my message waits at ',
  /** [CHAT-2] */
  released: 'I would like to chat with you privately: ',
  /** [CHAT-13] */
  pool: 'I have added you to a pool: ',
  /** [CHAT-16] */
  request: 'I have started a new pool with the same people, which you can join for a year: ',
  /** Releases up to 0.5.0 wrote this request, whose invite lasted a week. */
  weekRequest: 'I have started a new pool with the same people: ',
} as const;

export type InviteKind = Exclude<keyof typeof WORDS, 'request' | 'weekRequest'>;

export interface Invite {
  readonly kind: InviteKind;
  /** It invites to a pool, and only the person may follow it. */
  readonly isRequest: boolean;
  readonly whisper: Message;
  readonly link: InviteLink;
  /** The pool to which it invites, and the one that stores it. */
  readonly poolId: Id;
  readonly sharedId: Id;
  /** Its recipient, or its author if it is for this person. */
  readonly other: Id;
}

export function inviteText(kind: keyof typeof WORDS, link: string): string {
  return WORDS[kind] + link;
}

export function isFresh({ whisper }: Invite, nowMs: number): boolean {
  const isShort = whisper.kind === 'text' && whisper.text.startsWith(WORDS.weekRequest);
  return nowMs < whisper.timeMs + (isShort ? INVITE_LIFE_DEFAULT_MS : PERSONAL_INVITE_LIFE_MAX_MS);
}

/** Each view asks for all invites, so each is decoded once. */
const decoded = new WeakMap<Message, Invite | undefined>();

export function inviteIn(sharedId: Id, whisper: Message): Invite | undefined {
  if (whisper.kind !== 'text' || whisper.whisperTo === undefined) return undefined;
  if (decoded.has(whisper)) return decoded.get(whisper);
  const { text, mine, whisperTo, author } = whisper;
  const words = (['chat', 'released', 'pool', 'request', 'weekRequest'] as const).find((it) =>
    text.startsWith(WORDS[it]),
  );
  const isRequest = words === 'request' || words === 'weekRequest';
  const kind = isRequest ? 'pool' : words;
  const read = kind && decodeInviteLink(text.slice(text.indexOf('#') + 1));
  const link = read?.ok ? read.value : undefined;
  const other = (mine ? whisperTo : author).userId;
  const invite = kind &&
    link && { kind, isRequest, whisper, link, poolId: toHex(link.pool[1]), sharedId, other };
  decoded.set(whisper, invite);
  return invite;
}

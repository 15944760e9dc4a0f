// Encodes and recognises the whispers that invite one person to a chat or a pool.

import { decodeInviteLink, type InviteLink, toHex } from '@rockpool/protocol';
import { INVITE_LIFE_DEFAULT_MS, PERSONAL_INVITE_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import type { Id } from '../../view/entries.ts';

/** These texts mark the invites in signed whispers. They are part of the protocol, and never translated. */
const INVITE_PREFIXES = {
  /** [CHAT-8] Invites to a private chat, which the recipient's device joins automatically. */
  chat: 'I would like to chat with you privately: my message waits at ',
  /** [CHAT-2] Invites to a private chat if the recipient has a device that does not join chats automatically. */
  released: 'I would like to chat with you privately: ',
  /** [CHAT-13] Adds the recipient to a pool, which their device joins automatically. */
  pool: 'I have added you to a pool: ',
  /** [CHAT-16] Asks the recipient to join a pool. They must accept it themselves. */
  request: 'I have started a new pool with the same people, which you can join for a year: ',
  /** Releases up to 0.5.0 wrote requests with this text, and their invites lasted a week. */
  weekRequest: 'I have started a new pool with the same people: ',
} as const;

export type InviteKind = Exclude<keyof typeof INVITE_PREFIXES, 'request' | 'weekRequest'>;

export interface Invite {
  readonly kind: InviteKind;
  /** A request is an invite to a pool that the person must accept themselves, so no device accepts it automatically. */
  readonly isRequest: boolean;
  readonly whisper: Message;
  readonly link: InviteLink;
  /** `poolId` is the pool that the invite is for, and `sharedId` is the pool that stores the whisper. */
  readonly poolId: Id;
  readonly sharedId: Id;
  /** The other person is the invite's recipient, or its author if the invite is addressed to this person. */
  readonly other: Id;
}

export function inviteText(kind: keyof typeof INVITE_PREFIXES, link: string): string {
  return INVITE_PREFIXES[kind] + link;
}

export function isFresh({ whisper }: Invite, nowMs: number): boolean {
  const isShort = whisper.kind === 'text' && whisper.text.startsWith(INVITE_PREFIXES.weekRequest);
  return nowMs < whisper.timeMs + (isShort ? INVITE_LIFE_DEFAULT_MS : PERSONAL_INVITE_LIFE_MAX_MS);
}

/** Decoded invites are cached, because every new view asks for all invites. */
const decoded = new WeakMap<Message, Invite | undefined>();

export function inviteIn(sharedId: Id, whisper: Message): Invite | undefined {
  if (whisper.kind !== 'text' || whisper.whisperTo === undefined) return undefined;
  if (decoded.has(whisper)) return decoded.get(whisper);
  const { text, mine, whisperTo, author } = whisper;
  const words = (['chat', 'released', 'pool', 'request', 'weekRequest'] as const).find((it) =>
    text.startsWith(INVITE_PREFIXES[it]),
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

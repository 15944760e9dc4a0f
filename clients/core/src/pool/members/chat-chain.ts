// [CHAT-1] Determines which pools are private chats. The chain alone decides this, so every device knows it before
// receiving any record.

import {
  type Bytes,
  concatBytes,
  equalBytes,
  peekPoolStatement,
  type StoredChainEntry,
  toHex,
  utf8,
} from '@rockpool/protocol';

const SALT_START = utf8('chat');
export const SALT_RANDOM_BYTES = 16 - SALT_START.length;

export function chatSalt(random: Bytes): Bytes {
  return concatBytes(SALT_START, random);
}

/** [CHAT-7] Describes a pool that was a private chat until a third person joined. User ids are in hex. */
export interface OpenedChat {
  readonly people: readonly string[];
  readonly third: string;
  /** The seq of the chain entry with which the third person joined. */
  readonly seq: number;
  readonly timeMs: number;
}

/**
 * Returns undefined if the pool did not begin as a private chat. `people` are its first two users (hex ids), the
 * founder first. `partner` is the user for whom the chat was created; anybody else who joins counts as a third person.
 */
export function chatIn(
  chainEntries: readonly StoredChainEntry[],
  partner?: string,
): { readonly people: readonly string[]; readonly opened?: OpenedChat } | undefined {
  const people: string[] = [];
  for (const [seq, { envelope, time }] of chainEntries.entries()) {
    const peeked = peekPoolStatement(envelope);
    if (!peeked.ok) return undefined;
    const { statement, author } = peeked.value;
    if (statement.kind === 'pool.genesis') {
      if (!equalBytes(statement.salt.subarray(0, SALT_START.length), SALT_START)) return undefined;
    } else if (statement.kind !== 'pool.join') continue;
    const user = toHex(author.user[1]);
    if (people.includes(user)) continue;
    if (people.length === 1 && partner !== undefined && partner !== user) people.push(partner);
    if (people.length === 2) return { people, opened: { people, third: user, seq, timeMs: time } };
    people.push(user);
  }
  return { people };
}

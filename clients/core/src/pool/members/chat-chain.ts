// [CHAT-1] Which pools are private chats. The chain alone says so, and therefore every device knows it before it has any record.

import {
  type Bytes,
  concatBytes,
  equalBytes,
  peekPoolStatement,
  type StoredLink,
  toHex,
  utf8,
} from '@rockpool/protocol';

const SALT_START = utf8('chat');
export const SALT_RANDOM_BYTES = 16 - SALT_START.length;

export function chatSalt(random: Bytes): Bytes {
  return concatBytes(SALT_START, random);
}

/** All who have ever been in the chat (hex), its founder first. Undefined if the pool is no private chat. */
export function peopleOfChat(links: readonly StoredLink[]): readonly string[] | undefined {
  const people = new Set<string>();
  for (const { envelope } of links) {
    const peeked = peekPoolStatement(envelope);
    if (!peeked.ok) return undefined;
    const { statement, author } = peeked.value;
    if (statement.kind === 'pool.genesis') {
      if (!equalBytes(statement.salt.subarray(0, SALT_START.length), SALT_START)) return undefined;
    } else if (statement.kind !== 'pool.join') continue;
    if (people.add(toHex(author.user[1])).size > 2) return undefined;
  }
  return [...people];
}

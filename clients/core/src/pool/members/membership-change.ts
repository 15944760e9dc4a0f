// Turns the entries of a pool's chain into the membership changes that users are shown.

import { type Bytes, findMember, peekPoolStatement, toHex } from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';
import type { TimelineItem } from '../../records/timeline.ts';
import type { JoinEntry, MembershipEntry } from '../../view/entries.ts';
import type { People } from './people.ts';

type Change = Pick<JoinEntry, 'kind' | 'inviteId'> | Pick<MembershipEntry, 'kind' | 'change'>;

/**
 * Returns undefined if the chain entry changes no membership. In the result, `user` is the person whom the entry is
 * about, and `author` is the person who made the entry.
 */
export function membershipChange(
  { entries: chainEntries, states }: PoolChain,
  seq: number,
): (Change & { readonly seq: number; readonly user: Bytes; readonly author: Bytes }) | undefined {
  const [chainEntry, before] = [chainEntries[seq], states[seq - 1]];
  const peeked = chainEntry && peekPoolStatement(chainEntry.envelope);
  if (!peeked?.ok || before === undefined) return undefined;
  const { statement } = peeked.value;
  const [, author] = peeked.value.author.user;
  switch (statement.kind) {
    case 'pool.join':
      return { kind: 'joined', inviteId: toHex(statement.invite), seq, user: author, author };
    case 'pool.end':
      // A `pool.end` about a former member only corrects where the logs end, so it is not a membership change.
      return statement.device === undefined && findMember(before, statement.user)
        ? { kind: 'membership', change: 'ended', seq, user: statement.user[1], author }
        : undefined;
    case 'pool.role':
      return { kind: 'membership', change: statement.role, seq, user: statement.user[1], author };
    default:
      return undefined;
  }
}

/** Returns the timeline item for a chain entry, if the entry has such an item. `self` is this user's id. */
export function membershipItem(
  chain: PoolChain,
  at: number,
  people: People,
  self: string,
): TimelineItem | undefined {
  const change = membershipChange(chain, at);
  if (change === undefined) return undefined;
  const timeMs = chain.entries[at]?.time ?? 0;
  const { seq, user, author, ...rest } = change;
  const [id, by] = [toHex(user), toHex(author)];
  return {
    key: { ms: timeMs, counter: 0, device: '', seq },
    entry: {
      ...rest,
      id: `${rest.kind === 'joined' ? 'joined' : 'changed'}-${seq}`,
      author: people.person(id),
      deviceId: '',
      mine: id === self,
      ...(by === id ? {} : { by: { ...people.person(by), isMe: by === self } }),
      timeMs,
      heldByOthers: 0,
    },
  };
}

// What a link of a pool's chain tells people about a membership.

import { type Bytes, findMember, peekPoolStatement, toHex } from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';
import type { TimelineItem } from '../../records/timeline.ts';
import type { JoinEntry, MembershipEntry } from '../../view/entries.ts';
import type { People } from './people.ts';

type Change = Pick<JoinEntry, 'kind' | 'inviteId'> | Pick<MembershipEntry, 'kind' | 'change'>;

/** `user` is whom the link is about, `author` who made it. Undefined if it changes no membership. */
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
      // For a former member, it only corrects where the logs end.
      return statement.device === undefined && findMember(before, statement.user)
        ? { kind: 'membership', change: 'ended', seq, user: statement.user[1], author }
        : undefined;
    case 'pool.role':
      return { kind: 'membership', change: statement.role, seq, user: statement.user[1], author };
    default:
      return undefined;
  }
}

/** The entry for a link, if it has one. `self` is this person's user id. */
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

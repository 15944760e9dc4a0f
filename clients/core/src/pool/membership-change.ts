// What a link of a pool's chain tells people about a membership.

import { type Bytes, peekPoolStatement, type StoredLink, toHex } from '@rockpool/protocol';
import type { JoinEntry, MembershipEntry } from '../entry-view.ts';
import type { TimelineItem } from '../messages/timeline.ts';
import type { People } from './people.ts';

type Change = Pick<JoinEntry, 'kind' | 'inviteId'> | Pick<MembershipEntry, 'kind' | 'change'>;

/** `user` is whom the link is about, `author` who made it. Undefined if it changes no membership. */
export function membershipChange(
  envelope: Bytes,
): (Change & { readonly seq: number; readonly user: Bytes; readonly author: Bytes }) | undefined {
  const peeked = peekPoolStatement(envelope);
  if (!peeked.ok) return undefined;
  const { statement, seq } = peeked.value;
  const [, author] = peeked.value.author.user;
  switch (statement.kind) {
    case 'pool.join':
      return { kind: 'joined', inviteId: toHex(statement.invite), seq, user: author, author };
    case 'pool.end':
      return statement.device === undefined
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
  { envelope, time: timeMs }: StoredLink,
  people: People,
  self: string,
): TimelineItem | undefined {
  const change = membershipChange(envelope);
  if (change === undefined) return undefined;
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

// What devices of the first release can verify of a pool's chain and of its members' chains. They stop at the first link
// of a kind that they do not know, and refuse all that refers to a later one.

import {
  type Bytes,
  type Head,
  isOriginListed,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Signature,
  toHex,
} from '@rockpool/protocol';
import type { Chains } from '../../identity/chains/chains.ts';
import { headOf, type PoolChain, type UserChain } from '../../identity/chains/held-chain.ts';
import type { DeviceLog } from '../../records/logs/device-log.ts';
import type { PoolDevice } from './members.ts';

/** Number of links at the start of a user's chain that the first release can verify, counting on from `known`. */
export function levelOneUserLinks({ links, states: [first] }: UserChain, known = 0): number {
  // Passkeys do not change within the links that a device of level 1 can verify.
  const isKnown = (signature: Signature) =>
    signature.by === 'passkey'
      ? first !== undefined && isOriginListed(first, signature)
      : signature.by !== 'recovery';
  const isOfLevelOne = (envelope: Bytes) => {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok || !peeked.value.envelope.sigs.every(isKnown)) return false;
    const { kind } = peeked.value.statement;
    return kind === 'user.genesis' || kind === 'device.add';
  };
  let count = known;
  for (let link = links[count]; link && isOfLevelOne(link.envelope); link = links[count]) count++;
  return count;
}

/**
 * Number of links at the start of a pool's chain that the first release can verify, counting on from `known`: those
 * before the first one of a later kind, or by an author who cites an own link that it cannot verify.
 */
export function levelOnePoolLinks(
  { links }: PoolChain,
  userLinks: (user: Ref) => number,
  known = 0,
): number {
  const isOfLevelOne = (envelope: Bytes) => {
    const peeked = peekPoolStatement(envelope);
    if (!peeked.ok) return false;
    const { statement, author } = peeked.value;
    const isKnownKind =
      statement.kind === 'pool.genesis' ||
      statement.kind === 'pool.join' ||
      (statement.kind === 'pool.invite' && statement.uses === 1);
    return isKnownKind && author.head[0] < userLinks(author.user);
  };
  let count = known;
  for (let link = links[count]; link && isOfLevelOne(link.envelope); link = links[count]) count++;
  return count;
}

/** Counts on from earlier results, because chains only grow. */
export class LevelOneReaders {
  readonly #chains: Pick<Chains, 'pool' | 'user'>;
  readonly #pool: Ref;
  readonly #userLinks = new Map<string, number>();
  #poolLinks = 0;

  constructor(chains: Pick<Chains, 'pool' | 'user'>, pool: Ref) {
    this.#chains = chains;
    this.#pool = pool;
  }

  /** The newest link that level 1 devices can verify, or the link `joinedSeq` with which an author joined, if that is newer. */
  head(joinedSeq = 0): Head {
    const chain = this.#chains.pool(this.#pool);
    if (chain !== undefined) {
      this.#poolLinks = levelOnePoolLinks(chain, (user) => this.#linksOf(user), this.#poolLinks);
    }
    const state = chain?.states[Math.max(this.#poolLinks - 1, joinedSeq)];
    return state === undefined ? [0, this.#pool[1]] : headOf(state);
  }

  /** Whether level 1 devices can verify this log of the device. A member who has joined again cites the new join in the log. */
  canRead({ poolSeq }: DeviceLog, { joinedSeq, entry, user }: PoolDevice): boolean {
    const isCitedKnown = Math.max(joinedSeq, poolSeq) <= this.head()[0];
    return isCitedKnown && entry.addedSeq < this.#linksOf(user);
  }

  #linksOf(user: Ref): number {
    const id = toHex(user[1]);
    const chain = this.#chains.user(user);
    const count = chain === undefined ? 0 : levelOneUserLinks(chain, this.#userLinks.get(id));
    this.#userLinks.set(id, count);
    return count;
  }
}

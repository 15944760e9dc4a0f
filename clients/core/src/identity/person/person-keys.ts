// [PER-2] The person's keys, for whoever seals to people or opens what was sealed to this person. The feature `restore` fills them.

import { type Bytes, type Ref, taggedHash } from '@rockpool/protocol';
import type { Push } from '@rockpool/protocol/push';
import type { KeyPair } from '../../base/ports.ts';
import { deviceRevocations } from '../chains/ended-devices.ts';
import type { UserChain } from '../chains/stored-chain.ts';

const ID_BYTES = 16;

/** The public half of somebody's key, with the seq of a link of their chain at which it counted. */
export interface PersonKey {
  readonly user: Ref;
  readonly point: Bytes;
  readonly seq: number;
}

export function pointId(point: Bytes): Bytes {
  return taggedHash('person', point).slice(0, ID_BYTES);
}

export function stillCounts(
  { seq }: Pick<PersonKey, 'seq'>,
  chain: UserChain | undefined,
): boolean {
  return chain !== undefined && deviceRevocations(chain).newestSeq <= seq;
}

export class PersonKeys {
  /** This person's pairs by id (hex). Its identity changes with its content. */
  pairs: ReadonlyMap<string, KeyPair> = new Map();
  /** The one that this device has last chosen. */
  own: PersonKey | undefined;
  /** An empty device is fetching the pairs until this resolves. Reading a box before that would be in vain. */
  fetched: Promise<unknown> | undefined;
  /** The same for the shared values, which have its list of pools. */
  listFetched: Promise<unknown> | undefined;
  /** When it began with that, if it has signed in during this run. */
  signedInMs = Number.NEGATIVE_INFINITY;
  /** The keys of these people that count, the oldest first. Undefined if the servers have not answered in time. */
  lookUp: (users: readonly Ref[]) => Promise<readonly PersonKey[] | undefined> = async () => [];
  /** [PER-14] The pushes that an earlier device has prepared for a message in this pool. */
  preparedPushes: (pool: Ref) => Promise<readonly Push[]> = async () => [];
  /** To be called when a pair was added, so that all pools try it and grant to it. */
  readonly changed: () => void;

  constructor(changed: () => void) {
    this.changed = changed;
  }
}

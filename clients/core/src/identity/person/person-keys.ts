// [PER-2] Provides person keys to the code that encrypts to people or decrypts what was encrypted to this person. The
// `restore` feature supplies the keys.

import { type Bytes, type Ref, taggedHash } from '@rockpool/protocol';
import type { Push } from '@rockpool/protocol/push';
import type { KeyPair } from '../../base/ports.ts';
import { deviceRevocations } from '../chains/ended-devices.ts';
import type { UserChain } from '../chains/stored-chain.ts';

const ID_BYTES = 16;

/** Describes a person's public key. `seq` is an entry of the person's chain at which the key was valid. */
export interface PersonKey {
  readonly user: Ref;
  readonly point: Bytes;
  readonly seq: number;
}

export function pointId(point: Bytes): Bytes {
  return taggedHash('person', point).slice(0, ID_BYTES);
}

export function isPersonKeyValid(
  { seq }: Pick<PersonKey, 'seq'>,
  chain: UserChain | undefined,
): boolean {
  return chain !== undefined && deviceRevocations(chain).newestSeq <= seq;
}

export class PersonKeys {
  /** Maps an id (hex) to each of this person's key pairs. The map is replaced whenever its content changes. */
  pairs: ReadonlyMap<string, KeyPair> = new Map();
  /** This is the person key that this device chose most recently. */
  own: PersonKey | undefined;
  /**
   * A new device is still fetching the key pairs until this promise resolves. Reading a mailbox namespace before then
   * would be pointless.
   */
  fetched: Promise<unknown> | undefined;
  /** A new device is still fetching the shared values, which contain its list of pools, until this promise resolves. */
  listFetched: Promise<unknown> | undefined;
  /** The time at which the device began those fetches, if it has signed in during this run. */
  signedInMs = Number.NEGATIVE_INFINITY;
  /** Returns the valid keys of the given people, oldest first, or undefined if the servers have not answered in time. */
  lookUp: (users: readonly Ref[]) => Promise<readonly PersonKey[] | undefined> = async () => [];
  /** [PER-14] Returns the pushes that an earlier device has prepared for a message in the given pool. */
  preparedPushes: (pool: Ref) => Promise<readonly Push[]> = async () => [];
  /** Call this when a key pair was added, so that all pools try to decrypt with the pair and wrap their keys for it. */
  readonly changed: () => void;

  constructor(changed: () => void) {
    this.changed = changed;
  }
}

// [PER-2] Gives access to person keys: HPKE key pairs that belong to an account and not to one device, so that a new
// device can decrypt earlier data. The `restore` feature fills in the keys and the functions.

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
  /** On a new device, resolves once `pairs` has been fetched. Nothing in the mailbox can be decrypted before then. */
  fetched: Promise<unknown> | undefined;
  /** On a new device, resolves once the shared values, which include the person's list of pools, have been fetched. */
  listFetched: Promise<unknown> | undefined;
  /** The time at which `fetched` and `listFetched` were started. It is set only if the device signed in in this run. */
  signedInMs = Number.NEGATIVE_INFINITY;
  /** Returns the valid keys of the given people, oldest first, or undefined if the servers have not answered in time. */
  lookUp: (users: readonly Ref[]) => Promise<readonly PersonKey[] | undefined> = async () => [];
  /** [PER-14] Returns the push notifications that the person's earlier device prepared for a message in the pool. */
  preparedPushes: (pool: Ref) => Promise<readonly Push[]> = async () => [];
  /** Call this when a key pair was added, so that all pools try to decrypt with the pair and wrap their keys for it. */
  readonly changed: () => void;

  constructor(changed: () => void) {
    this.changed = changed;
  }
}

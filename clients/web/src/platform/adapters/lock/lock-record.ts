// Defines the row that marks this browser as locked and says how to unlock it. Format: version u8 (2) | `isEnding` u8 |
// salt (32) | encrypted key (61) | length u8 | relying party id | id of the passkey.

import { type Bytes, concatBytes, utf8 } from '@rockpool/protocol';
import {
  CIPHER_OVERHEAD_BYTES,
  type Cipher,
  cipherWithKey,
  cipherWithSecret,
  KEY_BYTES,
} from './cipher.ts';

const VERSION = 2;
export const SALT_BYTES = 32;
const KEY_AT = 2 + SALT_BYTES;
const RP_ID_AT = KEY_AT + KEY_BYTES + CIPHER_OVERHEAD_BYTES;
/** The label for deriving a key from the passkey's secret. Nothing else uses this label. */
const PURPOSE = 'rockpool/web/lock/v1';
const KEY_NAME = 'lock';

export interface LockRecord {
  /** The credential id of the passkey that opens the lock. */
  readonly credential: Bytes;
  /** The host name to which the passkey is bound. It differs from the page's host after the servers have moved. */
  readonly rpId: string;
  /** The passkey derives its secret from this salt. */
  readonly salt: Bytes;
  /** The key for all stored data, itself encrypted with the passkey's secret. */
  readonly key: Bytes;
  /** True while the lock is being turned off and the stored data is being decrypted. */
  readonly isEnding: boolean;
}

export function encodeLock({ credential, rpId, salt, key, isEnding }: LockRecord): Bytes {
  return concatBytes(
    Uint8Array.of(VERSION, Number(isEnding)),
    salt,
    key,
    encodeHost(rpId),
    credential,
  );
}

export function decodeLock(stored: Bytes): LockRecord {
  const row = stored[0] === 1 ? fromVersion1(stored) : stored;
  const credentialAt = RP_ID_AT + 1 + (row[RP_ID_AT] ?? 0);
  // The error is named VersionError, like IndexedDB's error for a database of a newer version.
  if ((row[0] ?? 0) > VERSION)
    throw new DOMException('a newer version has locked this browser', 'VersionError');
  if (row[0] !== VERSION || row.length <= credentialAt)
    throw new Error('the lock of this browser has a form that this version does not know');
  return {
    isEnding: row[1] === 1,
    salt: row.slice(2, KEY_AT),
    key: row.slice(KEY_AT, RP_ID_AT),
    rpId: new TextDecoder().decode(row.subarray(RP_ID_AT + 1, credentialAt)),
    credential: row.slice(credentialAt),
  };
}

/** A row of version 1 has no relying party id, because its passkey is bound to the page's host name. */
function fromVersion1(row: Bytes): Bytes {
  const encodedHost = encodeHost(location.hostname);
  return concatBytes(
    Uint8Array.of(VERSION),
    row.subarray(1, RP_ID_AT),
    encodedHost,
    row.subarray(RP_ID_AT),
  );
}

function encodeHost(host: string): Bytes {
  return concatBytes(Uint8Array.of(host.length), utf8(host));
}

/** Creates a lock with a new data key, which is encrypted with the passkey's secret. */
export async function createLock(passkey: {
  readonly credential: Bytes;
  readonly rpId: string;
  readonly salt: Bytes;
  readonly secret: Bytes;
}): Promise<{ readonly record: LockRecord; readonly cipher: Cipher }> {
  const { credential, rpId, salt, secret } = passkey;
  const dataKey = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
  const key = await (await cipherWithSecret(secret, PURPOSE)).encrypt(KEY_NAME, dataKey);
  const cipher = await cipherWithKey(dataKey);
  dataKey.fill(0);
  return { record: { credential, rpId, salt, key, isEnding: false }, cipher };
}

/** Rejects if the secret does not come from the lock's passkey. */
export async function openLock({ key }: LockRecord, secret: Bytes): Promise<Cipher> {
  const dataKey = await (await cipherWithSecret(secret, PURPOSE)).open(KEY_NAME, key);
  const cipher = await cipherWithKey(dataKey);
  dataKey.fill(0);
  return cipher;
}

/**
 * Opens a lock that was created with an empty secret, and returns undefined for any other. Release 0.2.0 created such
 * locks when the passkey returned its secret as base64url, and anybody can open them. Re-encrypting the data key would
 * not repair one, because the old row stays in the browser's files.
 */
export function openEmptyLock(record: LockRecord): Promise<Cipher | undefined> {
  // A lock that has a real secret does not open with the empty one.
  return openLock(record, new Uint8Array(0)).catch(() => undefined);
}

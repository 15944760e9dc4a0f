// Opens or creates the master key, which encrypts this device's own keys. The master key is stored in the operating
// system's keyring. Without a keyring, the key is stored on the disk, encrypted with a passphrase, so that a copy of
// the disk does not reveal the key.

import { randomBytes } from 'node:crypto';
import { AgentError } from '../agent-errors.ts';
import { type Keyring, KeyringError } from './keyring.ts';
import { readMasterKeyFile, writeMasterKeyFile } from './master-key-file.ts';
import {
  decryptSecret,
  encryptSecret,
  hasValidLength,
  type ScryptCost,
} from './passphrase-encryption.ts';

const KEY_BYTES = 32;
const ENTRY_BYTES = 16;
/**
 * The first release treated a byte order mark at the start of a passphrase file as part of the passphrase, so that
 * variant is tried too.
 */
const BYTE_ORDER_MARK = '\ufeff';

/**
 * Gives two decodings of a passphrase file. Releases up to 0.5.0 read every file as UTF-8, so a key may be encrypted
 * with `former`.
 */
export interface PassphraseDecodings {
  /** The text is undefined if the file cannot be decoded. */
  readonly text: string | undefined;
  readonly former: string;
}

export interface PassphrasePort {
  /**
   * `choose` asks for a new passphrase, which a person should type twice. `unlock` asks for the existing passphrase.
   * Resolves to undefined if there is nobody to ask, or if the person gave up.
   */
  ask(purpose: 'choose' | 'unlock'): Promise<string | PassphraseDecodings | undefined>;
}

export interface MasterKeySources {
  /** If `keyring` is undefined, a passphrase is used even if the system has a keyring. */
  readonly keyring: Keyring | undefined;
  readonly passphrases: PassphrasePort;
  /** Sets the scrypt cost for a new passphrase. Only tests lower the cost. */
  readonly scryptCost?: ScryptCost;
}

/** Reads the 32-byte master key, or creates the key at the first start. Rejects with AgentError. */
export async function openMasterKey(path: string, sources: MasterKeySources): Promise<Uint8Array> {
  const location = await readMasterKeyFile(path);
  if (location === undefined) return createMasterKey(path, sources);
  if (location.kind === 'keyring') return readFromKeyring(location.entry, sources.keyring);
  const passphrase = await sources.passphrases.ask('unlock');
  if (passphrase === undefined) throw new AgentError('AGENT_PASSPHRASE_NEEDED');
  const readings =
    typeof passphrase === 'string' ? [passphrase] : [passphrase.text, passphrase.former];
  for (const reading of readings) {
    if (reading === undefined || !hasValidLength(reading)) continue;
    for (const candidate of [reading, `${BYTE_ORDER_MARK}${reading}`]) {
      const key = await decryptSecret(candidate, location.secret);
      if (key !== undefined) return key;
    }
  }
  throw readings[0] === undefined ? undecodable() : new AgentError('AGENT_PASSPHRASE_WRONG');
}

const undecodable = () => new AgentError('TEXT_ENCODING', 'This concerns the passphrase file.');

async function readFromKeyring(entry: string, keyring: Keyring | undefined): Promise<Uint8Array> {
  if (keyring === undefined) throw new AgentError('AGENT_KEYRING_UNAVAILABLE');
  let key: Uint8Array | undefined;
  try {
    key = await keyring.read(entry);
  } catch (error) {
    throw keyringFailure(error);
  }
  if (key?.length !== KEY_BYTES)
    throw new AgentError('AGENT_KEYRING_EMPTY', `The entry has the name ${entry}.`);
  return key;
}

/** Stores the key before writing the file, so that the file never refers to a missing key. */
async function createMasterKey(path: string, sources: MasterKeySources): Promise<Uint8Array> {
  const key = new Uint8Array(randomBytes(KEY_BYTES));
  const entry = randomBytes(ENTRY_BYTES).toString('hex');
  const keyringError = await writeToKeyring(entry, key, sources.keyring);
  if (keyringError === undefined) {
    await writeMasterKeyFile(path, { kind: 'keyring', entry });
    return key;
  }
  const given = await sources.passphrases.ask('choose');
  if (given === undefined) throw keyringError;
  const passphrase = typeof given === 'string' ? given : given.text;
  if (passphrase === undefined) throw undecodable();
  if (!hasValidLength(passphrase)) throw new AgentError('AGENT_PASSPHRASE_UNFIT');
  const secret = await encryptSecret(passphrase, key, sources.scryptCost);
  await writeMasterKeyFile(path, { kind: 'passphrase', secret });
  return key;
}

/** Resolves to undefined if the keyring stored the key and can return the key, and otherwise resolves to the error. */
async function writeToKeyring(
  entry: string,
  key: Uint8Array,
  keyring: Keyring | undefined,
): Promise<AgentError | undefined> {
  if (keyring === undefined) return new AgentError('AGENT_PASSPHRASE_NEEDED');
  try {
    await keyring.write(entry, key);
    const stored = await keyring.read(entry);
    if (stored !== undefined && Buffer.compare(stored, key) === 0) return undefined;
    return new AgentError('AGENT_PASSPHRASE_NEEDED');
  } catch (error) {
    const locked = error instanceof KeyringError && error.reason === 'locked';
    return locked ? keyringFailure(error) : new AgentError('AGENT_PASSPHRASE_NEEDED');
  }
}

function keyringFailure(error: unknown): AgentError {
  const locked = error instanceof KeyringError && error.reason === 'locked';
  return new AgentError(locked ? 'AGENT_KEYRING_LOCKED' : 'AGENT_KEYRING_UNAVAILABLE', '', {
    cause: error,
  });
}

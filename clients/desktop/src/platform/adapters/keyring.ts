// Reads and writes secrets in the operating system's keyring.

import { AsyncEntry, type EntryOptions } from '@napi-rs/keyring';

export type KeyringFailure = 'locked' | 'unavailable';

/** The keyring did not read or write the secret. */
export class KeyringError extends Error {
  readonly reason: KeyringFailure;
  constructor(reason: KeyringFailure, options?: ErrorOptions) {
    super(`the keyring is ${reason}`, options);
    this.name = 'KeyringError';
    this.reason = reason;
  }
}

/** Both methods reject with KeyringError. */
export interface Keyring {
  read(name: string): Promise<Uint8Array | undefined>;
  write(name: string, secret: Uint8Array): Promise<void>;
}

const SERVICE = 'rockpool';
/**
 * By default the library falls back to the kernel's keyring, which loses everything when the machine
 * restarts.
 */
const OPTIONS: EntryOptions = { linux: { store: 'secret-service' } };

/** Secret Service on Linux, Keychain on macOS, Credential Manager on Windows. */
export const systemKeyring: Keyring = {
  async read(name) {
    const secret = await attempt(() => entryOf(name).getSecret());
    return secret === null ? undefined : Uint8Array.from(secret);
  },
  async write(name, secret) {
    await attempt(() => entryOf(name).setSecret(secret));
  },
};

function entryOf(name: string): AsyncEntry {
  return new AsyncEntry(SERVICE, name, OPTIONS);
}

async function attempt<T>(step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    throw new KeyringError(reasonOf(error), { cause: error });
  }
}

/** The library uses the same code for all errors, so only the message shows the reason. */
function reasonOf(error: unknown): KeyringFailure {
  const message = error instanceof Error ? error.message : '';
  return /dismissed|locked|denied|not allowed|cancel/i.test(message) ? 'locked' : 'unavailable';
}

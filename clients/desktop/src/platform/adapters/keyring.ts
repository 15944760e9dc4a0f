// Reads and writes secrets in the operating system's keyring.

import type { AsyncEntry, EntryOptions } from '@napi-rs/keyring';

export type KeyringFailure = 'locked' | 'unavailable';

/** Signals that the keyring did not read or write the secret. */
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
 * Secret Service is required, because by default the library falls back to the kernel's keyring, which loses everything
 * when the machine restarts.
 */
const OPTIONS: EntryOptions = { linux: { store: 'secret-service' } };

/** Uses Secret Service on Linux, Keychain on macOS, and Credential Manager on Windows. */
export const systemKeyring: Keyring = {
  async read(name) {
    const secret = await attempt(async () => (await entryOf(name)).getSecret());
    return secret === null ? undefined : Uint8Array.from(secret);
  },
  async write(name, secret) {
    await attempt(async () => (await entryOf(name)).setSecret(secret));
  },
};

/**
 * The library is imported lazily, because it does not load on a Windows without the Visual C++ runtime. Such a computer
 * counts as having no keyring.
 */
async function entryOf(name: string): Promise<AsyncEntry> {
  const library = await import('@napi-rs/keyring');
  return new library.AsyncEntry(SERVICE, name, OPTIONS);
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

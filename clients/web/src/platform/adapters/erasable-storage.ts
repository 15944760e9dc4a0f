// Encrypts drafts and invites in localStorage, so that signing out can erase them by deleting the key's database.
// Removing the values is not enough: Chromium keeps the localStorage of all sites in one log file, where a removed
// value stays readable for a long time, even after Clear-Site-Data.

import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { managedNonce } from '@noble/ciphers/utils.js';
import { fromBase64url, toBase64url, utf8 } from '@rockpool/protocol';
import { openDatabase } from './database.ts';

export const DRAFT_KEY_DATABASE = 'rockpool-draft-key';
const KEY_ROW = 'KEY';
const KEY_BYTES = 32;
/**
 * This prefix distinguishes the names of encrypted values from those of the plain values that releases up to 0.4.0
 * stored. The number is the format version.
 */
const ENCRYPTED_PREFIX = 'sealed-1:';

let key: Uint8Array | undefined;

/** Loads the key that encrypts drafts, and creates it if there is none. All tabs get the same key. */
export async function loadDraftKey(): Promise<void> {
  const database = await openDatabase(DRAFT_KEY_DATABASE);
  const loading = database.run(async (open) => {
    const { store, done } = open.transaction('rows', 'readwrite');
    const readOrMake = async () => {
      const stored = await store.get(KEY_ROW);
      const used = stored ?? crypto.getRandomValues(new Uint8Array(KEY_BYTES));
      if (stored === undefined) await store.put(used, KEY_ROW);
      return used;
    };
    [key] = await Promise.all([readOrMake(), done]);
  });
  await loading.finally(() => database.close());
}

/** Values whose name has a slash belong to a person or a pool, and are encrypted. The others are small settings. */
export const erasableStorage = {
  keys(): readonly string[] {
    const names = new Set(
      Object.keys(localStorage).map((name) => name.replace(ENCRYPTED_PREFIX, '')),
    );
    return [...names].filter((name) => this.getItem(name) !== null);
  },
  // Releases up to 0.4.0 stored plain values. If both forms exist, the plain value is newer, because `setItem` removes
  // it.
  getItem: (name: string) =>
    localStorage.getItem(name) ?? decrypt(localStorage.getItem(ENCRYPTED_PREFIX + name)),
  setItem(name: string, value: string): void {
    if (name.includes('/')) {
      // JSON encoding preserves a lone surrogate, which UTF-8 encoding would replace.
      const encrypted = cipher().encrypt(utf8(JSON.stringify(value)));
      localStorage.setItem(ENCRYPTED_PREFIX + name, toBase64url(encrypted));
      localStorage.removeItem(name);
    } else localStorage.setItem(name, value);
  },
  removeItem(name: string): void {
    for (const stored of [name, ENCRYPTED_PREFIX + name]) localStorage.removeItem(stored);
  },
};

/** A synchronous cipher is used, because the page may be closed before an asynchronous WebCrypto call has finished. */
function cipher() {
  if (key === undefined) throw new Error('the key for drafts is not loaded');
  return managedNonce(xchacha20poly1305)(key);
}

function decrypt(stored: string | null): string | null {
  const encrypted = stored ? fromBase64url(stored) : undefined;
  try {
    return encrypted ? JSON.parse(new TextDecoder().decode(cipher().decrypt(encrypted))) : null;
  } catch {
    // The key that encrypted the value was deleted, so the value counts as deleted too.
    return null;
  }
}

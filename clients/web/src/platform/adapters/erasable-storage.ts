// Chromium keeps the localStorage of all sites in one log, where a value stays readable long after it was removed, also after
// Clear-Site-Data. So drafts and invites are stored there encrypted. Their key is in a database, whose files signing out deletes.

import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { managedNonce } from '@noble/ciphers/utils.js';
import { fromBase64url, toBase64url, utf8 } from '@rockpool/protocol';
import { openDatabase } from './database.ts';

export const DRAFT_KEY_DATABASE = 'rockpool-draft-key';
const KEY_ROW = 'KEY';
const KEY_BYTES = 32;
/**
 * An encrypted value has another name, which tells it from the plain ones that releases up to 0.4.0 stored. The number is the
 * version of its form.
 */
const ENCRYPTED_PREFIX = 'sealed-1:';

let key: Uint8Array | undefined;

/** Makes the key if there is none. All tabs get the same. */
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
  // Releases up to 0.4.0 stored plain values. Such a one is the newer, because `setItem` removes it.
  getItem: (name: string) =>
    localStorage.getItem(name) ?? decrypt(localStorage.getItem(ENCRYPTED_PREFIX + name)),
  setItem(name: string, value: string): void {
    if (name.includes('/')) {
      // JSON keeps half of a surrogate pair, which UTF-8 would replace.
      const encrypted = cipher().encrypt(utf8(JSON.stringify(value)));
      localStorage.setItem(ENCRYPTED_PREFIX + name, toBase64url(encrypted));
      localStorage.removeItem(name);
    } else localStorage.setItem(name, value);
  },
  removeItem(name: string): void {
    for (const stored of [name, ENCRYPTED_PREFIX + name]) localStorage.removeItem(stored);
  },
};

/** WebCrypto is asynchronous, and a page may end before it has answered. */
function cipher() {
  if (key === undefined) throw new Error('the key for drafts is not loaded');
  return managedNonce(xchacha20poly1305)(key);
}

function decrypt(stored: string | null): string | null {
  const encrypted = stored ? fromBase64url(stored) : undefined;
  try {
    return encrypted ? JSON.parse(new TextDecoder().decode(cipher().decrypt(encrypted))) : null;
  } catch {
    // Its key was deleted, and so is the value.
    return null;
  }
}

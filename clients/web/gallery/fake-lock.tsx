// A locked browser for the gallery, which opens with no passkey.

import { Unlock } from '../src/features/account/lock/unlock.tsx';
import type { BrowserStorage, OpenedLock } from '../src/platform/adapters/browser-storage.ts';

const refuse = async () => {
  throw new Error('the gallery encrypts nothing');
};
const record = {
  credential: Uint8Array.of(1),
  salt: new Uint8Array(32),
  key: new Uint8Array(61),
  rpId: 'localhost',
  isEnding: false,
};

export const lock: OpenedLock = {
  record,
  cipher: { encrypt: refuse, open: refuse },
  openFiles: 2,
  hasExposedKeys: async () => true,
};

/** Nothing reads it before a passkey has answered. */
export const storage = {} as BrowserStorage;

export function LockedPage() {
  return (
    <Unlock
      record={record}
      convert={refuse}
      onOpen={() => {}}
      deleteAll={() => new Promise(() => {})}
    />
  );
}

// Changes of the person's account that a passkey must sign. If an action gets `paperKey`, the text of the account's paper key,
// that signs instead. Without it, the action fails with PAPER_KEY_NEEDED where only the paper key can sign.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** A passkey that does not belong to the account yet. */
export interface NewPasskey {
  readonly id: Uint8Array;
  readonly key: Uint8Array;
  readonly rpId: string;
  readonly origins: readonly string[];
}

const ERRORS = {
  PASSKEY_LAST: {
    message: 'Your account has no other passkey.',
    remedy: 'Add another one first.',
  },
  PAPER_KEY_NEEDED: {
    message: 'Your paper key must confirm this.',
    remedy: 'Type the code from your paper.',
  },
  PAPER_KEY_WRONG: {
    message: 'This is not the paper key of your account.',
    remedy: 'Compare each group with your newest paper.',
  },
  PAPER_KEY_LAST: {
    message: 'The paper key is your only way into your account.',
    remedy: 'Replace it, or add a passkey first.',
  },
  PASSKEY_LIMIT: {
    message: 'Your account has as many passkeys as it may have.',
    remedy: 'Go on without a new one, and remove one that you no longer have in Settings.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly account: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const account = {
  name: 'account',
  errors: ERRORS,
  actions: {
    /**
     * Asks for a passkey. `passkeyId`: a passkey to remove as well, because it may be on the lost device. `otherIds`: devices
     * to remove with it, such as those that it has added.
     */
    shutOutDevice: onDevice<
      (deviceId: Id, passkeyId?: Id, otherIds?: readonly Id[], paperKey?: string) => Acted
    >({ remote: 'here', order: 'queued' }),
    /** Asks for a passkey, and shuts out what `Me.leftOpen` is about. */
    completeRemovals: onDevice<(paperKey?: string) => Acted>({ remote: 'here', order: 'queued' }),
    /** Makes a passkey in a place that has none of this account. If the person's things are saved, a second prompt lets it open them. */
    createPasskey: onDevice<() => Acted<NewPasskey>>({ remote: 'here', order: 'queued' }),
    /** Asks for a passkey that the account has. Call it after a new click, because some browsers allow one prompt per click. */
    addPasskey: onDevice<(passkey: NewPasskey, paperKey?: string) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    removePasskey: onDevice<(passkeyId: Id, paperKey?: string) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    /** Leaves all pools and ends the account for good. What this person wrote stays with the others. Asks for a passkey. */
    closeAccount: onDevice<(paperKey?: string) => Acted>({
      remote: 'here',
      order: 'queued',
      opensAllPools: true,
    }),
  },
} as const;

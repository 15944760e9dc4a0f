// Declares the account changes that a passkey must sign. If an action is given `paperKey`, the text of the account's
// paper key, the paper key signs instead. Without `paperKey`, an action that only the paper key can sign fails with
// PAPER_KEY_NEEDED.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Describes a passkey that has been created but not yet added to the account. */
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
     * Revokes a device after a passkey prompt. `passkeyId` is a passkey to remove as well, because it may be on the
     * lost device. `otherIds` are further devices to revoke, such as those that the lost device added.
     */
    shutOutDevice: onDevice<
      (
        deviceId: Id,
        passkeyId?: Id,
        otherIds?: readonly Id[],
        paperKey?: string,
      ) => AsyncActionResult
    >({ remote: 'here', order: 'queued' }),
    /** Revokes the keys and devices that an earlier removal left valid (`Me.leftOpen`), after a passkey prompt. */
    completeRemovals: onDevice<(paperKey?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Creates a passkey in an authenticator that has none for this account. If the account's restore feature is on, a
     * second prompt lets the new passkey decrypt the saved data too.
     */
    createPasskey: onDevice<() => AsyncActionResult<NewPasskey>>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Adds the new passkey after a prompt for an existing one. Call this action after a new click, because some
     * browsers allow only one prompt per click.
     */
    addPasskey: onDevice<(passkey: NewPasskey, paperKey?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    removePasskey: onDevice<(passkeyId: Id, paperKey?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Leaves all pools and closes the account for good, after a passkey prompt. The other members keep what this person
     * wrote.
     */
    closeAccount: onDevice<(paperKey?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
      opensAllPools: true,
    }),
  },
} as const;

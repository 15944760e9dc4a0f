// Declares the actions for the paper key, with which a person signs up if they cannot create a passkey, or signs in
// after losing all their passkeys.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/**
 * Lists the devices and passkeys that were added with the paper key, or by a device or passkey that was itself added
 * that way.
 */
export interface PaperKeyUse {
  readonly deviceIds: readonly Id[];
  readonly passkeyIds: readonly Id[];
  /**
   * True if whoever used the paper key also knows the account's current one: it is the same key, or one of the listed
   * devices or passkeys created it.
   */
  readonly isKeyKnown: boolean;
  /** Removing the listed passkeys would leave none, so the compromised paper key must be replaced, not just removed. */
  readonly needsNewKey?: true;
}

const ERRORS = {
  PAPER_KEY_MISTYPED: {
    message: 'This is no paper key.',
    remedy: 'Compare each group with the paper.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly recovery: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const recovery = {
  name: 'recovery',
  errors: ERRORS,
  actions: {
    /**
     * Returns the text of a new paper key, with which the person can sign in without a passkey. The text is not stored,
     * and works only after `addPaperKey` or `createPaperAccount`. An interrupted sign-up is completed first.
     */
    createPaperKey: onDevice<() => AsyncActionResult<string>>({ remote: 'here' }),
    /**
     * Works like `createAccount`, but without a passkey. Call this action once the person has written down the text
     * from `createPaperKey`. After a failure it can be called again with the same text.
     */
    createPaperAccount: onDevice<
      (text: string, name?: string, isRestorable?: boolean) => AsyncActionResult
    >({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Call this action only once the person has written down the text, because it invalidates the former paper key.
     * Prompts for a passkey, unless the text of the `former` paper key is given.
     */
    addPaperKey: onDevice<(text: string, former?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    removePaperKey: onDevice<() => AsyncActionResult>({ remote: 'here', order: 'queued' }),
    /**
     * Signs in on this device with the text that the person typed from their paper. With `makesPasskey`, the account
     * also gets a new passkey. If the call fails with DEVICE_LIMIT, the passkey has been created, and the caller
     * repeats the call with the devices to remove in `removedIds`.
     */
    recoverAccount: onDevice<
      (typed: string, makesPasskey: boolean, removedIds?: readonly Id[]) => AsyncActionResult
    >({
      remote: 'here',
      order: 'queued',
    }),
    /** Finds what was added to the account with the paper key after `afterMs` and after this device was added. */
    findPaperKeyUse: onDevice<(afterMs: number) => AsyncActionResult<PaperKeyUse>>(),
    /**
     * Removes what `findPaperKeyUse` finds, and the paper key if `isKeyKnown`. Prompts for a passkey that is not being
     * removed. If `text` is given, it becomes the new paper key in the same chain entry.
     */
    undoPaperKeyUse: onDevice<
      (afterMs: number, text?: string, former?: string) => AsyncActionResult
    >({
      remote: 'here',
      order: 'queued',
    }),
  },
} as const;

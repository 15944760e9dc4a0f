// The paper key, with which a person joins who can make no passkey, or comes back who has lost every one.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** The devices and passkeys that were added with the paper key, or by a device or passkey that was itself added that way. */
export interface PaperKeyUse {
  readonly deviceIds: readonly Id[];
  readonly passkeyIds: readonly Id[];
  /** The account still has the paper key that was used, or one that was made by such a device or passkey. */
  readonly isKeyKnown: boolean;
  /** No passkey would be left, so that paper key can only be replaced. */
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
     * Returns the text of a new paper key, with which the person comes back without a passkey. It is stored nowhere, and
     * works only after `addPaperKey` or `createPaperAccount`. It first finishes an account whose making was interrupted.
     */
    createPaperKey: onDevice<() => Acted<string>>({ remote: 'here' }),
    /**
     * Does what `createAccount` does, without a passkey. Call it once the person has the text of `createPaperKey` on paper. After a
     * failure it can be called again with the same text.
     */
    createPaperAccount: onDevice<(text: string, name?: string, isRestorable?: boolean) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Call it once the person has the text on paper: the former paper key is void then. Asks for a passkey, unless the text of the
     * `former` one is given.
     */
    addPaperKey: onDevice<(text: string, former?: string) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    removePaperKey: onDevice<() => Acted>({ remote: 'here', order: 'queued' }),
    /**
     * Signs in on this device with what a person typed from their paper. With `makesPasskey`, the account also gets a new
     * passkey. After DEVICE_LIMIT it has that already, and `removedIds` names the devices to remove first.
     */
    recoverAccount: onDevice<
      (typed: string, makesPasskey: boolean, removedIds?: readonly Id[]) => Acted
    >({
      remote: 'here',
      order: 'queued',
    }),
    /** Finds what was added to the account with the paper key after this time, and after this device was added. */
    findPaperKeyUse: onDevice<(afterMs: number) => Acted<PaperKeyUse>>(),
    /**
     * Removes what `findPaperKeyUse` finds, and the paper key if `isKeyKnown`. Asks for a passkey that is not being removed. With
     * `text`, the same link does what `addPaperKey` does.
     */
    undoPaperKeyUse: onDevice<(afterMs: number, text?: string, former?: string) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
  },
} as const;

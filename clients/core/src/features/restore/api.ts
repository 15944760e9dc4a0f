// Declares the actions that restore a person's data to an empty device while nobody else is online
// (docs/internals/protocol/restore.md).

import { failuresOf } from '../../base/result.ts';
import { type AsyncActionResult, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

const ERRORS = {
  RESTORE_NO_SECRET: {
    message: 'This passkey cannot unlock your saved things here.',
    remedy: 'Use a paper key for that, or a passkey that is kept in another place.',
  },
  RESTORE_LOCKED: {
    message: 'Your things were not saved for this key.',
    remedy: 'Use another passkey or your paper key, or open Rockpool on another of your devices.',
  },
  RESTORE_UNAVAILABLE: {
    message: 'The server cannot keep or return your things now.',
    remedy: 'Try again later, or ask the person who runs it.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly restore: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export interface RestoreView {
  readonly isOn: boolean;
  /**
   * `openingPasskeys` counts the passkeys that can decrypt the saved data, out of the account's total of `passkeys`.
   */
  readonly openingPasskeys: number;
  readonly passkeys: number;
  /** These passkeys cannot decrypt the saved data yet. `setRestorable` prompts for one of them to set it up. */
  readonly withoutOpener?: readonly Id[];
  /** These passkeys have recently returned no PRF secret on this device, so prompting for them again is pointless. */
  readonly withoutSecret?: readonly Id[];
  readonly paperKeyOpens: boolean;
  /**
   * - `saved`: the server has confirmed that it stores everything that this device wants to save.
   * - `checking`: the server has not confirmed that yet, or this device is offline.
   * - `failed`: the server does not respond, or has no free space.
   */
  readonly state: 'saved' | 'checking' | 'failed';
  /** The server keeps data that this device cannot decrypt. */
  readonly isLocked?: true;
  /** This device has just signed in, and is reading what the server keeps. */
  readonly isFetching?: true;
  /** This device has decrypted and read what another device has saved. */
  readonly isRestored?: true;
}

/**
 * Stands in for a pool in a new device's list until the device has received that pool's messages. The data comes from
 * the list that the person's other devices have saved.
 */
export interface AwaitedPool {
  readonly id: Id;
  /** For a private chat, `name` and `hue` are the partner's. */
  readonly name: string;
  readonly hue: number;
  /** The pool's sort key. It may be earlier than the pool's newest entry, but gives the same order of pools. */
  readonly orderMs: number;
  readonly isChat?: true;
  readonly listPlace?: 'pinned' | 'archived';
  readonly newest?: NewestMessage;
}

/** Gives the beginning of a pool's newest text, or the name of its newest file, as read from the pool's backup. */
export interface NewestMessage {
  readonly text: string;
  readonly timeMs: number;
}

declare module '../../view/account.ts' {
  interface Me {
    /** The pools that a new device has yet to load, if `Platform.poolsSleep` is set. One that is shown loads first. */
    readonly awaitedPools?: readonly AwaitedPool[];
    /**
     * The field is omitted in a temporary sign-in. It is also omitted if saving is off and the servers offer no backup.
     */
    readonly restore?: RestoreView;
  }
}

export const restore = {
  name: 'restore',
  errors: ERRORS,
  actions: {
    /**
     * Makes the servers store the person's keys, notes and settings, encrypted. Turning this on prompts for a passkey,
     * which can then decrypt the data, including what is already saved. If the action fails with RESTORE_NO_SECRET,
     * saving stays on, because the data can still be restored with the paper key or by pairing.
     */
    setRestorable: onDevice<(isOn: boolean) => AsyncActionResult>({ remote: 'here' }),
    /** Decrypts the saved data with the paper key, on a device whose passkey could not decrypt it. */
    restoreWithPaperKey: onDevice<(text: string) => AsyncActionResult>(),
  },
} as const;

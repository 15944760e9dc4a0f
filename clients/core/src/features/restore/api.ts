// Declares the actions that restore a person's data to an empty device while nobody else is online
// (docs/internals/protocol/restore.md).

import { failuresOf } from '../../base/result.ts';
import { type Acted, onDevice } from '../../engine/feature.ts';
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
   * `openingPasskeys` counts the passkeys that could decrypt the saved data, and `passkeys` counts all of the account's
   * passkeys.
   */
  readonly openingPasskeys: number;
  readonly passkeys: number;
  /** These passkeys could not decrypt the saved data. `setRestorable` prompts for one of them. */
  readonly withoutOpener?: readonly Id[];
  /** These passkeys have recently returned no PRF secret on this device, so prompting for them again is pointless. */
  readonly withoutSecret?: readonly Id[];
  readonly paperKeyOpens: boolean;
  /**
   * - `saved`: the server has listed everything that this device wants it to keep.
   * - `checking`: the server has not done so yet, or this device is offline.
   * - `failed`: the server does not answer, or has no free space.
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
 * Describes a pool from the list that the person's devices have saved, until this device has opened the pool and
 * received its messages.
 */
export interface AwaitedPool {
  readonly id: Id;
  /** For a private chat, `name` and `hue` are the partner's. */
  readonly name: string;
  readonly hue: number;
  /** This time sorts the pool as the time of its newest entry would, but may be earlier. */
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
    /** The field is used only with `Platform.poolsSleep`. Showing an awaited pool opens it before the others. */
    readonly awaitedPools?: readonly AwaitedPool[];
    /** The field is omitted while saving is off and these servers keep no backups, and on a borrowed computer. */
    readonly restore?: RestoreView;
  }
}

export const restore = {
  name: 'restore',
  errors: ERRORS,
  actions: {
    /**
     * Makes the servers keep the person's keys, notes and settings in encrypted form. Switching this on prompts for a
     * passkey, which can decrypt the data from then on, and also decrypts what is already saved. After
     * RESTORE_NO_SECRET saving stays on, because the paper key and pairing can still restore.
     */
    setRestorable: onDevice<(isOn: boolean) => Acted>({ remote: 'here' }),
    /** Decrypts the saved data with the paper key, on a device whose passkey could not decrypt it. */
    restoreWithPaperKey: onDevice<(text: string) => Acted>(),
  },
} as const;

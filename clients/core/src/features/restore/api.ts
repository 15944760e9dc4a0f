// Brings a person's things back to an empty device while nobody else is online (docs/internals/protocol/restore.md).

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
  /** How many of the account's passkeys would open the saved things, and how many there are. */
  readonly openingPasskeys: number;
  readonly passkeys: number;
  /** The passkeys that would not open them. `setRestorable` asks for one of these. */
  readonly withoutOpener?: readonly Id[];
  /** The passkeys that have lately given no secret on this device, so that asking for them again is in vain. */
  readonly withoutSecret?: readonly Id[];
  readonly paperKeyOpens: boolean;
  /**
   * - `saved`: the server has listed all that this device wants it to keep.
   * - `checking`: it has not yet done so, or this device is offline.
   * - `failed`: it does not answer, or has no room.
   */
  readonly state: 'saved' | 'checking' | 'failed';
  /** The server keeps things that this device cannot open. */
  readonly isLocked?: true;
  /** This device has just signed in, and is reading what the server keeps. */
  readonly isFetching?: true;
  /** This device has opened and read what another device has saved. */
  readonly isRestored?: true;
}

/** A row of the list that the person's devices have saved, while this device has yet to open or fill its pool. */
export interface AwaitedPool {
  readonly id: Id;
  /** Of a private chat, these two are the partner's. */
  readonly name: string;
  readonly hue: number;
  /** Sorts it like the time of a newest entry, but may be earlier. */
  readonly orderMs: number;
  readonly isChat?: true;
  readonly listPlace?: 'pinned' | 'archived';
  readonly newest?: NewestMessage;
}

/** The beginning of a text, or the name of a file, as the pool's backup has it. */
export interface NewestMessage {
  readonly text: string;
  readonly timeMs: number;
}

declare module '../../view/account.ts' {
  interface Me {
    /** Only with `Platform.poolsSleep`. Showing such a pool opens it before the others. */
    readonly awaitedPools?: readonly AwaitedPool[];
    /** Omitted while it is off and these servers keep no backups, and on a borrowed computer. */
    readonly restore?: RestoreView;
  }
}

export const restore = {
  name: 'restore',
  errors: ERRORS,
  actions: {
    /**
     * Has the servers keep the person's keys, notes and settings, sealed. Turning it on asks for a passkey, which opens them from
     * then on, and also opens what is there already. It stays on after RESTORE_NO_SECRET, for the paper key and pairing.
     */
    setRestorable: onDevice<(isOn: boolean) => Acted>({ remote: 'here' }),
    /** Opens what the servers keep, on a device whose passkey could not. */
    restoreWithPaperKey: onDevice<(text: string) => Acted>(),
  },
} as const;

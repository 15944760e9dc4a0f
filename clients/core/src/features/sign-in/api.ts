// Declares the API with which a person or a device joins an account and a pool, and with which a device signs out.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, onDevice } from '../../engine/feature.ts';
import type { DeviceKind } from '../../view/account.ts';
import type { Id } from '../../view/entries.ts';

const ERRORS = {
  INVITE_ENDED: {
    message: 'This invite link no longer works: it has been used, was withdrawn or has expired.',
    remedy: 'Ask the person who invited you for a new link.',
  },
  INVITE_ELSEWHERE: {
    message: 'This invite belongs to another server than the one at this address.',
    remedy: 'Open the whole link as you got it, or ask for a new one.',
  },
  DEVICE_LIMIT: {
    message: 'Your account has as many devices as it may have.',
    remedy: 'Choose devices that you no longer use, and remove them.',
  },
} as const;

/**
 * Describes a device that counts towards the device limit. It has no name, because the list is shown before signing in,
 * when device names cannot be read yet.
 */
export interface RemovableDevice {
  readonly deviceId: Id;
  readonly kind: DeviceKind;
  readonly addedMs: number;
  /**
   * The time at which the device last extended its sign-in or got new keys, which shows that the device was still in
   * use then.
   */
  readonly renewedMs?: number;
  readonly isTemporary?: true;
  /** Removing this device is suggested: it is temporary, or seems to be a browser that has since deleted its data. */
  readonly isSuggested?: true;
}

declare module '../../base/result.ts' {
  interface ActionError {
    /** With DEVICE_LIMIT, this lists the devices that the person can choose to remove, oldest first. */
    readonly devices?: readonly RemovableDevice[];
  }
}

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly signIn: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const signIn = {
  name: 'sign-in',
  errors: ERRORS,
  actions: {
    /**
     * Creates an account, using the invite or first-admin link that opened the page. Without `name`, one is generated.
     * `isRestorable` also turns on the backup of the person's keys and settings, without a second passkey prompt.
     */
    createAccount: onDevice<(name?: string, isRestorable?: boolean) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Signs in on this device with an existing passkey, and also joins the pool if the page was opened with an invite
     * link. With `lifeMs` (a day at most), this device cannot add other devices and is signed out after that time.
     * After DEVICE_LIMIT, `removedIds` names the devices to remove first, which needs a second prompt.
     */
    signIn: onDevice<(lifeMs?: number, removedIds?: readonly Id[]) => AsyncActionResult>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Joins a pool with this device's account. The invite comes from the URL fragment `fragment`, or else from the link
     * with which the page was opened.
     */
    acceptInvite: onDevice<(fragment?: string) => AsyncActionResult<{ readonly poolId: Id }>>({
      order: 'queued',
    }),
    /** Discards the link that opened the page, whether it is an invite, a first-admin link or a new device's link. */
    dismissArrival: atOnce<() => void>(),
    /**
     * On a device without an account, shows a code (`view.linking`) until a device of the person's account adds this
     * device. Resolves when the linking has succeeded, failed, timed out or been cancelled.
     */
    linkThisDevice: onDevice<() => AsyncActionResult>({ remote: 'here', order: 'afterOthers' }),
    /**
     * On a device of the account, adds the new device that shows `code` or, without `code`, the device whose QR code
     * opened this page. Resolves when the linking has succeeded, failed, timed out or been cancelled.
     */
    addDevice: onDevice<(code?: string) => AsyncActionResult>({
      remote: 'here',
      order: 'afterOthers',
    }),
    /** Says whether both screens show the same six digits. `false` cancels on both devices. */
    answerDigits: atOnce<(same: boolean) => void>(),
    cancelLinking: atOnce<() => void>(),
    /**
     * Makes the servers and other devices stop accepting this device. The caller must then delete the data stored on
     * this device.
     */
    signOut: onDevice<() => AsyncActionResult>({ remote: 'here', order: 'queued' }),
  },
} as const;

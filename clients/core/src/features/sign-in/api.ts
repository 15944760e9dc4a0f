// How a person or a device comes into an account and a pool, and how a device leaves.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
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

/** A device that counts towards the limit. A device without an account cannot know its name. */
export interface RemovableDevice {
  readonly deviceId: Id;
  readonly kind: DeviceKind;
  readonly addedMs: number;
  /** When it last extended its sign-in or got new keys, which shows that it was still in use. */
  readonly renewedMs?: number;
  readonly isTemporary?: true;
  /** It looks like the sign-in of a browser that has forgotten its data since. */
  readonly isSuggested?: true;
}

declare module '../../base/result.ts' {
  interface ActionError {
    /** With DEVICE_LIMIT: the devices among which the person chooses, the oldest first. */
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
     * Creates an account with the first-admin or invite link with which the page was opened. Without a name, the person gets a generated one.
     * `isRestorable` does what `setRestorable` does, in the same prompt.
     */
    createAccount: onDevice<(name?: string, isRestorable?: boolean) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    /**
     * Signs in on this device with an existing passkey. Also joins the pool if the page was opened with an
     * invite link. With `lifeMs` (a day at most), this device cannot add others, and is signed out after that time.
     * After DEVICE_LIMIT, `removedIds` names the devices to remove first, which takes a second prompt.
     */
    signIn: onDevice<(lifeMs?: number, removedIds?: readonly Id[]) => Acted>({
      remote: 'here',
      order: 'queued',
    }),
    /** Joins a pool with this device's account: that of the link with which the page was opened, or with this fragment. */
    acceptInvite: onDevice<(fragment?: string) => Acted<{ readonly poolId: Id }>>({
      order: 'queued',
    }),
    /** Discards the invite, first-admin or new-device link. */
    dismissArrival: atOnce<() => void>(),
    /**
     * For a device without an account: shows a code (`view.linking`) until a device of the person's account
     * adds this one. Resolves when that has succeeded, failed, timed out or been cancelled.
     */
    linkThisDevice: onDevice<() => Acted>({ remote: 'here', order: 'afterOthers' }),
    /**
     * For a device of the account: adds the new device that shows `code`, or, without `code`, the one whose QR
     * code opened this page. Resolves when that has succeeded, failed, timed out or been cancelled.
     */
    addDevice: onDevice<(code?: string) => Acted>({ remote: 'here', order: 'afterOthers' }),
    /** Says whether both screens show the same six digits. `false` cancels on both devices. */
    answerDigits: atOnce<(same: boolean) => void>(),
    cancelLinking: atOnce<() => void>(),
    /** The servers and other devices accept this device no more. The caller then deletes what is stored here. */
    signOut: onDevice<() => Acted>({ remote: 'here', order: 'queued' }),
  },
} as const;

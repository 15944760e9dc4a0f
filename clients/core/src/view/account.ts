// Defines what a user interface shows of the user's own account: its devices and passkeys, and a device that is being
// added.

import type { Worded } from '../base/text/wording.ts';
import type { Id, PersonView } from './entries.ts';

export type DeviceKind = 'browser' | 'desktop' | 'phone' | 'anchor';

export interface Me extends PersonView, Worded<string> {
  /** The servers' operator finds the account by this id, because servers know no names. */
  readonly accountId: string;
  readonly deviceId: Id;
  /** True if others reach this device only through a relay, so that they do not learn its address. */
  readonly hidesAddress: boolean;
  /** The reason why this device cannot connect to any other device, if that is the case. */
  readonly cannotConnect?: string;
  /** A warning that this device will be signed out soon, because it could not extend its sign-in. */
  readonly signInWarning?: string;
  /**
   * Set if nodes still accept the keys of a device that an earlier release removed; `completeRemovals` revokes them.
   * `deviceIds` are the `devices` that those keys have added since. Up-to-date devices already refuse all of them.
   */
  readonly leftOpen?: { readonly deviceIds: readonly Id[] };
  /** Set if this device was added with the keys of a removed device. No up-to-date device connects to it. */
  readonly isRemoved?: true;
  /** The account's devices: this device first, then the others with the newest first. */
  readonly devices: readonly OwnDeviceView[];
  /** The devices whose sign-in has expired, the newest first. Pushes wake these devices until they are removed. */
  readonly expiredDevices?: readonly OwnDeviceView[];
  readonly passkeys: readonly PasskeyView[];
  /** The time at which the paper key was made, if the account has a paper key. */
  readonly paperKeyMs?: number;
  /** Set if the account was made with a paper key and still has a paper key, so that it needs no passkey. */
  readonly isPaperKeyEnough?: true;
  /** The time at which the paper key last added a device or changed the account, if that was after this device was added. */
  readonly paperKeyUsedMs?: number;
  /** When the paper key was used the time before `paperKeyUsedMs`, if that too was after this device was added. */
  readonly paperKeyUsedBeforeMs?: number;
  /** Set if the user recovered the account with the paper key, made no passkey, and has used no passkey since. */
  readonly passkeysMayBeLost?: true;
  /** The time until which this device is signed in, if the sign-in is temporary, as on a borrowed computer. */
  readonly temporaryUntilMs?: number;
}

export interface PasskeyView {
  readonly passkeyId: Id;
  /** The host name to which the passkey is bound. */
  readonly rpId: string;
  readonly addedMs: number;
  /** Set if the passkey was made by somebody who recovered the account with the paper key. */
  readonly isByPaperKey?: true;
}

export interface OwnDeviceView {
  readonly deviceId: Id;
  /** The name is omitted while it is not known. */
  readonly name?: string;
  readonly kind: DeviceKind;
  readonly isThis: boolean;
  /** When the device was added to the account. */
  readonly addedMs: number;
  readonly expiryMs: number;
  readonly online: boolean;
  /** Set if the device is in `expiredDevices`. */
  readonly isExpired?: true;
  /** The device's ids from before it got new keys, by which older entries name the device. */
  readonly formerIds?: readonly Id[];
  /** If another device added this device without a passkey, the id that the adding device had at that time. */
  readonly addedById?: Id;
  /** Set if the device is signed in only until `expiryMs`, for example on a borrowed computer. */
  readonly isTemporary?: true;
  /** The passkey with which the device signed in, or that was made when the device was added with the paper key. */
  readonly passkeyId?: Id;
  /** Set if the device was added with the paper key. */
  readonly isByPaperKey?: true;
}

/** Progress of adding a device to an account, on the new device or on a device of the account. */
export type PairingView =
  /** The new device is requesting a pairing code from a node. */
  | { readonly step: 'opening' }
  /** The new device is waiting for the user to type `code` (`K7QM-3XPA`) or scan `link` on a device of the account. */
  | {
      readonly step: 'waiting';
      readonly code: string;
      readonly link: string;
      readonly expiryMs: number;
    }
  /** The account's device is looking up the code. */
  | { readonly step: 'finding' }
  /**
   * On both devices, the user compares six digits on the two screens. `other` is set only on the account's device.
   * `answered` means that the user has confirmed the digits here, and the other device has not replied yet. A new
   * device whose QR code was scanned needs no confirmation, so its `answered` is true from the start.
   */
  | {
      readonly step: 'comparing';
      readonly digits: string;
      readonly answered: boolean;
      readonly expiryMs: number;
      readonly other?: NewDeviceView;
    }
  /** The digits match, and the new device is being added to the account's chain. Both devices show this step. */
  | { readonly step: 'adding' };

export interface NewDeviceView {
  readonly kind: DeviceKind;
  /** The new device's network address, as its node sees it. `nearby` is true if both devices have the same public address. */
  readonly address: string;
  readonly nearby: boolean;
}

// What a user interface shows of a person's own account: its devices and passkeys, and a device that is being added.

import type { Worded } from '../base/text/wording.ts';
import type { Id, PersonView } from './entries.ts';

export type DeviceKind = 'browser' | 'desktop' | 'phone' | 'anchor';

export interface Me extends PersonView, Worded<string> {
  /** By this id whoever runs the servers finds the account, because servers know no names. */
  readonly accountId: string;
  readonly deviceId: Id;
  /** Others reach this device through a relay only, so that they do not learn its address. */
  readonly hidesAddress: boolean;
  /** Why this device cannot connect to any other device, if that is so. */
  readonly cannotConnect?: string;
  /** This device will be signed out soon, because it could not extend its sign-in. */
  readonly signInWarning?: string;
  /**
   * Set while keys of a removed device are still valid, because an earlier version removed it. `deviceIds` are those of
   * `devices` that these keys have added since. Current devices refuse all of them already.
   */
  readonly leftOpen?: { readonly deviceIds: readonly Id[] };
  /** This device comes from keys that were removed, so no current device connects to it. */
  readonly isRemoved?: true;
  /** Devices of this account: this one first, then the newest. */
  readonly devices: readonly OwnDeviceView[];
  /** Those whose sign-in has expired, the newest first. Pushes wake them until they are removed. */
  readonly expiredDevices?: readonly OwnDeviceView[];
  readonly passkeys: readonly PasskeyView[];
  /** When the paper key was made, if the account has one. */
  readonly paperKeyMs?: number;
  /** The account was made with a paper key and has one, so it can be without passkeys. */
  readonly isPaperKeyEnough?: true;
  /** When the paper key last added a device or changed the account, if that was after this device came. */
  readonly paperKeyUsedMs?: number;
  /** The same for the use before that one. */
  readonly paperKeyUsedBeforeMs?: number;
  /** The person came back with the paper key and made no passkey, and has used none since. */
  readonly passkeysMayBeLost?: true;
  /** This device is signed in until then, for example on a borrowed computer. */
  readonly temporaryUntilMs?: number;
}

export interface PasskeyView {
  readonly passkeyId: Id;
  /** The host name to which the passkey is bound. */
  readonly rpId: string;
  readonly addedMs: number;
  /** It was made by somebody who came back with the paper key. */
  readonly isByPaperKey?: true;
}

export interface OwnDeviceView {
  readonly deviceId: Id;
  /** Omitted while it is not known. */
  readonly name?: string;
  readonly kind: DeviceKind;
  readonly isThis: boolean;
  /** When the device was added to the account. */
  readonly addedMs: number;
  readonly expiryMs: number;
  readonly online: boolean;
  /** It is one of `expiredDevices`. */
  readonly isExpired?: true;
  /** Its ids before it got new keys, by which older entries name it. */
  readonly formerIds?: readonly Id[];
  /** The id that the device had which added this one without a passkey. */
  readonly addedById?: Id;
  /** It is signed in until `expiryMs` only, for example on a borrowed computer. */
  readonly isTemporary?: true;
  /** The passkey with which it signed in, or that was made when it came with the paper key. */
  readonly passkeyId?: Id;
  /** It came with the paper key. */
  readonly isByPaperKey?: true;
}

/** Progress of adding a device to an account, on the new device or on a device of the account. */
export type PairingView =
  /** New device: requests a pairing code from a node. */
  | { readonly step: 'opening' }
  /** New device: the person types `code` (`K7QM-3XPA`) or scans `link` on a device of the account. */
  | {
      readonly step: 'waiting';
      readonly code: string;
      readonly link: string;
      readonly expiryMs: number;
    }
  /** Device of the account: looks up the code. */
  | { readonly step: 'finding' }
  /**
   * Both devices: a person compares six digits on both screens. `other` is set on the device of the account
   * only. `answered` means that the person has confirmed the digits here, and the other device has not
   * replied yet. A new device whose QR code was scanned needs no confirmation, so `answered` is true from the
   * start.
   */
  | {
      readonly step: 'comparing';
      readonly digits: string;
      readonly answered: boolean;
      readonly expiryMs: number;
      readonly other?: NewDeviceView;
    }
  /** Both devices: the digits match, and the new device is being added to the account's chain. */
  | { readonly step: 'adding' };

export interface NewDeviceView {
  readonly kind: DeviceKind;
  /** The network address that its node sees. `nearby`: both devices have the same public address. */
  readonly address: string;
  readonly nearby: boolean;
}

// What a user interface shows of a person's own account: its devices and passkeys, and a device that is being added.

import type { QuietHours } from '@rockpool/protocol/push';
import type { Id, PersonView } from './entries.ts';

export type DeviceKind = 'browser' | 'desktop' | 'phone' | 'anchor';

export interface Me extends PersonView {
  /** By this id whoever runs the servers finds the account, because servers know no names. */
  readonly accountId: string;
  readonly deviceId: Id;
  /** A `data:` URL, if the person has chosen a picture. */
  readonly picture?: string;
  /** Set while this device is new in the account and lacks what the others have. */
  readonly firstSync?: FirstSync;
  /** Others reach this device through a relay only, so that they do not learn its address. */
  readonly hidesAddress: boolean;
  /** Why this device cannot connect to any other device, if that is so. */
  readonly cannotConnect?: string;
  /** This device will be signed out soon, because it could not renew its keys. */
  readonly signInWarning?: string;
  /** A copy of this agent runs with the same keys. */
  readonly copyWarning?: string;
  /**
   * Set while keys of a removed device are still valid, because an earlier version removed it. `deviceIds` are those of
   * `devices` that these keys have added since. Current devices refuse all of them already.
   */
  readonly leftOpen?: { readonly deviceIds: readonly Id[] };
  /** This device comes from keys that were removed, so no current device connects to it. */
  readonly isRemoved?: true;
  /** The pools from which the person was removed, until `dismissRemoval`; omitted if there is none. */
  readonly removedFrom?: readonly RemovalNote[];
  /** Devices of this account: this one first, then the newest. */
  readonly devices: readonly OwnDeviceView[];
  readonly passkeys: readonly PasskeyView[];
  /** When the paper key was made, if the account has one. */
  readonly paperKeyMs?: number;
  /** When somebody last came into the account with the paper key, if that was after this device. */
  readonly paperKeyUsedMs?: number;
  /** The person came back with the paper key and made no passkey, and has used none since. */
  readonly passkeysMayBeLost?: true;
  /** This device is signed in until then, for example on a borrowed computer. */
  readonly temporaryUntilMs?: number;
  /** The person has turned read receipts on. */
  readonly sharesSeen?: true;
  /** When the person wants no notifications, by the clock of each of their devices. */
  readonly quietHours?: QuietHours;
}

/** Where a closed browser can be woken by Web Push. */
export interface BrowserSubscription {
  readonly endpoint: string;
  /** `p256dh` and `auth` of the subscription. */
  readonly key: Uint8Array;
  readonly auth: Uint8Array;
  /** The browser's IANA time zone, for quiet hours. */
  readonly zone: string;
}

/** What a new device waits for. Both lists are empty while it asks the servers for the person's pools. */
export interface FirstSync {
  /** Any one of these devices of the person brings notes, read marks and settings. Empty once one has. */
  readonly deviceIds: readonly Id[];
  /** Pools whose messages are not all here. Any device in the pool can bring them. */
  readonly poolIds: readonly Id[];
}

/** A file that a device of the person has offered, or received completely. */
export interface Transfer {
  readonly direction: 'sent' | 'received';
  readonly name: string;
  readonly size: number;
  readonly poolId: Id;
  readonly deviceId: Id;
  readonly timeMs: number;
  readonly entryId?: Id;
  /** Names of some who sent it or received it. Omitted, like the speed, until the transfer has ended. */
  readonly people?: readonly string[];
  /** The average; 0 if nothing had to be transferred. */
  readonly bytesPerSecond?: number;
  /** Where it was last saved on that device. */
  readonly savedAs?: string;
}

/** A passkey that does not belong to the account yet. */
export interface NewPasskey {
  readonly id: Uint8Array;
  readonly key: Uint8Array;
  readonly rpId: string;
  readonly origins: readonly string[];
}

export interface PasskeyView {
  readonly passkeyId: Id;
  /** The host name to which the passkey is bound. */
  readonly rpId: string;
  readonly addedMs: number;
  /** It was made by somebody who came back with the paper key. */
  readonly isByPaperKey?: true;
}

/** What came of a use of the paper key: directly, or through a device or passkey that had come so. */
export interface PaperKeyUse {
  readonly deviceIds: readonly Id[];
  readonly passkeyIds: readonly Id[];
  /** The account still has the paper key that was used, or one that was made by such a device or passkey. */
  readonly isKeyKnown: boolean;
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
  /** Its ids before it got new keys, by which older entries name it. */
  readonly formerIds?: readonly Id[];
  /** The id that the device had which added this one without a passkey. */
  readonly addedById?: Id;
  /** When it was last online, if it is not now, and a device of the person has met it. */
  readonly lastSeenMs?: number;
  /** It is signed in until `expiryMs` only, for example on a borrowed computer. */
  readonly isTemporary?: true;
  /** The passkey with which it signed in, or that was made when it came with the paper key. */
  readonly passkeyId?: Id;
  /** It came with the paper key. */
  readonly isByPaperKey?: true;
}

/** Progress of adding a device to an account, on the new device or on a device of the account. */
export type LinkingView =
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

/** `pool` and `by` are the names that the pool and the owner had then. */
export interface RemovalNote {
  readonly poolId: Id;
  readonly pool: string;
  readonly by: string;
  readonly timeMs: number;
}

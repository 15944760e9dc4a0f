// What a user interface shows. The engine publishes one immutable ClientView after every change; features add fields to it.
// Unchanged parts keep their object identity, so that a user interface renders only what changed. Names are
// ready to display; ids are lower-case hex.

import type { Capabilities } from '../base/ports.ts';
import type { ActionError } from '../base/result.ts';
import type { Worded } from '../base/text/wording.ts';
import type { Me, PairingView } from './account.ts';
import type { Id } from './entries.ts';
import type { PoolView } from './pool.ts';

export type Stage =
  /** The store is being opened. */
  | 'starting'
  /** This browser is not supported; see `capabilities.blockedBy`. */
  | 'blocked'
  /** No account on this device. */
  | 'signedOut'
  | 'signedIn';

/** What the link with which the page was opened is for. */
export type Arrival =
  | { readonly kind: 'none' }
  | { readonly kind: 'firstAdmin' }
  | { readonly kind: 'invite'; readonly poolId: Id; readonly names?: InviteNames }
  /** The QR code of a new device was scanned. The device waits to be added to this account. */
  | { readonly kind: 'newDevice' }
  /** A command asks for a change of the account. `deviceId`: the device to remove. */
  | { readonly kind: 'account'; readonly deviceId?: Id }
  /** An invite link to a pool of which this person is a member already. */
  | { readonly kind: 'member'; readonly poolId: Id }
  | ({ readonly kind: 'broken'; readonly reason: string } & Worded<'reason'>);

export interface NodeView {
  readonly name: string;
  readonly up: boolean;
  /** True for ten seconds after the node came back. */
  readonly justBack: boolean;
}

export interface ServerView {
  readonly status: 'connecting' | 'online' | 'offline';
  /** Name of the node to which this device is connected. */
  readonly node?: string;
  readonly nodes: readonly NodeView[];
  /** So many nodes have stopped that changes of accounts and pools may be refused. */
  readonly mayLackMajority?: true;
  /** The cluster has no administrator yet. */
  readonly unclaimed: boolean;
  /**
   * End of the recovery window. Until then, servers that were restored from an older state accept lost
   * changes, but no new ones.
   */
  readonly graceEndsMs?: number;
  /** The servers speak another version than this device: CLIENT_OUTDATED or SERVERS_OUTDATED. */
  readonly versionError?: ActionError;
  /** Another cluster answers at this address, which does not know this device's account. */
  readonly isOtherCluster?: true;
  /** The servers do not accept this device any more: it was signed out elsewhere, or its account was deleted. */
  readonly isDeviceUnknown?: true;
  /** They have dropped the account because it joined no pool, or have lost it. `isDeviceUnknown` is set too. */
  readonly isAccountUnknown?: true;
  /** The servers lack changes that this device has, perhaps the device itself. Their operator can bring them back from it. */
  readonly isBehind?: true;
  /** Whoever runs the servers has suspended this account. Devices that are connected with each other stay so. */
  readonly isSuspended?: true;
  /** They have deleted it. `isSuspended` is set too. */
  readonly isDeleted?: true;
  /** How to reach whoever runs the servers, in their own words. */
  readonly contact?: string;
  /** The origin that has their privacy notice at /privacy.html. */
  readonly noticeAt?: string;
  /** They do not want pages to offer `createPaperAccount`. */
  readonly hidesPaperOffer?: true;
  /** The node that this device last connected to lets it use `administer`. */
  readonly isAdmin?: true;
  /** Who may create an account, if not everybody with an invite: `admin` (only with a link of the operator) or `everybody`. */
  readonly register?: string;
  /** The cluster's origin, if this device uses a former one. */
  readonly movedTo?: string;
  /** Where phones on the local network open a cluster that has no public host name. */
  readonly phoneOrigin?: string;
  /** How far this device's clock is ahead of the servers' (negative: behind). Omitted where the clock is right. */
  readonly clockAheadMs?: number;
}

export interface Notice extends Worded<'text'> {
  readonly id: number;
  readonly tone: 'info' | 'good' | 'bad';
  readonly text: string;
}

export interface ClientView {
  readonly stage: Stage;
  readonly capabilities: Capabilities;
  readonly arrival: Arrival;
  readonly server: ServerView;
  readonly me?: Me;
  /** Set while a device is being added, on the new device and on the one that adds it. */
  readonly linking?: PairingView;
  readonly pools: readonly PoolView[];
  /**
   * "My devices": notes and files for oneself. Its id is the user's, and it has no other members. Omitted on a device
   * that is signed in for a limited time.
   */
  readonly ownPool?: PoolView;
  /** Newest last. Each disappears after a few seconds. */
  readonly notices: readonly Notice[];
  /** When the keys of this device expired, if that ended the sign-in. */
  readonly signInEndedMs?: number;
}

/** What an invite link calls the pool and who made it. Anybody can change a link, so nobody has checked these names. */
export interface InviteNames {
  readonly pool?: string;
  readonly by?: string;
}

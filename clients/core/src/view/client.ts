// Defines what a user interface shows. The engine publishes one immutable ClientView after every change; features add
// fields to it. Unchanged parts keep their object identity, so that a user interface renders only what changed. Names
// are ready to display; ids are lower-case hex.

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
  /** This device has no account. */
  | 'signedOut'
  | 'signedIn';

/** The purpose of the link with which the page was opened. */
export type Arrival =
  | { readonly kind: 'none' }
  | { readonly kind: 'firstAdmin' }
  | { readonly kind: 'invite'; readonly poolId: Id; readonly names?: InviteNames }
  /** The QR code of a new device was scanned. The device waits to be added to this account. */
  | { readonly kind: 'newDevice' }
  /** The command line printed the link, for an account change that needs a passkey. `deviceId` is to be removed. */
  | { readonly kind: 'account'; readonly deviceId?: Id }
  /** The link is an invite to a pool of which this user is already a member. */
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
  /** The name of the node to which this device is connected. */
  readonly node?: string;
  readonly nodes: readonly NodeView[];
  /** Set if so many nodes have stopped that changes of accounts and pools may be refused. */
  readonly mayLackMajority?: true;
  /** True if the cluster has no administrator yet. */
  readonly unclaimed: boolean;
  /**
   * Set after the servers were restored from a backup. Until this time, they let devices upload the changes that the
   * backup lacks, and refuse new changes.
   */
  readonly graceEndsMs?: number;
  /** Set if the servers speak a different protocol version than this device. The code is CLIENT_OUTDATED or SERVERS_OUTDATED. */
  readonly versionError?: ActionError;
  /** Set if a different cluster, which does not know this device's account, answers at this address. */
  readonly isOtherCluster?: true;
  /** Set if the servers no longer accept this device, because it was signed out elsewhere or its account was deleted. */
  readonly isDeviceUnknown?: true;
  /**
   * Set if the servers have dropped the account because it joined no pool, or have lost the account. `isDeviceUnknown`
   * is set too.
   */
  readonly isAccountUnknown?: true;
  /**
   * Set if the servers have lost changes that this device has, which may include the addition of this device. The
   * operator can restore those changes from this device.
   */
  readonly isBehind?: true;
  /** Set if the servers' operator has suspended this account. Devices that are connected to each other stay connected. */
  readonly isSuspended?: true;
  /** Set if the servers' operator has deleted this account. `isSuspended` is set too. */
  readonly isDeleted?: true;
  /** How to reach the servers' operator, in the operator's own words. */
  readonly contact?: string;
  /** The origin that serves the operator's privacy notice at /privacy.html. */
  readonly noticeAt?: string;
  /** Set if the operator does not want pages to offer signing up with a paper key instead of a passkey. */
  readonly hidesPaperOffer?: true;
  /** Set if the node that this device last connected to lets the device use `administer`. */
  readonly isAdmin?: true;
  /** Who may create an account: `admin` (with the operator's link) or `everybody`. If omitted, an invite is needed. */
  readonly register?: string;
  /** The cluster's current origin, if this device uses a former origin. */
  readonly movedTo?: string;
  /** The origin at which phones on the local network open a cluster that has no public host name. */
  readonly phoneOrigin?: string;
  /**
   * How far this device's clock is ahead of the servers' time (negative if behind). The field is omitted if the clock
   * is right.
   */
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
  /** Set while a device is being added, both on the new device and on the device that adds it. */
  readonly linking?: PairingView;
  readonly pools: readonly PoolView[];
  /**
   * The pool "My devices", for the user's own notes and files. Its id is the user's id, and it has no other members.
   * The pool is omitted on a device that is signed in for a limited time.
   */
  readonly ownPool?: PoolView;
  /** The notices, with the newest last. Each notice disappears after a few seconds. */
  readonly notices: readonly Notice[];
  /** The time at which this device's keys expired, if that ended the sign-in. */
  readonly signInEndedMs?: number;
}

/**
 * The names that an invite link gives for the pool and for the link's creator. Anybody can change a link, so these
 * names are unverified.
 */
export interface InviteNames {
  readonly pool?: string;
  readonly by?: string;
}

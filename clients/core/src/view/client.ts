// What a user interface shows and can do. The engine publishes one immutable ClientView after every change.
// Unchanged parts keep their object identity, so that a user interface renders only what changed. Names are
// ready to display; ids are lower-case hex.

import type { AccountPage, AdminRequest, Overview } from '@rockpool/protocol';
import type { NotifyLevel, QuietHours } from '@rockpool/protocol/push';
import type { ActionResult } from '../base/result.ts';
import type { ArchivedFile, Export, ImportReport } from '../features/archive/api.ts';
import type { BoardActions } from '../features/board/api.ts';
import type { BroadcastActions } from '../features/broadcasts/api.ts';
import type { CallActions } from '../features/calls/api.ts';
import type { ConnectionReport } from '../features/doctor/connection-report.ts';
import type { FileActions } from '../features/files/api.ts';
import type { NearbyActions } from '../features/hand-over/api.ts';
import type { ConversationActions, SendOptions } from '../features/search/api.ts';
import type {
  BrowserSubscription,
  LinkingView,
  Me,
  NewPasskey,
  PaperKeyUse,
  Transfer,
} from './account.ts';
import type { Id } from './entries.ts';
import type { Ignored, InviteView, PoolView, Relaying } from './pool.ts';

export type { ActionError, ActionResult } from '../base/result.ts';
export type { Id, PersonView } from './entries.ts';
export type * from './pool.ts';

/** What this device supports, checked before the person is asked for anything. */
export interface Capabilities {
  /** Whether Rockpool runs here. If not, `blockedBy` has the reason. */
  readonly usable: boolean;
  readonly blockedBy?: { readonly reason: string; readonly remedy: string };
  /** Where the passkey may be: on this device, on a phone, or on a security key. */
  readonly thisDevice: boolean;
  readonly phone: boolean;
  readonly securityKey: boolean;
}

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
  | { readonly kind: 'invite'; readonly poolId: Id }
  /** The QR code of a new device was scanned. The device waits to be added to this account. */
  | { readonly kind: 'newDevice' }
  /** A command asks for a change of the account. `deviceId`: the device to remove. */
  | { readonly kind: 'account'; readonly deviceId?: Id }
  /** An invite link to a pool of which this person is a member already. */
  | { readonly kind: 'member'; readonly poolId: Id }
  | { readonly kind: 'broken'; readonly reason: string };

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
  /** The cluster's level, once a node has answered. Below 2, its upgrade from the first release is not finished. */
  readonly level?: number;
  /** The cluster has no administrator yet. */
  readonly unclaimed: boolean;
  /**
   * End of the recovery window. Until then, servers that were restored from an older state accept lost
   * changes, but no new ones.
   */
  readonly graceEndsMs?: number;
  /** Another cluster answers at this address, which does not know this device's account. */
  readonly isOtherCluster?: true;
  /** The servers do not accept this device any more: it was signed out elsewhere, or its account was deleted. */
  readonly isDeviceUnknown?: true;
  /** Whoever runs the servers has suspended this account. Devices that are connected with each other stay so. */
  readonly isSuspended?: true;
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

export interface Notice {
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
  readonly linking?: LinkingView;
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

/** A file to import: anything that can be read in slices. */
export interface FileSource {
  readonly name: string;
  readonly size: number;
  readonly mediaType: string;
  /** Name of the content in the BlobPort, for platforms that can open it without copying. Only if it is complete. */
  readonly blobName?: string;
  /**
   * What the platform's `BlobPort.link` needs to read the file in place. Without it, the file is copied. With it, the
   * engine may free what `read` returns.
   */
  readonly original?: unknown;
  read(offset: number, length: number): Promise<Uint8Array>;
  /**
   * Called after the last read. False if the content may have changed in the meantime. Omitted where that
   * cannot be detected.
   */
  isUnchanged?(): Promise<boolean>;
}

/** Content whose size is known only at its end, such as a pipe. It is read once, in order. */
export interface StreamSource extends Pick<FileSource, 'name' | 'mediaType'> {
  readonly size?: undefined;
  /** Returns fewer than `length` bytes only at the end. */
  read(offset: number, length: number): Promise<Uint8Array>;
}

export interface FileOffer {
  readonly entryId: Id;
  /** The offer existed already. */
  readonly isEarlier?: boolean;
}

/** Has what was asked for; nothing after a change. */
export interface AdminAnswer {
  readonly overview?: Overview;
  readonly page?: AccountPage;
}

/** The engine's API. Actions never throw; their result has an error with texts for the person. */
export interface Rockpool
  extends BoardActions,
    BroadcastActions,
    CallActions,
    ConversationActions,
    FileActions,
    NearbyActions {
  view(): ClientView;
  subscribe(listener: () => void): () => void;
  /** Creates an account with the first-admin or invite link with which the page was opened. */
  createAccount(): Promise<ActionResult>;
  /**
   * Signs in on this device with an existing passkey. Also joins the pool if the page was opened with an
   * invite link. With `lifeMs` (a day at most), this device cannot add others, and is signed out after that time.
   */
  signIn(lifeMs?: number): Promise<ActionResult>;
  /** Joins a pool with this device's account: that of the link with which the page was opened, or with this fragment. */
  acceptInvite(fragment?: string): Promise<ActionResult<{ readonly poolId: Id }>>;
  /**
   * For a device without an account: shows a code (`view.linking`) until a device of the person's account
   * adds this one. Resolves when that has succeeded, failed, timed out or been cancelled.
   */
  linkThisDevice(): Promise<ActionResult>;
  /**
   * For a device of the account: adds the new device that shows `code`, or, without `code`, the one whose QR
   * code opened this page. Resolves when that has succeeded, failed, timed out or been cancelled.
   */
  addDevice(code?: string): Promise<ActionResult>;
  /** Says whether both screens show the same six digits. `false` cancels on both devices. */
  answerDigits(same: boolean): void;
  cancelLinking(): void;
  /**
   * Asks for a passkey. `passkeyId`: a passkey to remove as well, because it may be on the lost device. `otherIds`: devices
   * to remove with it, such as those that it has added.
   */
  shutOutDevice(deviceId: Id, passkeyId?: Id, otherIds?: readonly Id[]): Promise<ActionResult>;
  /** Asks for a passkey, and shuts out what `Me.leftOpen` is about. */
  completeRemovals(): Promise<ActionResult>;
  /** Makes a passkey in a place that has none of this account. */
  createPasskey(): Promise<ActionResult<NewPasskey>>;
  /** Asks for a passkey that the account has. Call it after another click: some browsers show one prompt for each. */
  addPasskey(passkey: NewPasskey): Promise<ActionResult>;
  removePasskey(passkeyId: Id): Promise<ActionResult>;
  /**
   * Returns the text of a new paper key, with which the person comes back without a passkey. It is stored nowhere, and
   * works only after `addPaperKey`.
   */
  createPaperKey(): Promise<ActionResult<string>>;
  /** Call it once the person has the text on paper: the former paper key is void then. Asks for a passkey. */
  addPaperKey(text: string): Promise<ActionResult>;
  removePaperKey(): Promise<ActionResult>;
  /** What somebody has in the account who used the paper key after this time, and after this device came. */
  findPaperKeyUse(afterMs: number): Promise<ActionResult<PaperKeyUse>>;
  /** Removes all of that, and the paper key that they know. Asks for a passkey that is not of that use. */
  undoPaperKeyUse(afterMs: number): Promise<ActionResult>;
  /**
   * Signs in on this device with what a person typed from their paper. With `makesPasskey`, the account also gets a new
   * passkey.
   */
  recoverAccount(typed: string, makesPasskey: boolean): Promise<ActionResult>;
  /** Leaves all pools and ends the account for good. What this person wrote stays with the others. Asks for a passkey. */
  closeAccount(): Promise<ActionResult>;
  /** The servers and other devices accept this device no more. The caller then deletes what is stored here. */
  signOut(): Promise<ActionResult>;
  /** Discards the invite, first-admin or new-device link. */
  dismissArrival(): void;
  createPool(name: string): Promise<ActionResult<{ readonly poolId: Id }>>;
  /** `uses`: how many people the link admits; 1 by default. */
  invite(poolId: Id, uses?: number): Promise<ActionResult<InviteView>>;
  withdrawInvite(poolId: Id, inviteId: Id): Promise<ActionResult>;
  /** Ends the membership of a user, or that of this person. What was written stays with the others. */
  endMembership(poolId: Id, userId: Id): Promise<ActionResult>;
  setRole(poolId: Id, userId: Id, role: 'owner' | 'member'): Promise<ActionResult>;
  /** Answers one of the pool's `unconfirmed`, for everybody: the messages stay, or are hidden as a thief's. */
  decideUnconfirmed(poolId: Id, questionId: string, keeps: boolean): Promise<ActionResult>;
  /** Hides one of the pool's `reports`, on all devices of this person. */
  dismissReport(poolId: Id, reportId: string): Promise<ActionResult>;
  /** On all devices of this person; nobody else learns it. Without `how`, the person is ignored no more. */
  ignore(poolId: Id, userId: Id, how?: Ignored): Promise<ActionResult>;
  /** Which messages of a pool the person is told of, on all their devices. Without `level`, the default counts again. */
  setNotifyLevel(poolId: Id, level?: NotifyLevel): Promise<ActionResult>;
  /** On all devices of this person. Without `hours` there are none. */
  setQuietHours(hours?: QuietHours): Promise<ActionResult>;
  /** The key with which a browser subscribes to Web Push; undefined if these servers send no pushes. */
  pushKey(): Promise<ActionResult<Uint8Array | undefined>>;
  /** Tells the person's pools where this device can be woken, or that it cannot. Call it at each start. */
  setPushSubscription(subscription?: BrowserSubscription): Promise<ActionResult>;
  /** Resolves with the id of the new entry; none if the text is blank. */
  sendText(
    poolId: Id,
    text: string,
    options?: SendOptions,
  ): Promise<ActionResult<{ readonly entryId?: Id }>>;
  /** Shows an unsent text on the person's other devices, as `draft`. A blank one removes it there. */
  shareDraft(poolId: Id, text: string, replyTo?: Id): Promise<ActionResult>;
  /** Copies a text, or a file that is complete here, to the person's own pool. */
  saveEntry(poolId: Id, entryId: Id): Promise<ActionResult<{ readonly entryId: Id }>>;
  /** Whether the person's always-on devices take part in a pool. They do until this says otherwise. */
  keepPool(poolId: Id, isKept: boolean): Promise<ActionResult>;
  /** Whether an always-on device of whoever runs the servers offers to join pools now. Not if it is the person's own. */
  hasServerAnchor(): Promise<boolean>;
  /** Makes that device a member, which can read everything. Resolves when it has joined; a failure is also a notice. */
  addServerAnchor(poolId: Id): Promise<ActionResult>;
  /** The newest files that the person's devices have sent and received, the newest first. */
  transfers(): readonly Transfer[];
  /** Ends `me.firstSync`, for example because the other devices are lost. What they have still arrives. */
  stopWaiting(): void;
  /** Takes a pool off `me.removedFrom`, on all the person's devices. */
  dismissRemoval(poolId: Id): void;
  offerFile(
    poolId: Id,
    file: FileSource | StreamSource,
    options?: SendOptions & {
      /**
       * If this device already offers the same content under the same name, returns that offer instead of a
       * new one.
       */
      readonly once?: boolean;
    },
  ): Promise<ActionResult<FileOffer>>;
  /**
   * Opens a complete file for reading in slices, for previews and for saving. With `isEarly` it need not be complete: a read
   * then downloads the blocks that it needs, and no others, and rejects if no device sends them.
   */
  openFile(
    poolId: Id,
    entryId: Id,
    options?: { readonly isEarly?: boolean },
  ): Promise<ActionResult<FileSource>>;
  /** Everything that this person has in their pools, to be written to a folder or ZIP file. */
  exportPools(): Promise<ActionResult<Export>>;
  /** Adds what is missing here from an export of this person or another member. */
  importPools(
    files: readonly ArchivedFile[],
    onProgress?: (bytes: number) => void,
  ): Promise<ActionResult<ImportReport>>;
  /** With `true`, others reach this device through a relay only. Reconnects to all devices. */
  hideAddress(hides: boolean): Promise<ActionResult>;
  /** What this device relays for other members, and its quota. */
  relaying(): Promise<ActionResult<Relaying>>;
  /** How much this device may relay in a day. With 0, it relays nothing. */
  setRelayQuota(bytesPerDay: number): Promise<ActionResult>;
  renameMe(name: string, hue: number): Promise<ActionResult>;
  /** A JPEG of at most PICTURE_BYTES_MAX; without one, the picture is removed. */
  setPicture(image?: Uint8Array): Promise<ActionResult>;
  /** Names this device. The members of its pools see the name. */
  renameDevice(name: string): Promise<ActionResult>;
  renamePool(poolId: Id, name: string): Promise<ActionResult>;
  /** Measures this device's network and connections, which takes some seconds. */
  checkConnection(): Promise<ActionResult<ConnectionReport>>;
  /** For administrators: reads the state of the cluster or its accounts, or changes an account or the settings. */
  administer(request: AdminRequest): Promise<ActionResult<AdminAnswer>>;
  /** Adds older entries to the view of a pool, if it has some. */
  showOlder(poolId: Id): void;
  /**
   * Sets the pool on screen. Its entries count as read, and a phone stays connected in it. Those of `alsoShown`, the pools in
   * other windows, count as read too. In the pools of `scrolled`, only what `markShown` names is read.
   */
  setActivePool(poolId: Id | undefined, alsoShown?: readonly Id[], scrolled?: readonly Id[]): void;
  /** The person has these entries on the screen, or wants all to count as read. */
  markShown(poolId: Id, entryIds: readonly Id[] | 'all'): void;
  stop(): Promise<void>;
}

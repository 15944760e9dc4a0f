// The interface through which the parts of the engine use each other. Engine implements it.

import type { Ref } from '@rockpool/protocol';
import type { OwnNames } from './engine/own-names.ts';
import type { Account } from './identity/account.ts';
import type { PoolRoom } from './pool/pool-room.ts';
import type { PoolRoomHost } from './pool/pool-room-host.ts';

export interface Core extends PoolRoomHost {
  /** The open pools by id (hex), also the person's own. */
  readonly rooms: ReadonlyMap<string, PoolRoom>;
  /** The stored pools are not all open yet. */
  readonly isStarting: boolean;
  account(): Account | undefined;
  /** Signs this device in to the account: stores it and authenticates the socket. */
  adoptAccount(account: Account): Promise<void>;
  /** Whether the cluster knows this device. If so, the current socket is authenticated as this device. */
  isKnownDevice(account: Account): Promise<boolean>;
  /** Whether the pool is open and the person is a member. */
  isMemberOf(pool: Ref): boolean;
  /** `warning`: set if this device will be signed out soon, because it could not renew its keys. */
  readonly expiry: { readonly warning: string | undefined };
  readonly names: OwnNames;
  /** Resolves once the pools' chains say what follows from removals, as far as that is possible now. */
  followUpRemovals(): Promise<void>;
  /** This device has offered the file of an entry. */
  onOffered(room: PoolRoom, entryId: string): void;
  /** Opens a pool whose chain is stored here, and subscribes to its events. */
  openPool(ref: Ref): Promise<PoolRoom>;
}

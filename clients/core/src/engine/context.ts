// Defines the interfaces through which the engine's components and the features use the engine.

import type { Ref } from '@rockpool/protocol';
import type { RecentFailures } from '../base/log.ts';
import type { ActionResult } from '../base/result.ts';
import type { Scope } from '../base/scope.ts';
import type { Account } from '../identity/account.ts';
import type { AccountContext } from '../identity/context.ts';
import type { CurrentArrival } from '../identity/current-arrival.ts';
import type { Pairing } from '../identity/pairing/pairing.ts';
import type { SignInSecrets } from '../identity/person/opener.ts';
import type { PersonKeys } from '../identity/person/person-keys.ts';
import type { SharedValues } from '../identity/values/shared-values.ts';
import type { MailboxService } from '../mailbox/service.ts';
import type { ListedPool, OpenPool } from '../pool/open-pool.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { PoolInstanceDeps } from '../pool/pool-instance-deps.ts';
import type { KnownPool } from '../pool/sleep/sleeping-pool.ts';
import type { ClientView } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import type { OwnNames } from './own-names.ts';

/** Describes a call of an action in a pool. `args` are the arguments after the pool's id. */
export interface ActionCall {
  readonly action: string;
  readonly poolId: Id;
  readonly args: readonly unknown[];
}

/** Gives features access to pools that may be asleep. On a platform where pools do not sleep, all pools are open anyway. */
export interface PoolSleep<R = PoolInstance> {
  /** Resolves with the open pool, which stays open for a few seconds. */
  wake(id: Id): Promise<R | undefined>;
  /** Works like `wake`, and also connects to the pool's other devices. Use it for actions of the person. */
  use(id: Id): Promise<R | undefined>;
  /**
   * Keeps the given pools open while `work` runs. A pool opened only for this is passive: it can be read, but does not
   * check the mailbox until something happens in it.
   */
  whileOpen<T>(ids: Iterable<Id>, work: () => T | Promise<T>): Promise<T>;
  /** Keeps the pool open for `forMs`. A sleeping pool is opened as passive (see `whileOpen`). */
  keepOpen(id: Id, forMs: number): void;
  /** Marks a pool as having pending work, so that it is opened soon, or at the latest after the next start. */
  outdate(id: Id): void;
  /** While `isDeferred` is true, pools that were never opened on this device open on demand, not in the background. */
  deferUnopened(isDeferred: boolean): void;
}

export interface EngineContext extends Context<PoolInstance, KnownPool> {
  readonly names: OwnNames;
}

export type FeatureContext = Context<OpenPool, ListedPool>;

interface Context<R, Pool extends ListedPool> extends PoolInstanceDeps, AccountContext {
  /** Has all pools by id in hex, including the person's own pool and the pools that the person has left. */
  readonly pools: ReadonlyMap<string, Pool>;
  readonly sleep: PoolSleep<R>;
  /** Is true if this device has read its chains since it last connected to a node. */
  readonly hasCaughtUp: boolean;
  /** Has the pools that are open, by id in hex. */
  readonly openPools: ReadonlyMap<string, R>;
  /** Is true until all stored pools are listed. */
  readonly isStarting: boolean;
  readonly names: Pick<OwnNames, 'chosen' | 'renameDevice' | 'renamePerson'> & {
    writtenPools(): readonly R[];
  };
  readonly auth: AccountSetup;
  readonly pairing: Pairing;
  readonly arrival: CurrentArrival;
  readonly failures: RecentFailures;
  view(): ClientView;
  subscribe(listener: () => void): () => void;
  /** Returns whether the pool is listed and the person is a member. */
  isMemberOf(pool: Ref): boolean;
  /** Returns undefined unless the person is a member and this device is online in the pool. */
  connectedPool(pool: Ref): Pool | undefined;
  /** Opens a pool whose chain is stored here, and subscribes to its events. */
  openPool(ref: Ref): Promise<R>;
  /**
   * After devices were revoked, withdraws the invites that they knew and records where their logs end, in each pool's
   * chain. Resolves when everything that is possible at the moment is done.
   */
  followUpRemovals(): Promise<void>;
  /** Resolves with the call to run, which is the given call unless a feature redirects it. */
  redirect(call: ActionCall): Promise<ActionResult<ActionCall>>;
  /** Returns the ids of the entries whose files some feature needs on this device. */
  filesInUse(): readonly Id[];
}

/** Lets the features that create, join or recover an account sign this device in. */
export interface AccountSetup {
  /** Signs this device in to the account: stores the account and authenticates the socket. */
  adoptAccount(account: Account, secrets?: SignInSecrets): Promise<void>;
  /**
   * Loads the code that an account needs. Call this method before creating an account, so that a failure to load leaves
   * nothing half done.
   */
  prepareSignIn(): Promise<unknown>;
  /**
   * Loads the code that an account needs, and hides the account until `run` is done, so that the view shows a new
   * account and its first pool together.
   */
  whileSigningIn<T>(run: () => Promise<T>): Promise<T>;
  /** Resolves with whether the cluster knows this device. If so, the current socket is authenticated as this device. */
  isKnownDevice(account: Account): Promise<boolean>;
}

/** A feature that starts with the account gets this object besides the engine. */
export interface SignIn {
  /** This is the account as it was at sign-in. `FeatureContext.account` has the current keys. */
  readonly account: Account;
  readonly values: SharedValues;
  readonly personKeys: PersonKeys;
  readonly mailbox: MailboxService;
  /** The scope closes when the device signs out or stops. */
  readonly scope: Scope;
}

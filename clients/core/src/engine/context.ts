// The engine as its own parts and the features see it.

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

/** A call of an action in a pool. `args` are those after the pool's id. */
export interface ActionCall {
  readonly action: string;
  readonly poolId: Id;
  readonly args: readonly unknown[];
}

/** How features get at pools that may be asleep. Where pools do not sleep, all rooms are open anyway. */
export interface PoolSleep<R = PoolInstance> {
  /** Resolves with the pool's room, which stays open for a few seconds. */
  wake(id: Id): Promise<R | undefined>;
  /** The same for something that the person does. The pool also connects to its devices. */
  use(id: Id): Promise<R | undefined>;
  /** Runs the work while these pools are in `rooms`. Those that open for it are passive. */
  whileOpen<T>(ids: Iterable<Id>, work: () => T | Promise<T>): Promise<T>;
  /** Opens the pool as a passive room unless it is open, and keeps it so for this long. */
  keepOpen(id: Id, forMs: number): void;
  /** The pool has work due, and opens in its turn, at the latest after the next start. */
  outdate(id: Id): void;
  /** While this is true, a pool that is new on this device opens only when it is asked for. */
  deferUnopened(isDeferred: boolean): void;
}

export interface EngineContext extends Context<PoolInstance, KnownPool> {
  readonly names: OwnNames;
}

export type FeatureContext = Context<OpenPool, ListedPool>;

interface Context<R, Pool extends ListedPool> extends PoolInstanceDeps, AccountContext {
  /** All pools by id (hex), also the person's own and those that they have left. */
  readonly pools: ReadonlyMap<string, Pool>;
  readonly sleep: PoolSleep<R>;
  /** This device has read its chains since it last connected to a node. */
  readonly hasCaughtUp: boolean;
  /** Those of the pools that are open. */
  readonly openPools: ReadonlyMap<string, R>;
  /** The stored pools are not all listed yet. */
  readonly isStarting: boolean;
  readonly names: Pick<OwnNames, 'chosen' | 'renameDevice' | 'renamePerson'> & {
    writtenPools(): readonly R[];
  };
  readonly pairing: Pairing;
  readonly arrival: CurrentArrival;
  readonly failures: RecentFailures;
  view(): ClientView;
  subscribe(listener: () => void): () => void;
  /** Signs this device in to the account: stores it and authenticates the socket. */
  adoptAccount(account: Account, secrets?: SignInSecrets): Promise<void>;
  /** Loads the code that an account needs. Do that before making one, so that a failure leaves nothing half done. */
  prepareSignIn(): Promise<unknown>;
  /** Loads that code, and hides the account until `run` is done, so that the view shows a new account and its first pool together. */
  whileSigningIn<T>(run: () => Promise<T>): Promise<T>;
  /** Whether the cluster knows this device. If so, the current socket is authenticated as this device. */
  isKnownDevice(account: Account): Promise<boolean>;
  /** Whether the pool is listed and the person is a member. */
  isMemberOf(pool: Ref): boolean;
  /** Undefined unless the person is a member, and this device is online in the pool. */
  connectedPool(pool: Ref): Pool | undefined;
  /** Opens a pool whose chain is stored here, and subscribes to its events. */
  openPool(ref: Ref): Promise<R>;
  /** Resolves once the pools' chains say what follows from removals, as far as that is possible now. */
  followUpRemovals(): Promise<void>;
  /** The call that runs for this one. It is the same, unless a feature redirects it. */
  redirect(call: ActionCall): Promise<ActionResult<ActionCall>>;
  /** The entries whose files some feature needs on this device. */
  filesInUse(): readonly Id[];
}

/** What a feature that starts with the account gets beside the engine. */
export interface SignIn {
  /** As it was at the start. `FeatureContext.account` has the present keys. */
  readonly account: Account;
  readonly values: SharedValues;
  readonly personKeys: PersonKeys;
  readonly mailbox: MailboxService;
  /** It closes when the device signs out or stops. */
  readonly scope: Scope;
}

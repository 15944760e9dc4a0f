// Defines what a feature is (docs/internals/adding-a-feature.md). A feature's api.ts declares its actions and errors,
// and can be loaded without the engine. Its texts.ts, if there is one, declares its other texts for people. The
// feature's code creates the plugin that runs on this device, and that plugin creates a plugin for each open pool.

import type { Schema, ServerFrame } from '@rockpool/protocol';
import type { ErrorTable } from '../base/errors.ts';
import { loadOnce } from '../base/load-once.ts';
import type { ActionResult } from '../base/result.ts';
import type { SignInSecrets } from '../identity/person/opener.ts';
import type { BasePool, ListedPool, OpenPool } from '../pool/open-pool.ts';
import type { PoolPlugin } from '../pool/pool-plugin.ts';
import type { Summary } from '../pool/sleep/summary.ts';
import type { Me } from '../view/account.ts';
import type { Id } from '../view/entries.ts';
import type { PoolView } from '../view/pool.ts';
import type { ActionCall, FeatureContext, SignIn } from './context.ts';

export type AsyncActionResult<Value = undefined> = Promise<ActionResult<Value>>;

/** Describes one argument that an external program passes: 'entry' for the id of a pool's entry, or else a schema. */
export type ActionInput = 'entry' | Schema<unknown>;

export interface ActionRules {
  /**
   * Says how the action is called when the engine runs elsewhere: in another tab, or in an agent.
   * - `forwarded` (the default): the call is forwarded to the engine.
   * - `sent`: the call is forwarded, but has no result that could report a failure.
   * - `idempotent`: the call is forwarded, and repeated if the engine moves to another tab before answering.
   * - `here`: the calling tab first takes over the engine, because only the foreground tab can prompt for a passkey, or
   *   because the action reads a whole archive. The desktop app's window cannot take over, so it lacks these actions.
   * - `own`: each tab has its own implementation of the action.
   */
  readonly remote?: 'forwarded' | 'sent' | 'idempotent' | 'here' | 'own';
  /**
   * - `queued`: the action joins a queue whose actions run one at a time.
   * - `afterOthers`: the action waits for the actions already in that queue, but does not hold up later ones.
   */
  readonly order?: 'queued' | 'afterOthers';
  /** The action writes no record, so it is allowed even while sending is paused because the pool's chain has forked. */
  readonly isLocal?: true;
  /** All pools are open while the action runs. Opening takes a moment where pools sleep, so this flag is for rare actions. */
  readonly opensAllPools?: true;
  /** The action is refused in "My devices". */
  readonly isNotForOwnPool?: true;
  /**
   * Lists the arguments after the pool's id. If the list is given, the engine checks the arguments, and an agent offers
   * the action to programs.
   */
  readonly input?: readonly ActionInput[];
  /** For an `atOnce` action, this function gives the result while the feature is not running. */
  readonly otherwise?: () => unknown;
}

type AnyFunction = (...args: never[]) => unknown;

export interface Action<Signature = AnyFunction, On = 'device' | 'pool' | 'atOnce'>
  extends ActionRules {
  readonly on: On;
  /** The field is never set, and only carries the type. */
  readonly signature?: Signature;
}

/** Declares an action that is not tied to a pool. It never throws, and the view is updated before it resolves. */
export function onDevice<Signature extends (...args: never[]) => AsyncActionResult<unknown>>(
  rules: ActionRules = {},
): Action<Signature, 'device'> {
  return { ...rules, on: 'device' };
}

/** Declares an action in a pool of which the person is a member. The action's handler gets the arguments after the pool's id. */
export function inPool<
  Signature extends (poolId: Id, ...args: never[]) => AsyncActionResult<unknown>,
>(rules: ActionRules = {}): Action<Signature, 'pool'> {
  return { ...rules, on: 'pool' };
}

/** Declares an action that cannot fail, and whose handler is called directly. */
export function atOnce<Signature extends AnyFunction>(
  rules: ActionRules = {},
): Action<Signature, 'atOnce'> {
  return { remote: 'sent', ...rules, on: 'atOnce' };
}

/** Also offers an action on the agent's control socket and in its library. */
export function forPrograms<Declared extends Action<unknown, 'device' | 'pool'>>(
  input: readonly ActionInput[],
  action: Declared,
): Declared & { readonly input: readonly ActionInput[] } {
  return { ...action, input };
}

export interface FeatureApi {
  readonly name: string;
  readonly actions: Readonly<Record<string, Action<unknown>>>;
  readonly errors?: ErrorTable;
}

export type SignatureOf<Declared> = Declared extends Action<infer Signature> ? Signature : never;

type Handler<Declared extends Action<unknown>> =
  SignatureOf<Declared> extends (...args: infer Args) => infer Result
    ? (
        ...args: Declared['on'] extends 'pool' ? WithoutFirst<Args> : Args
      ) => Result | (Declared['on'] extends 'atOnce' ? never : Awaited<Result>)
    : never;
type WithoutFirst<Args> = Args extends [unknown, ...infer Rest] ? Rest : never;

type Handlers<Actions extends FeatureApi['actions'], On> = {
  readonly [Name in keyof Actions as Actions[Name]['on'] extends On ? Name : never]: Handler<
    Actions[Name]
  >;
};
type WithActions<All> = keyof All extends never ? unknown : { readonly actions: All };

/** Describes what a feature adds to one open pool, including the handlers of the feature's pool actions. */
export type PoolPluginOf<Api extends FeatureApi> = PoolPlugin &
  WithActions<Handlers<Api['actions'], 'pool'>>;

/**
 * Describes what a feature adds to the device, including the handlers of the feature's device actions. `Pool` names the
 * interfaces of open-pool.ts that the feature needs.
 */
export type DevicePluginOf<Api extends FeatureApi, Pool = BasePool> = Omit<DevicePlugin, 'pool'> &
  WithActions<Handlers<Api['actions'], 'device' | 'atOnce'>> &
  (keyof Handlers<Api['actions'], 'pool'> extends never
    ? { readonly pool?: (openPool: Pool, summary?: Summary) => PoolPlugin }
    : { readonly pool: (openPool: Pool, summary?: Summary) => PoolPluginOf<Api> });

/**
 * The engine tells its plugins of events synchronously, in the order of the list of features. A plugin that starts on
 * use gets no events.
 */
export interface DevicePlugin {
  /** Reads the store. No pool opens, and no event comes, before the promise resolves. */
  load?(): Promise<unknown>;
  /** Is called each time that a pool opens. `summary` is the summary that the pool had while it slept. */
  pool?(openPool: OpenPool, summary?: Summary): PoolPlugin;
  /** Is called when a pool goes to sleep, and at startup for each pool that is already asleep. */
  onAsleep?(pool: ListedPool): void;
  /** Returns fields that are added to `ClientView.me`, or that replace some of its fields. */
  me?(me: Me): Partial<Me>;
  /**
   * Returns the replacement for `ClientView.pools`. A feature needs this hook if it shows entries in a pool other than
   * the pool that stores them.
   */
  pools?(pools: readonly PoolView[]): readonly PoolView[];
  /**
   * Returns the call to run instead of `call`, for a feature that shows entries in another pool. Returns undefined if
   * the call does not concern the feature.
   */
  redirect?(call: ActionCall): AsyncActionResult<ActionCall> | undefined;
  /** Writes into a pool what its members should know of the person, unless that is written already. */
  introduce?(openPool: OpenPool): Promise<unknown>;
  /** Returns the ids of the entries whose files must stay on this device. */
  filesInUse?(): readonly Id[];
  /** Is called when the engine has started. A plugin that starts later, with a new account, is not told. */
  onStarted?(): void;
  /** Is called when this device has just been added to the account, and "My devices" is open. */
  onNewDevice?(secrets: SignInSecrets): void;
  /** Is called when a node has accepted this device. */
  onOnline?(): void;
  /** Is called when the list of the person's pools has been fetched from a node, and the engine has all of them. */
  onPoolsRead?(): void;
  /** Is called when a node has sent a frame without a request. */
  onServerFrame?(frame: ServerFrame): void;
  /** Is called when shared values have changed, either on this device or on the device `from` (id in hex). */
  onValuesChanged?(section: string, keys: readonly string[], from: string | undefined): void;
  /**
   * The next three hooks are called when a file's state has changed, when a file has become complete, and when a device
   * in a pool (id in hex) has received the whole file.
   */
  onFileChanged?(fileId: string): void;
  onDownloaded?(fileId: string): void;
  onUploaded?(fileId: string, pool: string): void;
  /** Is called when a message or file may have been deleted, so that the plugin can erase any copy of its name. */
  onDeleted?(): void;
  /** Is called when the plugin must stop. The engine waits for the result. */
  stop?(): unknown;
}

export type Start<Plugin = DevicePlugin> = (engine: FeatureContext) => Plugin;
export type StartWithAccount<Plugin = DevicePlugin> = (
  engine: FeatureContext,
  signIn: SignIn,
) => Plugin;

export type Feature<Api extends FeatureApi = FeatureApi> = { readonly api: Api } & (
  | { readonly starts: 'first'; readonly start: Start }
  | { readonly starts: 'withAccount'; load(): Promise<{ start: StartWithAccount }> }
  | { readonly starts: 'onUse'; load(): Promise<{ start: Start }> }
);

/** Declares a feature that a person needs before having an account. The feature's code is in the page's first load. */
export function first<Api extends FeatureApi>(
  api: Api,
  start: Start<DevicePluginOf<Api, OpenPool>>,
): Feature<Api> {
  return { api, starts: 'first', start };
}

/** Declares a feature that reads records, frames or events. The feature's actions need an account. */
export function withAccount<Api extends FeatureApi>(
  api: Api,
  load: () => Promise<{ start: StartWithAccount<DevicePluginOf<Api, OpenPool>> }>,
): Feature<Api> {
  return { api, starts: 'withAccount', load: loadOnce(load) };
}

/** Declares a feature that only has actions. Such a feature gets no events, and adds nothing else to a pool or to the view. */
export function onUse<Api extends FeatureApi>(
  api: Api,
  load: () => Promise<{ start: Start<DevicePluginOf<Api, OpenPool>> }>,
): Feature<Api> {
  return { api, starts: 'onUse', load: loadOnce(load) };
}

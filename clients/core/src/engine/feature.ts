// What a feature is (docs/internals/adding-a-feature.md). Its api.ts declares its actions and errors, and can be loaded without the engine.
// Its texts.ts, if it has one, declares its other texts for people.
// Its code makes the part that runs on this device, and that makes a part for each open pool.

import type { Schema, ServerFrame } from '@rockpool/protocol';
import type { ErrorTable } from '../base/errors.ts';
import { loadOnce } from '../base/load-once.ts';
import type { ActionResult } from '../base/result.ts';
import type { SignInSecrets } from '../identity/person/opener.ts';
import type { ListedPool, OpenPool } from '../pool/open-pool.ts';
import type { PoolPlugin } from '../pool/pool-plugin.ts';
import type { Summary } from '../pool/sleep/summary.ts';
import type { Me } from '../view/account.ts';
import type { Id } from '../view/entries.ts';
import type { PoolView } from '../view/pool.ts';
import type { ActionCall, FeatureContext, SignIn } from './context.ts';

export type Acted<Value = undefined> = Promise<ActionResult<Value>>;

/** An argument as a program gives it: the id of an entry of the pool, or a value of this shape. */
export type ActionInput = 'entry' | Schema<unknown>;

export interface ActionRules {
  /**
   * Where it runs if another tab or an agent has the engine. `forwarded` (the default): there. `sent`: the same, without a
   * result that could report a failure. `idempotent`: the same, and again if the engine moves before it has answered. `here`: the
   * tab first takes the engine over, because browsers ask for a passkey only in the tab in front, or because the action reads a
   * whole archive; a window cannot, so it does not offer the action. `own`: each tab has its own form of it.
   */
  readonly remote?: 'forwarded' | 'sent' | 'idempotent' | 'here' | 'own';
  /** It waits for earlier actions with `queued`. Later ones wait for it too, unless it has `afterOthers`. */
  readonly order?: 'queued' | 'afterOthers';
  /** It writes no record, so it also runs while a forked chain stops the pool. */
  readonly isLocal?: true;
  /** All pools are open while it runs. That takes a moment where they sleep, so it is for rare actions. */
  readonly opensAllPools?: true;
  /** "My devices" refuses it. */
  readonly isNotForOwnPool?: true;
  /** The arguments after the pool's id. The engine checks them, and an agent offers the action to programs. */
  readonly input?: readonly ActionInput[];
  /** For `atOnce`: the result while the feature does not run. */
  readonly otherwise?: () => unknown;
}

type AnyFunction = (...args: never[]) => unknown;

export interface Action<Signature = AnyFunction, On = 'device' | 'pool' | 'atOnce'>
  extends ActionRules {
  readonly on: On;
  /** Never set. It only carries the type. */
  readonly signature?: Signature;
}

/** An action of the device. It never throws, and its caller finds its effect in the view. */
export function onDevice<Signature extends (...args: never[]) => Acted<unknown>>(
  rules: ActionRules = {},
): Action<Signature, 'device'> {
  return { ...rules, on: 'device' };
}

/** An action in a pool of which the person is a member. Its handler gets the arguments after the pool's id. */
export function inPool<Signature extends (poolId: Id, ...args: never[]) => Acted<unknown>>(
  rules: ActionRules = {},
): Action<Signature, 'pool'> {
  return { ...rules, on: 'pool' };
}

/** An action that cannot fail, and whose handler is called directly. */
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

/** What a feature adds to one open pool, with the handlers of its actions there. */
export type PoolPluginOf<Api extends FeatureApi> = PoolPlugin &
  WithActions<Handlers<Api['actions'], 'pool'>>;

/** What a feature adds to the device, with the handlers of its actions there. */
export type DevicePluginOf<Api extends FeatureApi> = DevicePlugin &
  WithActions<Handlers<Api['actions'], 'device' | 'atOnce'>> &
  (keyof Handlers<Api['actions'], 'pool'> extends never
    ? unknown
    : { pool(openPool: OpenPool, summary?: Summary): PoolPluginOf<Api> });

/** The engine tells its parts of events at once, in the order of the list of features. A part that starts on use gets none. */
export interface DevicePlugin {
  /** Reads the store. No pool opens, and no event comes, before this resolves. */
  load?(): Promise<unknown>;
  /** Called each time that a pool opens. `summary` is the one with which it has slept. */
  pool?(openPool: OpenPool, summary?: Summary): PoolPlugin;
  /** A pool is listed with its summary: at the start, or because its room closes. */
  onAsleep?(pool: ListedPool): void;
  /** Returns fields that are added to `ClientView.me`, or that replace some of it. */
  me?(me: Me): Partial<Me>;
  /** Returns what replaces `ClientView.pools`, for a feature that shows entries in another pool than the one that stores them. */
  pools?(pools: readonly PoolView[]): readonly PoolView[];
  /** For the same kind of feature: the call that runs instead of this one. Undefined if the call is not its concern. */
  redirect?(call: ActionCall): Acted<ActionCall> | undefined;
  /** Writes into a pool what its members should know of the person, unless that is written already. */
  introduce?(openPool: OpenPool): Promise<unknown>;
  /** The entries whose files must stay on this device. */
  filesInUse?(): readonly Id[];
  /** The engine has started. A part that starts later, with a new account, is not told. */
  onStarted?(): void;
  /** This device has just come into the account, and "My devices" is open. */
  onNewDevice?(secrets: SignInSecrets): void;
  /** A node has accepted this device. */
  onOnline?(): void;
  /** That node has named the person's pools, and they are listed. */
  onPoolsRead?(): void;
  /** A node has sent a frame without a request. */
  onServerFrame?(frame: ServerFrame): void;
  /** Shared values have changed, here or on the device (hex) `from`. */
  onValuesChanged?(section: string, keys: readonly string[], from: string | undefined): void;
  /** The state of a file has changed; it is complete now; or a device in a pool (hex) has got all of it. */
  onFileChanged?(fileId: string): void;
  onDownloaded?(fileId: string): void;
  onUploaded?(fileId: string, pool: string): void;
  /** A message or file may have been deleted. A copy of its name must not outlast it. */
  onDeleted?(): void;
  /** Called when the part must end. The engine waits for the result. */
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

/** For what a person needs before they have an account. Its code is in the first load of the page. */
export function first<Api extends FeatureApi>(
  api: Api,
  start: Start<DevicePluginOf<Api>>,
): Feature<Api> {
  return { api, starts: 'first', start };
}

/** For a feature that reads records, frames or events. Its actions need an account. */
export function withAccount<Api extends FeatureApi>(
  api: Api,
  load: () => Promise<{ start: StartWithAccount<DevicePluginOf<Api>> }>,
): Feature<Api> {
  return { api, starts: 'withAccount', load: loadOnce(load) };
}

/** For a feature that only has actions. It gets no events, and adds nothing else to a pool or to the view. */
export function onUse<Api extends FeatureApi>(
  api: Api,
  load: () => Promise<{ start: Start<DevicePluginOf<Api>> }>,
): Feature<Api> {
  return { api, starts: 'onUse', load: loadOnce(load) };
}

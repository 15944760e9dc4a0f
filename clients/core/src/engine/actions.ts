// Builds the functions that a user interface calls from the actions that the features declare. None of the functions
// throws: a failure is a value with a message for people.

import { CodeNotLoaded } from '../base/load-once.ts';
import { logOf } from '../base/log.ts';
import type { ActionResult } from '../base/result.ts';
import { failed } from '../base/result.ts';
import { failureOf } from '../base/store/store-failure.ts';
import { pausedFailure } from '../identity/chains/alarm.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { ClientView } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import type { Engine } from './engine.ts';
import type { Action, ActionInput, Feature } from './feature.ts';

/** Every user interface gets these functions of the engine, besides the features' actions. */
export interface EngineBasics {
  view(): ClientView;
  subscribe(listener: () => void): () => void;
  /**
   * Sets the pool on screen, which stays open and connected, and whose entries are marked as read. So are the entries
   * of the pools in `alsoShown`, which other windows show. For the pools in `scrolled`, an entry is marked as read only
   * when it is passed to `markShown`.
   */
  setActivePool(poolId: Id | undefined, alsoShown?: readonly Id[], scrolled?: readonly Id[]): void;
  stop(): Promise<void>;
}

type Result = ActionResult<unknown>;
type Call = (...args: unknown[]) => unknown;

interface DeclaredAction {
  readonly feature: Feature;
  readonly name: string;
  readonly action: Action<unknown>;
}

/** Starts the engine with these features. */
export function startEngine(engine: Engine, features: readonly Feature[]): EngineBasics {
  const started = engine.start(features);
  const runner = new ActionRunner(engine, started);
  const calls = new Map<string, Call>();
  for (const feature of features) {
    for (const [name, action] of Object.entries(feature.api.actions)) {
      if (calls.has(name)) throw new Error(`two features have the action ${name}`);
      calls.set(name, (...args) => runner.run({ feature, name, action }, args));
    }
  }
  return {
    ...Object.fromEntries(calls),
    view: () => engine.view(),
    subscribe: (listener) => engine.subscribe(listener),
    setActivePool: (...args) => engine.setActivePool(...args),
    stop: () => started.then(() => engine.stop()),
  };
}

class ActionRunner {
  readonly #engine: Engine;
  /** Actions wait for the start, because before it they would find no account and no pool. */
  readonly #started: Promise<void>;
  /** Resolves when the last queued action has ended. Actions that prompt for a passkey or change a chain are queued. */
  #lastQueued: Promise<unknown>;

  constructor(engine: Engine, started: Promise<void>) {
    this.#engine = engine;
    this.#started = started;
    this.#lastQueued = started;
  }

  run(declared: DeclaredAction, args: unknown[]): unknown {
    const { feature, name, action } = declared;
    if (action.on === 'atOnce') {
      const plugin = this.#engine.features.running(feature);
      return plugin === undefined ? action.otherwise?.() : handlerOf(plugin, name)(...args);
    }
    this.#engine.session.endRest();
    if (!fitsInput(action, action.on === 'pool' ? args.slice(1) : args))
      return Promise.resolve(failed('ACTION_INPUT'));
    if (action.on === 'pool') return this.#inPool(declared, args);
    return this.#inOrder(declared, async () => {
      const { features, sleep, pools } = this.#engine;
      const plugin = features.running(feature) ?? (await features.use(feature));
      if (plugin === undefined) return failed('AUTH_REQUIRED');
      const handle = () => handlerOf(plugin, name)(...args);
      return action.opensAllPools ? sleep.whileOpen(pools.keys(), handle) : handle();
    });
  }

  async #inPool(declared: DeclaredAction, [poolId, ...args]: unknown[]): Promise<Result> {
    const { name } = declared;
    const engine = this.#engine;
    await this.#started;
    await engine.replacing;
    const call = { action: name, poolId: poolId as Id, args };
    const instead = await engine.redirect(call).catch(this.#failureHandler(declared));
    if (!instead.ok) return this.#finish(instead);
    // A pool may show entries of another pool that the person has left, and the files of those entries must still open.
    const mayHaveLeft = declared.action.isLocal && instead.value.poolId !== poolId;
    const run = async () => {
      const openPool = await engine.sleep.use(instead.value.poolId);
      if (openPool === undefined || !(openPool.isMember || mayHaveLeft))
        return failed('CHAIN_UNKNOWN');
      return this.#inOpenPool(declared, openPool, instead.value.args);
    };
    return engine.sleep
      .whileOpen([instead.value.poolId], run)
      .catch(this.#failureHandler(declared));
  }

  async #inOpenPool(
    declared: DeclaredAction,
    openPool: PoolInstance,
    args: readonly unknown[],
  ): Promise<Result> {
    const { feature, name, action } = declared;
    const engine = this.#engine;
    if (!action.isLocal && openPool.isSendingPaused) return pausedFailure(openPool.alarm.current());
    if (action.isNotForOwnPool && openPool.isOwn) return this.#finish(failed('POOL_IS_OWN'));
    return this.#inOrder(declared, async () => {
      const plugin =
        openPool.plugins.get(feature.api.name) ??
        (await engine.features.use(feature))?.pool?.(openPool);
      return plugin === undefined ? failed('AUTH_REQUIRED') : handlerOf(plugin, name)(...args);
    });
  }

  #failureHandler({ feature, name }: DeclaredAction) {
    return (cause: unknown) => {
      logOf(this.#engine.platform, feature.api.name).error(`${name} has failed.`, cause);
      return failed(codeOf(cause));
    };
  }

  #inOrder(declared: DeclaredAction, run: () => Promise<unknown>): Promise<Result> {
    const { action } = declared;
    const fail = this.#failureHandler(declared);
    const running = (action.order === undefined ? this.#started : this.#lastQueued).then(run);
    const done = running
      .catch(fail)
      .then((result) => this.#finish(result as Result))
      .catch(fail);
    if (action.order === 'queued') this.#lastQueued = done;
    return done;
  }

  /** Publishes the view first, so that the caller of an action finds its effect there. */
  #finish(result: Result): Result {
    this.#engine.publishNow();
    if (result.ok || !SERVERS_BEHIND_CODES.includes(result.error.code)) return result;
    const { isDeviceUnknown, isSuspended, isDeleted, isBehind, versionError } =
      this.#engine.session.view();
    if (isBehind) return failed('SERVERS_BEHIND');
    if (result.error.code !== 'OFFLINE') return result;
    // Servers that refuse this device answer no request although they can be reached, so OFFLINE is replaced by the
    // real reason.
    if (versionError) return { ok: false, error: versionError };
    if (isSuspended) return failed(isDeleted ? 'AUTH_DELETED' : 'AUTH_SUSPENDED');
    return isDeviceUnknown ? failed('AUTH_DEVICE_UNKNOWN') : result;
  }
}

/** Changes fail with these codes while the servers lack entries of the chain, or do not know this device. */
const SERVERS_BEHIND_CODES = ['OFFLINE', 'CHAIN_CONFLICT', 'CHAIN_STALE', 'CHAIN_UNKNOWN'];

/** The cast is safe, because each handler's type is checked where its feature is listed in features.ts. */
function handlerOf(part: object, name: string): Call {
  const handler = (part as { readonly actions?: Readonly<Record<string, Call>> }).actions?.[name];
  if (handler === undefined) throw new Error(`the action ${name} has no handler`);
  return handler;
}

function fitsInput({ input }: Action<unknown>, args: readonly unknown[]): boolean {
  const fits = (schema: ActionInput, at: number) =>
    schema === 'entry' ? typeof args[at] === 'string' : schema(args[at]) === undefined;
  return input === undefined || input.every(fits);
}

function codeOf(cause: unknown) {
  return cause instanceof CodeNotLoaded ? 'CODE_NOT_LOADED' : failureOf(cause);
}

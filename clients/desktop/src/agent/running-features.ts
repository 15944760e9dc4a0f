// Defines what a feature can add to the agent, and starts, queries and stops the services of all features.

import type { ClientView, Platform, Rockpool } from '@rockpool/client-core';
import { Log } from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { failureOf } from '../platform/failure.ts';
import { AGENT } from './agent-requests.ts';
import type { RequestHandler } from './control-server.ts';
import { loadEvents, type MessageEvents } from './message-events.ts';
import type { PoolWarning } from './pool-warnings.ts';
import { poolAlarms } from './pool-warnings.ts';
import { ACTIONS } from './program-actions.ts';
import type { Update } from './report-entries.ts';
import type { Request, Services } from './request.ts';
import { waitForView } from './wait-for-view.ts';

/** A line of the agent's output. */
export interface Notice {
  /** The object that is printed with `--json`. */
  readonly json: object;
  /** The text for a person. It must already be safe to print on a terminal. */
  readonly text: string;
}

export interface AgentDeps {
  readonly platform: Platform;
  readonly dataDirectory: string;
  /** This field is set only on an always-on device. */
  readonly alwaysOn?: { readonly diskLimitBytes: number } | undefined;
  /** The absolute path of the directory in which the files of "My devices" are saved as they arrive. */
  readonly receiveInto?: string | undefined;
  tell(notice: Notice): void;
  /** Asks all services for their warnings again. The agent also does this after each change of the view. */
  checkWarnings(): void;
  /** Stops the agent, which then signs this device out and deletes its data. Only `rockpool agent` provides this function. */
  readonly signOut?: (() => void) | undefined;
}

/** The deps that a service receives once the engine is running. */
export interface RunningDeps extends AgentDeps {
  /** Handles the features' `windowRequests`. */
  readonly answerWindow: RequestHandler;
  readonly events: readonly MessageEvents[];
  /** Returns the merged `provides` of all services that have started so far. */
  provided(): Services;
}

/** The part of a feature that lives as long as the agent. */
export interface Service {
  /** These members are added to the context of every request. */
  readonly provides?: Partial<Services>;
  onSignedIn?(): Promise<void>;
  /** Is called after each change of the view, once the device is signed in. */
  onView?(view: ClientView): void;
  /** Lets the service add fields to an update before the agent prints it. */
  markUpdate?(update: Update): Update;
  warnings?(view: ClientView): readonly PoolWarning[];
  /** Is called with the warnings of all services whenever the warnings may have changed. */
  onWarnings?(warnings: readonly PoolWarning[]): void;
  /**
   * Returns the bytes that the service keeps in the data directory, apart from the store and the engine's files. These
   * bytes count towards the disk limit.
   */
  diskBytes?(): number;
  /**
   * Is called when the agent is asked to stop, while everything is still running. May take a few seconds, and resolves
   * to warnings about unfinished work.
   */
  beforeStop?(rockpool: Rockpool): Promise<readonly PoolWarning[]>;
  stop?(): unknown;
}

/** The exports of a feature's service.ts. */
interface ServiceModule {
  /**
   * Starts a service that adds ports to the platform, before the engine starts. The engine and later services can then
   * use those ports.
   */
  beforeEngine?(deps: AgentDeps): Promise<Service & { readonly ports: object }>;
  start?(deps: RunningDeps, rockpool: Rockpool): Service | Promise<Service>;
}

/** Each member loads its module on demand, so that a command starts without loading code that it does not use. */
export interface AgentFeature {
  readonly requests?: () => Promise<Readonly<Record<string, Request>>>;
  readonly windowRequests?: () => Promise<Readonly<Record<string, Request>>>;
  readonly service?: () => Promise<ServiceModule>;
  readonly events?: () => Promise<MessageEvents>;
}

export interface LoadedFeatures {
  readonly requests: ReadonlyMap<string, Request>;
  /** These requests are loaded when a window first sends one, because most agents never have a window. */
  windowRequests(): Promise<ReadonlyMap<string, Request>>;
  readonly services: readonly ServiceModule[];
  readonly events: readonly MessageEvents[];
}

export async function loadForAgent(features: readonly AgentFeature[]): Promise<LoadedFeatures> {
  const [tables, services, events] = await Promise.all([
    Promise.all(features.flatMap((it) => it.requests?.() ?? [])),
    Promise.all(features.flatMap((it) => it.service?.() ?? [])),
    loadEvents(features),
  ]);
  const windowRequests = async () =>
    byOp(await Promise.all(features.flatMap((it) => it.windowRequests?.() ?? [])));
  return { requests: byOp([AGENT, ACTIONS, ...tables]), windowRequests, services, events };
}

function byOp(tables: readonly Readonly<Record<string, Request>>[]): ReadonlyMap<string, Request> {
  const requests = new Map<string, Request>();
  for (const it of tables.flatMap((table) => Object.values<Request>(table))) {
    if (requests.has(it.op)) throw new Error(`two features declare the request ${it.op}`);
    requests.set(it.op, it);
  }
  return requests;
}

export class RunningFeatures {
  /** The services are listed in the order in which they started. */
  readonly services: Service[] = [];
  readonly #features: LoadedFeatures;
  readonly #deps: AgentDeps;

  constructor(features: LoadedFeatures, deps: AgentDeps) {
    this.#features = features;
    this.#deps = deps;
  }

  async beforeEngine(): Promise<void> {
    for (const { beforeEngine } of this.#features.services) {
      if (beforeEngine === undefined) continue;
      const service = await beforeEngine(this.#deps);
      this.services.push(service);
      // The platform is modified in place rather than copied, because its `arrivalFragment` changes later.
      Object.assign(this.#deps.platform, service.ports);
    }
  }

  /** Starts the services that need the engine. Resolves to the handler of the control socket's requests. */
  async start(rockpool: Rockpool): Promise<RequestHandler> {
    let forWindows: Promise<RequestHandler> | undefined;
    const answerWindow: RequestHandler = async (...asked) => {
      forWindows ??= this.#features.windowRequests().then((it) => this.#handlerOf(it, rockpool));
      return (await forWindows)(...asked);
    };
    const { events } = this.#features;
    const deps = { ...this.#deps, answerWindow, events, provided: () => this.#provided() };
    for (const { start } of this.#features.services) {
      if (start !== undefined) this.services.push(await start(deps, rockpool));
    }
    return this.#handlerOf(this.#features.requests, rockpool);
  }

  #provided(): Services {
    return Object.assign({}, ...this.services.map((it) => it.provides));
  }

  #handlerOf(requests: ReadonlyMap<string, Request>, rockpool: Rockpool): RequestHandler {
    const { clock, blobs, http, sockets } = this.#deps.platform;
    const log = new Log(this.#deps.platform.log, 'agent');
    const { events } = this.#features;
    const warnings = () => this.warnings(rockpool.view());
    const shared = {
      ...this.#provided(),
      rockpool,
      dataDirectory: this.#deps.dataDirectory,
      clock,
      blobs,
      http,
      origin: sockets.origin,
      log,
      events,
      warnings,
      startedMs: clock.nowMs(),
    };
    return async ({ op, ...input }, caller) => {
      const request = requests.get(op);
      if (request === undefined || request.input(input)) throw new AgentError('AGENT_VERSION');
      const { gone } = caller;
      const view = await waitForView(rockpool, gone, (it) =>
        it.stage === 'starting' ? undefined : it,
      );
      if (view.stage !== 'signedIn') throw new AgentError('AGENT_NOT_LINKED');
      log.info(`A command asks for ${request.op}.`);
      try {
        const result = await request.run(input, { ...shared, view, caller, gone });
        return result instanceof Uint8Array ? { slice: result } : { value: result ?? null };
      } catch (error) {
        // An unexpected error is logged here. The caller only gets AGENT_FAILED, because the caller may be a program
        // that forwards its errors to others.
        if (failureOf(error) === undefined && !gone.aborted)
          log.error(`The request ${request.op} has failed.`, error);
        throw error;
      }
    };
  }

  warnings(view: ClientView): readonly PoolWarning[] {
    return [...poolAlarms(view), ...this.services.flatMap((it) => it.warnings?.(view) ?? [])];
  }

  async beforeStop(rockpool: Rockpool): Promise<readonly PoolWarning[]> {
    const log = new Log(this.#deps.platform.log, 'agent');
    const finishing = this.services.map((it) =>
      it.beforeStop?.(rockpool).catch((cause) => log.error('A service did not finish.', cause)),
    );
    return (await Promise.all(finishing)).flatMap((it) => it ?? []);
  }

  /**
   * All services are stopped in parallel, so that no service handles requests while another closes, and no service
   * waits for one that fails.
   */
  async stop(): Promise<void> {
    const log = new Log(this.#deps.platform.log, 'agent');
    const stop = async (service: Service) => service.stop?.();
    await Promise.all(
      this.services.map((it) =>
        stop(it).catch((cause) => log.error('A service did not stop.', cause)),
      ),
    );
  }
}

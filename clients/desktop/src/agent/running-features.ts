// What a feature adds to the agent, and the class that starts, queries and stops the services of all features.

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
  /** What `--json` prints. */
  readonly json: object;
  /** What a person reads. It must be safe to print. */
  readonly text: string;
}

export interface AgentDeps {
  readonly platform: Platform;
  readonly dataDirectory: string;
  /** Set on an always-on device. */
  readonly alwaysOn?: { readonly diskLimitBytes: number } | undefined;
  /** The absolute path of the directory in which the files of "My devices" are saved as they come. */
  readonly receiveInto?: string | undefined;
  tell(notice: Notice): void;
  /** Asks all services for their warnings again. That also happens after each change of the view. */
  checkWarnings(): void;
  /** Stops the agent, which then signs this device out and deletes its data. Only `rockpool agent` offers it. */
  readonly signOut?: (() => void) | undefined;
}

/** What a service gets when the engine runs. */
export interface RunningDeps extends AgentDeps {
  /** Handles the features' `windowRequests`. */
  readonly answerWindow: RequestHandler;
  readonly events: readonly MessageEvents[];
  /** What the services provide that have started so far. */
  provided(): Services;
}

/** The part of a feature that lives as long as the agent. */
export interface Service {
  /** Requests find these in their context. */
  readonly provides?: Partial<Services>;
  onSignedIn?(): Promise<void>;
  /** Called after each change of the view, from the sign-in on. */
  onView?(view: ClientView): void;
  /** May add to news before the agent prints it. */
  markUpdate?(update: Update): Update;
  warnings?(view: ClientView): readonly PoolWarning[];
  /** Called with the warnings of all services, whenever they may have changed. */
  onWarnings?(warnings: readonly PoolWarning[]): void;
  /** What it keeps in the data directory beside the store and the engine's files. That counts for the disk limit. */
  diskBytes?(): number;
  /** Called when the agent is asked to stop, while all still runs. It may take a few seconds, and resolves to what is left undone. */
  beforeStop?(rockpool: Rockpool): Promise<readonly PoolWarning[]>;
  stop?(): unknown;
}

/** The exports of a feature's service.ts. */
interface ServiceModule {
  /** For a service that adds ports to the platform, which the engine and later services then find there. */
  beforeEngine?(deps: AgentDeps): Promise<Service & { readonly ports: object }>;
  start?(deps: RunningDeps, rockpool: Rockpool): Service | Promise<Service>;
}

/** Each part is loaded on use, so that a command starts without the code of the others. */
export interface AgentFeature {
  readonly requests?: () => Promise<Readonly<Record<string, Request>>>;
  readonly windowRequests?: () => Promise<Readonly<Record<string, Request>>>;
  readonly service?: () => Promise<ServiceModule>;
  readonly events?: () => Promise<MessageEvents>;
}

export interface LoadedFeatures {
  readonly requests: ReadonlyMap<string, Request>;
  /** Loaded when a window first asks, because most agents never have one. */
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
  /** They are listed in the order in which they have started. */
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
      // The platform is not copied, because its `arrivalFragment` changes.
      Object.assign(this.#deps.platform, service.ports);
    }
  }

  /** Starts the other services. Resolves to the handler of the control socket's requests. */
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
        // The caller only gets AGENT_FAILED, because it may be a program that passes its errors on.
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
   * All services are stopped in parallel, so that none serves requests while another closes, and none waits for one that fails.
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

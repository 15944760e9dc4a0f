// Manages the library's connections to the agent. Each call opens its own connection, so a program without pending
// calls exits by itself, and a program keeps working after the agent restarts.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { UsageError } from '@rockpool/cli';
import { AgentConnection } from '../agent/control-client.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { failureOf } from '../platform/failure.ts';
import { accountDirectory } from '../platform/settings.ts';
import type { Agent, ConnectOptions } from './api.ts';
import { RockpoolError } from './rockpool-error.ts';

export interface LibraryFeature {
  /** Loads the function that creates the feature's library calls. The feature's api.ts declares those calls in `Agent`. */
  readonly library?: () => Promise<(connections: Connections) => Partial<Agent>>;
}

export class Connections {
  isClosed = false;
  readonly #directory: string;
  readonly #open = new Set<AgentConnection>();
  readonly #queue = new SerialQueue();

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async to(options: ConnectOptions): Promise<Connections> {
    try {
      return new Connections(await accountDirectory(options, process.env));
    } catch (error) {
      throw publicError(error);
    }
  }

  /** Runs the job after all earlier jobs have ended, so that messages keep the order of the calls. */
  enqueue<T>(run: () => Promise<T>): Promise<T> {
    return this.#queue.run(run);
  }

  /** Queues a short call, which then runs on its own connection. */
  call<T>(run: (agent: AgentConnection) => Promise<T>): Promise<T> {
    return this.enqueue(() => this.use(run));
  }

  /** Runs `run` on a new connection, and closes the connection afterwards or when `signal` aborts. */
  async use<T>(run: (agent: AgentConnection) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const agent = await this.open();
    const release = () => this.release(agent);
    signal?.addEventListener('abort', release);
    try {
      signal?.throwIfAborted();
      return await run(agent);
    } catch (error) {
      signal?.throwIfAborted();
      throw this.errorFor(error);
    } finally {
      signal?.removeEventListener('abort', release);
      release();
    }
  }

  async open(): Promise<AgentConnection> {
    try {
      const agent = await AgentConnection.open(this.#directory);
      this.#open.add(agent);
      if (!this.isClosed) return agent;
      this.release(agent);
      throw new AgentError('CLOSED');
    } catch (error) {
      throw this.errorFor(error);
    }
  }

  release(agent: AgentConnection): void {
    this.#open.delete(agent);
    agent.close();
  }

  close(): void {
    this.isClosed = true;
    for (const agent of this.#open) this.release(agent);
  }

  errorFor(error: unknown): unknown {
    return publicError(this.isClosed ? new AgentError('CLOSED') : error);
  }
}

function publicError(error: unknown): unknown {
  const isUsage = error instanceof UsageError;
  const failure = failureOf(isUsage ? new AgentError('ARGUMENT_WRONG', error.message) : error);
  return failure === undefined ? error : new RockpoolError(failure);
}

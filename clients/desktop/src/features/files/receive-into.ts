// `agent --receive-into`: saves the files of "My devices" as they arrive. It sends the agent the same requests as
// `rockpool receive --follow --from me`, so the two never save the same file.

import { type Id, Log } from '@rockpool/client-core';
import { AgentConnection } from '../../agent/control-client.ts';
import type { AgentDeps } from '../../agent/running-features.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { agentFailure, failureOf } from '../../platform/failure.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { removeLeftovers } from '../../platform/saving/temporary-files.ts';
import type { CompleteFile } from './file-types.ts';
import { FILES } from './requests.ts';
import { saveReceived } from './save-received.ts';

const RETRY_MS = 60_000;

export class ReceiveInto {
  readonly #deps: AgentDeps;
  readonly #directory: string;
  readonly #stop = new AbortController();
  /** The failures that have been reported, so that a retry does not report them again. */
  readonly #told = new Set<string>();
  #running: Promise<void> | undefined;

  constructor(deps: AgentDeps, directory: string) {
    this.#deps = deps;
    this.#directory = directory;
  }

  start(pool: Id): void {
    this.#running ??= this.#run(pool);
  }

  /**
   * Must be called while the control socket still listens. Otherwise a file that was just saved would be saved again
   * after a restart.
   */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(pool: Id): Promise<void> {
    const { signal } = this.#stop;
    await removeLeftovers(this.#directory);
    while (!signal.aborted) {
      try {
        await this.#saveUntilRetry(pool);
      } catch (error) {
        if (signal.aborted) return;
        this.#tellFailure(error);
        await new Promise<void>((resolve) => whenAborted(this.#retrySignal(), resolve));
      }
    }
  }

  /**
   * Saves files over one connection until a retry is due. A file that fails to save stays reserved for this connection,
   * so it does not block other files. The next connection gets the failed file again.
   */
  async #saveUntilRetry(pool: Id): Promise<void> {
    const agent = await AgentConnection.open(this.#deps.dataDirectory);
    let end = this.#stop.signal;
    try {
      while (!end.aborted) {
        const forget = whenAborted(end, () => agent.close());
        const file = await agent.request(FILES.next, { wait: true, pool }).finally(forget);
        const isSaved = file === null || (await this.#save(agent, file));
        if (!isSaved && end === this.#stop.signal) end = this.#retrySignal();
      }
    } catch (error) {
      if (!end.aborted) throw error;
    } finally {
      agent.close();
    }
  }

  #retrySignal(): AbortSignal {
    const retry = new AbortController();
    const signal = AbortSignal.any([retry.signal, this.#stop.signal]);
    const cancel = this.#deps.platform.clock.after(RETRY_MS, () => retry.abort());
    whenAborted(signal, cancel);
    return signal;
  }

  async #save(agent: AgentConnection, file: CompleteFile): Promise<boolean> {
    const { signal } = this.#stop;
    const name = file.folder?.name ?? file.name;
    try {
      const { path } = await saveReceived(agent, file, { directory: this.#directory, signal });
      const { pool, entry, size } = file;
      this.#deps.tell({
        json: { event: 'saved', path, name, size, pool, entry },
        text: plainLine(`Saved ${path}`),
      });
      return true;
    } catch (error) {
      if (!signal.aborted) this.#tellFailure(error, { entry: file.entry, name });
      return false;
    }
  }

  #tellFailure(error: unknown, file?: { readonly entry: Id; readonly name: string }): void {
    const { platform, tell } = this.#deps;
    const expected = failureOf(error);
    const { code, message, remedy } = expected ?? agentFailure(new AgentError('AGENT_FAILED'));
    const key = `${file?.entry}/${code}/${message}`;
    if (this.#told.has(key)) return;
    this.#told.add(key);
    if (expected === undefined)
      new Log(platform.log, 'files').error('A file was not saved.', error);
    const what = `${file?.name ?? 'A file'} is not saved in ${this.#directory}.`;
    tell({
      json: { event: 'notSaved', ...file, code, message, remedy },
      text: plainLine(`${what} ${message} ${remedy} The agent tries again every minute. (${code})`),
    });
  }
}

/** Returns a function that removes the listener. */
function whenAborted(signal: AbortSignal, run: () => void): () => void {
  if (signal.aborted) run();
  else signal.addEventListener('abort', run, { once: true });
  return () => signal.removeEventListener('abort', run);
}

// The mailbox of a cluster that was started with `mailbox: true`. The launcher starts it again five seconds after each end, so it is
// stopped by killing it each time.
import { cp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { OutputLog } from '../servers/output-log.ts';

const LINE = /^mailbox {2}(?:pid (\d+)( {2}starting)?|stopped)/gm;
const TIMEOUT_MS = 60_000;

export class ClusterMailbox {
  /** Has all that the mailbox stores. */
  readonly directory: string;
  readonly logPath: string;
  readonly #output: () => OutputLog;
  #letStart: (() => void) | undefined;

  constructor(dataDirectory: string, output: () => OutputLog) {
    this.directory = join(dataDirectory, 'mailbox');
    this.logPath = join(dataDirectory, 'logs', 'mailbox.log');
    this.#output = output;
  }

  log(): Promise<string> {
    return readFile(this.logPath, 'utf8');
  }

  /** Kills it, and keeps it down until start(). The reverse proxy answers 502 for it meanwhile. */
  async stop(): Promise<void> {
    let killed: number | undefined;
    this.#letStart ??= this.#output().watch(() => {
      const { pid } = this.#state();
      if (pid === undefined || pid === killed) return;
      killed = pid;
      process.kill(pid, 'SIGKILL');
    });
    await this.#output().waitFor(() => this.#state().pid === undefined || null, TIMEOUT_MS);
  }

  /** Resolves when it answers. */
  async start(): Promise<void> {
    this.#letStart?.();
    this.#letStart = undefined;
    await this.#output().waitFor(() => this.#state().isReady || null, TIMEOUT_MS);
  }

  empty(): Promise<void> {
    return this.#whileStopped(() => rm(this.directory, { recursive: true, force: true }));
  }

  /** Copies its directory to a path that does not exist yet. */
  backUp(path: string): Promise<void> {
    return this.#whileStopped(() => cp(this.directory, path, { recursive: true }));
  }

  restore(path: string): Promise<void> {
    return this.#whileStopped(async () => {
      await rm(this.directory, { recursive: true, force: true });
      await cp(path, this.directory, { recursive: true });
    });
  }

  /** Afterwards it runs if it did before. */
  async #whileStopped(work: () => Promise<void>): Promise<void> {
    const wasRunning = this.#letStart === undefined;
    await this.stop();
    await work();
    if (wasRunning) await this.start();
  }

  #state(): { readonly pid: number | undefined; readonly isReady: boolean } {
    const [, pid, starting] = [...this.#output().text.matchAll(LINE)].at(-1) ?? [];
    return { pid: pid === undefined ? undefined : Number(pid), isReady: !!pid && !starting };
  }
}

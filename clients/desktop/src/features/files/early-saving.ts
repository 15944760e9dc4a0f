// Starts saving a file while the command still waits for its download. Uses a separate connection to the agent, because
// the command's connection is busy.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentConnection } from '../../agent/control-client.ts';
import type { AgentProgress } from '../../agent/control-messages.ts';
import { copyEarly, type PartialCopy } from '../../platform/saving/early-copy.ts';
import { FILES } from './requests.ts';

export class EarlySaving {
  readonly #dataDirectory: string;
  readonly #directory: string;
  readonly #enough = new AbortController();
  readonly #stop = new AbortController();
  #first: { readonly entry: string; readonly begun: Promise<PartialCopy | undefined> } | undefined;

  constructor(dataDirectory: string, directory: string) {
    this.#dataDirectory = dataDirectory;
    this.#directory = directory;
  }

  /** Starts copying the first file that reports progress. Later files are not copied early. */
  onProgress({ poolOfFile: pool, entry, size }: AgentProgress): void {
    if (pool !== undefined) this.#first ??= { entry, begun: this.#copy({ pool, entry }, size) };
  }

  /**
   * Is called once the file's download is complete. Ends the early copy and returns the partial result, or undefined if
   * this file was not copied early.
   */
  async take(entry: string, signal: AbortSignal): Promise<PartialCopy | undefined> {
    if (this.#first?.entry !== entry) return undefined;
    const stop = () => this.#stop.abort();
    signal.addEventListener('abort', stop);
    this.#enough.abort();
    return this.#first.begun.finally(() => signal.removeEventListener('abort', stop));
  }

  async close(): Promise<void> {
    this.#stop.abort();
    this.#enough.abort();
    const begun = await this.#first?.begun;
    if (begun !== undefined) await rm(begun.path, { force: true });
  }

  async #copy(file: { readonly pool: string; readonly entry: string }, size: number) {
    let agent: AgentConnection | undefined;
    this.#stop.signal.addEventListener('abort', () => agent?.close());
    const verified = async () => {
      agent ??= await AgentConnection.open(this.#dataDirectory);
      const part = await agent.request(FILES.verified, file);
      if (part === null) return undefined;
      return { path: join(this.#dataDirectory, 'blobs', part.blobName), size: part.bytes };
    };
    const signals = { enough: this.#enough.signal, signal: this.#stop.signal };
    const begun = await copyEarly({ directory: this.#directory, size, verified, ...signals });
    agent?.close();
    return begun;
  }
}

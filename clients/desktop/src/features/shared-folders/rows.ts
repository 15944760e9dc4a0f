// Reads and writes the rows of one shared folder in the agent's store. Changes are buffered, and written together.

import type { StorePort } from '@rockpool/client-core';
import type { Bytes, Schema } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import { Problem } from './problem.ts';
import { decodeRow, INDEX_VERSION, versionSchema } from './row-schemas.ts';

const VERSION_ROW = 'version';
const VERSION = Buffer.from(JSON.stringify({ v: INDEX_VERSION }));

export class Rows {
  readonly #store: StorePort;
  readonly #prefix: string;
  #unwritten = new Map<string, Bytes | undefined>();
  #writing: ReadonlyMap<string, Bytes | undefined> | undefined;
  /** Once this error is set, every read and write throws the error. */
  #refusal: unknown;

  constructor(store: StorePort, folder: string) {
    this.#store = store;
    this.#prefix = `shared-folder/${folder}/`;
  }

  /** Rejects with AgentError if a newer release has written the rows. Must be called before any row is read or changed. */
  async requireKnownVersion(): Promise<void> {
    await this.listJson(VERSION_ROW, versionSchema);
  }

  get hasUnwritten(): boolean {
    return this.#unwritten.size > 0;
  }

  /** A value of undefined deletes the row. */
  put(key: string, value: Bytes | undefined): void {
    this.#unwritten.set(key, value);
  }

  putJson(key: string, value: unknown): void {
    this.put(key, value === undefined ? undefined : Buffer.from(JSON.stringify(value)));
  }

  /** Returns the row with all changes applied, including changes that are not written yet. */
  get(key: string): Bytes | undefined {
    return this.#reading(() => {
      if (this.#unwritten.has(key)) return this.#unwritten.get(key);
      if (this.#writing?.has(key)) return this.#writing.get(key);
      if (this.#store.getSync === undefined) throw new Error('the store has no synchronous read');
      return this.#store.getSync(this.#prefix + key);
    });
  }

  /** Reads a row that another row refers to. Throws if the row is missing. */
  require(key: string): Bytes {
    return this.#reading(() => {
      const row = this.get(key);
      if (row !== undefined) return row;
      throw new AgentError('AGENT_STORE_DAMAGED', `The row ${this.#prefix}${key} is missing.`);
    });
  }

  getJson<T>(key: string, schema: Schema<T>): T | undefined {
    const row = this.get(key);
    return row && this.#reading(() => decodeRow(this.#prefix + key, row, schema));
  }

  requireJson<T>(key: string, schema: Schema<T>): T {
    return this.#reading(() => decodeRow(this.#prefix + key, this.require(key), schema));
  }

  /**
   * [FOLD-31] A failed read blocks all further access, because the failure may have interrupted a change of several
   * rows, and a partial change must never be stored.
   */
  #reading<T>(read: () => T): T {
    if (this.#refusal !== undefined) throw this.#refusal;
    try {
      return read();
    } catch (error) {
      this.#refusal = error;
      throw error;
    }
  }

  /** Blocks all further access, because the rows may then be erased, or may belong to the same folder in another directory. */
  close(): void {
    this.#refusal ??= new Problem('changing');
  }

  /** Lists only the rows that are already written. The returned keys omit `prefix`. */
  async list(prefix: string): Promise<(readonly [string, Bytes])[]> {
    const whole = this.#prefix + prefix;
    return (await this.#store.list(whole)).map(([key, row]) => [key.slice(whole.length), row]);
  }

  async listJson<T>(prefix: string, schema: Schema<T>): Promise<(readonly [string, T])[]> {
    const rows = await this.list(prefix);
    return rows.map(([key, row]) => [key, decodeRow(this.#prefix + prefix + key, row, schema)]);
  }

  /**
   * Writes the buffered changes atomically, after `first` has made the files that the changes describe durable. If the
   * write fails, the changes stay buffered. Calls must not overlap.
   */
  async write(first: () => Promise<void>): Promise<void> {
    if (this.#refusal !== undefined) throw this.#refusal;
    const rows = this.#unwritten.set(VERSION_ROW, VERSION);
    [this.#writing, this.#unwritten] = [rows, new Map()];
    try {
      await first();
      await this.#store.write([...rows].map(([key, value]) => [this.#prefix + key, value]));
    } catch (error) {
      this.#unwritten = new Map([...rows, ...this.#unwritten]);
      throw error;
    } finally {
      this.#writing = undefined;
    }
  }

  /**
   * Deletes the folder's rows, except the version row and rows with a prefix in `kept`. Also deletes the rows whose
   * full store keys are in `also`.
   */
  async erase(kept: readonly string[], ...also: readonly string[]): Promise<void> {
    const keys = (await this.list('')).map(([key]) => key);
    const gone = keys.filter(
      (key) => ![VERSION_ROW, ...kept].some((prefix) => key.startsWith(prefix)),
    );
    const rows = [...also, ...gone.map((key) => this.#prefix + key)];
    await this.#store.write(rows.map((key) => [key, undefined]));
  }
}

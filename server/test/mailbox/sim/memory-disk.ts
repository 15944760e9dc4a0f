// The rows, block files and objects of a mailbox in memory. Each access takes time, in which the process may be killed.

import type { KeyRange, Operation } from '@rockpool/storage';
import type { Block } from '../../../src/mailbox/standby/replica.ts';
import type { StoreDisk } from '../../../src/mailbox/store.ts';

const hex = (key: Uint8Array) => Buffer.from(key).toString('hex');

export class Stored {
  readonly rows = new Map<string, Uint8Array>();
  readonly blocks = new Map<number, Uint8Array>();
  readonly objects = new Map<string, Uint8Array>();
}

export class MemoryDisk implements StoreDisk {
  readonly stored: Stored;
  readonly #wait: () => Promise<void>;
  #written: Promise<unknown> = Promise.resolve();

  constructor(stored = new Stored(), wait = async () => {}) {
    this.stored = stored;
    this.#wait = wait;
  }

  readonly rows = {
    ...{ hasFailed: false, isGone: async () => false, tableBytes: async () => 0 },
    ...{ erase: async () => {}, verify: async () => {}, close: async () => {} },
    each: async (range: KeyRange, visit: (key: Buffer, payload: Buffer | undefined) => void) => {
      for (const key of await this.rows.keys(range, Infinity))
        visit(key, Buffer.from(this.stored.rows.get(hex(key))!));
    },
    get: (keys: readonly Uint8Array[]) =>
      this.#access(({ rows }) => keys.map((key) => rows.get(hex(key)))),
    keys: async ({ from, to }: KeyRange, max: number) => {
      await this.#written;
      const [first, end] = [hex(from), hex(to)];
      const all = await this.#access(({ rows }) => [...rows.keys()].sort());
      const keys = all.filter((key) => first <= key && key < end);
      return keys.slice(0, max).map((key) => Buffer.from(key, 'hex'));
    },
    write: (operations: readonly Operation[]) => {
      const write = ({ rows }: Stored) => {
        for (const { key, payload } of operations)
          if (payload) rows.set(hex(key), payload);
          else rows.delete(hex(key));
      };
      const written = this.#written.then(() => this.#access(write));
      this.#written = written;
      return written;
    },
  };

  readonly blocks = {
    probe: async () => {},
    list: () => this.#access(({ blocks }) => new Set(blocks.keys())),
    read: (id: number) => this.#access(({ blocks }) => blocks.get(id)),
    write: async (added: readonly Block[]) => {
      for (const { id, data } of added) await this.#access(({ blocks }) => blocks.set(id, data));
    },
    remove: async (ids: Iterable<number>) => {
      for (const id of ids) await this.#access(({ blocks }) => blocks.delete(id));
    },
  };

  readonly objects = {
    list: (prefix: string) => this.#list(prefix),
    folders: (prefix: string) =>
      this.#access(({ objects }) => [
        ...new Set(objects.keys().map((name) => name.slice(prefix.length).split('/')[0]!)),
      ]),
    get: (name: string) => this.#access(({ objects }) => objects.get(name)),
    put: (name: string, data: Uint8Array) =>
      this.#access(({ objects }) => void objects.set(name, data)),
    remove: (name: string) => this.#access(({ objects }) => void objects.delete(name)),
    trackLoss: (name: string) => void this.stored.objects.delete(name),
    move: () => Promise.reject(new Error('no simulated machine is away for weeks')),
    freeBytes: async () => Infinity,
  };

  async *#list(prefix: string): AsyncIterable<string> {
    const names = await this.#access(({ objects }) => [...objects.keys()]);
    yield* names.filter((name) => name.startsWith(prefix));
  }

  async #access<T>(act: (stored: Stored) => T): Promise<T> {
    await this.#wait();
    const result = act(this.stored);
    await this.#wait();
    return result;
  }
}

// [FOLD-19] The batches that this device must bring to each other copy of a folder, by the number of that copy.

import type { Rows } from '../rows.ts';

const PREFIX = 'o/';
const PRESENT = Uint8Array.of(1);

export class Owed {
  /** Rises with each change. */
  revision = 0;
  readonly #rows: Rows;
  readonly #byCopy = new Map<number, Set<string>>();

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** The row without a batch says that the copy is known. */
  async load(): Promise<void> {
    for (const [key] of await this.#rows.list(PREFIX)) {
      const [copy, batch] = key.split('/');
      const batches = this.#byCopy.get(Number(copy)) ?? new Set();
      this.#byCopy.set(Number(copy), batch ? batches.add(batch) : batches);
    }
  }

  copies(): readonly number[] {
    return [...this.#byCopy.keys()];
  }

  to(copy: number): ReadonlySet<string> {
    return this.#byCopy.get(copy) ?? new Set();
  }

  begin(copy: number, batches: readonly string[]): void {
    this.#byCopy.set(copy, new Set(batches));
    for (const batch of ['', ...batches]) this.#put(copy, batch, PRESENT);
  }

  end(copy: number): void {
    this.settle(copy, this.to(copy));
    this.#byCopy.delete(copy);
    this.#put(copy, '', undefined);
  }

  /** The batch is owed to all copies. */
  add(batch: string): void {
    for (const [copy, batches] of this.#byCopy) {
      batches.add(batch);
      this.#put(copy, batch, PRESENT);
    }
  }

  /** Returns whether any of them was owed. */
  settle(copy: number, batches: Iterable<string>): boolean {
    const settled = [...batches].filter((batch) => this.#byCopy.get(copy)?.delete(batch));
    for (const batch of settled) this.#put(copy, batch, undefined);
    return settled.length > 0;
  }

  #put(copy: number, batch: string, row: Uint8Array | undefined): void {
    this.#rows.put(`${PREFIX}${copy}/${batch}`, row);
    this.revision++;
  }
}

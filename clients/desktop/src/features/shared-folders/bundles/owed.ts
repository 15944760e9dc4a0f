// [FOLD-19] Tracks the batches that this device must still deliver to each other copy of a folder. Each copy is
// identified by its number.

import type { Rows } from '../rows.ts';

const PREFIX = 'o/';
const PRESENT = Uint8Array.of(1);

export class Owed {
  /** The revision increases with each change. */
  revision = 0;
  readonly #rows: Rows;
  readonly #byCopy = new Map<number, Set<string>>();

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** Loads the owed batches. A row without a batch id only records that the copy is known. */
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

  /** Marks the batch as owed to all known copies. */
  add(batch: string): void {
    for (const [copy, batches] of this.#byCopy) {
      batches.add(batch);
      this.#put(copy, batch, PRESENT);
    }
  }

  /** Marks the batches as delivered to the copy. Returns true if any of the batches was still owed. */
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

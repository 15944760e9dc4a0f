// Records edits to a file without changing the original. The file is read in pages, so its size does not matter.

export type Bytes = Uint8Array<ArrayBuffer>;

const PAGE_BYTES = 64 * 1024;
const PAGES_MAX = 32;

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly bytes: Bytes;
}

export class EditedBlob {
  readonly #blob: Blob;
  readonly #pages = new Map<number, Bytes>();
  readonly #edits: Edit[] = [];

  constructor(blob: Blob) {
    this.#blob = blob;
  }

  get size(): number {
    return this.#blob.size;
  }

  get isChanged(): boolean {
    return this.#edits.length > 0;
  }

  /** Returns a copy of the original bytes, without the changes. */
  async read(start: number, end: number): Promise<Bytes> {
    const index = Math.floor(start / PAGE_BYTES);
    const first = index * PAGE_BYTES;
    if (end > first + PAGE_BYTES) return this.#load(start, end);
    let page = this.#pages.get(index);
    if (page === undefined) {
      if (this.#pages.size === PAGES_MAX) this.#pages.clear();
      page = await this.#load(first, first + PAGE_BYTES);
      this.#pages.set(index, page);
    }
    return page.slice(start - first, end - first);
  }

  replace(start: number, end: number, bytes: Bytes): void {
    this.#edits.push({ start, end, bytes });
  }

  /**
   * Returns the edited file. Where two edits overlap, the edit with the lower offset wins. Unchanged ranges are not
   * loaded into memory.
   */
  result(): Blob {
    const parts: (Blob | Bytes)[] = [];
    let done = 0;
    for (const { start, end, bytes } of this.#edits.toSorted((a, b) => a.start - b.start)) {
      if (end <= done) continue;
      if (start > done) parts.push(this.#blob.slice(done, start));
      parts.push(bytes.subarray(Math.max(0, done - start)));
      done = end;
    }
    return new Blob([...parts, this.#blob.slice(done)]);
  }

  async #load(start: number, end: number): Promise<Bytes> {
    return new Uint8Array(await this.#blob.slice(start, end).arrayBuffer());
  }
}

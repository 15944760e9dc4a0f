// Stores the Merkle tree of one file, from which blocks are proven to other devices. The tree of an imported file is
// complete, and the tree of a download contains the received proofs. The tree is split into pages, plus a top page over
// the roots of those pages.

import type { Bytes } from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { type HashPage, PAGE_LEAVES } from './hash-page.ts';
import type { HashPages } from './hash-pages.ts';

export class HashTree {
  readonly #pages: HashPages;
  readonly #blob: string;
  readonly #blockCount: number;
  readonly #pageCount: number;

  constructor(pages: HashPages, blob: string, blockCount: number) {
    this.#pages = pages;
    this.#blob = blob;
    this.#blockCount = blockCount;
    this.#pageCount = Math.ceil(blockCount / PAGE_LEAVES);
  }

  /** Resolves with the sibling hashes of a block up to the root, or with undefined if any of them is unknown. */
  async proof(block: number): Promise<readonly Bytes[] | undefined> {
    // In a file with a single block, the block's hash is the root, so no hashes are stored.
    if (this.#blockCount <= 1) return [];
    const number = Math.floor(block / PAGE_LEAVES);
    const below = await this.#use(number, (page) => page.proof(block % PAGE_LEAVES));
    const above = await this.#useTop((top) => top.proof(number), []);
    return below && above && [...below, ...above];
  }

  /** Resolves with the concatenated leaves of up to `count` blocks within one page. Unknown leaves are zero. */
  leaves(from: number, count: number): Promise<Bytes> {
    return this.#use(Math.floor(from / PAGE_LEAVES), (page) =>
      page.slice(from % PAGE_LEAVES, count),
    );
  }

  /** Adds a block's leaf and its proof, which the caller has verified. */
  async addProof(block: number, leaf: Bytes, proof: readonly Bytes[]): Promise<void> {
    if (this.#blockCount <= 1) return;
    const number = Math.floor(block / PAGE_LEAVES);
    const above = await this.#use(number, (page) =>
      page.addProof(block % PAGE_LEAVES, proof, leaf),
    );
    await this.#useTop((top) => top.addProof(number, above), above);
  }

  /** Sets all leaves of a page, concatenated, and returns the page's root. */
  async fillPage(number: number, leaves: Bytes): Promise<Bytes> {
    if (this.#blockCount <= 1) return leaves.slice();
    return this.#use(number, (page) => page.fill(leaves));
  }

  /** Sets the roots of all pages, and returns the root of the file. */
  fillTop(roots: Bytes): Promise<Bytes> {
    return this.#useTop((top) => top.fill(roots), roots);
  }

  /** Saves the changed pages. All rows are passed to the writer synchronously, before the call returns. */
  async save(writer: RowWriter): Promise<void> {
    const changed = this.#pages.changed(rowKeys.hashPages(this.#blob));
    await Promise.all(changed.map(([key, page]) => page.save((nodes) => writer.put(key, nodes))));
  }

  async remove(writer: RowWriter): Promise<void> {
    this.#pages.forget(rowKeys.hashPages(this.#blob));
    if (this.#blockCount <= 1) return;
    const numbers = Array.from({ length: this.#pageCount + 1 }, (_, number) => number);
    await Promise.all(
      numbers.map((number) => writer.put(rowKeys.hashPage(this.#blob, number), undefined)),
    );
  }

  #use<T>(number: number, run: (page: HashPage) => T): Promise<T> {
    const leaves = Math.min(PAGE_LEAVES, this.#blockCount - number * PAGE_LEAVES);
    return this.#pages.use(rowKeys.hashPage(this.#blob, number), leaves, run);
  }

  /** The top page contains the roots of the other pages, and is numbered after them. A tree with one page has no top page. */
  async #useTop<T>(run: (page: HashPage) => T, otherwise: T): Promise<T> {
    if (this.#pageCount <= 1) return otherwise;
    const key = rowKeys.hashPage(this.#blob, this.#pageCount);
    return this.#pages.use(key, this.#pageCount, run);
  }
}

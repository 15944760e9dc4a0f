// [FOLD-16] Keeps spare copies, because a person overwrites or deletes a file before any scan can move the file to the
// bin. A device copies each small file that it shares to `.rockpool/spare/HASH`, and the copy goes to the bin in place
// of the lost file.

import {
  closeSync,
  fstatSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { syncFile } from '@rockpool/system/files';
import { type Bin, countedBytes } from './bin.ts';
import { hashFile } from './blocks.ts';
import type { Ledger } from './ledger.ts';
import type { Held } from './ledger-maps.ts';
import { DAY_MS, SPARES } from './limits.ts';
import { pace } from './pace.ts';
import { reasonOf } from './problem.ts';
import { stampOf, type Tree } from './tree.ts';

const SPARE_PATH = `${FOLDER_OWN_NAME}/spare`;

interface Deps {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly bin: Bin;
  readonly stop: AbortSignal;
  binBytes(): number;
}

export class Spares {
  readonly #deps: Deps;
  /** Maps each copy's hash to its counted bytes, oldest copy first. */
  readonly #copies = new Map<string, number>();
  /** The set has the hashes of the copies whose original file may be gone. */
  readonly #doubtful = new Set<string>();
  #bytes = 0;
  #isRead = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    deps.ledger.onReleased = (data) => {
      if (this.#copies.has(data)) this.#doubtful.add(data);
    };
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Makes a spare copy of the file if there is space. The file is shared even without a copy, and a window marks any
   * version that no device has.
   */
  async add(path: string): Promise<void> {
    const { tree, ledger, binBytes, stop } = this.#deps;
    await this.#load();
    await pace(stop);
    const held = ledger.held(path);
    if (held?.kind !== 'file' || held.size === 0 || this.#copies.has(held.data)) return;
    if (held.size > SPARES.fileBytesMax || tree.freeBytes() < SPARES.freeBytesMin) return;
    // Old files that were only moved into the folder get half of the limit, so that space remains for the files on
    // which the person works.
    const isRecent = Date.now() - held.modifiedMs < DAY_MS;
    const share = isRecent ? 1 : 0.5;
    const freeBytes = share * SPARES.shareOfBin * binBytes() - countedBytes(held);
    const filesMax = share * SPARES.filesMax - 1;
    if (isRecent && freeBytes >= 0) this.#dropOldest(freeBytes, filesMax);
    if (this.#bytes > freeBytes || this.#copies.size > filesMax) return;
    try {
      this.#copy(path, held);
    } catch (error) {
      reasonOf(error);
      this.#drop(held.data);
    }
  }

  /**
   * Moves the spare copies of these paths to the bin. Must be called before the ledger forgets the paths' content.
   * Hashes in `stays` are skipped, because that content is only moving to another path.
   */
  async moveToBin(paths: ReadonlySet<string>, stays?: ReadonlySet<string>): Promise<void> {
    const { ledger, bin, binBytes } = this.#deps;
    await this.#load();
    const copied = [...paths].filter((path) => this.#copies.has(ledger.held(path)?.data ?? ''));
    if (copied.length === 0) return;
    bin.nextVersion();
    // [FOLD-15] Spare copies must not push the last versions of files that others have deleted out of the bin.
    const isTight = bin.bytes + this.#bytes > binBytes();
    let freeBytes = isTight ? bin.spaceBytes(binBytes()) : Infinity;
    for (const [data, [path = '']] of Map.groupBy(copied, (it) => ledger.held(it)?.data ?? '')) {
      const held = ledger.held(path);
      if (held?.kind !== 'file' || stays?.has(data)) continue;
      if (!Iterator.from(ledger.pathsOf(data)).every((it) => paths.has(it))) continue;
      if (countedBytes(held) <= freeBytes && !bin.hasJustGot(data)) {
        await this.#bin(path, held);
        freeBytes -= countedBytes(held);
      }
      this.#drop(data);
    }
  }

  /** Deletes the copies of files that are gone, and the oldest copies beyond the limit. */
  async prune(limitBytes: number): Promise<void> {
    await this.#load();
    for (const data of this.#doubtful) {
      await pace(this.#deps.stop);
      this.#doubtful.delete(data);
      if (!this.#deps.ledger.has(data)) this.#drop(data);
    }
    this.#dropOldest(limitBytes, SPARES.filesMax);
  }

  #copy(path: string, held: Held): void {
    const { tree } = this.#deps;
    using files = new DisposableStack();
    const file = files.adopt(tree.open(path, held.stamp), closeSync);
    const [content, stat] = [readFileSync(file), fstatSync(file)];
    if (stampOf(stat) !== held.stamp) return;
    tree.makeFolders(SPARE_PATH);
    const options = { flag: 'wx', mode: (stat.mode & 0o777) | 0o600 };
    writeFileSync(tree.at(`${SPARE_PATH}/${held.data}`), content, options);
    this.#remember(held.data, held);
  }

  /**
   * Verifies the copy and moves it to the bin. A power failure may have damaged the copy, because copies are made
   * without fsync, which would slow down a scan.
   */
  async #bin(path: string, { size, data, hashes, modifiedMs }: Held): Promise<void> {
    const { tree, bin, stop } = this.#deps;
    const copy = `${SPARE_PATH}/${data}`;
    try {
      using files = new DisposableStack();
      const file = files.adopt(tree.open(copy), closeSync);
      if (fstatSync(file).size !== size || (await hashFile(file, size, stop)).data !== data) return;
      utimesSync(tree.at(copy), new Date(), modifiedMs / 1000);
      await syncFile(tree.at(copy));
      bin.add(path, { size, data, hashes, modifiedMs: tree.stat(copy)?.mtimeMs ?? 0 }, copy);
    } catch (error) {
      reasonOf(error);
    }
  }

  async #load(): Promise<void> {
    if (this.#isRead) return;
    const { tree, stop } = this.#deps;
    const found = [];
    for (const data of tree.isFolder(SPARE_PATH) ? readdirSync(tree.at(SPARE_PATH)) : []) {
      await pace(stop);
      const stat = tree.stat(`${SPARE_PATH}/${data}`);
      if (stat?.isFile()) found.push({ data, size: stat.size, madeMs: stat.mtimeMs });
    }
    for (const it of found.sort((a, b) => a.madeMs - b.madeMs)) this.#remember(it.data, it);
    for (const { data } of found) this.#doubtful.add(data);
    this.#isRead = true;
  }

  #remember(data: string, file: { readonly size: number }): void {
    this.#copies.set(data, countedBytes(file));
    this.#bytes += countedBytes(file);
  }

  #dropOldest(bytesMax: number, filesMax: number): void {
    for (const data of this.#copies.keys()) {
      if (this.#bytes <= bytesMax && this.#copies.size <= filesMax) return;
      this.#drop(data);
    }
  }

  #drop(data: string): void {
    const { tree } = this.#deps;
    try {
      if (tree.isFolder(SPARE_PATH)) rmSync(tree.at(`${SPARE_PATH}/${data}`), { force: true });
    } catch (error) {
      // A failed deletion must not stop the folder. The next start finds the copy again.
      reasonOf(error);
    }
    this.#bytes -= this.#copies.get(data) ?? 0;
    this.#copies.delete(data);
  }
}

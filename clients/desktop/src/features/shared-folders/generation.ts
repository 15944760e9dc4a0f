// [FOLD-12] Maintains the marker file `.rockpool/state-WRITER-NUMBER`, which reveals a directory or a store from an
// earlier time. The file's content identifies the computer and the directory, because another sync tool may copy other
// devices' marker files into the same place.

import { closeSync, readdirSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { HASH_BYTES } from '@rockpool/client-core/folders';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { renameSync } from '@rockpool/system/files';
import { birthOf } from '../../platform/birth.ts';
import { sha256 } from './blocks.ts';
import { type Continuity, continuityOf, type Marker } from './folder-index/continuity.ts';
import { drawWriter } from './folder-settings.ts';
import { DAY_MS } from './limits.ts';
import { reasonOf } from './problem.ts';
import { markerSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';
import type { Tree } from './tree.ts';

const ROW = 'generation';
const MARKER_NAME = /^state-(\d{1,10})-(\d{1,15})$/;
const LABELS_MAX = 32;

type Stored = Marker & { readonly labels?: readonly string[] };

export class Generation {
  readonly #tree: Tree;
  readonly #rows: Rows;
  #marker: Marker;
  #step = 0;
  #isLabelled = false;
  /**
   * The list includes former labels, because a backup may date from before the directory was moved or the computer was
   * renamed.
   */
  readonly #labels: readonly string[];

  private constructor(tree: Tree, rows: Rows, { labels = [], ...marker }: Stored) {
    this.#tree = tree;
    this.#rows = rows;
    this.#marker = marker;
    this.#labels = [...new Set([labelOf(tree), ...labels])].slice(0, LABELS_MAX);
  }

  static async load(tree: Tree, rows: Rows, firstWriter: number): Promise<Generation> {
    const [stored] = await rows.listJson(ROW, markerSchema);
    const first = { writer: firstWriter, generation: 0, identity: '' };
    return new Generation(tree, rows, stored?.[1] ?? first);
  }

  get writer(): number {
    return this.#marker.writer;
  }

  get number(): number {
    return this.#marker.generation;
  }

  /** Returns true if there has been no change, stored or unstored, since the given generation. */
  isAt(number: number): boolean {
    return this.number === number && this.#step === 0;
  }

  continuity(): Continuity {
    return continuityOf(this.#marker, this.#ownMarkers());
  }

  /**
   * Returns true if another device's marker file has appeared in the last day and after the join, which shows that
   * another tool syncs the directory.
   */
  hasOtherTool(): boolean {
    const tree = this.#tree;
    const sinceMs = Math.max(tree.markedMs, Date.now() - DAY_MS);
    return markersIn(tree).some((marker) => {
      return this.#isForeign(marker) && (tree.stat(pathOf(marker))?.ctimeMs ?? 0) > sinceMs;
    });
  }

  /** Called when the ledger's knowledge of the disk has changed. The next save then begins a new generation. */
  trackChange(): void {
    this.#step = Math.max(this.#step, 1);
  }

  /**
   * Called when the ledger forgets files, which an older copy of the store would treat as deleted. Advancing by two
   * generations makes such a store count as `doubtful` instead of `interrupted`.
   */
  trackForgetting(): void {
    this.#step = 2;
  }

  /** Must be called just before the rows are written, and only while the directory exists. */
  advance(): void {
    if (this.#step === 0 || this.continuity() !== 'unbroken') return;
    this.#moveTo(this.writer, this.number + this.#step);
  }

  /** Accepts the directory as it is. A new writer number ensures that no later version is mistaken for a forgotten version. */
  beginAnew(): void {
    const numbers = this.#ownMarkers().map(({ generation }) => generation);
    this.#moveTo(drawWriter(), Math.max(this.number, ...numbers) + 1);
  }

  #moveTo(writer: number, generation: number): void {
    const tree = this.#tree;
    const path = pathOf({ writer, generation });
    const [first, ...others] = this.#ownMarkers().map((it) => tree.at(pathOf(it)));
    if (first === undefined) writeFileSync(tree.at(path), '');
    else renameSync(first, tree.at(path));
    if (first === undefined || !this.#isLabelled) this.#isLabelled = label(tree, path);
    for (const other of others) unlinkSync(other);
    tree.trackChange(path);
    this.#marker = { writer, generation, identity: birthOf(tree.stat(path)) };
    this.#step = 0;
    this.#rows.putJson(ROW, { ...this.#marker, labels: this.#labels });
  }

  #ownMarkers(): readonly Marker[] {
    return markersIn(this.#tree).filter((marker) => !this.#isForeign(marker));
  }

  #isForeign(marker: Marker): boolean {
    return marker.writer !== this.writer && hasOtherLabel(this.#tree, marker, this.#labels);
  }
}

/** Removes old marker files from a directory that joins a folder. */
export function removeMarkers(tree: Tree): void {
  for (const marker of markersIn(tree))
    if (!hasOtherLabel(tree, marker, [labelOf(tree)])) unlinkSync(tree.at(pathOf(marker)));
}

function pathOf({ writer, generation }: Omit<Marker, 'identity'>): string {
  return `${FOLDER_OWN_NAME}/state-${writer}-${generation}`;
}

function labelOf({ root }: Tree): string {
  return sha256(Buffer.from(`${hostname()}:${root}`));
}

/** Writes the label into the marker file. Returns false on a full disk, which still has space for an empty marker file. */
function label(tree: Tree, path: string): boolean {
  try {
    writeFileSync(tree.at(path), labelOf(tree));
    return true;
  } catch (error) {
    if (reasonOf(error) !== 'diskFull') throw error;
    return false;
  }
}

/** An empty marker file does not count as another device's, because releases up to 0.3.0 wrote empty marker files. */
function hasOtherLabel(tree: Tree, marker: Marker, own: readonly string[]): boolean {
  const found = Buffer.alloc(2 * HASH_BYTES);
  try {
    using files = new DisposableStack();
    const length = readSync(files.adopt(tree.open(pathOf(marker)), closeSync), found);
    return length === found.length && !own.includes(found.toString());
  } catch (error) {
    // A missing file counts as another device's, because the other sync tool may have just renamed the file.
    return reasonOf(error) === 'ENOENT';
  }
}

function markersIn(tree: Tree): readonly Marker[] {
  return readdirSync(tree.at(FOLDER_OWN_NAME)).flatMap((name) => {
    const [, writer, generation] = MARKER_NAME.exec(name) ?? [];
    if (writer === undefined) return [];
    const identity = birthOf(tree.stat(`${FOLDER_OWN_NAME}/${name}`));
    return { writer: Number(writer), generation: Number(generation), identity };
  });
}

// [FOLD-12] Keeps the mark by which a directory or a store from an earlier time is recognised: `.rockpool/state-WRITER-NUMBER`.
// Its content names the computer and the directory, because another sync tool may copy the marks of other devices beside it.

import { closeSync, readdirSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { HASH_BYTES } from '@rockpool/client-core/folders';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { renameSync } from '@rockpool/system/files';
import { birthOf } from '../../platform/birth.ts';
import { sha256 } from './blocks.ts';
import { type Continuity, continuityOf, type Mark } from './folder-index/continuity.ts';
import { drawWriter } from './folder-settings.ts';
import { DAY_MS } from './limits.ts';
import { reasonOf } from './problem.ts';
import { markShape } from './row-shapes.ts';
import type { Rows } from './rows.ts';
import type { Tree } from './tree.ts';

const ROW = 'generation';
const MARK_NAME = /^state-(\d{1,10})-(\d{1,15})$/;
const LABELS_MAX = 32;

type Stored = Mark & { readonly labels?: readonly string[] };

export class Generation {
  readonly #tree: Tree;
  readonly #rows: Rows;
  #mark: Mark;
  #step = 0;
  #isLabelled = false;
  /** The former ones too, since a backup may be from before the directory moved or the computer was renamed. */
  readonly #labels: readonly string[];

  private constructor(tree: Tree, rows: Rows, { labels = [], ...mark }: Stored) {
    this.#tree = tree;
    this.#rows = rows;
    this.#mark = mark;
    this.#labels = [...new Set([labelOf(tree), ...labels])].slice(0, LABELS_MAX);
  }

  static async load(tree: Tree, rows: Rows, firstWriter: number): Promise<Generation> {
    const [stored] = await rows.listJson(ROW, markShape);
    const first = { writer: firstWriter, generation: 0, identity: '' };
    return new Generation(tree, rows, stored?.[1] ?? first);
  }

  get writer(): number {
    return this.#mark.writer;
  }

  get number(): number {
    return this.#mark.generation;
  }

  /** Whether nothing has changed since this generation, stored or not. */
  isAt(number: number): boolean {
    return this.number === number && this.#step === 0;
  }

  continuity(): Continuity {
    return continuityOf(this.#mark, this.#ownMarks());
  }

  /** Whether the mark of another device has arrived in the last day, and after the join. */
  hasOtherTool(): boolean {
    const tree = this.#tree;
    const sinceMs = Math.max(tree.markedMs, Date.now() - DAY_MS);
    return marksIn(tree).some((mark) => {
      return this.#isForeign(mark) && (tree.stat(pathOf(mark))?.ctimeMs ?? 0) > sinceMs;
    });
  }

  /** Called when what is known of the disk has changed. The next save then begins a new generation. */
  trackChange(): void {
    this.#step = Math.max(this.#step, 1);
  }

  /**
   * Called when files are forgotten. An older copy of the store would take them for deleted. Advancing by two generations makes
   * such a store count as `doubtful` instead of `interrupted`.
   */
  trackForgetting(): void {
    this.#step = 2;
  }

  /** To be called just before the rows are written, and only while the directory is there. */
  advance(): void {
    if (this.#step === 0 || this.continuity() !== 'unbroken') return;
    this.#moveTo(this.writer, this.number + this.#step);
  }

  /** Accepts the directory as it is. With a new writer, no later version can be taken for one that was forgotten. */
  beginAnew(): void {
    const numbers = this.#ownMarks().map(({ generation }) => generation);
    this.#moveTo(drawWriter(), Math.max(this.number, ...numbers) + 1);
  }

  #moveTo(writer: number, generation: number): void {
    const tree = this.#tree;
    const path = pathOf({ writer, generation });
    const [first, ...others] = this.#ownMarks().map((it) => tree.at(pathOf(it)));
    if (first === undefined) writeFileSync(tree.at(path), '');
    else renameSync(first, tree.at(path));
    if (first === undefined || !this.#isLabelled) this.#isLabelled = label(tree, path);
    for (const other of others) unlinkSync(other);
    tree.trackChange(path);
    this.#mark = { writer, generation, identity: birthOf(tree.stat(path)) };
    this.#step = 0;
    this.#rows.putJson(ROW, { ...this.#mark, labels: this.#labels });
  }

  #ownMarks(): readonly Mark[] {
    return marksIn(this.#tree).filter((mark) => !this.#isForeign(mark));
  }

  #isForeign(mark: Mark): boolean {
    return mark.writer !== this.writer && hasOtherLabel(this.#tree, mark, this.#labels);
  }
}

/** Removes old marks from a directory that joins a folder. */
export function removeMarks(tree: Tree): void {
  for (const mark of marksIn(tree))
    if (!hasOtherLabel(tree, mark, [labelOf(tree)])) unlinkSync(tree.at(pathOf(mark)));
}

function pathOf({ writer, generation }: Omit<Mark, 'identity'>): string {
  return `${FOLDER_OWN_NAME}/state-${writer}-${generation}`;
}

function labelOf({ root }: Tree): string {
  return sha256(Buffer.from(`${hostname()}:${root}`));
}

/** False on a full disk, which has room for a mark without content. */
function label(tree: Tree, path: string): boolean {
  try {
    writeFileSync(tree.at(path), labelOf(tree));
    return true;
  } catch (error) {
    if (reasonOf(error) !== 'diskFull') throw error;
    return false;
  }
}

/** Releases up to 0.3.0 stored empty marks. */
function hasOtherLabel(tree: Tree, mark: Mark, own: readonly string[]): boolean {
  const found = Buffer.alloc(2 * HASH_BYTES);
  try {
    using files = new DisposableStack();
    const length = readSync(files.adopt(tree.open(pathOf(mark)), closeSync), found);
    return length === found.length && !own.includes(found.toString());
  } catch (error) {
    // The other tool may have renamed it just now.
    return reasonOf(error) === 'ENOENT';
  }
}

function marksIn(tree: Tree): readonly Mark[] {
  return readdirSync(tree.at(FOLDER_OWN_NAME)).flatMap((name) => {
    const [, writer, generation] = MARK_NAME.exec(name) ?? [];
    if (writer === undefined) return [];
    const identity = birthOf(tree.stat(`${FOLDER_OWN_NAME}/${name}`));
    return { writer: Number(writer), generation: Number(generation), identity };
  });
}

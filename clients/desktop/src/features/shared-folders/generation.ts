// [FOLD-12] Keeps the mark by which a directory or a store from an earlier time is recognised: `.rockpool/state-WRITER-NUMBER`.

import { readdirSync, unlinkSync, writeFileSync } from 'node:fs';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { renameSync } from '@rockpool/system/files';
import { type Continuity, continuityOf, type Mark } from './folder-index/continuity.ts';
import { drawWriter } from './folder-settings.ts';
import { markShape } from './row-shapes.ts';
import type { Rows } from './rows.ts';
import { birthOf, type Tree } from './tree.ts';

const ROW = 'generation';
const MARK_NAME = /^state-(\d{1,10})-(\d{1,15})$/;

export class Generation {
  readonly #tree: Tree;
  readonly #rows: Rows;
  #mark: Mark;
  #step = 0;

  private constructor(tree: Tree, rows: Rows, mark: Mark) {
    this.#tree = tree;
    this.#rows = rows;
    this.#mark = mark;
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

  continuity(): Continuity {
    return continuityOf(this.#mark, marksIn(this.#tree));
  }

  /** Called when what is known of the disk has changed. The next save then begins a new generation. */
  noteChange(): void {
    this.#step = Math.max(this.#step, 1);
  }

  /**
   * Called when files are forgotten. An older copy of the store would take them for deleted. Advancing by two generations makes
   * such a store count as `doubtful` instead of `interrupted`.
   */
  noteForgetting(): void {
    this.#step = 2;
  }

  /** To be called just before the rows are written, and only while the directory is there. */
  advance(): void {
    if (this.#step === 0 || this.continuity() !== 'unbroken') return;
    this.#moveTo(this.writer, this.number + this.#step);
  }

  /** Accepts the directory as it is. With a new writer, no later version can be taken for one that was forgotten. */
  beginAnew(): void {
    const numbers = marksIn(this.#tree).map(({ generation }) => generation);
    this.#moveTo(drawWriter(), Math.max(this.number, ...numbers) + 1);
  }

  #moveTo(writer: number, generation: number): void {
    const tree = this.#tree;
    const path = pathOf({ writer, generation });
    const [first, ...others] = marksIn(tree).map((mark) => tree.at(pathOf(mark)));
    if (first === undefined) writeFileSync(tree.at(path), '');
    else renameSync(first, tree.at(path));
    for (const other of others) unlinkSync(other);
    tree.noteChange(path);
    this.#mark = { writer, generation, identity: birthOf(tree.stat(path)) };
    this.#step = 0;
    this.#rows.putJson(ROW, this.#mark);
  }
}

/** Removes old marks from a directory that joins a folder. */
export function removeMarks(tree: Tree): void {
  for (const mark of marksIn(tree)) unlinkSync(tree.at(pathOf(mark)));
}

function pathOf({ writer, generation }: Omit<Mark, 'identity'>): string {
  return `${FOLDER_OWN_NAME}/state-${writer}-${generation}`;
}

function marksIn(tree: Tree): readonly Mark[] {
  return readdirSync(tree.at(FOLDER_OWN_NAME)).flatMap((name) => {
    const [, writer, generation] = MARK_NAME.exec(name) ?? [];
    if (writer === undefined) return [];
    const identity = birthOf(tree.stat(`${FOLDER_OWN_NAME}/${name}`));
    return { writer: Number(writer), generation: Number(generation), identity };
  });
}

// Undoes and redoes this person's changes by writing new changes. Undo skips a field that somebody else has changed
// since, and does not remove a new shape if somebody else has changed any of its fields.

import { DELETED, ERASED, idOf, isPieceKey, isSame, LAYER, type Patch } from './shape.ts';

const STEPS_MAX = 200;

type Change = readonly [key: string, values: readonly [before: unknown, after: unknown]];
type Step = ReadonlyMap<Change[0], Change[1]>;

/** True for a field of a newly created shape. Undo never reverts it, and records it only to detect others' changes. */
const isNewField = ([, [before]]: Change) => before === undefined;

export class UndoHistory {
  readonly #get: (key: string) => unknown;
  readonly #done: Step[] = [];
  readonly #undone: Step[] = [];

  constructor(get: (key: string) => unknown) {
    this.#get = get;
  }

  get canUndo(): boolean {
    return this.#done.length > 0;
  }

  get canRedo(): boolean {
    return this.#undone.length > 0;
  }

  /** Records a step. This method must be called before the patch is applied. */
  add(patch: Patch): void {
    const step = new Map<string, readonly [unknown, unknown]>();
    for (const [key, after] of patch) {
      const before = this.#valueOf(key);
      const isLayer = key.startsWith(LAYER);
      if (!isPieceKey(key)) step.set(key, [before ?? (isLayer ? DELETED : undefined), after]);
      // A key cannot be removed, so the creation of a shape is undone by erasing the shape.
      if (before === undefined && !isPieceKey(key)) step.set(ERASED + idOf(key), [1, 0]);
    }
    if (this.#done.push(step) > STEPS_MAX) this.#done.shift();
    this.#undone.length = 0;
  }

  undo(): Patch {
    return this.#reverse(this.#done, this.#undone);
  }

  redo(): Patch {
    return this.#reverse(this.#undone, this.#done);
  }

  /** Skips a step if all of its fields have been changed since. */
  #reverse(from: Step[], to: Step[]): Patch {
    for (let step = from.pop(); step !== undefined; step = from.pop()) {
      const changes = [...step];
      const isChanged = ([key, [, after]]: Change) => !isSame(this.#valueOf(key), after);
      const adopted = new Set(
        changes
          .filter(isNewField)
          .filter(isChanged)
          .map(([key]) => idOf(key)),
      );
      const left = changes.filter((it) => !isChanged(it) && !adopted.has(idOf(it[0])));
      const reversed = left.filter((it) => !isNewField(it));
      if (reversed.length === 0) continue;
      const opposite = reversed.map(([key, [before, after]]): Change => [key, [after, before]]);
      to.push(new Map([...left.filter(isNewField), ...opposite]));
      return new Map(reversed.map(([key, [before]]) => [key, before]));
    }
    return new Map();
  }

  #valueOf(key: string): unknown {
    return this.#get(key) ?? (key.startsWith(ERASED) ? 0 : undefined);
  }
}

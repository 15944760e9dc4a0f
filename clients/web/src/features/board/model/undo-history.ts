// Undoes and redoes this person's changes by new changes. A field that somebody else has changed since stays as it is.

import { ERASED, idOf, isPieceKey, isSame, type Patch } from './shape.ts';

const STEPS_MAX = 200;

type Step = ReadonlyMap<string, readonly [before: unknown, after: unknown]>;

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

  /** To be called before the patch is applied. */
  add(patch: Patch): void {
    const step = new Map<string, readonly [unknown, unknown]>();
    for (const [key, after] of patch) {
      const before = this.#valueOf(key);
      if (before !== undefined) step.set(key, [before, after]);
      // A key cannot be removed, so a new shape is taken back by erasing it.
      else if (!isPieceKey(key)) step.set(ERASED + idOf(key), [1, 0]);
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
      const left = [...step].filter(([key, [, after]]) => isSame(this.#valueOf(key), after));
      if (left.length === 0) continue;
      to.push(new Map(left.map(([key, [before, after]]) => [key, [after, before]])));
      return new Map(left.map(([key, [before]]) => [key, before]));
    }
    return new Map();
  }

  #valueOf(key: string): unknown {
    return this.#get(key) ?? (key.startsWith(ERASED) ? 0 : undefined);
  }
}

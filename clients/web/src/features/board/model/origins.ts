// [BOARD-6] Remembers which record has set which fields of a whiteboard's shapes, so that the records of deleted shapes
// can be retracted.

import type { BoardUpdate, Id } from '@rockpool/client-core';
import { BODY, ERASED, idOf, imageOf, isDeleted, isPieceKey, type Patch } from './shape.ts';

type Origin = Pick<BoardUpdate, 'id' | 'order' | 'isMine'>;

export class Origins {
  /** The newest record that erased each shape. The keys are shape ids. */
  readonly erasures = new Map<string, Origin>();
  /** The oldest record that set each shape's body. The keys are shape ids. */
  readonly #creations = new Map<string, Origin>();
  readonly #keysByRecord = new Map<Origin, readonly string[]>();
  #mayHaveDeleted = false;

  add({ id, order, isMine = false }: BoardUpdate, patch: Patch): void {
    const origin = { id, order, isMine };
    this.#keysByRecord.set(origin, [...patch.keys()]);
    for (const [key, value] of patch) {
      const shape = idOf(key);
      const [erasure, creation] = [this.erasures.get(shape), this.#creations.get(shape)];
      if (key === ERASED + shape && value === 1 && order >= (erasure?.order ?? 0))
        this.erasures.set(shape, origin);
      if (key === BODY + shape && order < (creation?.order ?? Infinity))
        this.#creations.set(shape, origin);
      this.#mayHaveDeleted ||= this.erasures.has(shape);
    }
  }

  /** A shape without a record counts as this person's, because it was just drawn here and is not stored yet. */
  isMine(shape: string): boolean {
    return this.#creations.get(shape)?.isMine ?? true;
  }

  /**
   * Returns the records that contain only deleted shapes and their images, and that this person may retract. Each
   * record is returned only once. The record that deletes a shape is never returned, because without it a late change
   * could bring the shape back.
   */
  takeDeleted(get: (key: string) => unknown, isOwner: boolean): readonly Id[] {
    if (!this.#mayHaveDeleted) return [];
    this.#mayHaveDeleted = false;
    const shapes = new Map([...this.erasures].filter(([shape]) => isDeleted(shape, get)));
    const images = this.#unusedImages(shapes, get);
    const taken: Id[] = [];
    for (const [origin, keys] of this.#keysByRecord) {
      const isDue = (key: string) => {
        const deletion = (isPieceKey(key) ? images : shapes).get(idOf(key));
        if (deletion === undefined || deletion.order <= origin.order) return false;
        return origin.isMine || (isOwner && deletion.isMine);
      };
      if (!keys.every(isDue)) continue;
      this.#keysByRecord.delete(origin);
      taken.push(origin.id);
    }
    return taken;
  }

  /**
   * Returns the images that no remaining shape uses, each with the newest record that deleted a shape with that image.
   * Several shapes can use one image, because copies share it.
   */
  #unusedImages(deleted: ReadonlyMap<string, Origin>, get: (key: string) => unknown) {
    const images = new Map<string | undefined, Origin>();
    for (const [shape, deletion] of [...deleted].sort(([, a], [, b]) => a.order - b.order))
      images.set(imageOf(shape, get), deletion);
    for (const shape of this.#creations.keys())
      if (!deleted.has(shape)) images.delete(imageOf(shape, get));
    return images;
  }
}

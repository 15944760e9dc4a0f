// The shapes of a board: a Yjs document built from the board's records, overlaid with this person's changes that are
// still being stored.

import type { BoardUpdate } from '@rockpool/client-core';
import { equalBytes } from '@rockpool/protocol';
import * as Y from 'yjs';
import { Origins } from './origins.ts';
import {
  ERASED,
  idOf,
  isPieceKey,
  isSameShape,
  type Patch,
  type Shape,
  shapeEvenIfErased,
  shapeOf,
} from './shape.ts';
import { decodePatch, ROOT, splitPatch, withClientId } from './updates.ts';

/**
 * A record's `order` is used as its Yjs client id. Records with the same `order` get the next free ids, and at most
 * this many of them are applied.
 */
const SAME_ORDER_MAX = 256;
/**
 * Erasing many shapes at once takes several records, so records whose `order` is this close count as one erasure. The
 * `order` is a timestamp with 2,048 steps per millisecond, so this is 200 ms.
 */
const ERASURE_ORDER_GAP_MAX = 200 * 2_048;

export interface ShapeChange {
  readonly before?: Shape | undefined;
  readonly after?: Shape | undefined;
  /** The shape is new, and lies above all others. */
  readonly isOnTop?: boolean;
}

export interface ModelChange {
  readonly shapes: readonly ShapeChange[];
  /** The ids of the images for which more data has arrived. */
  readonly images: readonly string[];
}

export interface PendingChange {
  readonly patch: Patch;
  readonly update: Uint8Array;
}

export class BoardModel {
  /**
   * True if an update could not be decoded and was skipped. Its record is signed and so cannot be damaged; most likely
   * a newer version wrote it.
   */
  hasUnreadable = false;
  origins = new Origins();
  readonly #listeners = new Set<(change: ModelChange) => void>();
  readonly #shapes = new Map<string, Shape>();
  #doc = new Y.Doc();
  #values = this.#doc.getMap(ROOT);
  #unstored: readonly PendingChange[] = [];
  /** The newest value of each key in `#unstored`. */
  readonly #unstoredValues = new Map<string, unknown>();
  #sorted: Shape[] | undefined = [];

  subscribe(listener: (change: ModelChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  readonly get = (key: string): unknown => this.#unstoredValues.get(key) ?? this.#values.get(key);

  readonly shape = (id: string): Shape | undefined => this.#shapes.get(id);

  get count(): number {
    return this.#shapes.size;
  }

  /** The shapes from the bottom layer to the top. A shape that is added on top is appended to the same array. */
  get sorted(): readonly Shape[] {
    this.#sorted ??= [...this.#shapes.values()].sort(byLayer);
    return this.#sorted;
  }

  /** The erased shapes, newest first, grouped into one list for each erasure. */
  get erased(): readonly (readonly Shape[])[] {
    const all = [...this.origins.erasures].sort(([, a], [, b]) => b.order - a.order);
    const lists: Shape[][] = [];
    let laterOrder = Number.POSITIVE_INFINITY;
    for (const [id, { order }] of all) {
      const shape = this.get(ERASED + id) === 1 ? shapeEvenIfErased(id, this.get) : undefined;
      if (shape === undefined) continue;
      if (laterOrder - order > ERASURE_ORDER_GAP_MAX) lists.push([]);
      lists.at(-1)?.push(shape);
      laterOrder = order;
    }
    return lists;
  }

  /** Applies the updates in order until `isTimeUp`, and returns how many were processed. Invalid updates are skipped. */
  apply(updates: readonly BoardUpdate[], isTimeUp = () => false): number {
    const keys: string[] = [];
    const arrived = new Set<PendingChange>();
    let count = 0;
    // All updates share one transaction. A transaction's cost grows with the number of Yjs clients, and every record
    // counts as a client.
    Y.transact(
      this.#doc,
      () => {
        for (const record of updates) {
          const { update, order } = record;
          if (count > 0 && isTimeUp()) break;
          count++;
          const patch = decodePatch(update);
          const client = this.#unusedClientId(order);
          this.hasUnreadable ||= patch === undefined;
          if (patch === undefined || client === undefined) continue;
          Y.applyUpdate(this.#doc, withClientId(update, client));
          keys.push(...patch.keys());
          this.origins.add(record, patch);
          const own = this.#unstored.find(
            (it) => !arrived.has(it) && equalBytes(it.update, update),
          );
          if (own !== undefined) arrived.add(own);
        }
      },
      null,
      false,
    );
    this.#forget(arrived);
    this.#refresh(keys);
    return count;
  }

  /**
   * Shows this person's change at once. The change overlays the document until its updates arrive as records, or until
   * `takeBack` is called.
   */
  change(patch: Patch): readonly PendingChange[] {
    const parts = splitPatch(patch).map(([part, update]) => ({ patch: part, update }));
    this.#unstored = [...this.#unstored, ...parts];
    for (const [key, value] of patch) this.#unstoredValues.set(key, value);
    this.#refresh(patch.keys());
    return parts;
  }

  takeBack(parts: readonly PendingChange[]): void {
    this.#forget(new Set(parts));
    this.#refresh(parts.flatMap(({ patch }) => [...patch.keys()]));
  }

  /** Forgets everything, before the board is read again. */
  clear(): void {
    const keys = [...this.#values.keys(), ...this.#unstoredValues.keys()];
    this.hasUnreadable = false;
    this.origins = new Origins();
    this.#doc = new Y.Doc();
    this.#values = this.#doc.getMap(ROOT);
    this.#forget(new Set(this.#unstored));
    this.#refresh(keys);
  }

  #unusedClientId(order: number): number | undefined {
    const { clientID, store } = this.#doc;
    for (let client = order; client < order + SAME_ORDER_MAX; client++) {
      if (client !== clientID && !store.clients.has(client)) return client;
    }
    return undefined;
  }

  #forget(parts: ReadonlySet<PendingChange>): void {
    if (parts.size === 0) return;
    this.#unstored = this.#unstored.filter((it) => !parts.has(it));
    this.#unstoredValues.clear();
    for (const { patch } of this.#unstored)
      for (const [key, value] of patch) this.#unstoredValues.set(key, value);
  }

  #refresh(keys: Iterable<string>): void {
    const [ids, images] = [new Set<string>(), new Set<string>()];
    for (const key of keys) (isPieceKey(key) ? images : ids).add(idOf(key));
    const shapes: ShapeChange[] = [];
    for (const id of ids) {
      const [before, after] = [this.#shapes.get(id), shapeOf(id, this.get)];
      if (isSameShape(before, after)) continue;
      if (after === undefined) this.#shapes.delete(id);
      else this.#shapes.set(id, after);
      shapes.push({ before, after, isOnTop: this.#append(before, after) });
    }
    if (shapes.length + images.size === 0) return;
    for (const listener of this.#listeners) listener({ shapes, images: [...images] });
  }

  #append(before: Shape | undefined, after: Shape | undefined): boolean {
    const top = this.#sorted?.at(-1);
    if (before === undefined && after !== undefined && (!top || byLayer(top, after) < 0)) {
      return this.#sorted?.push(after) !== undefined;
    }
    this.#sorted = undefined;
    return false;
  }
}

function byLayer(a: Shape, b: Shape): number {
  return a.layer - b.layer || (a.id < b.id ? -1 : 1);
}

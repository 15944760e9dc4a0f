// Records where the backup stores each batch and each file content of a folder. All bundles share one map, so a new
// bundle adds only its own items.

import type { Items } from '../folder-index/backup-plan.ts';

export interface Place {
  /** The key of the bundle that contains the item. */
  readonly bundle: string;
  readonly size: number;
  /** The offset is undefined if the item is a batch. */
  readonly offset: number | undefined;
}

interface Listed extends Place {
  /** Points to the same item in a bundle that was added earlier. */
  readonly next: Listed | undefined;
}

export class BundleItems {
  readonly #places = new Map<string, Listed>();

  add(item: string, { bundle, size, offset }: Place): void {
    this.#places.set(item, { bundle, size, offset, next: this.#places.get(item) });
  }

  /** Returns the item's location in each bundle that contains it, the most recently added first. */
  placesOf(item: string): Place[] {
    const places = [];
    for (let at = this.#places.get(item); at; at = at.next) places.push(at);
    return places;
  }

  /** Returns the items that are in at least one of the given bundles. */
  in(bundles: ReadonlySet<string>): Items {
    return { has: (item) => this.placesOf(item).some(({ bundle }) => bundles.has(bundle)) };
  }

  /** This method scans all items. */
  listIn(bundles: ReadonlySet<string>): readonly string[] {
    return [...this.#places.keys()].filter(this.in(bundles).has);
  }

  delete(bundles: ReadonlySet<string>): void {
    for (const item of bundles.size > 0 ? this.listIn(bundles) : []) {
      const others = this.placesOf(item).filter(({ bundle }) => !bundles.has(bundle));
      this.#places.delete(item);
      for (const place of others.reverse()) this.add(item, place);
    }
  }
}

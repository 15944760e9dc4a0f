// Where the backup has each batch and each content of a folder. All parcels share one map, so a new one adds only its own items.

import type { Items } from '../folder-index/backup-plan.ts';

export interface Place {
  /** The key of the parcel. */
  readonly bundle: string;
  readonly size: number;
  /** Undefined for a batch. */
  readonly offset: number | undefined;
}

interface Listed extends Place {
  /** The same item in a parcel that was added earlier. */
  readonly next: Listed | undefined;
}

export class BundleItems {
  readonly #places = new Map<string, Listed>();

  add(item: string, { bundle, size, offset }: Place): void {
    this.#places.set(item, { bundle, size, offset, next: this.#places.get(item) });
  }

  /** The place that was added last comes first. */
  placesOf(item: string): Place[] {
    const places = [];
    for (let at = this.#places.get(item); at; at = at.next) places.push(at);
    return places;
  }

  /** The items that at least one of these parcels has. */
  in(bundles: ReadonlySet<string>): Items {
    return { has: (item) => this.placesOf(item).some(({ bundle }) => bundles.has(bundle)) };
  }

  /** It takes a pass over all items. */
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

// Cuts a listing to the names that the user docs show, because only those are promised to programs.
import type { Listing, Shape } from './listing.ts';

/** Labels such as `(1)`, `=>` and `new` give a shape its structure, and name nothing. */
const STRUCTURE = /^([(<=#@]|new$)/;

export function documented(listing: Listing, docs: string): Listing {
  const words = new Set([...(docs.match(/[\w-]+/g) ?? []), ...(docs.match(/\w+/g) ?? [])]);
  const kept: Listing = new Map();
  const cut = (shape: Shape): Shape => {
    if (Array.isArray(shape)) return shape.map(cut);
    if (typeof shape !== 'string') {
      const isShown = (label: string) => STRUCTURE.test(label) || words.has(label.replace('?', ''));
      return new Map(
        [...shape].flatMap(([label, it]) => (isShown(label) ? [[label, cut(it)]] : [])),
      );
    }
    const named = listing.get(shape);
    // The entry is made first, because types can contain themselves.
    if (named !== undefined && !kept.has(shape)) kept.set(shape, named).set(shape, cut(named));
    return shape;
  };
  for (const [name, shape] of listing) {
    if (!name.includes(':') || !words.has(name.split(':').at(-1) ?? '')) continue;
    const isCommand = name.startsWith('command:') && Array.isArray(shape);
    kept.set(name, isCommand ? shape.filter((it) => words.has(String(it))) : cut(shape));
  }
  return kept;
}

// Cuts a listing to the names that the user docs show, because only those are promised to programs.
import type { Listing, Schema } from './listing.ts';

/** Labels such as `(1)`, `=>` and `new` give a shape its structure, and name nothing. */
const STRUCTURE = /^([(<=#@]|new$)/;

export function documented(listing: Listing, docs: string): Listing {
  const words = new Set([...(docs.match(/[\w-]+/g) ?? []), ...(docs.match(/\w+/g) ?? [])]);
  const kept: Listing = new Map();
  const cut = (schema: Schema): Schema => {
    if (Array.isArray(schema)) return schema.map(cut);
    if (typeof schema !== 'string') {
      const isShown = (label: string) => STRUCTURE.test(label) || words.has(label.replace('?', ''));
      return new Map(
        [...schema].flatMap(([label, it]) => (isShown(label) ? [[label, cut(it)]] : [])),
      );
    }
    const named = listing.get(schema);
    // The entry is made first, because types can contain themselves.
    if (named !== undefined && !kept.has(schema)) kept.set(schema, named).set(schema, cut(named));
    return schema;
  };
  for (const [name, schema] of listing) {
    if (!name.includes(':') || !words.has(name.split(':').at(-1) ?? '')) continue;
    const isCommand = name.startsWith('command:') && Array.isArray(schema);
    kept.set(name, isCommand ? schema.filter((it) => words.has(String(it))) : cut(schema));
  }
  return kept;
}

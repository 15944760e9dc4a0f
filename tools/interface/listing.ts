// The listing of what a commit offers to programs, and its text. Each line has a name and a shape:
//
//   rockpool:connect { (1)? Options => { <1> Device } }
//   Options { start? boolean mode [ 'read' 'write' ] }
//
// Names with a colon are offered; the others are types that those use, and may be renamed.

/** A name or literal, the alternatives of a union, or parts. */
export type Schema = string | Schema[] | Parts;

/**
 * By label, which ends with `?` if the part is optional: a member's name, `(1)` for the first argument, `=>` for the
 * result, `new` for a constructor, `<1>` for what an array, promise or map holds, and `#` if only its class can make it.
 */
export type Parts = Map<string, Schema>;

export type Listing = Map<string, Schema>;

export function formatSchema(schema: Schema): string {
  if (typeof schema === 'string') return schema;
  const words = Array.isArray(schema) ? ['[', ...schema, ']'] : ['{', ...[...schema].flat(), '}'];
  return words.map(formatSchema).join(' ');
}

export function formatListing(listing: Listing): string {
  return [...listing]
    .map(([name, schema]) => `${name} ${formatSchema(schema)}\n`)
    .sort()
    .join('');
}

export function parseListing(text: string): Listing {
  const words = `${text} }`.trim().split(/\s+/).values();
  const until = (end: string): Schema[] => {
    const schemas: Schema[] = [];
    for (const word of words) {
      if (word === end) return schemas;
      if (word === '{') schemas.push(inPairs(until('}')));
      else schemas.push(word === '[' ? until(']') : word);
    }
    throw new Error(`the listing lacks a ${end}`);
  };
  return inPairs(until('}'));
}

function inPairs(schemas: readonly Schema[]): Parts {
  return new Map(
    schemas.flatMap((it, at) => (at % 2 === 1 ? [[String(schemas[at - 1]), it]] : [])),
  );
}

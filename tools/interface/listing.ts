// The listing of what a commit offers to programs, and its text. Each line has a name and a shape:
//
//   rockpool:connect { (1)? Options => { <1> Device } }
//   Options { start? boolean mode [ 'read' 'write' ] }
//
// Names with a colon are offered; the others are types that those use, and may be renamed.

/** A name or literal, the alternatives of a union, or parts. */
export type Shape = string | Shape[] | Parts;

/**
 * By label, which ends with `?` if the part is optional: a member's name, `(1)` for the first argument, `=>` for the
 * result, `new` for a constructor, `<1>` for what an array, promise or map holds, and `#` if only its class can make it.
 */
export type Parts = Map<string, Shape>;

export type Listing = Map<string, Shape>;

export function formatShape(shape: Shape): string {
  if (typeof shape === 'string') return shape;
  const words = Array.isArray(shape) ? ['[', ...shape, ']'] : ['{', ...[...shape].flat(), '}'];
  return words.map(formatShape).join(' ');
}

export function formatListing(listing: Listing): string {
  return [...listing]
    .map(([name, shape]) => `${name} ${formatShape(shape)}\n`)
    .sort()
    .join('');
}

export function parseListing(text: string): Listing {
  const words = `${text} }`.trim().split(/\s+/).values();
  const until = (end: string): Shape[] => {
    const shapes: Shape[] = [];
    for (const word of words) {
      if (word === end) return shapes;
      if (word === '{') shapes.push(inPairs(until('}')));
      else shapes.push(word === '[' ? until(']') : word);
    }
    throw new Error(`the listing lacks a ${end}`);
  };
  return inPairs(until('}'));
}

function inPairs(shapes: readonly Shape[]): Parts {
  return new Map(shapes.flatMap((it, at) => (at % 2 === 1 ? [[String(shapes[at - 1]), it]] : [])));
}

// An outline is the summary of a schema that a decoder needs before it builds a value: which types may occur at each
// position, and how long arrays may be. An outline allows everything that its schema allows, and may allow more.

/** The major types of CBOR that this protocol uses. */
export const MAJOR = { integer: 0, bytes: 2, text: 3, array: 4, map: 5 } as const;

export interface Outline {
  /** A bit mask of the allowed CBOR major types. */
  readonly majors: number;
  readonly lengthMax?: number;
  readonly item?: Outline;
  readonly fields?: ReadonlyMap<string, Outline>;
}

export const NOTHING: Outline = { majors: 0 };
/** This outline allows any value, so only the size of the message limits the value. */
export const ANYTHING: Outline = { majors: ~0 };

export function outlineOf(major: keyof typeof MAJOR, inside?: Omit<Outline, 'majors'>): Outline {
  return { majors: 1 << MAJOR[major], ...inside };
}

/** Returns an outline that allows every value that `a` or `b` allows. */
export function either(a: Outline = NOTHING, b: Outline = NOTHING): Outline {
  if (a === NOTHING || b === ANYTHING) return b;
  if (b === NOTHING || a === ANYTHING) return a;
  const fields = new Map(a.fields);
  for (const [name, field] of b.fields ?? []) fields.set(name, either(fields.get(name), field));
  const lengthMax = Math.max(a.lengthMax ?? 0, b.lengthMax ?? 0);
  return { majors: a.majors | b.majors, lengthMax, item: either(a.item, b.item), fields };
}

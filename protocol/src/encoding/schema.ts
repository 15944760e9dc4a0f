// A schema is a function that checks the structure of a decoded CBOR value. It returns undefined if the value matches,
// else a short description of the first mismatch. Maps must have exactly the named fields. Unknown fields are refused
// because a reader that ignored a signed field could miss a restriction; `known` removes unknown fields from unsigned
// data.

import { SLOTS } from '../limits.ts';
import { ANYTHING, either, NOTHING, type Outline, outlineOf } from './outline.ts';
import { type TextRule, textProblem } from './text.ts';

/** `T` is the type of the values that match; SchemaType reads it. */
export interface Schema<T> {
  (value: unknown): string | undefined;
  readonly type?: T;
  /** Copies a value without the unknown fields of its maps. Schemas that contain no map omit this function. */
  readonly known?: (value: unknown) => unknown;
  /**
   * Returns true if a value looks as if it came from a newer version, rather than damaged: it has a higher number or an
   * unknown word in an enumeration, an extra field, or a longer tuple. Schemas that cannot grow omit this function.
   */
  readonly isNewer?: (value: unknown) => boolean;
  /** The outline limits what a decoder builds. Without an outline, the only limit is the size of the message. */
  readonly outline?: Outline;
}

export type SchemaType<S> = S extends Schema<infer T> ? T : never;

type Fields = Readonly<Record<string, Schema<unknown>>>;
type MapType<R extends Fields, O extends Fields> = {
  readonly [K in keyof R]: SchemaType<R[K]>;
} & { readonly [K in keyof O]?: SchemaType<O[K]> };

function scalar<T>(major: 'integer' | 'bytes' | 'text', check: Schema<T>): Schema<T> {
  return Object.assign(check, { outline: outlineOf(major) });
}

function outlineOfAny(schemas: readonly Schema<unknown>[]): Outline {
  return schemas.reduce((all, { outline = ANYTHING }) => either(all, outline), NOTHING);
}

/** Matches text that passes a custom check. */
export function textThat(isValid: (text: string) => boolean, problem: string): Schema<string> {
  return scalar('text', (value) =>
    typeof value === 'string' && isValid(value) ? undefined : problem,
  );
}

export function bytes(length: number): Schema<Uint8Array> {
  return scalar('bytes', (value) =>
    value instanceof Uint8Array && value.length === length
      ? undefined
      : `must have ${length} bytes`,
  );
}

export function bytesUpTo(max: number, min = 0): Schema<Uint8Array> {
  return scalar('bytes', (value) =>
    value instanceof Uint8Array && value.length >= min && value.length <= max
      ? undefined
      : `must have ${min} to ${max} bytes`,
  );
}

export function uint(max: number = Number.MAX_SAFE_INTEGER): Schema<number> {
  return scalar('integer', (value) =>
    typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= max
      ? undefined
      : `must be an integer from 0 to ${max}`,
  );
}

/** Matches one line of text in NFC, without control, bidirectional or invisible characters. The limit is in UTF-8 bytes. */
export function text(bytesMax: number, isRequired?: 'required'): Schema<string> {
  return scalar('text', (value) =>
    value === '' && isRequired !== undefined
      ? 'must not be empty'
      : textValueProblem(value, bytesMax, 'line'),
  );
}

/** Works like `text`, but allows line breaks and tabs, as message bodies need. */
export function lines(bytesMax: number): Schema<string> {
  return scalar('text', (value) => textValueProblem(value, bytesMax, 'lines'));
}

function textValueProblem(value: unknown, bytesMax: number, rule: TextRule): string | undefined {
  if (typeof value !== 'string') return 'must be text';
  // A UTF-16 code unit takes at most three bytes in UTF-8, so most texts need not be encoded to check their size.
  const mayBeTooLong = 3 * value.length > bytesMax;
  if (
    value.length > bytesMax ||
    (mayBeTooLong && new TextEncoder().encode(value).length > bytesMax)
  ) {
    return `must be text of at most ${bytesMax} bytes`;
  }
  return textProblem(value, rule);
}

export function oneOf<const T extends string | number>(...values: readonly T[]): Schema<T> {
  const check: Schema<T> = (value) =>
    values.includes(value as T) ? undefined : `must be one of ${values.join(', ')}`;
  const isNewer = (value: unknown) =>
    values.every((it) =>
      typeof it === 'number'
        ? typeof value === 'number' && value > it
        : typeof value === 'string' && value !== it,
    );
  const outlines = values.map((it) => outlineOf(typeof it === 'number' ? 'integer' : 'text'));
  return Object.assign(check, {
    isNewer,
    outline: outlines.reduce((a, b) => either(a, b), NOTHING),
  });
}

export function array<T>(item: Schema<T>, max: number, min = 0): Schema<readonly T[]> {
  const check: Schema<readonly T[]> = (value) => {
    if (!Array.isArray(value) || value.length < min || value.length > max) {
      return `must have ${min} to ${max} items`;
    }
    for (const [i, element] of value.entries()) {
      const problem = item(element);
      if (problem !== undefined) return `[${i}] ${problem}`;
    }
    return undefined;
  };
  const { known } = item;
  const isNewer = (value: unknown) =>
    Array.isArray(value) && value.some((it) => item.isNewer?.(it));
  const outline = outlineOf('array', { lengthMax: max, item: item.outline ?? ANYTHING });
  if (known === undefined) return Object.assign(check, { isNewer, outline });
  return Object.assign(check, {
    isNewer,
    outline,
    known: (value: unknown) => (Array.isArray(value) ? value.map(known) : value),
  });
}

export function tuple<const T extends readonly Schema<unknown>[]>(
  ...items: T
): Schema<{ readonly [I in keyof T]: SchemaType<T[I]> }> {
  const check = (value: unknown) => {
    if (!Array.isArray(value) || value.length !== items.length) {
      return `must have ${items.length} items`;
    }
    for (const [i, item] of items.entries()) {
      const problem = item(value[i]);
      if (problem !== undefined) return `[${i}] ${problem}`;
    }
    return undefined;
  };
  const isNewer = (value: unknown) =>
    Array.isArray(value) &&
    (value.length > items.length || items.some((item, i) => item.isNewer?.(value[i])));
  const outline = outlineOf('array', { lengthMax: items.length, item: outlineOfAny(items) });
  return Object.assign(check, { isNewer, outline });
}

export function map<R extends Fields, O extends Fields = Record<never, never>>(
  required: R,
  optional?: O,
): Schema<MapType<R, O>> {
  const others: Fields = optional ?? {};
  const names = Object.keys(required);
  const schemas = new Map(Object.entries({ ...others, ...required }));
  const check: Schema<MapType<R, O>> = (value) => {
    if (!isMap(value)) return 'must be a map';
    const fields = value;
    for (const name of names) if (!Object.hasOwn(fields, name)) return `lacks ${name}`;
    for (const name of Object.keys(fields)) {
      const schema = schemas.get(name);
      if (schema === undefined) return 'has an unknown field';
      const problem = schema(fields[name]);
      if (problem !== undefined) return `${name} ${problem}`;
    }
    return undefined;
  };
  const known = (value: unknown) => {
    if (!isMap(value)) return value;
    const fields = [...schemas].filter(([name]) => {
      return Object.hasOwn(value, name);
    });
    return Object.fromEntries(
      fields.map(([name, schema]) => [name, schema.known?.(value[name]) ?? value[name]]),
    );
  };
  const isNewer = (value: unknown) => {
    if (!isMap(value)) return false;
    // A map that lacks a required field counts as newer only if its version `v` is higher.
    if (required['v']?.isNewer?.(value['v'])) return true;
    if (!names.every((name) => Object.hasOwn(value, name))) return false;
    return Object.entries(value).some(([name, field]) => {
      return !schemas.has(name) || schemas.get(name)?.isNewer?.(field);
    });
  };
  const fields = new Map([...schemas].map(([name, { outline = ANYTHING }]) => [name, outline]));
  return Object.assign(check, { known, isNewer, outline: outlineOf('map', { fields }) });
}

function isMap(value: unknown): value is Record<string, unknown> {
  const isObject = typeof value === 'object' && value !== null;
  return isObject && !Array.isArray(value) && !(value instanceof Uint8Array);
}

/** The text field named by `tag` selects the schema. Unknown values of that field are refused. */
export function union<const M extends Readonly<Record<string, Schema<unknown>>>>(
  tag: string,
  members: M,
): Schema<{ [K in keyof M]: SchemaType<M[K]> }[keyof M]> {
  const memberOf = (value: object) => {
    const kind = Object.hasOwn(value, tag) ? (value as Record<string, unknown>)[tag] : undefined;
    return typeof kind === 'string' && Object.hasOwn(members, kind) ? members[kind] : undefined;
  };
  const check: Schema<{ [K in keyof M]: SchemaType<M[K]> }[keyof M]> = (value) => {
    if (typeof value !== 'object' || value === null) return 'must be a map';
    const member = memberOf(value);
    return member === undefined ? `has an unknown ${tag}` : member(value);
  };
  const known = (value: unknown) =>
    (isMap(value) ? memberOf(value)?.known?.(value) : undefined) ?? value;
  const isNewer = (value: unknown) => {
    if (!isMap(value)) return false;
    const member = memberOf(value);
    return member === undefined ? typeof value[tag] === 'string' : member.isNewer?.(value) === true;
  };
  return Object.assign(check, { known, isNewer, outline: outlineOfAny(Object.values(members)) });
}

/** Checks a map whose field `v` is 1 with the first schema, and any other value with the second. */
export function twoVersions<A, B>(first: Schema<A>, second: Schema<B>): Schema<A | B> {
  const schemaOf = (value: unknown) => (isMap(value) && value['v'] === 1 ? first : second);
  return Object.assign((value: unknown) => schemaOf(value)(value), {
    known: (value: unknown) => schemaOf(value).known?.(value) ?? value,
    isNewer: (value: unknown) => schemaOf(value).isNewer?.(value) === true,
    outline: outlineOfAny([first, second]),
  });
}

/** A reference to a user or a pool is the pair [slot, id]. */
export const refSchema = tuple(uint(SLOTS - 1), bytes(32));
export type Ref = SchemaType<typeof refSchema>;

/** A head is the pair [seq, hash] of a chain's newest entry. */
export const headSchema = tuple(uint(), bytes(32));
export type Head = SchemaType<typeof headSchema>;

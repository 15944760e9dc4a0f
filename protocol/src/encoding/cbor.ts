// Implements deterministic CBOR (RFC 8949 section 4.2.1), the encoding of everything that is signed, hashed or sent.
// The decoder refuses every other form: integers that are longer than necessary, unsorted or repeated keys, floats,
// tags, indefinite lengths, invalid UTF-8.

import { encode } from 'cborg';
import type { Bytes } from './bytes.ts';
import { isDeterministic } from './deterministic.ts';
import { ANYTHING } from './outline.ts';
import { accept, type Result, refuse } from './result.ts';
import type { Schema } from './schema.ts';
import { ValueBuilder } from './value-builder.ts';

/** The values that this protocol encodes. Maps have text keys. */
export type Cbor = number | string | Bytes | readonly Cbor[] | { readonly [key: string]: Cbor };

/** The maximum nesting depth of any message. Statements need 4 levels, and their envelope needs 2 more. */
export const CBOR_DEPTH_MAX = 8;

/**
 * Uses the library's default key order, shortest first, which for text keys is the deterministic order. The default
 * takes half the time of the library's sorter for keys of any type.
 */
export function encodeCbor(value: Cbor | object): Bytes {
  return encode(value, { ignoreUndefinedProperties: true });
}

/**
 * Decodes all of `bytes` as exactly one value that matches the schema. Never throws. The size limit is checked before
 * anything is parsed, and little memory is spent on items that the schema does not allow.
 */
export function decodeCbor<T>(bytes: Bytes, schema: Schema<T>, bytesMax: number): Result<T> {
  return decode(bytes, schema, bytesMax);
}

/**
 * Works like decodeCbor, but drops unknown fields, which a newer version may have added. Never use this function for
 * signed bytes: a reader that ignored a signed field could miss a restriction. `containersMax` limits the total number
 * of arrays and maps, for schemas whose nested limits multiply.
 */
export function decodeKnownFields<T>(
  bytes: Bytes,
  schema: Schema<T>,
  bytesMax: number,
  containersMax?: number,
): Result<T> {
  return decode(bytes, schema, bytesMax, (value) => schema.known?.(value) ?? value, containersMax);
}

function decode<T>(
  bytes: Bytes,
  schema: Schema<T>,
  bytesMax: number,
  read?: (value: unknown) => unknown,
  containersMax?: number,
): Result<T> {
  if (bytes.length > bytesMax) {
    return refuse('PROTOCOL_TOO_LARGE', `${bytes.length} bytes; the limit is ${bytesMax}`);
  }
  if (!isDeterministic(bytes, CBOR_DEPTH_MAX)) {
    return refuse('PROTOCOL_MALFORMED', 'not deterministic CBOR, or nested too deeply');
  }
  const builder = new ValueBuilder(bytes, containersMax);
  const value = builder.build(schema.outline ?? ANYTHING);
  if (builder.isTooLarge) return refuse('PROTOCOL_TOO_LARGE', 'too many arrays and maps');
  if (builder.isCut && read === undefined)
    return refuse('PROTOCOL_MALFORMED', schema(value) ?? 'has an unknown field');
  if (schema(value) === undefined) return accept(value as T);
  const kept = read?.(value) ?? value;
  const problem = schema(kept);
  if (problem === undefined) return accept(kept as T);
  const refusal = refuse('PROTOCOL_MALFORMED', problem);
  return schema.isNewer?.(kept) ? { ...refusal, isNewer: true } : refusal;
}

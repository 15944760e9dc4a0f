import { isDeepStrictEqual } from 'node:util';
import { decode, encode, rfc8949EncodeOptions } from 'cborg';
import fc from 'fast-check';
import t from 'tap';
import { decodeCbor, encodeCbor, equalBytes, type Schema } from '../src/index.ts';
import { channelFrame } from './arbitraries.ts';
import { kindsOfBadCbor } from './bad-cbor.ts';
import { holdsForAll } from './holds-for-all.ts';

// Compares our decoder with the library. Nodes of earlier versions decode with the library, encode again and compare
// the bytes. All nodes must accept the same bytes.

/** Accepts the types that frames, rows and statements consist of. */
const ordinary: Schema<unknown> = (value) => {
  if (typeof value === 'number') {
    return Number.isSafeInteger(value) && value >= 0 ? undefined : 'wants an integer';
  }
  if (typeof value === 'string' || value instanceof Uint8Array) return undefined;
  if (typeof value !== 'object' || value === null) return 'is nothing of these';
  return Object.values(value)
    .map(ordinary)
    .find((wrong) => wrong !== undefined);
};
const byLibrary = (value: unknown): Uint8Array =>
  encode(value, { ...rfc8949EncodeOptions, ignoreUndefinedProperties: true });

function readByLibrary(bytes: Uint8Array): unknown {
  try {
    const value: unknown = decode(bytes, {
      strict: true,
      allowIndefinite: false,
      allowUndefined: false,
      allowBigInt: false,
      allowInfinity: false,
      allowNaN: false,
      rejectDuplicateMapKeys: true,
    });
    const isSame = equalBytes(byLibrary(value), bytes) && ordinary(value) === undefined;
    return isSame ? value : undefined;
  } catch {
    return undefined;
  }
}

const number = fc.oneof(
  fc.maxSafeInteger(),
  fc.constantFrom(0, 23, 24, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32, -0, 1.5),
);
const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 40 }),
  fc.string({ unit: 'grapheme', minLength: 20, maxLength: 300 }),
  fc.constantFrom('\ufeffx', `\ufeff${'x'.repeat(40)}`, '\ud800', `${'x'.repeat(40)}\ud800`),
);
const name = fc.oneof(
  fc.string({ maxLength: 30 }),
  fc.constantFrom('__proto__', 'a', 'b', 'aa', '10', '9', 'é', 'constructor'),
);
const { value: mixed } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 5 },
    number,
    text,
    fc.uint8Array({ maxLength: 300 }),
    fc.constantFrom(null, true, false),
    fc.array(tie('value'), { maxLength: 30 }),
    fc.dictionary(name, fc.oneof(tie('value'), fc.constant(undefined)), { maxKeys: 30 }),
  ),
}));

t.test(
  '[ENC-1] the decoder accepts and returns the same as the library, also for changed bytes',
  async (t) => {
    const change = fc.record({ at: fc.nat(), byte: fc.nat(255), cut: fc.nat(5) });
    const changed = fc
      .tuple(fc.oneof(mixed, channelFrame), fc.option(change))
      .map(([value, how]) => {
        const bytes = new Uint8Array(byLibrary(value));
        if (how === null) return bytes;
        bytes[how.at % bytes.length] = how.byte;
        return how.cut === 0 ? bytes.slice(0, how.at % bytes.length) : bytes;
      });
    const bad = fc.constantFrom(...kindsOfBadCbor).map(([, hex]) => Buffer.from(hex, 'hex'));
    holdsForAll(
      t,
      fc.property(fc.oneof({ weight: 20, arbitrary: changed }, bad), (bytes) => {
        const read = decodeCbor(bytes, ordinary, bytes.length);
        const expected = readByLibrary(new Uint8Array(bytes));
        if (!read.ok) return expected === undefined;
        // Strict equality also compares types: a decoded byte string must be a plain Uint8Array.
        return isDeepStrictEqual(read.value, expected) && equalBytes(byLibrary(read.value), bytes);
      }),
    );
  },
);

t.test('[ENC-1] the encoder sorts keys like the library’s deterministic mode', async (t) => {
  const key = fc.oneof(name, fc.string({ unit: 'binary', maxLength: 300 }));
  holdsForAll(
    t,
    fc.property(fc.dictionary(key, mixed, { maxKeys: 12 }), (value) => {
      return equalBytes(encodeCbor(value), byLibrary(value));
    }),
  );
});

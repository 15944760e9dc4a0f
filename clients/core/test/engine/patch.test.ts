import assert from 'node:assert/strict';
import fc from 'fast-check';
import t from 'tap';
import { applyPatch, patchBetween } from '../../src/remote/patch.ts';

const SEED = 21;

/** Few keys and values, so that two of them have parts in common. */
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(0, 1, 'a', null, undefined),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.constantFrom('id', 'value', 'items'), tie('value'), { noNullPrototype: true }),
  ),
}));

t.test('a copied patch makes the new value of a copy of the old one', async (t) => {
  const property = fc.property(value, value, (before, after) => {
    const patch = structuredClone(patchBetween(before, after));
    assert.deepEqual(applyPatch(structuredClone(before), patch), after);
    assert.equal(patchBetween(after, structuredClone(after)), undefined);
  });
  t.doesNotThrow(() => fc.assert(property, { seed: SEED, numRuns: 5_000 }));
});

t.test('a patch has only the new entry, and the others keep their identity', async (t) => {
  const entries = Array.from({ length: 501 }, (_, id) => ({ id, text: `text ${id}` }));
  const viewOf = (from: number) => ({
    pools: [{ id: 'a', entries: entries.slice(from, from + 500) }],
  });
  const [before, after] = [viewOf(0), viewOf(1)];
  const patch = patchBetween(before, after);
  t.same(JSON.stringify(patch).match(/text \d+/g), ['text 500']);
  const copy = structuredClone(before);
  const patched = applyPatch(copy, patch) as typeof after;
  t.equal(patched.pools[0]?.entries[0], copy.pools[0]?.entries[1]);
});

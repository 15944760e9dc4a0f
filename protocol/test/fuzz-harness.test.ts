// The fuzzer notices each kind of fault, and names the input.

import t from 'tap';
import { runTarget } from '../testing/fuzz/fuzz.ts';
import { inputOf } from '../testing/fuzz/mutate.ts';

const MATERIAL = { samples: [Uint8Array.of(1, 2, 3)], bytesMax: 100 };
const SEED = 5;

const FAULTS = [
  ['throws', 'throw new RangeError("outside")', /outside/],
  ['leaves a rejection', 'Promise.reject(new Error("unhandled"))', /unhandled/],
  ['waits for ever', 'await new Promise(() => {})', /cannot happen/],
  ['fills the heap', 'for (const all = []; ; ) all.push(new Array(1e6).fill(0.5))', /memory/],
  ['takes a large buffer', 'globalThis.kept = new Uint8Array(1e9)', /memory/],
  ['loops', 'for (;;);', /does not end/, 200],
] as const;

for (const [name, code, fault, deadlineMs] of FAULTS) {
  t.test(`a parser that ${name} fails with its seed and input`, async (t) => {
    const source = `export const target = { samples: [Uint8Array.of(1, 2, 3)], bytesMax: 100,
      async accepts(input) { if (input.join() !== '1,2,3') { ${code} } return true; } };`;
    const module = `data:text/javascript,${encodeURIComponent(source)}`;
    const outcome = await runTarget({ module, seeds: [SEED, SEED], scale: 1 }, deadlineMs);
    t.match(outcome, { fault, seed: SEED });
    t.same('input' in outcome && outcome.input, inputOf(MATERIAL, SEED));
  });
}

import fc from 'fast-check';
import t from 'tap';
import { mergeRanges, type Range, rangesWithout } from '../src/mailbox/index.ts';

const range = fc.tuple(fc.nat(40), fc.nat(40));
const numbersOf = (ranges: readonly Range[]) =>
  ranges.flatMap(([from, to]) =>
    Array.from({ length: Math.max(0, to - from) }, (_, at) => from + at),
  );
const areApart = (ranges: readonly Range[]) =>
  ranges.every(([from, to], at) => from < to && from > (ranges[at - 1]?.[1] ?? -1));

t.test('ranges are merged and subtracted like sets of numbers', async (t) => {
  const property = fc.property(range, fc.array(range), (one, others) => {
    const [merged, rest] = [mergeRanges(others), rangesWithout(one, others)];
    const all = [...new Set(numbersOf(others))].sort((a, b) => a - b);
    const left = numbersOf([one]).filter((number) => !all.includes(number));
    return (
      areApart(merged) &&
      areApart(rest) &&
      `${numbersOf(merged)} ${numbersOf(rest)}` === `${all} ${left}`
    );
  });
  t.doesNotThrow(() => fc.assert(property, { seed: 1, numRuns: 500 }));
});

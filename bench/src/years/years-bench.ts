// A pool of forty in each of its first five years, beside the same pool after its first month. All figures are counts.

import {
  Club,
  type Figures,
  figuresOf,
  ROUNDS_PER_YEAR,
  useCheapCryptography,
} from '@rockpool/client-core/testing';
import type { Bench, Sample } from '../harness/bench.ts';

const PEOPLE = 40;
/** The owner, and two who can go in the same round. */
const PEOPLE_MIN = 3;
const YEARS = 5;

export const yearsBench: Bench = {
  name: 'years',
  summary: 'the backup, the limits and the cost of an opening while a pool grows five years old',
  defaultRounds: 1,
  // Here --seconds is the number of people.
  defaultSeconds: PEOPLE,
  missingRequirement: async () => undefined,
  contestants: async () => [
    { key: 'ours', description: 'after five years', measure: (it) => measure(it, YEARS) },
    { key: 'firstMonth', description: 'after four weeks', measure: (it) => measure(it, 0) },
  ],
  ratios: [
    { key: 'openBytes', figure: 'open.bytes', peer: 'firstMonth' },
    { key: 'openReads', figure: 'open.reads', peer: 'firstMonth' },
  ],
};

async function measure(people: number, years: number): Promise<Sample> {
  useCheapCryptography();
  const club = await Club.found(Math.max(PEOPLE_MIN, people));
  await club.spendRound();
  const earlier: Record<string, number> = {};
  for (let round = 2; round <= years * ROUNDS_PER_YEAR; round++) {
    await club.spendRound();
    process.stderr.write(`years: ${4 * round} of ${4 * years * ROUNDS_PER_YEAR} weeks\n`);
    const year = round / ROUNDS_PER_YEAR;
    if (Number.isInteger(year) && year < years)
      Object.assign(earlier, flat(await figuresOf(club), `year${year}.`));
  }
  return { ...flat(await figuresOf(club)), ...earlier };
}

function flat(figures: Figures, prefix = ''): Sample {
  const all = Object.entries(figures).flatMap(([group, values]) =>
    Object.entries(values).map(([name, value]) => [`${prefix}${group}.${name}`, value]),
  );
  const fullest = Math.max(...Object.values(figures.limitPercent));
  return { [`${prefix}fullestLimitPercent`]: fullest, ...Object.fromEntries(all) };
}

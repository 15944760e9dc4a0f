import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Journey } from './journey.ts';

const JOURNEYS = join(import.meta.dirname, '..', 'journeys');

/** The journeys with these names, or else all, sorted by file name. Loading all takes seconds. */
export async function loadJourneys(names: readonly string[]): Promise<Journey[]> {
  const files = readdirSync(JOURNEYS)
    .filter((name) => name.endsWith('.ts'))
    .filter((name) => names.length === 0 || names.includes(basename(name, '.ts')))
    .sort();
  return Promise.all(
    files.map(async (name) => {
      const module: { journey?: Journey } = await import(join(JOURNEYS, name));
      if (module.journey?.name !== basename(name, '.ts'))
        throw new Error(`journeys/${name} exports no journey of that name`);
      return module.journey;
    }),
  );
}

// Checks that the mutants cover the rules of the core, and that the simulation kills a few of them quickly.

import { readFileSync } from 'node:fs';
import t from 'tap';
import * as RULES from '../src/core/rules.ts';
import { MUTANTS, mutantOf } from '../testing/mutants/all-mutants.ts';
import { searchSeeds } from '../testing/mutants/killers.ts';

t.test('each rule of the core has a mutant that breaks it', async (t) => {
  const source = readFileSync(new URL('../src/core/rules.ts', import.meta.url), 'utf8');
  for (const name of Object.keys(RULES)) {
    const from = source.indexOf(`export function ${name}(`);
    const text = source.slice(from, source.indexOf('\n}\n', from));
    // A mutant changes the rule itself or what the core passes to it.
    const breaking = MUTANTS.filter(({ file, edits }) =>
      edits.some(([edited]) =>
        file.endsWith('/core/rules.ts') ? text.includes(edited) : edited.includes(`${name}(`),
      ),
    );
    t.ok(breaking.length > 0, `${name}: ${breaking.map(({ id }) => id)}`);
  }
});

t.test('the simulation kills mutants of four properties within ten seeds', async (t) => {
  for (const id of ['A3', 'A12', 'E5', 'C6']) {
    const kill = await searchSeeds(mutantOf(id), 1, 10);
    t.ok(kill, `${id}: ${kill}`);
  }
});

// The mutants run only at night, so a change that outdates one must be told here.

import { existsSync, readFileSync } from 'node:fs';
import t from 'tap';
import { MUTANTS } from '../mutants/all-mutants.ts';
import { ROOT } from '../mutants/mutant.ts';

t.test('the text of each mutant is in its file exactly once; see tools/mutants/', async (t) => {
  const fits = (file: string, from: string) =>
    readFileSync(new URL(file, ROOT), 'utf8').split(from).length === 2;
  const outdated = MUTANTS.filter(({ file, from, to }) => from === to || !fits(file, from));
  t.strictSame(
    outdated.map(({ id }) => id),
    [],
  );
});

t.test('each mutant has an id of its own, and a test file', async (t) => {
  t.equal(new Set(MUTANTS.map(({ id }) => id)).size, MUTANTS.length);
  t.strictSame(
    MUTANTS.filter(({ test }) => !existsSync(new URL(test, ROOT))),
    [],
  );
});

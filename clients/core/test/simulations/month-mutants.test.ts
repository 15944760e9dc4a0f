// The mutants run only at night, so a change that outdates one must be told here.

import { readFileSync } from 'node:fs';
import t from 'tap';
import { MUTANTS } from '../../testing/month/mutants/all-mutants.ts';

t.test('the text of each mutant of the month is in its file exactly once', async (t) => {
  const fits = (file: string, from: string) =>
    readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8').split(from).length === 2;
  const outdated = MUTANTS.filter(({ edits }) => !edits.every(([file, from]) => fits(file, from)));
  t.strictSame(
    outdated.map(({ id }) => id),
    [],
  );
});

// Most mutants run only at night, so these tests report a change that outdates one.

import { existsSync } from 'node:fs';
import { checkFit, type Edit, killMutants, ROOT } from '@rockpool/system/testing';
import t from 'tap';
import { CLUSTER_TESTED, CONDITIONS, MUTANTS } from '../mutants/all-mutants.ts';

t.test('the text of each mutant is in its file exactly once', async (t) => {
  for (const mutant of MUTANTS) t.doesNotThrow(() => checkFit(mutant), mutant.id);
});

t.test('each mutant has an id of its own, and its test file exists', async (t) => {
  t.equal(new Set(MUTANTS.map(({ id }) => id)).size, MUTANTS.length);
  const tests = [...CLUSTER_TESTED, ...CONDITIONS].map(({ test }) => test);
  t.strictSame(
    tests.filter((test) => !existsSync(new URL(test, ROOT))),
    [],
  );
});

t.test('a mutant fails if it survives, or if its text does not fit', async (t) => {
  const name = '"name": "rockpool"';
  const edits: Record<string, Edit> = {
    killed: [name, ''],
    survivor: [name, ''],
    missing: ['not in it', ''],
    ambiguous: ['rockpool', ''],
    unchanged: [name, name],
  };
  const mutants = Object.entries(edits).map(([id, edit]) => {
    return { id, mistake: '', file: 'package.json', edits: [edit] };
  });
  const lines: string[] = [];
  const failed = await killMutants(
    mutants,
    async ({ id }) => (id === 'survivor' ? Promise.reject(new Error('survives')) : 'a test'),
    (line) => lines.push(line),
  );
  t.equal(failed, 4);
  t.match(lines, [/^ok/, /^FAIL.*survives/s, / 0 times/, / [1-9]\d* times/, /does not change/]);
});

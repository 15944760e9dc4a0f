import { existsSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { LONGEST_JOURNEYS, LONGEST_TESTS } from '../../tools/longest.ts';
import { journeysFor } from '../kit/changed.ts';

const JOURNEYS = [
  { name: 'window', tags: ['ci', 'window', 'tray'] },
  { name: 'polls', tags: ['ci', 'polls'] },
  { name: 'albums', tags: ['ci', 'files'] },
  { name: 'sending', tags: ['ci', 'files'] },
];

t.test("a feature's code and texts choose its journeys, and a journey itself", async (t) => {
  const chosen = (...paths: string[]) => journeysFor(paths, JOURNEYS).names;
  t.same(chosen('clients/desktop/src/features/tray/menu.ts'), ['window']);
  t.same(chosen('clients/core/src/features/files/a/b.ts'), ['albums', 'sending']);
  t.same(chosen('clients/web/messages/en/polls.json'), ['polls']);
  t.same(chosen('e2e/journeys/polls.ts', 'e2e/journeys/deleted.ts'), ['polls']);
});

t.test('changed code that no journey names is reported', async (t) => {
  const unmatched = ['clients/core/src/pool/open-pool.ts', 'e2e/kit/person.ts'];
  t.same(journeysFor([...unmatched, 'README.md'], JOURNEYS), { names: [], unmatched });
});

t.test('the files that start first exist', async (t) => {
  const paths = [...LONGEST_TESTS, ...LONGEST_JOURNEYS.map((it) => `e2e/journeys/${it}.ts`)];
  t.same(
    paths.filter((it) => !existsSync(join(import.meta.dirname, '..', '..', it))),
    [],
  );
});

// The bench fails if there was an election.
import t from 'tap';
import { measureJoins, sampleOf } from '../src/reconnect/reconnect-bench.ts';

const REPORT = { secondsToCome: 2, secondsToReturn: 1, retries: 0 };
const STATUS = { terms: 17, leaders: ['a', 'b'], commits: 100, loopLagMs: 5 };

t.test('an election, another leader or no commits cause an error', async (t) => {
  const after = { ...STATUS, commits: 130, loopLagMs: 40 };
  t.same(sampleOf(REPORT, STATUS, after), {
    ...REPORT,
    elections: 0,
    commits: 30,
    loopLagMs: 40,
  });
  t.throws(() => sampleOf(REPORT, STATUS, { ...after, terms: 18 }), /were 1 elections/);
  t.throws(() => sampleOf(REPORT, STATUS, { ...after, leaders: ['a', 'c'] }), /elections/);
  t.throws(() => sampleOf(REPORT, STATUS, STATUS), /nothing was committed/);
});

t.test('clients join three nodes, and all see each other', async (t) => {
  const { cpuMsPerClient, retries } = await measureJoins(64, 1);
  t.ok(cpuMsPerClient! > 0);
  t.equal(retries, 0);
});

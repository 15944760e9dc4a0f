// The harness: computed results, rounds, child processes and the command line.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import t from 'tap';
import type { Contestant } from '../src/harness/bench.ts';
import { Child } from '../src/harness/child.ts';
import { nested } from '../src/harness/figures.ts';
import { interleavedRounds } from '../src/harness/interleaved-rounds.ts';
import { missingPeer } from '../src/harness/peer-version.ts';
import { cpuSecondsOf, processCpuSeconds } from '../src/harness/process-cpu.ts';
import { resultOf } from '../src/harness/result.ts';
import { spreadOf } from '../src/harness/spread.ts';
import { tableOf } from '../src/harness/table.ts';
import { ETCD } from '../src/raft/requirements.ts';
import { SYNCTHING } from '../src/share/with-syncthing.ts';

const MAIN = join(import.meta.dirname, '..', 'main.ts');
const MACHINE = {
  cpu: 'test',
  cores: 2,
  memoryGib: 4,
  system: 'Linux 6',
  node: '24.0.0',
  loadBefore: 0,
};

t.test('a spread has the median, the minimum and the maximum', async (t) => {
  t.same(spreadOf([3, 1, 2]), { median: 2, min: 1, max: 3 });
  t.same(spreadOf([4, 1, 2, 3]), { median: 2.5, min: 1, max: 4 });
  t.throws(() => spreadOf([]), /no round/);
  fc.assert(
    fc.property(fc.array(fc.integer(), { minLength: 1 }), (values) => {
      const { median, min, max } = spreadOf(values);
      return min <= median && median <= max && values.includes(min) && values.includes(max);
    }),
  );
});

t.test('CPU time is parsed correctly, whatever the name of the program', async (t) => {
  const numbers = Array.from({ length: 40 }, (_, index) => index + 4);
  // Fields 14 and 15 of the line have the values 14 and 15 here.
  t.equal(cpuSecondsOf(`7 (a) b (c)) S ${numbers.join(' ')}\n`), 0.29);
  t.throws(() => cpuSecondsOf('7 (a) S'), /unknown format/);
});

t.test('CPU time of a running process grows while it works', async (t) => {
  const before = processCpuSeconds(process.pid);
  let turns = 0;
  while (processCpuSeconds(process.pid) === before && turns < 1_000_000) turns += 1;
  t.ok(processCpuSeconds(process.pid) > before);
});

t.test('each round runs every contestant once and starts with a different one', async (t) => {
  const order: string[] = [];
  const contestant = (key: string): Contestant => ({
    key,
    description: key,
    measure: async (seconds) => {
      order.push(key);
      return { seconds };
    },
  });
  const samples = await interleavedRounds(
    ['ours', 'a', 'b'].map(contestant),
    { rounds: 3, seconds: 7 },
    () => {},
  );
  t.same(order, ['ours', 'a', 'b', 'a', 'b', 'ours', 'b', 'ours', 'a']);
  t.same(samples.get('b'), [{ seconds: 7 }, { seconds: 7 }, { seconds: 7 }]);
});

t.test('a ratio is the median of the ratios in each round', async (t) => {
  const measure = async () => ({ cost: 1 });
  const result = resultOf({
    name: 'test',
    contestants: [
      { key: 'ours', description: 'this', measure },
      { key: 'peer', description: 'that', measure },
    ],
    ratios: [{ key: 'cost', figure: 'cost', peer: 'peer' }],
    samples: new Map([
      ['ours', [{ cost: 2 }, { cost: 9 }, { cost: 3 }]],
      ['peer', [{ cost: 1 }, { cost: 9 }, { cost: 2 }]],
    ]),
    rounds: 3,
    seconds: 1,
    machine: MACHINE,
    commit: { hash: 'abc', changed: true },
    date: '2026-01-01T00:00:00.000Z',
  });
  t.same(result.ours, { cost: 3 });
  t.same(result.peers, { peer: { cost: 2 } });
  t.same(result.ratio, { cost: 1.5 });
  t.same(result.spread['ratio'], { cost: { median: 1.5, min: 1, max: 2 } });
  t.match(
    tableOf(result),
    /ours\s+peer\ncost\s+3 \(2 to 9\)\s+2 \(1 to 9\)\nratio cost 1\.5 \(1 to 2\)/,
  );
  t.match(tableOf(result), /commit abc with changes/);
});

t.test('a ratio to several peers is to the one with the best median', async (t) => {
  const costs = { ours: [4, 4, 4], steady: [2, 2, 2], uneven: [1, 8, 8] };
  const peers = ['uneven', 'steady'];
  const { ratio } = resultOf({
    name: 'test',
    contestants: [],
    ratios: [
      { key: 'lowest', figure: 'cost', peer: { lowestOf: peers } },
      { key: 'highest', figure: 'cost', peer: { highestOf: peers } },
    ],
    samples: new Map(
      Object.entries(costs).map(([key, all]) => [key, all.map((cost) => ({ cost }))]),
    ),
    rounds: 3,
    seconds: 1,
    machine: MACHINE,
    commit: undefined,
    date: '2026-01-01T00:00:00.000Z',
  });
  t.same(ratio, { lowest: 2, highest: 0.5 });
});

t.test(
  'every figure that a peer shares is paired by round, also without a named ratio',
  async (t) => {
    const rounds = (...rates: number[]) => rates.map((rate, lost) => ({ rate, lost }));
    const result = resultOf({
      name: 'test',
      contestants: ['ours', 'peer'].map((key) => ({
        key,
        description: key,
        measure: async () => ({}),
      })),
      ratios: [],
      // The medians are equal.
      samples: new Map([
        ['ours', rounds(2, 4, 1).map((it) => ({ ...it, own: 1 }))],
        ['peer', rounds(1, 2, 4)],
      ]),
      rounds: 3,
      seconds: 1,
      machine: MACHINE,
      commit: undefined,
      date: '2026-01-01T00:00:00.000Z',
    });
    t.same(result.paired, { peer: { rate: { median: 2, min: 0.25, max: 2 } } });
    t.match(tableOf(result), /ours\/peer\nrate +2 \(0\.25 to 2\)\n/);
  },
);

t.test('a bench that leaves something open names it and fails', async (t) => {
  const module = new URL('../src/harness/left-open.ts', import.meta.url);
  const run = (graceMs: number, code: string) => {
    const program = `import { failIfLeftOpen } from '${module}'; ${code}; failIfLeftOpen(${graceMs});`;
    return spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      encoding: 'utf8',
      timeout: 60_000,
    });
  };
  t.match(run(1, 'setInterval(() => {}, 1000)'), { status: 1, stderr: /still open: .*Timeout/ });
  t.match(run(1, "(await import('node:net')).createServer().listen(0, '127.0.0.1')"), {
    status: 1,
    stderr: /TCPServerWrap.*"port":\d+/s,
  });
  t.equal(run(600_000, '').status, 0);
});

t.test('a dot in the name of a figure or ratio separates levels in the JSON', async (t) => {
  const measure = async () => ({});
  const result = resultOf({
    name: 'test',
    contestants: [
      { key: 'ours', description: 'this', measure },
      { key: 'peer', description: 'that', measure },
    ],
    ratios: [
      { key: 'rate.1', figure: 'rate.1', peer: 'peer' },
      { key: 'rate.64', figure: 'rate.64', peer: 'peer' },
      { key: 'turned', figure: 'rate.1', of: 'peer', peer: 'ours' },
    ],
    samples: new Map([
      ['ours', [{ 'rate.1': 1, 'rate.64': 9, 'split.rate': 7 }]],
      ['peer', [{ 'rate.1': 2, 'rate.64': 3 }]],
    ]),
    rounds: 1,
    seconds: 1,
    machine: MACHINE,
    commit: undefined,
    date: '2026-01-01T00:00:00.000Z',
  });
  t.same(result.ours, { rate: { 1: 1, 64: 9 }, split: { rate: 7 } });
  t.same(result.peers, { peer: { rate: { 1: 2, 64: 3 } } });
  t.same(result.ratio, { rate: { 1: 0.5, 64: 3 }, turned: 2 });
  t.match(tableOf(result), /\nrate\.64\s+9\s+3\nsplit\.rate\s+7\s+-\n/);
});

t.test('a name that is both a figure and a level, or is repeated, is refused', async (t) => {
  const refuses = (...names: string[]) =>
    t.throws(
      () => nested(names.map((name) => [name, 1])),
      /below another|already/,
      names.join(' '),
    );
  refuses('rate', 'rate.64');
  refuses('rate.64', 'rate');
  refuses('rate.64', 'rate.64');
});

t.test('a child process can be stopped, and its error contains its output', async (t) => {
  const start = (code: string) => Child.start({ command: process.execPath, args: ['-e', code] });
  const waiting = await start('setInterval(() => {}, 1000)');
  t.ok(waiting.running);
  await waiting.stop();
  t.notOk(waiting.running);
  await t.rejects((await start('console.log("why"); process.exit(3)')).finished(10_000), /3\nwhy/);
  t.equal(await (await start('console.log("done")')).finished(10_000), 'done\n');
  const withEnvironment = await Child.start({
    command: process.execPath,
    args: ['-e', 'console.log(process.env.MARK)'],
    environment: { MARK: 'a value' },
  });
  t.equal(await withEnvironment.finished(10_000), 'a value\n');
  await t.rejects(Child.start({ command: 'no-such-program-anywhere', args: [] }), /ENOENT/);
});

t.test('a child process handles calls, and reports errors', async (t) => {
  const serveCalls = new URL('../src/harness/serve-calls.ts', import.meta.url);
  const program = `
    import { serveCalls } from '${serveCalls}';
    serveCalls({
      twice: (argument) => argument + argument,
      fail: () => Promise.reject(new Error('no good')),
      end: () => process.exit(3),
    });`;
  const child = await Child.start({
    command: process.execPath,
    args: ['--input-type=module', '-e', program],
    servesCalls: true,
  });
  t.same(await Promise.all([child.call('twice', 'ab'), child.call('twice', 'c')]), ['abab', 'cc']);
  await t.rejects(child.call('fail'), /fail: Error: no good/);
  await t.rejects(child.call('unknown'), /no such method/);
  await t.rejects(child.call('end'), /ended with 3/);
  await t.rejects(child.call('twice'), /has ended/);
  await child.stop();
});

t.test('the command lists the benches and refuses invalid arguments', async (t) => {
  const run = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...args], {
      encoding: 'utf8',
      // An empty PATH, so that no other program is found.
      env: { PATH: '', NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] },
    });
    return { status, stdout, stderr };
  };
  const listed = run('--list');
  t.equal(listed.status, 0);
  const page = readFileSync(new URL('../../docs/benchmarks.md', import.meta.url), 'utf8');
  t.same(
    listed.stdout.match(/^\w+(?= +\S)/gm)?.sort(),
    page.match(/(?<=^### )\w+$/gm)?.sort(),
    'each bench has a section in the page of figures',
  );
  t.match(listed.stdout, /^raft +replicated writes/);
  t.match(run('nothing'), { status: 2, stderr: /no bench is called nothing/ });
  t.match(run('stun', '--rounds', '0'), { status: 2, stderr: /rounds 1 to/ });
  t.match(run('heavy', '--pools', '0'), { status: 2, stderr: /pools 1 to/ });
  t.match(run('stun', '--what'), { status: 2, stderr: /usage/ });
  t.match(run('stun'), { status: 2, stdout: '', stderr: /Debian package coturn/ });
  t.match(run('raft'), { status: 2, stdout: '', stderr: /Debian package etcd-server/ });
});

t.test('an old peer is refused, with its version and the way to a newer one', async (t) => {
  const program = join(t.testdir(), 'peer');
  const missing = (peer: typeof ETCD, printed: string) => {
    writeFileSync(program, `#!/bin/sh\necho '${printed}'\n`, { mode: 0o700 });
    return missingPeer({ ...peer, program });
  };
  t.match(await missing(ETCD, 'etcd Version: 3.4.23'), /3\.5 or newer.* 3\.4\.23; .*Debian 13/);
  t.match(await missing(ETCD, 'unknown'), /has none/);
  t.match(await missing(SYNCTHING, 'syncthing v1.19.2-ds1 (go1.19.8)'), /1\.19\.2; .*micromamba/);
  t.equal(await missing(SYNCTHING, 'syncthing v2.0.15 (go1.26.0)'), undefined);
  for (const version of ['3.5.0', '3.10.1', '4.0.0'])
    t.equal(await missing(ETCD, `etcd Version: ${version}`), undefined);
});

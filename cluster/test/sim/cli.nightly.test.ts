import t from 'tap';
import { mutantOf } from '../../testing/mutants/all-mutants.ts';
import { simulationWith } from '../../testing/mutants/killers.ts';
import { runCli } from '../../testing/sim/cli.ts';
import { FAULT_NAMES } from '../../testing/sim/faults.ts';
import type { RunTask } from '../../testing/sim/run-seeds.ts';
import { runTask, STACK_EVERY, worldOf } from '../../testing/sim/run-task.ts';
import { scheduleOf, shrink } from '../../testing/sim/shrink.ts';

/** With half of the voters as a quorum there are soon two leaders. */
const halved = await simulationWith(mutantOf('A6b'));
const broken: RunTask = (task) => halved({ unsafeMs: 30_000, ...task });
const short: RunTask = (task) => runTask({ ...task, unsafeMs: 3_000 });

t.test('the command line prints a violation and how to replay it', async (t) => {
  const lines: string[] = [];
  const print = (line: string): number => lines.push(line);
  t.equal(await runCli(['--seeds', '2', '--seed', '7', '--json'], short, print), 0);
  const last = JSON.parse(lines.at(-1) ?? '');
  t.match(last, {
    seeds: 2,
    steps: Number,
    virtualHours: Number,
    violations: 0,
    coverage: { N1: Number },
  });

  lines.length = 0;
  t.equal(await runCli(['--seeds', '1', '--seed', '9', '--shrink'], broken, print), 1);
  t.ok(lines.includes('  replay: npm run sim -- --seed 9 --seeds 1 --shrink'));
  t.ok(lines.some((line) => /^seed 9: \d+ faults reduced to \d+:$/.test(line)));
});

t.test('the command line refuses invalid arguments', async (t) => {
  const wrong = [['--seeds', '0'], ['--seeds', 'x'], ['--seed', '-1'], ['--what'], ['x']];
  for (const args of [...wrong, ['--workers', '0'], ['--stack-every', 'x']]) {
    const lines: string[] = [];
    t.equal(await runCli(args, runTask, (line) => lines.push(line)), 2);
    t.match(lines, [/^usage: /]);
  }
});

t.test('a set of runs fails if a fault never occurs or a repeated run differs', async (t) => {
  const calm = await runTask({ world: 'core', seed: 1, unsafeMs: 1 });
  const lines: string[] = [];
  const print = (line: string): number => lines.push(line);
  t.equal(await runCli(['--seeds', '200'], async () => calm, print), 1);
  t.ok(
    lines.some((line) => line.startsWith('required events that never occurred in 200 seeds: N1, ')),
  );

  let runs = 0;
  const fickle: RunTask = async () => {
    runs += 1;
    return { ...calm, traceHash: String(runs) };
  };
  t.equal(await runCli(['--seeds', '1', '--seed', '51'], fickle, print), 1);
  t.ok(lines.some((line) => line.includes('determinism')));
});

t.test(
  'every fifth seed runs whole nodes, and every fourth of these exceeds what the cluster tolerates',
  async (t) => {
    const worlds = Array.from({ length: 80 }, (_, at) => worldOf(at + 1, STACK_EVERY));
    t.equal(worlds.filter((world) => world === 'stack').length, 12);
    t.equal(worlds.filter((world) => world === 'beyond').length, 4);
  },
);

t.test('--faults prints the meaning of each code in the summary', async (t) => {
  const lines: string[] = [];
  t.equal(await runCli(['--faults'], runTask, (line) => lines.push(line)), 0);
  t.equal(lines.length, FAULT_NAMES.length);
  t.ok(lines.includes('N1   a message is lost'));
  t.ok(
    lines.includes(
      'O5   backup and restore (not simulated: tested in cluster/test with real stores)',
    ),
  );
});

t.test('a failure is reduced to a few faults that still cause it', async (t) => {
  // To violate leader completeness, it is not enough that voters accept any log.
  const forgetful = await simulationWith(mutantOf('A8c'));
  const task = { world: 'core', seed: 64, unsafeMs: 30_000 } as const;
  const failed = await forgetful(task);
  t.ok(failed.violation);
  const { task: small, result } = await shrink(forgetful, task, failed);
  t.ok(result.injected.length < failed.injected.length);
  t.equal(result.violation?.property, failed.violation?.property);
  const again = await forgetful(small);
  t.same(again.violation, result.violation);
  t.same(scheduleOf(again), scheduleOf(result));
  for (const { name } of result.injected) {
    const { kinds = [], blows = [] } = small.leftOut ?? {};
    const without = await forgetful({ ...small, leftOut: { kinds, blows: [...blows, name] } });
    t.not(without.violation?.property, result.violation?.property, `${name} is needed`);
  }
});

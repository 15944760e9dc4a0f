// Who has changed what, and a directory as it was.
import { mkdirSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import t from 'tap';
import { changesOf, restoreFiles } from '../src/features/shared-folders/folder-past.ts';
import type { FolderRequest } from '../src/features/shared-folders/folder-request.ts';
import { rowsOf } from '../src/features/shared-folders/folder-rows.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { endSpareCopies, pair, taskOf } from './kit/folder-pair.ts';

async function restore(device: TestDevice, request: Partial<FolderRequest>) {
  const rows = await restoreFiles(taskOf(device), { action: 'restore', ...request });
  return rowsOf(rows, 'rewound').map(({ action, path }) => `${action} ${path}`);
}

async function moment(): Promise<number> {
  const nowMs = Date.now();
  await sleep(2);
  return nowMs;
}

/** An accident on a, after `d/old` was deleted on purpose. */
async function afterAccident(test: Parameters<typeof pair>[0]) {
  const files = { 'd/one': '1', 'd/two': '2', 'd/old': 'old', 'd/x': 'x', other: 'o' };
  const { network, a, b } = await pair(test, files);
  await endSpareCopies(a);
  rmSync(a.at('d/old'));
  a.write('d/one', 'edited');
  utimesSync(a.at('d/one'), 0, 1_600_000_000);
  const before = await network.agree();
  const timeMs = await moment();
  a.write('d/one', 'damaged');
  rmSync(a.at('d/two'));
  rmSync(a.at('d/x'));
  a.write('d/x/later', 'later');
  a.write('other', 'wanted');
  await network.agree();
  return { network, a, b, timeMs, wanted: { ...before, other: 'wanted' } };
}

for (const where of ['the device of the accident', 'another one', 'a new one'] as const) {
  t.test(`[FOLD-14] a directory comes back as it was, from ${where}`, async (t) => {
    const { network, a, b, timeMs, wanted } = await afterAccident(t);
    const device = where === 'a new one' ? await network.add() : where === 'another one' ? b : a;
    if (where === 'a new one') await device.join();
    network.connect(device, b);
    const damaged = await network.agree();
    const plan = ['restored d/one', 'restored d/two', 'restored d/x', 'removed d/x/later'];
    t.strictSame(await restore(device, { path: 'd', timeMs, isDryRun: true }), plan);
    t.strictSame(await network.agree(), damaged);
    const undoMs = await moment();
    t.strictSame(await restore(device, { path: 'd', timeMs }), plan);
    t.strictSame(await network.agree(), wanted);
    t.equal(statSync(a.at('d/one')).mtimeMs, 1.6e12, 'with its time');
    await restore(device, { timeMs: undoMs });
    t.strictSame(await network.agree(), damaged, 'and that can be undone');
  });
}

t.test('[FOLD-14] nothing is removed while an earlier version is not to be had', async (t) => {
  const { network, a, b, timeMs } = await afterAccident(t);
  network.cut(a, b);
  const before = a.tree();
  t.match(await restore(a, { timeMs }), { length: 4, 0: 'unavailable d/one' });
  t.strictSame(a.tree(), before);
  await t.rejects(restore(a, { timeMs: timeMs - 60_000 }), { code: 'SHARED_FOLDER_NO_HISTORY' });
});

t.test(
  '[FOLD-14] a change just after the moment is undone, also if the time came late',
  async (t) => {
    const { network, a, b } = await pair(t, { note: 'before' });
    for (const device of [a, b]) device.clockAheadMs = -4_000;
    const timeMs = await moment();
    a.write('note', 'after');
    await network.agree();
    t.strictSame(await restore(a, { timeMs }), ['restored note']);
    t.strictSame(await network.agree(), { note: 'before' });
  },
);

t.test('a computer whose clock is wrong dates its changes by the servers', async (t) => {
  const { network, a, b } = await pair(t, { stays: '' });
  for (const aheadMs of [-60_000, 60_000]) {
    for (const device of [a, b]) device.clockAheadMs = aheadMs;
    const sinceMs = Date.now() + aheadMs;
    a.write(`${aheadMs}`, '');
    await network.agree();
    const untilMs = Date.now() + aheadMs;
    const changes = rowsOf(await changesOf(taskOf(a), `${aheadMs}`, 0), 'change');
    t.strictSame(
      changes.map(({ timeMs }) => sinceMs <= timeMs && timeMs <= untilMs),
      [true],
    );
  }
});

t.test('without a version, what the own bin lacks comes from the others', async (t) => {
  const { network, a } = await afterAccident(t);
  t.strictSame(await restore(a, { path: 'd/one' }), ['restored d/one']);
  t.equal((await network.agree())['d/one'], 'edited');
});

t.test('the bin restores a name that was a file and a directory, with the times', async (t) => {
  const { network, a, b } = await pair(t, { name: 'file', stays: '' });
  rmSync(a.at('name'));
  mkdirSync(a.at('name'));
  a.write('name/in', 'in');
  utimesSync(a.at('name/in'), 0, 1_600_000_000);
  await network.agree();
  rmSync(a.at('name'), { recursive: true });
  await network.agree();
  await restore(b, {});
  t.strictSame(await network.agree(), { name: '/', 'name/in': 'in', stays: '' });
  t.equal(statSync(b.at('name/in')).mtimeMs, 1.6e12);
});

t.test('a device that was away lists who has changed what, and when', async (t) => {
  const { network, a, b } = await pair(t, { plan: '1', stays: '' });
  const sinceMs = await moment();
  for (const change of [
    () => a.write('plan', '2'),
    () => b.write('note', '3'),
    () => renameSync(b.at('plan'), b.at('final')),
    () => rmSync(a.at('note')),
  ]) {
    change();
    await network.agree();
  }
  const untilMs = await moment();
  const c = await network.add();
  await c.join();
  network.connect(c, a);
  await network.agree();
  const changes = rowsOf(await changesOf(taskOf(c), '', sinceMs + 1), 'change');
  t.strictSame(
    changes.map(
      ({ device, action, from = '', path }) => `${device.name} ${action} ${from}>${path}`,
    ),
    [
      'device 1 changed >plan',
      'device 2 added >note',
      'device 2 renamed plan>final',
      'device 1 deleted >note',
    ],
  );
  t.ok(changes.every(({ timeMs }) => timeMs <= untilMs));
});

t.test('[FOLD-14] what a person has deleted from the bin is not to be had', async (t) => {
  const { network, a, b } = await pair(t, { old: 'old', stays: '' });
  const timeMs = await moment();
  rmSync(a.at('old'));
  a.write('later', 'later');
  const tree = await network.agree();
  for (const it of [a, b]) rmSync(it.at('.rockpool/bin'), { recursive: true });
  t.strictSame(await restore(b, { timeMs }), ['unavailable old']);
  t.strictSame(await network.agree(), tree);
});

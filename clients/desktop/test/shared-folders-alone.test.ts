// Work that no other device has seen has earlier versions too.
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { restoreFiles } from '../src/features/shared-folders/folder-past.ts';
import type { FolderRequest } from '../src/features/shared-folders/folder-request.ts';
import { scanAndPublish } from '../src/features/shared-folders/folder-waits.ts';
import { FREE_BYTES_MIN } from '../src/features/shared-folders/limits.ts';
import { type TestDevice, TIMING } from './kit/folder-devices.ts';
import { binOf, holds, networkFor, pair, taskOf } from './kit/folder-pair.ts';

async function alone(test: Parameters<typeof pair>[0], binBytes = 2 ** 30) {
  const network = networkFor(test);
  // Both ends of a rename must be found together, also on a busy machine.
  network.timing = { ...TIMING, deletionQuietMs: 500 };
  const a = await network.add();
  a.write('stays', '');
  await a.join({ binBytes });
  const after = async (change: () => unknown) => {
    change();
    await scanAndPublish(taskOf(a));
    await until('a rests', () => a.state === 'alone');
  };
  return { a, after };
}

const restore = (device: TestDevice, request: Partial<FolderRequest>) =>
  restoreFiles(taskOf(device), { action: 'restore', ...request });

function sparesOf(device: TestDevice): number[] {
  const top = device.at('.rockpool/spare');
  const names = existsSync(top) ? readdirSync(top) : [];
  return names.map((name) => statSync(`${top}/${name}`).size).sort((a, b) => a - b);
}

t.test('[FOLD-16] a file comes back that was overwritten, renamed and deleted', async (t) => {
  const { a, after } = await alone(t);
  const first = randomBytes(600_000).toString('latin1');
  await after(() => {
    a.write('plan', Buffer.from(first, 'latin1'));
    utimesSync(a.at('plan'), 0, 1_600_000_000);
  });
  await a.start();
  await until('it runs', () => a.state === 'alone');
  await after(() => a.write('plan', 'second'));
  await after(() => renameSync(a.at('plan'), a.at('final')));
  t.strictSame(await binOf(a), ['plan']);
  await after(() => rmSync(a.at('final')));
  for (const path of ['final', 'plan']) await restore(a, { path });
  await holds(a, { plan: 'second', final: 'second', stays: '' });
  const { bin, stop } = a.folder.context;
  const oldest = (await a.folder.enqueue(() => bin.list('plan', stop))).at(-1);
  await restore(a, { path: 'plan', version: oldest?.version ?? 0 });
  t.ok(a.tree()?.['plan'] === first);
  t.equal(statSync(a.at('plan')).mtimeMs, 1.6e12);
});

t.test('[FOLD-16] the version from before a conflict comes back', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'first' });
  const timeMs = Date.now();
  await sleep(2);
  network.cut(a, b);
  for (const it of [a, b]) {
    it.write('plan', `by ${it.user[0]}`);
    await scanAndPublish(taskOf(it));
  }
  network.connect(a, b);
  await network.agree();
  await restore(b, { timeMs });
  t.strictSame(await network.agree(), { plan: 'first' });
});

t.test(
  '[FOLD-16] a folder that was emptied gets its files back without another device',
  async (t) => {
    const { a, after } = await alone(t);
    const files = Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`file${at}`, `${at}`]));
    await after(() => Object.entries(files).map(([path, text]) => a.write(path, text)));
    for (const path of Object.keys(files)) rmSync(a.at(path));
    await until('a pauses', () => a.state === 'emptied');
    await a.folder.resume('fetch');
    t.ok(await holds(a, { ...files, stays: '' }));
  },
);

t.test('[FOLD-16] spare copies stay within the limit, and recent work comes first', async (t) => {
  const { a, after } = await alone(t, 200_000);
  await after(() => {
    for (const size of [20_000, 20_001, 20_002, 20_003]) {
      a.write(`moved in ${size}`, randomBytes(size));
      utimesSync(a.at(`moved in ${size}`), 0, 1_600_000_000);
    }
  });
  t.equal(sparesOf(a).length, 2, 'old files take at most a quarter');
  for (const size of [30_000, 30_001, 30_002])
    await after(() => a.write(`${size}`, randomBytes(size)));
  t.strictSame(sparesOf(a), [30_000, 30_001, 30_002]);
  await after(() => a.write('30002', randomBytes(30_003)));
  t.strictSame([await binOf(a), sparesOf(a)], [['30002'], [30_000, 30_001, 30_003]]);
  await after(() => rmSync(a.at('30000')));
  await a.folder.change({ binBytes: 80_000 });
  await a.folder.scanNow();
  t.strictSame([await binOf(a), sparesOf(a)], [['30000', '30002'], []], 'real versions count more');
});

t.test('[FOLD-16] a damaged spare copy is no version, and a needless one goes', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'first', theirs: 'to be replaced' });
  const { data } = a.folder.context.ledger.held('plan') ?? {};
  a.write(`.rockpool/spare/${data}`, '\0'.repeat(5));
  a.write('plan', 'second');
  b.write('theirs', 'replaced');
  await network.agree();
  await a.folder.scanNow();
  t.strictSame([await binOf(a), sparesOf(a)], [['theirs'], ['second'.length]]);
});

t.test('[FOLD-16] on a full disk, spare copies make room for a file', async (t) => {
  const { network, a, b } = await pair(t, { own: 'o'.repeat(40_000) });
  t.strictSame(sparesOf(a), [40_000]);
  a.folder.context.tree.freeBytes = () => FREE_BYTES_MIN + 45_000 - (sparesOf(a)[0] ?? 0);
  b.write('new', 'n'.repeat(30_000));
  t.strictSame(Object.keys(await network.agree()), ['new', 'own']);
});

t.test("[FOLD-15] own deletions do not push another device's out of the bin", async (t) => {
  const { network, a, b } = await pair(
    t,
    { film: 'f'.repeat(80_000), stays: '' },
    { binBytes: 100_000 },
  );
  rmSync(a.at('film'));
  b.write('scratch', 's'.repeat(30_000));
  await network.agree();
  rmSync(b.at('scratch'));
  await network.agree();
  t.strictSame(await binOf(b), ['film']);
});

// The copy of the backups of pools in the operator's folder of backups, and the commands that read it.

import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { accountId, type Ref, toHex } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { mirrorFault } from '../../src/backup/mirror-names.ts';
import { Backups } from '../../src/mailbox/backup/backups.ts';
import { Mirror, MirroredObjects } from '../../src/mailbox/backup/mirror.ts';
import { DirectoryObjects } from '../../src/mailbox/backup/objects.ts';
import { readMailboxSettings, readMailboxSizes } from '../../src/mailbox/settings.ts';
import { startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { run, runWith } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';
import { deviceOf, item } from './backup-kit.ts';
import { Caller, KeyServer, needing, part } from './kit.ts';

const ID = 'a'.repeat(64);
const log = { info: () => {}, warn: () => {} };
const dataOf = (at: number) => Uint8Array.of(at, at);
const nameOf = (at: number) =>
  `v1/${ID}/records/${ID}/01/${at}-${at + 1}-2-0-${at}-${crc32(dataOf(at))}`;
const namesIn = async (dir: string) =>
  (await Array.fromAsync(new DirectoryObjects(dir).list('v1/'))).sort();

async function places(t: Test) {
  const dir = await mkdtemp(join(tmpdir(), 'rockpool-mirror-'));
  t.teardown(() => rm(dir, { recursive: true }));
  const [dataDir, backupDir] = [join(dir, 'data', 'mailbox'), join(dir, 'backups')];
  for (const each of [dataDir, backupDir]) await mkdir(each, { recursive: true });
  const [place, copy] = [join(dataDir, 'backup'), join(backupDir, 'pool-backups')];
  const backup = readMailboxSizes({}, { data: dataDir }).backup!;
  /** As after a start of the mailbox. */
  const start = (freeBytesMin = 0) => {
    const mirror = Mirror.of({ backup, backupDir, dataDir, freeMin: needing(freeBytesMin), log })!;
    const store = new MirroredObjects(place, mirror);
    t.teardown(() => mirror.close());
    return { mirror, store, put: (at: number) => store.put(nameOf(at), dataOf(at)) };
  };
  return { dir, dataDir, backupDir, backup, place, copy, start };
}

t.test('the printed restore brings the history to an empty machine', async (t) => {
  const { dir, dataDir, backupDir, copy } = await places(t);
  const [cluster, node] = await Promise.all([TestCluster.start(1), KeyServer.start(t)]);
  t.teardown(() => cluster.discard());
  const file = join(backupDir, 'now.backup');
  await run('backup', file, '--data', cluster.dataDir('1'));
  t.match(await run('verify', file), { code: 0, errors: /restores no messages or files/ });
  await mkdir(copy);
  t.match(await run('verify', file), { code: 1, errors: /pool-backups is empty/ });
  const env = {
    ...{ ROCKPOOL_ALL_IN_ONE: 'yes', ROCKPOOL_HOST: 'localhost', ROCKPOOL_MAILBOX_FREE_MIN: '0' },
    ...{ ROCKPOOL_DATA: join(dir, 'data'), ROCKPOOL_BACKUP_DIR: backupDir },
  };
  const ports = { address: '127.0.0.1', port: '0', 'metrics-port': '0' };
  const given = { ...ports, 'trusted-proxies': 'loopback', data: dataDir, nodes: node.origin };
  const start = async () => {
    const { port, stop } = await startMailbox({ ...readMailboxSettings(given, env), logSink() {} });
    t.teardown(stop);
    const device = deviceOf(new Caller(`http://127.0.0.1:${port}`, node.ticket(1)));
    await until(async () => (await device.status('look', { kinds: ['key'] })) === 200);
    return { device, stop };
  };
  const before = await start();
  await until(async () => (await run('verify', file)).code === 0);
  await before.device.put(item(0, 1), item(1, 2), item(2, 3));
  await before.device.ask('drop', { parts: [part(1, { to: 1 })] });
  await before.stop();
  await rm(env.ROCKPOOL_DATA, { recursive: true });

  t.match(await run('verify', file), { code: 0, out: /pool-backups has 4 objects/, errors: /^$/ });
  t.match(await run('verify', backupDir), { code: 1, errors: /has no daily backup/ });
  await writeFile(join(backupDir, 'rockpool-ffffffff-2026-01-01.backup'), 'an older one');
  await copyFile(file, join(backupDir, 'rockpool-00000000-2026-01-02.backup'));
  t.match(await run('verify', backupDir), { code: 0, out: /01-02.backup is complete.*4 objects/s });
  t.match(await runWith({ env }, 'restore', file), {
    code: 0,
    out: /Made cluster.*Restored 4 objects/s,
    errors: /nobody can join, or sign in on a device that is new or has lost its data/,
  });
  const { device, stop } = await start();
  t.strictSame((await device.data()).flat(), [1, 2, 2, 3], 'and what was deleted stays so');
  await stop();
  const alone = await run('restore', file, '--data', join(dir, 'node'));
  t.match(alone, { code: 0, errors: `rockpool restore ${copy} --data MAILBOX_DIR` });
});

t.test('it copies what was there before, and repeats erasures but no loss', async (t) => {
  const { place, copy, start } = await places(t);
  await new DirectoryObjects(place).put(nameOf(1), dataOf(1));
  const { mirror, store, put } = start();
  await Promise.all([put(2), put(3)]);
  await mirror.update();
  t.same(await namesIn(copy), [1, 2, 3].map(nameOf));
  await store.remove(nameOf(2));
  await mirror.close();
  await rm(place, { recursive: true });
  await start().mirror.update();
  t.same(await namesIn(copy), [1, 3].map(nameOf));
});

t.test('an erasure while the folder is away is repeated after a restart', async (t) => {
  const { backupDir, copy, start } = await places(t);
  const { mirror, store, put } = start();
  await Promise.all([put(1), put(2)]);
  await mirror.update();
  await rename(backupDir, `${backupDir}-away`);
  await Promise.all([store.remove(nameOf(1)), put(3)]);
  await mirror.close();
  t.notOk(existsSync(backupDir), 'no folder is made in place of the disk');
  await rename(`${backupDir}-away`, backupDir);
  await start().mirror.update();
  t.same(await namesIn(copy), [2, 3].map(nameOf));
});

t.test('what a standby is given is copied, although it has no index', async (t) => {
  const { backup, backupDir, dataDir, copy } = await places(t);
  const options = { freeMin: needing(0), log: log as never, nowMs: Date.now, hasStandbys: true };
  const mirror = Mirror.of({ ...options, backup, backupDir, dataDir });
  const backups = await Backups.open({ ...options, ...backup, dataDir, mirror });
  await backups.journal?.put(nameOf(1), dataOf(1));
  await backups.close();
  t.same(await namesIn(copy), [nameOf(1)]);
});

t.test('without free space it only erases, and says so until it has caught up', async (t) => {
  const { backupDir, copy, start } = await places(t);
  const roomy = start();
  await Promise.all([roomy.put(1), roomy.put(2)]);
  await roomy.mirror.close();
  const full = start(1e18);
  await Promise.all([full.put(3), full.store.remove(nameOf(1))]);
  await full.mirror.close();
  t.same(await namesIn(copy), [nameOf(2)]);
  t.match(await run('verify', copy), { code: 1, errors: /not complete.*MB would be free/ });
  await start().mirror.update();
  t.same([await namesIn(copy), await mirrorFault(backupDir)], [[2, 3].map(nameOf), undefined]);
});

t.test('verify says which kinds, pools and accounts take the space', async (t) => {
  const { copy } = await places(t);
  const objects = new DirectoryObjects(copy);
  const [small, large] = [createTestPerson().ref, createTestPerson().ref];
  const put = (pool: string, kind: string, [, account]: Ref, data: Uint8Array) =>
    objects.put(
      `v1/${pool.repeat(64)}/${kind}/${toHex(account)}/01/0-1-${data.length}-0-1-${crc32(data)}`,
      data,
    );
  await put('a', 'records', small, new Uint8Array(1e6));
  await put('b', 'file', large, new Uint8Array(3e6));
  await put('b', 'records', small, new Uint8Array(1e6));
  const { code, out } = await run('verify', copy);
  t.equal(code, 0);
  t.same(
    out
      .trim()
      .split('\n')
      .slice(1)
      .map((line) => line.trim()),
    [
      ...['By kind:', '3.0 MB  files', '2.0 MB  messages'],
      ...['The largest pools, by their folders:', `4.0 MB  ${'b'.repeat(64)}`, `1.0 MB  ${ID}`],
      'The accounts that have uploaded most, by the ends of their ids:',
      ...[`3.0 MB  ${accountId(large).slice(4)}`, `2.0 MB  ${accountId(small).slice(4)}`],
    ],
  );
});

t.test('verify names a damaged object, and a restore brings the others', async (t) => {
  const { dir, copy, start } = await places(t);
  const { mirror, put } = start();
  await Promise.all([put(1), put(2)]);
  await mirror.close();
  await writeFile(join(copy, nameOf(1)), dataOf(9));
  t.match(await run('verify', copy), { code: 1, errors: nameOf(1) });
  const other = join(dir, 'other');
  const restore = (megabytes: string) =>
    runWith(
      { env: { ROCKPOOL_MAILBOX_FREE_MIN: megabytes, ROCKPOOL_DISK_FREE_MIN: megabytes } },
      'restore',
      copy,
      '--data',
      other,
    );
  t.match(await restore('9999999'), { code: 1, errors: /would be free.*CLI_BACKUP_POOLS/s });
  await new DirectoryObjects(join(other, 'backup')).put(nameOf(2), dataOf(9));
  t.match(await restore('0'), { code: 0, errors: /Damaged objects: 1/ });
  t.same(await namesIn(join(other, 'backup')), [nameOf(2)]);
  t.same([...(await readFile(join(other, 'backup', nameOf(2))))], [2, 2]);
});

t.test('verify fails on a copy that lacks something, and knows what was erased', async (t) => {
  const { copy, start } = await places(t);
  const { mirror, store, put } = start();
  await Promise.all([put(1), put(2)]);
  await mirror.update();
  await Promise.all([put(3), store.remove(nameOf(1))]);
  await mirror.close();
  t.match(await run('verify', copy), { code: 0, errors: /^$/ });
  await rm(join(copy, nameOf(3)));
  t.match(await run('verify', copy), { code: 1, errors: /Missing objects: 1/ });
  await rename(join(copy, 'v1'), join(copy, 'away'));
  t.match(await run('verify', copy), { code: 1, errors: /Missing objects: 2/ });
  await rename(join(copy, 'away'), join(copy, 'v1'));
  await rm(join(copy, 'manifest'));
  t.match(await run('verify', copy), { code: 0, errors: /has no manifest/ });
});

t.test('an erasure is noted however many wait already', async (t) => {
  const { backupDir, dataDir, copy, start } = await places(t);
  await new DirectoryObjects(copy).put(nameOf(0), dataOf(0));
  await rename(backupDir, `${backupDir}-away`);
  const waiting = Array.from({ length: 200_000 }, (_, at) => `v1/${ID}/state/${at}`);
  await writeFile(join(dataDir, 'erased-objects'), waiting.join('\n'));
  const { mirror, store } = start();
  await store.remove(nameOf(0));
  await mirror.close();
  t.ok((await readFile(join(dataDir, 'erased-objects'), 'utf8')).endsWith(nameOf(0)));
});

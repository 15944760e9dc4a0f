import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { encryptFor, makeKey } from '../../src/backup/backup-key.ts';
import { ClusterBackupKey } from '../../src/backup/cluster-backup-key.ts';
import { readConfig } from '../../src/config.ts';
import { run, runTyping } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';

const made = await run('backup', '--new-key');
const publicKey = /ROCKPOOL_BACKUP_KEY=(age1\w+)/.exec(made.errors)?.[1] ?? '';
const cluster = await TestCluster.start(1, { ROCKPOOL_BACKUP_KEY: publicKey });
t.teardown(() => cluster.discard());
const [backup, key, otherKey] = ['backup', 'key', 'other'].map((name) => join(cluster.dir, name));
const wrong = (await makeKey()).file;

t.before(async () => {
  await writeFile(key!, `\uFEFF${made.out.replaceAll('\n', '\r\n')}\r\n`);
  await writeFile(otherKey!, wrong);
  t.match(await run('backup', backup!, '--data', cluster.dataDir('1')), {
    code: 0,
    out: new RegExp(`encrypted for ${publicKey}`),
  });
});

t.test('only the secret key reads a backup', async (t) => {
  t.match(await run('verify', backup!, '--key', key!), { code: 0, out: /is complete/ });
  t.match(await runTyping(made.out, 'verify', backup!, '--key', '-'), { code: 0 });
  t.match(await run('verify', backup!), { code: 1, errors: /is encrypted\..*--key FILE/ });
  t.match(await run('verify', backup!, '--key', otherKey!), { code: 1, errors: /another key/ });
  t.match(await run('verify', backup!, '--key', backup!), { code: 1, errors: /no secret key/ });
  const target = join(cluster.dir, 'restored');
  t.match(await run('restore', backup!, '--data', target, '--key', key!), { code: 0 });
});

t.test('a restored node encrypts its backups for the key that opened the backup', async (t) => {
  const dataDir = join(cluster.dir, 'restored-with-two-keys');
  const typed = `${wrong}\n${made.out}`;
  t.match(await runTyping(typed, 'restore', backup!, '--data', dataDir, '--key', '-'), { code: 0 });
  const alone = { dataDir, setting: () => undefined, askPeers: async () => [] };
  t.equal(new ClusterBackupKey(alone).current, publicKey);
});

t.test('a damaged or shortened one is found', async (t) => {
  const bytes = await readFile(backup!);
  const damaged = join(cluster.dir, 'damaged');
  for (const part of [bytes.subarray(0, -20), Buffer.concat([bytes, Buffer.alloc(1)])]) {
    await writeFile(damaged, part);
    const { code, errors } = await run('verify', damaged, '--key', key!);
    t.match({ code, errors }, { code: 1, errors: /BACKUP_DAMAGED/ });
  }
});

t.test('a failed write is reported, and ends the encryption', async (t) => {
  const full = new Error('no space');
  const target = await encryptFor(publicKey, () => Promise.reject(full));
  const writes = async () => {
    for (let piece = 0; piece < 100; piece += 1) await target.write(new Uint8Array(65_536));
    await target.end?.();
  };
  await t.rejects(writes(), full);
  await target.abort?.();
});

t.test('a node refuses a wrong key, and does not show a secret one', async (t) => {
  const problemsWith = (key: string) => {
    const read = readConfig({ ROCKPOOL_HOST: 'localhost', ROCKPOOL_BACKUP_KEY: key }, {});
    return read.ok ? '' : read.problems.join();
  };
  t.equal(problemsWith(publicKey.toUpperCase()), '');
  t.match(problemsWith(`${publicKey.slice(0, -1)}b`), /must be the public key/);
  const secret = made.out.split('\n').at(-1)!;
  t.notMatch(problemsWith(secret), secret.slice(20));
  t.match(problemsWith(secret), /AGE-SECRET-KEY-…/);
});

import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { COMMAND_PATH } from '@rockpool/cli';
import { applicationRows, copyBackup, readBackup } from '@rockpool/cluster';
import { NOTIFY_PATH } from '@rockpool/protocol/push';
import { createTestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { backupFailure } from '../../src/backup/backup-file.ts';
import { makeKey } from '../../src/backup/backup-key.ts';
import { dailyName, dayOf, permanentName } from '../../src/backup/backup-names.ts';
import { DailyBackups } from '../../src/backup/daily-backups.ts';
import { MIRROR_FAULT_FILE, STILL_COPYING } from '../../src/backup/mirror-names.ts';
import { openBackup } from '../../src/backup/open-backup.ts';
import { RESTORED_PUSH_KEYS_KEY } from '../../src/directory/keys.ts';
import { run, runTyping } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const DAY_MS = 24 * 3600 * 1000;
const folder = t.testdir();
const cluster = await TestCluster.start(3, { ROCKPOOL_BACKUP_DIR: folder });
t.teardown(() => cluster.discard());
const { identity, bytes } = await (async () => {
  const { realm } = (await cluster.running.get('1')!.status()).cluster;
  const path = join(folder, dailyName(realm, dayOf(Date.now()), false));
  await until('a backup is made', everyNodeHasSeenIt);
  return { identity: { realm }, bytes: await readFile(path) };
})();

async function everyNodeHasSeenIt(): Promise<boolean> {
  const states = await Promise.all([...cluster.running.values()].map((node) => node.status()));
  return states.every(({ backup }) => backup?.accounts !== undefined);
}

/** Daily backups of a cluster whose backups have these bytes. */
function backupsOf(
  directory: string,
  nowMs: () => number,
  pieces: readonly Uint8Array[],
  createdMs = 0,
  key: { current: string | undefined } = { current: undefined },
) {
  const errors: string[] = [];
  let open = 0;
  const backups = new DailyBackups({
    cluster: {
      identity: identity as never,
      clusterVersion: 4,
      ready: () => true,
      status: () => ({ groups: [] }),
    },
    backup: async () => {
      open += 1;
      const reading = (async function* () {
        try {
          yield new Uint8Array(0);
          yield* pieces;
        } finally {
          open -= 1;
        }
      })();
      await reading.next();
      return reading;
    },
    directory,
    createdMs,
    key: Object.assign(key, { learn: async () => true }),
    nowMs,
    log: { info: () => {}, error: (_, message) => void errors.push(message) },
  });
  return { backups, errors, openReadings: () => open };
}

t.test('nodes with the same folder make one backup together, and tell its age', async (t) => {
  const names = await readdir(folder);
  t.equal(names.length, 1);
  t.match(names[0], /^rockpool-[0-9a-f]{8}-\d{4}-\d\d-\d\d\.backup$/);
  t.match(await run('verify', join(folder, names[0]!)), { code: 0 });
  const status = await run('status', '--data', cluster.dataDir('2'));
  t.match(status.out, /newest backup \d+ s ago, in \//);
  const { metricsPort } = cluster.running.get('3')!;
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  const [, seconds] = /^rockpool_backup_timestamp_seconds (\S+)$/m.exec(metrics) ?? [];
  t.ok(Math.abs(Number(seconds) - Date.now() / 1000) < 600);
});

t.test('it keeps the last 7 backups and one of each of 4 weeks, and all other files', async (t) => {
  const others = [
    'rockpool-00000000-2020-01-01.backup',
    `${dailyName(identity.realm, 0, false)}.old`,
    'rockpool.backup',
  ];
  const directory = t.testdir(Object.fromEntries(others.map((name) => [name, ''])));
  const monday = Date.parse('2026-03-02');
  let nowMs = monday;
  const { backups, errors } = backupsOf(directory, () => nowMs, [bytes]);
  await writeFile(
    join(directory, `${dailyName(identity.realm, 100, true)}.0123456789ab`),
    'a draft',
  );
  for (let day = 0; day < 46; day += 1, nowMs += DAY_MS) {
    await backups.check();
    await backups.check();
  }
  t.same(errors, []);
  const left = (await readdir(directory)).filter((name) => !others.includes(name));
  t.same(
    left.map((name) => name.slice(18, 28)),
    [
      // The last day is a Thursday. Before the last 7 days, the Sundays are left.
      ...['2026-03-22', '2026-03-29', '2026-04-05'],
      ...['2026-04-10', '2026-04-11', '2026-04-12', '2026-04-13'],
      ...['2026-04-14', '2026-04-15', '2026-04-16'],
    ],
  );
  t.equal((await readdir(directory)).length, left.length + others.length);
});

t.test('what is not complete is no backup, and deletes none', async (t) => {
  const directory = t.testdir();
  const whole = backupsOf(directory, () => 0, [bytes]);
  await whole.backups.check();
  const [first] = await readdir(directory);
  const cut = backupsOf(directory, () => 30 * DAY_MS, [bytes.subarray(0, bytes.length / 2)]);
  await cut.backups.check();
  t.match(cut.errors, [/the daily backup failed .* an hour: BACKUP_DAMAGED/]);
  t.equal(cut.openReadings(), 0);
  t.match(cut.backups.state, { failure: /BACKUP_DAMAGED/, newestMs: Number });
  t.same(await readdir(directory), [first]);
});

t.test('a folder that cannot be used is named with the next step', async (t) => {
  const parent = t.testdir();
  const directory = join(parent, 'missing');
  const { backups, errors } = backupsOf(directory, Date.now, [bytes]);
  await backups.check();
  t.match(errors, [/There is no folder .*missing\. Create it\. \(CLI_BACKUP_UNWRITABLE\)/]);
  await mkdir(directory);
  await backups.check();
  t.match(backups.state, { newestMs: Number, failure: undefined });
  // Nobody can create a file there.
  const unwritable = backupsOf('/proc', Date.now, [bytes]);
  await unwritable.backups.check();
  t.equal(unwritable.errors.length, 1);
  t.equal(unwritable.openReadings(), 0);
  const denied = Object.assign(new Error('denied'), { code: 'EACCES' });
  t.match(backupFailure(denied, '/backups/one'), /may not write to \/backups\. .*chown \d+/);
});

t.test('a backup is not written again while nothing changes', async (t) => {
  const directory = t.testdir();
  const { backups } = backupsOf(directory, () => 0, [bytes]);
  const fileAfterCheck = async () => {
    await backups.check();
    return (await stat(join(directory, dailyName(identity.realm, 0, false)))).ino;
  };
  t.equal(await fileAfterCheck(), await fileAfterCheck());
});

t.test(
  'a restored cluster neither replaces nor deletes the backups of the former one',
  async (t) => {
    const names = [0, 1, 2].map((day) => dailyName(identity.realm, day, false));
    const directory = t.testdir(Object.fromEntries(names.map((name) => [name, 'former'])));
    for (const name of names) await utimes(join(directory, name), 1, 1);
    let nowMs = 2 * DAY_MS;
    const { backups } = backupsOf(directory, () => nowMs, [bytes], DAY_MS);
    for (let weeks = 0; weeks < 9; weeks += 1, nowMs += 7 * DAY_MS) await backups.check();
    const left = await Promise.all(
      (await readdir(directory)).map((name) => readFile(join(directory, name), 'utf8')),
    );
    t.same([left.filter((text) => text === 'former').length, left.length], [3, 10]);
  },
);

t.test(
  'a new account gets into the backup of today, and into one on standard output',
  async (t) => {
    const data = ['--data', cluster.dataDir('1')];
    const person = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
    await (await cluster.client('1')).register(person, {
      token: await cluster.firstAdminToken('1'),
    });
    const status = async () => (await run('status', ...data)).out;
    t.match(await status(), /holds (0 accounts, 0 pools, but not the latest changes|1 account)/);

    const piped = await promisify(execFile)(
      process.execPath,
      [COMMAND_PATH, 'backup', '-', ...data],
      { encoding: 'buffer' },
    );
    t.match(String(piped.stderr), /verified: 1 account, 0 pools/);
    const copy = join(t.testdir({ copy: piped.stdout }), 'copy');
    t.match(await run('verify', copy), { code: 0, out: /^1 account, 0 pools$/m });
    t.match(await run('backup', '-', ...data), { code: 2, errors: /a terminal would damage/ });

    await until(async () => (await status()).includes('holds 1 account'));
    const daily = join(folder, dailyName(identity.realm, dayOf(Date.now()), false));
    t.match(await run('verify', daily), { out: /^1 account, 0 pools$/m });
  },
);

t.test('a backup is not called fine while the mailbox has not copied its part', async (t) => {
  const directory = t.testdir();
  const { backups } = backupsOf(directory, Date.now, [bytes]);
  const stateWith = async (fault?: string) => {
    const file = join(directory, MIRROR_FAULT_FILE);
    await (fault === undefined ? rm(file) : writeFile(file, fault));
    await backups.check();
    return [backups.state.failure, backups.state.behindSinceMs !== undefined];
  };
  t.same(await stateWith(STILL_COPYING), [undefined, true]);
  t.same(await stateWith('No room.'), ['No room.', true]);
  t.match(await stateWith(''), [/log of the mailbox/, true]);
  t.same(await stateWith(), [undefined, false]);
});

t.test(
  '[PUSH-8] daily backups have the keys for pushes only once they are encrypted',
  async (t) => {
    const { publicKey, file } = await makeKey();
    const directory = t.testdir();
    const single = await TestCluster.start(1);
    t.teardown(() => single.discard());
    t.equal((await fetch(`http://127.0.0.1:${single.port('1')}${NOTIFY_PATH}`)).status, 200);
    const hasKeysWith = async (ROCKPOOL_BACKUP_KEY: string) => {
      await single.stopNode('1');
      await single.startNode('1', { ROCKPOOL_BACKUP_DIR: directory, ROCKPOOL_BACKUP_KEY });
      await until(async () => (await single.running.get('1')!.status()).backup?.pools === 0);
      const name = (await readdir(directory)).sort().at(-1)!;
      const input = Readable.from([Buffer.from(file)]);
      const opened = await openBackup(join(directory, name), { file: '-', input });
      const parts = await Array.fromAsync(readBackup(opened.read()));
      const rows = parts.flatMap((part) =>
        part.kind === 'rows' ? applicationRows(part.rows) : [],
      );
      return rows.some(([key]) => Buffer.compare(key, RESTORED_PUSH_KEYS_KEY) === 0);
    };
    t.equal(await hasKeysWith('none'), false);
    t.equal(await hasKeysWith(publicKey), true);
  },
);

t.test('older plain backups lose the keys for pushes, and are encrypted with a key', async (t) => {
  const secret = Buffer.alloc(64, 'private');
  const copy = copyBackup(Readable.from([bytes]), [RESTORED_PUSH_KEYS_KEY, secret]);
  const withKeys = Buffer.concat(await Array.fromAsync(copy));
  t.ok(withKeys.includes(secret));
  const nameOf = (day: number) => dailyName(identity.realm, day, false);
  const older = [nameOf(0), permanentName(nameOf(1), 0)];
  const [damaged, foreign] = [nameOf(2), 'rockpool-00000000-1970-01-01.backup'];
  const directory = t.testdir({
    ...Object.fromEntries([...older, foreign].map((name) => [name, withKeys])),
    [damaged]: withKeys.subarray(0, -1),
  });
  for (const name of older) await utimes(join(directory, name), 1, 1);
  const key = { current: undefined as string | undefined };
  const { backups, errors } = backupsOf(directory, () => 3 * DAY_MS, [bytes], DAY_MS, key);
  await backups.check();
  await backups.check();
  for (const name of older) t.ok(bytes.equals(await readFile(join(directory, name))), name);
  t.match(errors, [/could not be rewritten: BACKUP_DAMAGED/]);
  t.equal(errors.length, 1);

  const { publicKey, file } = await makeKey();
  key.current = publicKey;
  await backups.check();
  const encrypted = [...older, nameOf(3)].map((name) => `${name}.age`);
  t.same((await readdir(directory)).sort(), [...encrypted, damaged, foreign].sort());
  t.ok(withKeys.equals(await readFile(join(directory, foreign))));
  for (const name of older) {
    const path = join(directory, `${name}.age`);
    t.match(await runTyping(file, 'verify', path, '--key', '-'), { code: 0 });
    t.equal((await stat(path)).mtimeMs, 1000, 'it still counts as one of the former cluster');
  }
});

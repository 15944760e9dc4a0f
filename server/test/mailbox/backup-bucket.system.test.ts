// Backups in a bucket of SeaweedFS, and the steps of docs/operating/pool-backups.md that copy and restore them.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { requirePrograms, until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPorts } from '../../src/launcher/free-ports.ts';
import { bucketObjects } from '../../src/mailbox/backup/bucket-objects.ts';
import { type Bucket, readMailboxSizes } from '../../src/mailbox/settings.ts';
import { item, testBackups } from './backup-kit.ts';
import { DAY_MS, item as mail, part } from './kit.ts';

requirePrograms({ weed: 'seaweedfs of conda-forge', rclone: 'rclone' });
const [accessKey, secretKey] = ['test-key', 'test-secret'];
const identities = [{ name: 'test', credentials: [{ accessKey, secretKey }], actions: ['Admin'] }];
const dir = t.testdir({ 's3.json': JSON.stringify({ identities }) });
const ports = await freeTcpPorts(8);
const endpoint = `http://127.0.0.1:${ports[0]}`;
const env = { PATH: process.env['PATH'], HOME: dir };
const weed = spawn(
  'weed',
  [
    ...[
      '-logtostderr',
      'server',
      '-dir=.',
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
    ],
    ...['-s3', '-s3.config=s3.json', '-s3.port.iceberg=0', '-master.peers=none', '-volume.max=32'],
    ...['-s3.localSocket=s3.sock', '-filer.localSocket=filer.sock'],
    ...['s3', 'master', 'volume', 'filer'].flatMap((name, at) => [
      `-${name}.port=${ports[at]}`,
      `-${name}.port.grpc=${ports[4 + at]}`,
    ]),
  ],
  { cwd: dir, env, stdio: 'ignore' },
);
const ended = once(weed, 'exit');
const stopWeed = () => weed.kill('SIGKILL') && ended;
t.teardown(stopWeed);

const page = readFileSync(
  new URL('../../../docs/operating/pool-backups.md', import.meta.url),
  'utf8',
);
const [copy = '', restore = ''] = page.match(/^rclone .*/gm) ?? [];
const remote = {
  RCLONE_CONFIG_WEED_TYPE: 's3',
  RCLONE_CONFIG_WEED_PROVIDER: 'SeaweedFS',
  RCLONE_CONFIG_WEED_ENDPOINT: endpoint,
  RCLONE_CONFIG_WEED_ACCESS_KEY_ID: accessKey,
  RCLONE_CONFIG_WEED_SECRET_ACCESS_KEY: secretKey,
};
const run = (command: string, STORE = 'weed:pools/club') =>
  promisify(execFile)('sh', ['-c', command], {
    env: { ...env, ...remote, STORE, COPY: join(dir, 'copy') },
  });
const settings = {
  ROCKPOOL_MAILBOX_BACKUP_STORE: `${endpoint}/pools/club`,
  ROCKPOOL_MAILBOX_S3_KEY_ID: accessKey,
  ROCKPOOL_MAILBOX_S3_SECRET: secretKey,
};
await until(() => fetch(endpoint).then(Boolean, () => false));
// The first write makes a volume. SeaweedFS then warms up, and refuses a second one until it is ready.
await run('rclone mkdir weed:pools');
const write = 'rclone copyto --retries 1 --low-level-retries 1 "$HOME/s3.json" weed:pools';
for (const name of ['first', 'second'])
  await until(() => run(`${write}/${name}`).then(Boolean, () => false));

t.test(
  '[BKP-2] a bucket is filled, copied, lost, restored, and moved into a directory',
  async (t) => {
    const { as, restart, logged, dir: directory } = await testBackups(t, settings);
    const look = () => as(1).status('look', { kinds: ['key'] });
    const start = async (...how: Parameters<typeof restart>) => {
      await restart(...how);
      await until(async () => (await look()) === 200);
    };
    await start();
    await as(1).ask('put', { items: Array.from({ length: 40 }, (_, at) => item(at, at + 1)) });
    const objects = bucketObjects(readMailboxSizes(settings).backup?.place as Bucket, 7);
    t.equal(new Set(await Array.fromAsync(objects.list('v1/'))).size, 40, 'all pages are listed');
    objects.close?.();
    await as(1).ask('drop', { parts: [part(1, { to: 5 })] });
    await start(8 * DAY_MS);
    await as(1).ask('undo', {});
    const data = await as(1).data();
    t.same([await as(1).ranges(), data.length, data[0]], [[[5, 40]], 35, [5, 6]]);

    await run(copy);
    await run('rclone delete "$STORE"');
    t.same([await as(1).data(), await as(1).ranges()], [[], []]);
    await as(1).put(item(40, 41));
    await run(restore);
    await start();
    t.same(await as(1).ranges(), [[5, 41]]);

    await run(restore, directory);
    await start(0, {});
    t.same(await as(1).data(), data);

    await restart(0, { ...settings, ROCKPOOL_MAILBOX_S3_SECRET: 'wrong' });
    await until(() => logged.join().includes('SignatureDoesNotMatch'));
    t.equal(await look(), 503);
    await start();
    await stopWeed();
    t.equal(await as(1).put(item(0, 1)), 503);
    t.equal(await as(1).mail.status('put', { items: [mail(0, 1)] }), 200);
    t.notMatch(logged.join(), secretKey);
  },
);

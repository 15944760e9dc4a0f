// Follows docs/operating/garage.md with three nodes of Garage. Only their ports and directories differ from it.

import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { parseEnv, promisify } from 'node:util';
import { requirePrograms, until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPorts } from '../../src/launcher/free-ports.ts';
import { item, testBackups } from './backup-kit.ts';
import { item as mail, part } from './kit.ts';

requirePrograms({ garage: 'garage of conda-forge' });
const page = readFileSync(new URL('../../../docs/operating/garage.md', import.meta.url), 'utf8');
const [config = '', commands = '', variables = ''] = page.match(/(?<=```\w+\n)[^`]+/g) ?? [];
const dir = t.testdir();
const ports = await freeTcpPorts(6);
const secret = randomBytes(32).toString('hex');

function garageNode(at: number) {
  const placed = (text: string) =>
    text
      .replaceAll('ADDRESS:3901', `127.0.0.1:${ports[3 + at]}`)
      .replaceAll(/:3900\b/g, `:${ports[at]}`);
  const env = { PATH: process.env['PATH'], GARAGE_CONFIG_FILE: `${dir}/${at}.toml` };
  const own = config.replaceAll('/var/lib/garage', `${dir}/${at}`).replace('SECRET', secret);
  writeFileSync(env.GARAGE_CONFIG_FILE, placed(own), { mode: 0o600 });
  const run = async (lines: string, more = {}) =>
    (await promisify(execFile)('sh', ['-ec', lines], { env: { ...env, ...more } })).stdout;
  let kill: () => unknown = () => {};
  t.teardown(() => kill());
  const start = async () => {
    const child = spawn('garage', ['server'], { env, stdio: 'ignore' });
    const ended = once(child, 'exit');
    kill = () => child.kill('SIGKILL') && ended;
    await until(() => fetch(`http://127.0.0.1:${ports[at]}`).then(Boolean, () => false));
    return (await run('garage node id --quiet')).trim();
  };
  return { run, start, kill: () => kill(), settings: parseEnv(placed(variables)) };
}

t.test('[BKP-2] backups in Garage outlive the node that has acknowledged them', async (t) => {
  const [a, b, c] = [garageNode(0), garageNode(1), garageNode(2)];
  const [A, B, C] = await Promise.all([a.start(), b.start(), c.start()]);
  const printed = await a.run(commands, { A, B, C });
  const untilAllKnow = async () => {
    for (const { run } of [a, b, c])
      await until('a node lists three healthy ones with their capacity', async () => {
        const [healthy = ''] = (await run('garage status')).split('FAILED NODES');
        return healthy.match(/\b500\.0 GB/g)?.length === 3;
      });
  };
  await untilAllKnow();
  const key = {
    ROCKPOOL_MAILBOX_S3_KEY_ID: /Key ID:\s+(\w+)/.exec(printed)?.[1] ?? '',
    ROCKPOOL_MAILBOX_S3_SECRET: /Secret key:\s+(\w+)/.exec(printed)?.[1] ?? '',
  };
  const { as, restart } = await testBackups(t, { ...a.settings, ...key });
  const answers = () => until(async () => (await as(1).status('look', { kinds: ['key'] })) === 200);
  // A standby that takes over also begins by listing the bucket through its own node.
  const serveBeside = async ({ settings }: typeof a) => {
    await restart(0, { ...settings, ...key });
    await answers();
  };
  // Garage keeps small objects in its database, and others in files.
  const items = Array.from({ length: 30 }, (_, at) =>
    item(at, at + 1, { data: new Uint8Array(randomBytes(at % 2 ? 8_000 : 100)) }),
  );
  const dataOf = (from: number, to: number) => items.slice(from, to).map(({ data }) => [...data]);

  await answers();
  t.equal(await as(1).put(...items.slice(0, 20)), 200);
  await a.kill();
  t.equal(await as(1).put(...items.slice(20)), 503, 'the mailbox beside it refuses backups');
  t.equal(await as(1).mail.status('put', { items: [mail(0, 1)] }), 200, 'and takes mail');

  await serveBeside(b);
  t.same(await as(1).data(), dataOf(0, 20), 'another machine has all that was acknowledged');
  t.equal(await as(1).put(...items.slice(20)), 200, 'two nodes take more');
  await as(1).ask('drop', { parts: [part(1, { to: 5 })] });

  await a.start();
  await untilAllKnow();
  await serveBeside(a);
  await b.kill();
  t.same(await as(1).ranges(), [[5, 30]], 'the node that returns brings nothing deleted back');
  t.same(await as(1).data(), dataOf(5, 30), 'and serves what it has missed, without the writer');
  t.equal(await as(1).put(item(30, 31)), 200);

  await c.kill();
  t.equal(await as(1).put(item(31, 32)), 503, 'one node alone acknowledges nothing');
});

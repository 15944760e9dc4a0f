// `rockpool mailbox` as a process that is killed, or whose writes fail.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND_PATH } from '@rockpool/cli';
import { requirePrograms, until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { serviceFindings } from '../../src/findings/service-findings.ts';
import { freeTcpPort } from '../../src/index.ts';
import { ERROR_HEADER, readHealthHeader } from '../../src/observability/service-health.ts';
import { run } from '../kit/run-command.ts';
import { Caller, item, KeyServer } from './kit.ts';

requirePrograms({ unshare: 'util-linux', nsenter: 'util-linux', mount: 'mount' });

const data = new Uint8Array(200_000);

async function prepare(t: Test) {
  const [node, port, dir] = [await KeyServer.start(t), await freeTcpPort(), t.testdir()];
  const origin = `http://127.0.0.1:${port}`;
  const caller = new Caller(origin, node.ticket(1));
  const args = ['mailbox', '--data', dir, '--nodes', node.origin, '--port', `${port}`];
  /** `before`: a command line that runs the mailbox's. */
  const start = async (...before: string[]) => {
    const [program = '', ...rest] = [...before, process.execPath, COMMAND_PATH, ...args];
    const child = spawn(program, [...rest, '--free-min', '0'], { stdio: 'ignore' });
    const ended = once(child, 'exit');
    t.teardown(async () => void (child.kill('SIGKILL') && (await ended)));
    await until('the mailbox answers', async () => {
      if (child.exitCode !== null) throw new Error(`exit code ${child.exitCode}`);
      return (await caller.status('look').catch(() => 0)) === 200;
    });
    return { child, ended };
  };
  return { caller, start, dir, args, origin };
}

t.test('[BOX-2] after a kill, each answered put is there, and no put in part', async (t) => {
  const { caller, start, dir, args } = await prepare(t);
  const { child, ended } = await start();
  t.match(await run(...args), { code: 1, errors: /Another mailbox uses .*MAILBOX_DATA/ });
  const { cursor } = await caller.ask('look', {});
  const answered: number[] = [];
  let next = 0;
  const upload = async () => {
    for (;;) {
      const at = next++;
      await caller.ask('put', {
        items: [item(at, at + 1, { kind: 'file', data }), item(at, at + 1)],
      });
      if (answered.push(at) === 20) child.kill('SIGKILL');
    }
  };
  await Promise.allSettled([upload(), upload(), upload(), upload(), ended]);
  const again = await start();
  const { streams, whole } = await caller.ask('look', { cursor });
  const [one = [], other] = streams.map(({ ranges }) =>
    ranges.flatMap(([from, to]) => Array.from({ length: to - from }, (_, n) => from + n)),
  );
  t.same([whole, answered.length >= 20, answered.filter((at) => !one.includes(at))], [1, true, []]);
  t.same(one, other);
  t.equal(readdirSync(join(dir, 'blocks')).length, one.length, 'no file is left without its row');
  again.child.kill('SIGTERM');
  t.same(await again.ended, [0, null]);
});

// A user namespace lets anybody mount a small disk, where the system allows one.
const IN_NAMESPACE = ['unshare', '--map-root-user', '--mount'];

t.test('[BOX-4] a full disk gives 507, and the mailbox goes on once there is space', async (t) => {
  if (spawnSync(IN_NAMESPACE[0]!, [...IN_NAMESPACE.slice(1), 'true']).status !== 0)
    throw new Error('This test needs root, or a system that allows user namespaces.');
  const { caller, start, dir } = await prepare(t);
  const mount = 'mount -t tmpfs -o size=8m small "$0" && exec "$@"';
  const { child } = await start(...IN_NAMESPACE, 'sh', '-c', mount, dir);
  const filler = `/proc/${child.pid}/root${dir}/filler`;
  const put = (kind: 'file' | 'records', at: number) =>
    caller.status('put', { items: [item(at, at + 1, { kind, data })] });
  const untilStored = async (kind: 'file' | 'records', at: number) => {
    await until(async () => (await put(kind, at)) !== 507);
  };
  // The mailbox measures the free space once a second, so these writes really fail.
  for (const kind of ['file', 'records'] as const) {
    await untilStored(kind, 0);
    t.throws(() => writeFileSync(filler, new Uint8Array(9e6)), { code: 'ENOSPC' });
    t.equal(await put(kind, 1), 507);
    rmSync(filler);
    await untilStored(kind, 2);
  }
  const { streams } = await caller.ask('look', {});
  t.same(
    streams.map(({ ranges }) => ranges.join(' ')),
    ['0,1 2,3', '0,1 2,3'],
  );
});

t.test('[STBY-7] a lone mailbox tells of a read-only disk, also without traffic', async (t) => {
  const { caller, start, dir, origin } = await prepare(t);
  const { child } = await start(...IN_NAMESPACE);
  const inside = (...line: string[]) =>
    execFileSync('nsenter', [
      `--target=${child.pid}`,
      '--user',
      '--mount',
      '--preserve-credentials',
      ...line,
    ]);
  const said = async () => {
    const health = readHealthHeader((await fetch(`${origin}/mailbox`)).headers.get(ERROR_HEADER));
    const findings = serviceFindings({
      services: [{ kind: 'mailbox', url: 'X', state: 'up', ...health }],
    });
    return String(findings.filter(({ tone }) => tone === 'bad').map(({ words }) => words));
  };
  t.equal(await said(), '');
  const blocks = join(dir, 'blocks');
  inside('mount', '--bind', '--read-only', blocks, blocks);
  await until(async () => (await said()) === 'the mailbox at X cannot write to its disk');
  inside('umount', blocks);
  await until(async () => (await said()) === '');
  t.equal(await caller.status('put', { items: [item(0, 1, { kind: 'file' })] }), 200);
});

t.test('wrong options are named', async (t) => {
  t.match(await run('mailbox', '--nodes', 'http://127.0.0.1:1'), {
    code: 2,
    errors: /--data must/,
  });
  t.match(await run('mailbox', '--data', 'x', '--nodes', 'node-1:8080'), {
    code: 2,
    errors: /--nodes must/,
  });
});

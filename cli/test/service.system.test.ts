// `rockpool service` on a machine whose settings are in a directory of the test.

import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { requirePrograms } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { type Machine, thisMachine } from '../src/service/machine.ts';
import { serviceCommand } from '../src/service/service-command.ts';
import { settingsText } from '../src/service/settings-file.ts';

requirePrograms({ 'systemd-analyze': 'systemd' });

function machineIn(t: Test, facts: Partial<Machine> = {}) {
  const directory = t.testdir({});
  const calls: string[] = [];
  const machine: Machine = {
    runsSystemd: true,
    isRoot: true,
    systemSettings: join(directory, 'etc'),
    userSettings: join(directory, 'config'),
    node: '/usr/bin/node',
    command: '/usr/lib/node_modules/rockpool/bin/rockpool.cjs',
    systemctl(args) {
      calls.push(args.join(' '));
      return undefined;
    },
    ...facts,
  };
  const run = async (line: string, env = {}, now: Partial<Machine> = {}) => {
    const lines: string[] = [];
    const terminal = {
      out: (text: string) => void lines.push(text),
      error: (text: string) => void lines.push(text),
      interactive: false,
      columns: () => 80,
      input: (async function* () {})(),
    };
    const context = { args: line.split(' '), env, terminal, stopped: Promise.resolve() };
    const code = await serviceCommand(() => ({ ...machine, ...now })).run(context);
    return { code, text: lines.join('\n') };
  };
  return { run, calls, directory };
}

const NODE_UNIT = 'etc/systemd/system/rockpool-node.service';
const MAILBOX_UNIT = 'etc/systemd/system/rockpool-mailbox.service';
const AGENT_UNIT = 'config/systemd/user/rockpool-agent.service';

t.test('root installs a node, and removes it again', async (t) => {
  const { run, calls, directory } = machineIn(t);
  const unit = join(directory, NODE_UNIT);
  const settings = join(directory, 'etc/rockpool/node.env');
  const env = { ROCKPOOL_HOST: 'pool.example.org', ROCKPOOL_DATA: '/elsewhere', OTHER: 'x' };
  const installed = await run('install', env);
  t.match(installed, { code: 0, text: /systemctl enable --now rockpool-node\n/ });
  t.match(
    installed.text,
    /\n {2}\/usr\/lib\/\S*\/rockpool\.cjs init --data /,
    'also without a PATH',
  );
  for (const path of [unit, settings]) t.ok(installed.text.includes(path), path);
  t.match(readFileSync(settings, 'utf8'), /^#.*\nROCKPOOL_HOST=pool\.example\.org\n$/);
  t.match(await run('remove node'), { code: 0, text: /rockpool-node\.service was deleted/ });
  t.same(calls, ['daemon-reload', 'disable --now rockpool-node', 'daemon-reload']);
  t.notOk(existsSync(unit));
  t.ok(existsSync(settings), 'settings stay');
  t.match(await run('remove node'), { code: 1, text: /^There is no / });
});

t.test('root installs a mailbox, whose variables no node gets', async (t) => {
  const { run, directory } = machineIn(t);
  const env = { ROCKPOOL_HOST: 'pool.example.org', ROCKPOOL_MAILBOX_QUOTA: '500' };
  const read = (path: string) => readFileSync(join(directory, path), 'utf8');
  t.match(await run('install mailbox', env, { isRoot: false }), { code: 1, text: /as root/ });
  t.match(await run('install mailbox', env), { text: /systemctl enable --now rockpool-mailbox\n/ });
  await run('install node', env);
  t.match(read('etc/rockpool/mailbox.env'), /^#.*\nMAILBOX_OPTIONS=--nodes \S+\n\w+_QUOTA=500\n$/);
  t.notMatch(read('etc/rockpool/node.env'), /MAILBOX/);
  t.match(read(MAILBOX_UNIT), / mailbox --data \/var\/lib\/rockpool-mailbox \$MAILBOX_OPTIONS\n/);
  t.match(
    read(MAILBOX_UNIT),
    /\nExecStartPre=\+.*chown .*-mailbox\/\n/,
    'root may restore into it',
  );
  t.match(read(MAILBOX_UNIT), '\nStateDirectory=rockpool-mailbox\n');
  t.match(await run('remove mailbox'), { code: 0, text: /rockpool-mailbox are still there/ });
});

t.test('the mailbox gets the folder of backups, as the node does', async (t) => {
  const { run, directory } = machineIn(t);
  for (const kind of ['node', 'mailbox']) {
    await run(`install ${kind}`, { ROCKPOOL_BACKUP_DIR: '/backups' });
    const settings = readFileSync(join(directory, `etc/rockpool/${kind}.env`), 'utf8');
    t.match(settings, '\nROCKPOOL_BACKUP_DIR=/backups\n', kind);
  }
});

t.test('everybody installs an agent of their own, with the variables set now', async (t) => {
  const { run, calls, directory } = machineIn(t, { isRoot: false });
  const env = { ROCKPOOL_PASSPHRASE_FILE: 'my "pass phrase"' };
  t.match(await run('install', env), { code: 0, text: /loginctl enable-linger/ });
  t.ok(existsSync(join(directory, AGENT_UNIT)));
  const settings = readFileSync(join(directory, 'config/rockpool/agent.env'), 'utf8');
  t.ok(settings.includes(`\nROCKPOOL_PASSPHRASE_FILE=${process.cwd()}/my\\ \\"pass\\ phrase\\"\n`));
  await run('remove');
  t.match(calls, ['--user daemon-reload', '--user disable --now rockpool-agent']);
});

t.test('a service is removed whole while systemd does not run', async (t) => {
  const { run, directory } = machineIn(t, { isRoot: false });
  await run('install');
  const unit = join(directory, AGENT_UNIT);
  const link = join(directory, 'config/systemd/user/default.target.wants/rockpool-agent.service');
  mkdirSync(dirname(link));
  symlinkSync(unit, link);
  const removed = await run('remove', {}, { runsSystemd: false });
  t.match(removed, { code: 0, text: /^rockpool-agent no longer runs/ });
  t.notOk(existsSync(unit));
  t.notOk(readdirSync(dirname(link)).length, 'no link to the deleted unit stays');
});

t.test('a unit that a person has changed is neither replaced nor deleted', async (t) => {
  const { run, directory } = machineIn(t);
  const unit = join(directory, NODE_UNIT);
  await run('install node');
  t.match(await run('install node'), { code: 0 }, 'an unchanged one is replaced');
  appendFileSync(unit, '# mine\n');
  for (const action of ['install', 'remove']) {
    t.match(await run(`${action} node`), { code: 1, text: /has been changed/ });
  }
  t.match(readFileSync(unit, 'utf8'), /# mine\n$/);
});

t.test('a service that could not run is not installed', async (t) => {
  const cases: readonly [string, Partial<Machine>, RegExp][] = [
    [
      'install agent',
      { runsSystemd: false },
      /systemd does not run .*: let .* run "\/usr.*rockpool\.cjs agent"/,
    ],
    ['install node', { isRoot: false }, /as root/],
    ['install node', { node: '/run/user/0/node' }, /cannot use \/run\/user\/0\/node/],
    ['install agent', { command: '/srv/ada/.npm/_npx/1/rockpool.cjs' }, /npm install --global/],
  ];
  for (const [line, facts, text] of cases) {
    const { run, directory } = machineIn(t, facts);
    t.match(await run(line), { code: 1, text });
    t.notOk(existsSync(join(directory, NODE_UNIT)) || existsSync(join(directory, AGENT_UNIT)));
  }
  const { run } = machineIn(t, { systemctl: () => 'Failed to connect to bus' });
  t.match(await run('install agent'), { code: 1, text: /connect to bus\n.* not through su/ });
  t.match(await run('remove agent'), { code: 1, text: /connect to bus\n.*stays installed/ });
  for (const line of ['', 'start', 'install relay', 'install node agent']) {
    await t.rejects(run(line), { message: /^say / });
  }
});

t.test('a path with a line break is refused before anything is written', async (t) => {
  const { run, calls, directory } = machineIn(t);
  for (const paths of [
    { command: '/opt/a\nUser=root/rockpool.cjs' },
    { node: '/opt/a\rb/node' },
    { userSettings: join(directory, 'a\nb') },
  ]) {
    t.match(await run('install agent', {}, paths), { code: 1, text: /has a line break/ });
  }
  t.same([readdirSync(directory), calls], [[], []]);
});

t.test('systemd accepts the units, also with unusual paths', async (t) => {
  for (const command of ['/usr/lib/rockpool.cjs', '/opt/My 100% "$HOME"/rockpool.cjs']) {
    // systemd checks that the program exists.
    const { run, directory } = machineIn(t, { node: '/bin/sh', command });
    for (const unit of [NODE_UNIT, MAILBOX_UNIT, AGENT_UNIT]) {
      t.match(await run(`install ${/(\w+)\.service/.exec(unit)?.[1]}`), { code: 0 });
      const args = ['verify', '--system', '--man=no', join(directory, unit)];
      const { status, stderr } = spawnSync('systemd-analyze', args, { encoding: 'utf8' });
      t.same({ status, stderr }, { status: 0, stderr: '' }, `${unit} ${command}`);
    }
  }
});

t.test('the settings of a node name the missing host beside those that are given', (t) => {
  const lines = (env: Record<string, string>) => settingsText('node', env).split('\n').slice(1, -1);
  t.same(lines({ ROCKPOOL_LOG_LEVEL: 'debug' }), ['ROCKPOOL_HOST=', 'ROCKPOOL_LOG_LEVEL=debug']);
  t.same(lines({ ROCKPOOL_HOST: 'pool.example.org' }), ['ROCKPOOL_HOST=pool.example.org']);
  t.end();
});

t.test(
  'the options of an always-on agent become settings, also of an installed service',
  async (t) => {
    const { run, directory } = machineIn(t, { isRoot: false });
    await run('install agent --disk-limit 1GB', { ROCKPOOL_SERVER: 'pool.example.org' });
    await run('install agent --always-on --disk-limit 20GB --receive-into /srv/x/../in');
    const [, ...settings] = readFileSync(
      join(directory, 'config/rockpool/agent.env'),
      'utf8',
    ).split('\n');
    t.same(settings, [
      'ROCKPOOL_SERVER=pool.example.org',
      'ROCKPOOL_ALWAYS_ON=yes',
      'ROCKPOOL_AGENT_DISK_LIMIT=20GB',
      'ROCKPOOL_AGENT_RECEIVE_DIR=/srv/in',
      '',
    ]);
    await t.rejects(run('install node --always-on'), /belong to: rockpool service install agent/);
  },
);

t.test('a directory or a plain file named node is not taken for the program', async (t) => {
  const directory = t.testdir({ a: { node: {} }, b: { node: '' }, c: { node: '' } });
  chmodSync(join(directory, 'c/node'), 0o755);
  const path = ['a', 'b', 'c'].map((name) => join(directory, name)).join(':');
  t.equal(thisMachine({ PATH: path }).node, join(directory, 'c/node'));
});

// The lines of a compose deployment's .env that are not settings of a node.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandContext, Environment } from '@rockpool/cli';
import { fastify } from 'fastify';
import t from 'tap';
import { composeProblems } from '../src/cli/compose-problems.ts';
import { configCommand } from '../src/cli/config-command.ts';
import { refusedSettings } from '../src/cli/doctor-command.ts';
import { nameProblems } from '../src/cli/dotenv-names.ts';
import { loadConfig } from '../src/config.ts';
import { LiveSettings } from '../src/live-settings.ts';
import { BUCKET_VARIABLES, MAILBOX_VARIABLES } from '../src/mailbox/settings.ts';
import { writeRelayFiles } from '../src/turn/write-relay-files.ts';

const PASSED = {
  STARTED_BY: 'rockpool-compose',
  ROCKPOOL_HOST: 'a.example',
  ROCKPOOL_STUN_URLS: 'stun:a.example:3478,stun:other.example:3478',
  ROCKPOOL_RELAY: '',
  RELAY_SECRET: '',
  STUN_PORT: '',
};

function configOf(env: Environment) {
  const loaded = loadConfig({ ...PASSED, ...env });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}

t.test('misspelt names are refused, and the operator’s own are not', async (t) => {
  const problemsOf = (env: string) => {
    const dir = t.testdir({ env, 'mail.yml': 'environment: [RELAY_DOMAINS]' });
    return composeProblems(join(dir, 'env'), PASSED).join('\n');
  };
  const meant = {
    RELAY_SECRT: 'RELAY_SECRET',
    REALY_SECRET: 'RELAY_SECRET',
    RCOKPOOL_RELAY: 'ROCKPOOL_RELAY',
    'rockpool-relay': 'ROCKPOOL_RELAY',
    RELAY: 'ROCKPOOL_RELAY',
    COMPOSE_FILES: 'COMPOSE_FILE',
    MASCHINE_TOKEN: 'MACHINE_TOKEN',
    ROCKPOOL_STUN_PORT: 'STUN_PORT',
  };
  for (const [typed, name] of Object.entries(meant)) {
    t.match(problemsOf(`${typed}=1`), new RegExp(`^${typed} in .env .* Did you mean ${name}\\?$`));
  }
  t.match(problemsOf('MACHINE_IP=1'), /is not a setting/);
  t.equal(problemsOf('TZ=UTC\nCOMPOSE_PROFILES=mail\nRELAY_DOMAINS=a\nMACHINE_TOKEN=\n'), '');
  t.match(problemsOf('MACHINE_TOKEN=abc'), /COMPOSE_FILE=\S+further-machine.yml$/);
  const files = 'COMPOSE_FILE=docker-compose.yml:machines.yml\n';
  t.equal(problemsOf(`${files}MACHINE_ADDRESS=192.0.2.1`), '');
  t.match(
    problemsOf(`${files}MACHINE_ADDRESS=192.0.2.1\nCOMPOSE_FILE=docker-compose.yml:monitoring.yml`),
    /MACHINE_ADDRESS in .env has no effect/,
  );
});

t.test('values with which no node would start are refused beforehand', async (t) => {
  const problemsOf = (env: Environment) => composeProblems('/none/.env', env);
  t.same(problemsOf({ RELAY_SECRET: 'two words' }), [
    'RELAY_SECRET is not one word of at most 200 characters',
  ]);
  t.match(problemsOf({ MACHINE_ADDRESS: '0.0.0.0' }), [/must be the IP address/]);
  t.same(problemsOf({ MACHINE_ADDRESS: '[2001:db8::1]' }), []);
  const wrong = {
    STUN_PORT: ['off', '443', '3479'],
    STUN_HOST: ['b.example:3478'],
    RELAY_PORT: ['0', '65536'],
    RELAY_PORT_RANGE: ['50000', '50100-50000'],
    RELAY_ADDRESS: ['b.example'],
  };
  for (const [name, values] of Object.entries(wrong)) {
    for (const value of values)
      t.throws(() => configOf({ [name]: value }), new RegExp(`^${name} `));
  }
});

t.test('clients and relay get the same hosts and ports, also after a reload', async (t) => {
  const env = {
    ...PASSED,
    ROCKPOOL_RELAY: 'yes',
    ROCKPOOL_RELAY_DIR: t.testdir(),
    STUN_HOST: '192.0.2.1',
    STUN_PORT: '3480',
    RELAY_HOST: 'b.example',
    RELAY_PORT: '3481',
    RELAY_PORT_RANGE: '50000-50100',
  };
  const config = configOf(env);
  const written = await readFile(writeRelayFiles(config.relay!), 'utf8');
  t.match(written, 'listening-port=3481\nmin-port=50000\nmax-port=50100\n');
  const live = new LiveSettings(config, env, fastify().log);
  t.same(live.reload(), { applied: [], needRestart: [] });
  t.same(live.config.stunUrls, ['stun:192.0.2.1:3480', 'stun:other.example:3478']);
  t.same(live.relays().urls, ['turn:b.example:3481', 'turn:b.example:3481?transport=tcp']);
  t.same(configOf({ STUN_PORT: '0' }).stunUrls, ['stun:other.example:3478']);
  const elsewhere = configOf({ ...env, STARTED_BY: undefined, RELAY_PORT: 'tcp://10.0.0.1:25' });
  t.equal(elsewhere.turn.urls[0], 'turn:a.example:3479');
});

t.test('doctor says when a node runs with former settings', async (t) => {
  const dir = t.testdir({ fallback: '' });
  t.match(refusedSettings(PASSED, join(dir, 'fallback')), [{ tone: 'bad', words: /refused/ }]);
  t.same([refusedSettings(PASSED, join(dir, 'none')), refusedSettings({}, dir)], [[], []]);
});

t.test('a wrong host name is not blamed on a setting that is made from it', async (t) => {
  const host = 'https://a.example';
  const env = { ...PASSED, ROCKPOOL_HOST: host, ROCKPOOL_STUN_URLS: `stun:${host}:3478` };
  const args = ['--json', '--dotenv', join(t.testdir(), '.env')];
  let printed = '';
  const out = (line: string) => {
    printed = line;
  };
  await configCommand.run({ args, env, terminal: { out } } as unknown as CommandContext);
  const problems: string[] = JSON.parse(printed).problems;
  t.same([...new Set(problems.map((it) => it.split(' ')[0]))], ['ROCKPOOL_HOST']);
});

t.test('the mailbox’s settings are checked, and a node ignores them', async (t) => {
  const problemsOf = (env: Environment) => composeProblems('/none/.env', env);
  const right = { ROCKPOOL_MAILBOX: 'yes', ROCKPOOL_MAILBOX_QUOTA: '500' };
  t.same(problemsOf(right), []);
  t.same(configOf(right), configOf({}));
  t.match(problemsOf({ ROCKPOOL_MAILBOX: 'y' }), [/must be yes or no/]);
  t.match(problemsOf({ ROCKPOOL_MAILBOX_QUOTA: 'plenty' }), [/whole number of megabytes/]);
  const elsewhere = { ROCKPOOL_MAILBOX_MACHINE: '192.0.2.2' };
  t.match(problemsOf(elsewhere), [/only for a cluster of several/]);
  t.same(problemsOf({ ...elsewhere, MACHINE_ADDRESS: '192.0.2.1' }), []);
});

t.test('the mailbox gets each of its settings, and the nodes get none', async (t) => {
  const file = await readFile(new URL('../../deploy/docker-compose.yml', import.meta.url), 'utf8');
  const blocks = file.split(/^(?=[a-z])/m);
  for (const name of Object.values({ ...MAILBOX_VARIABLES, ...BUCKET_VARIABLES })) {
    const having = blocks.filter((it) => it.includes(`  ${name}: `));
    t.same(
      having.map((it) => it.split(':')[0]),
      ['x-mailbox'],
      name,
    );
  }
});

t.test("a setting of backups asks for a newer compose file than 0.3.0's", async (t) => {
  const line = 'ROCKPOOL_MAILBOX_BACKUP_QUOTA=0';
  t.match(nameProblems(line, { ROCKPOOL_MAILBOX_QUOTA: '' }, ''), [
    /needs the compose file of this version/,
  ]);
  t.same(nameProblems(line, { ROCKPOOL_MAILBOX_BACKUP_QUOTA: '0' }, ''), []);
});

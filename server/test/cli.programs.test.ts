import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Environment, runCli } from '@rockpool/cli';
import fc from 'fast-check';
import t from 'tap';
import { serverCommands } from '../src/cli/command-group.ts';
import { readControlAnswer, readControlRequest } from '../src/control/control-messages.ts';

const COMMAND = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');

async function run(args: readonly string[], env: Environment = {}, interactive = true) {
  const out: string[] = [];
  const errors: string[] = [];
  const terminal = {
    out: (text: string) => void out.push(text),
    error: (text: string) => void errors.push(text),
    interactive,
    columns: () => 80,
    input: (async function* () {})(),
  };
  const context = { args, env, terminal, stopped: Promise.resolve() };
  const code = await runCli([async () => serverCommands], context);
  return { code, out: out.join('\n'), errors: errors.join('\n') };
}

t.test('help lists all commands, and invalid arguments print the usage', async (t) => {
  const help = await run(['help', 'server']);
  t.equal(help.code, 0);
  const commands = [
    'node',
    'init',
    'invite',
    'status',
    'token',
    'join',
    'remove',
    'replace',
    'stun',
  ];
  for (const word of [...commands, 'rockpool help node', 'rockpool config']) {
    t.ok(help.out.includes(word), word);
  }
  t.notMatch(help.out, 'ROCKPOOL_', 'settings do not bury the commands');
  t.match(await run(['help', 'node']), { code: 0, out: /ROCKPOOL_HOST .*\[7400\]/s });
  t.match(await run(['status', '--help']), { code: 0, out: /--json/ });
  t.match(await run(['dance']), { code: 2, errors: /no command "dance"/ });
  t.match(await run(['node', '--port', '1']), { code: 2, errors: /There is no option --port/ });
  t.match(await run(['node', 'one']), { code: 2, errors: /argument/ });
  t.match(await run(['invite']), { code: 2, errors: /--first-admin/ });
  t.match(await run(['restore', 'file', '--grace', '169']), { code: 2, errors: /from 0 to 168/ });
  t.match(await run(['recover', '--grace', 'day']), { code: 2, errors: /--grace takes hours/ });
  t.match(await run(['stun', '--port', '0']), { code: 2, errors: /not a port number/ });
  t.match(await run(['init', '--nodes', '1=a:1,2=b:1']), { code: 2, errors: /one node or three/ });
  t.match(await run(['init', '--nodes', '1=a:1,1=b:1,2=c:1']), { code: 2, errors: /same name/ });
  t.match(await run(['init', '--nodes', 'here']), { code: 2, errors: /NAME=HOST:PORT/ });
});

t.test(
  '[CFG-1] rockpool node reports all invalid settings at once and does not start',
  async (t) => {
    const env = { ROCKPOOL_HTTP_PORT: 'x', ROCKPOOL_TYPO: '1' };
    const result = await run(['node'], env);
    t.equal(result.code, 2);
    for (const name of ['ROCKPOOL_HOST', 'ROCKPOOL_HTTP_PORT', 'ROCKPOOL_TYPO']) {
      t.ok(result.errors.includes(`  ${name} `), name);
    }
  },
);

t.test('rockpool config shows each setting with its source, but no secrets', async (t) => {
  const dir = t.testdir({ secret: 'a-secret-word' });
  const file = join(dir, 'c.json');
  const values = { ROCKPOOL_HOST: 'a.example', ROCKPOOL_STUN_TCP: true, ROCKPOOL_HTTP_PORT: 81 };
  writeFileSync(file, JSON.stringify(values));
  const relay = {
    ROCKPOOL_TURN_URLS: 'turn:a.example:3479',
    ROCKPOOL_TURN_SECRET_FILE: join(dir, 'secret'),
  };
  const env = { ROCKPOOL_CONFIG: file, ROCKPOOL_HTTP_PORT: '82', ...relay };
  const table = await run(['config'], env);
  t.equal(table.code, 0);
  const lines = table.out.split('\n').map((line) => line.split(/ {2,}/));
  const shown = (name: string) => lines.find(([first]) => first === name)?.slice(1);
  t.same(shown('ROCKPOOL_HOST'), ['a.example', file]);
  t.same(shown('ROCKPOOL_HTTP_PORT'), ['82', 'environment']);
  t.same(shown('ROCKPOOL_STUN_TCP'), ['yes', file]);
  t.same(shown('ROCKPOOL_PEER_PORT'), ['7400', 'default']);
  t.same(shown('ROCKPOOL_STUN_URLS'), ['stun:a.example:3478', 'default']);
  t.equal(shown('ROCKPOOL_PEERS'), undefined);
  t.notMatch(table.out, /a-secret-word/);
  const json = JSON.parse((await run(['config', '--json'], env)).out);
  const port = { name: 'ROCKPOOL_HTTP_PORT', value: '82', source: 'environment' };
  t.match(json, { ok: true, file, problems: [] });
  t.match(
    json.settings.find(({ name }: { name: string }) => name === port.name),
    port,
  );
});

t.test(
  'rockpool config reports everything that a node refuses, including an invalid secret file',
  async (t) => {
    const wrong = await run(['config'], {
      ROCKPOOL_STUN_URLS: 'stun:a.example:99999',
      ROCKPOOL_TURN_URLS: 'turn:ada:a-password@a.example:1',
      ROCKPOOL_TYPO: '1',
    });
    t.equal(wrong.code, 1);
    for (const name of ['HOST', 'STUN_URLS', 'TURN_URLS', 'TYPO']) {
      t.match(wrong.errors, new RegExp(`^ {2}ROCKPOOL_${name} `, 'm'));
    }
    t.notMatch(wrong.out + wrong.errors, /a-password/);
    const relay = { ROCKPOOL_TURN_URLS: 'turn:a.example:1', ROCKPOOL_TURN_SECRET_FILE: '/none' };
    const unread = await run(['config'], { ROCKPOOL_HOST: 'a.example', ...relay });
    t.match(unread, { code: 1, errors: /\/none cannot be read/ });
  },
);

t.test('an override file that COMPOSE_FILE leaves out is reported', async (t) => {
  const files = 'COMPOSE_FILE=docker-compose.yml:machines.yml';
  const whole = `${files}:docker-compose.override.yml`;
  const dir = t.testdir({ 'docker-compose.override.yml': '', unset: `# ${files}`, files, whole });
  const config = (name: string) =>
    run(['config', '--dotenv', join(dir, name)], { ROCKPOOL_HOST: 'a.example' });
  t.match(await config('files'), {
    code: 1,
    errors: /add :docker-compose.override.yml to COMPOSE/,
  });
  for (const name of ['unset', 'whole']) t.match(await config(name), { code: 0 });
});

t.test('names in .env that the compose file drops are refused', async (t) => {
  const arrived = { ROCKPOOL_HOST: 'a.example', ROCKPOOL_LOG_LEVEL: '' };
  const config = async (text: string) => {
    const dir = t.testdir({ env: text });
    return run(['config', '--dotenv', join(dir, 'env')], arrived);
  };
  const good = ['\uFEFFROCKPOOL_HOST=a.example\r', '# ROCKPOOL_NOTE=1', 'OTHER=1', ''];
  t.match(await config([...good, 'export ROCKPOOL_LOG_LEVEL = debug'].join('\n')), { code: 0 });
  const wrong = await config(
    'ROCKPOOL_RELY=yes\n rockpool_host=b\nROCKPOOL_HTTP_PORT=80\nROCK_POL_HOST=c\nFRONT_DOOR_SCHEMA=http',
  );
  t.equal(wrong.code, 1);
  t.match(wrong.errors, /^ {2}ROCKPOOL_RELY in \.env is not a setting/m);
  t.match(wrong.errors, /^ {2}rockpool_host in \.env is not a setting/m);
  t.match(wrong.errors, /^ {2}ROCK_POL_HOST in \.env is not a setting/m);
  t.match(wrong.errors, /^ {2}FRONT_DOOR_SCHEMA in \.env is not a setting/m);
  t.match(wrong.errors, /^ {2}ROCKPOOL_HTTP_PORT in \.env has no effect/m);
  t.match(await run(['config', '--dotenv', '/none/.env'], arrived), { code: 0 });
});

t.test('values that the reverse proxy or the relay cannot use are refused', async (t) => {
  const good = { ROCKPOOL_HOST: 'Pool.Example.org', ROCKPOOL_RELAY: 'Yes', FRONT_DOOR_SCHEME: '' };
  const config = (env: Environment) => {
    return run(['config', '--dotenv', '/none/.env'], { ...good, ...env });
  };
  for (const env of [
    {},
    { FRONT_DOOR_SCHEME: 'http', FRONT_DOOR_HTTP: '127.0.0.1:8081', FRONT_DOOR_HTTPS: '443' },
  ]) {
    t.match(await config(env), { code: 0, errors: '' });
  }
  const wrong = {
    ROCKPOOL_HOST: {
      'pool.example.org.': 'write it as pool.example.org',
      'müsli.example': 'write it as xn--msli-0ra.example',
      '“pool.example.org”': 'a name has letters',
      'https://pool.example.org': 'leave out https://',
    },
    ROCKPOOL_RELAY: { '“yes”': 'must be yes or no', maybe: 'must be yes or no' },
    FRONT_DOOR_SCHEME: { HTTP: 'must be http or https, in lower case' },
    FRONT_DOOR_HTTP: { '127.0.0.1:99999': 'must be a port' },
    FRONT_DOOR_HTTPS: { https: 'must be a port' },
  };
  for (const [name, values] of Object.entries(wrong)) {
    for (const [value, words] of Object.entries(values)) {
      const { code, errors } = await config({ [name]: value });
      const [, problem = '', ...more] = errors.split('\n');
      t.same([code, more], [1, []], errors);
      t.ok(problem.startsWith(`  ${name} is "${value}"`) && problem.includes(words), problem);
    }
  }
});

t.test('defaults that the compose file may replace are not shown', async (t) => {
  const env = { ROCKPOOL_HOST: 'a.example', ROCKPOOL_LOG_LEVEL: '' };
  const { out } = await run(['config', '--dotenv', '/none/.env'], env);
  t.same(
    out.split('\n').map((line) => line.split(/ {2,}/)),
    [
      ['ROCKPOOL_HOST', 'a.example', 'environment'],
      ['ROCKPOOL_LOG_LEVEL', 'info', 'default'],
    ],
  );
});

t.test('rockpool node limits how many problems it prints, and how long they are', async (t) => {
  const names = Array.from({ length: 5_000 }, (_, at) => `ROCKPOOL_TYPO_${at}`);
  const env = Object.fromEntries(
    [...names, `ROCKPOOL_${'X'.repeat(100_000)}`].map((name) => [name, '1']),
  );
  const { code, errors } = await run(['node'], { ROCKPOOL_HOST: 'a.example', ...env });
  t.equal(code, 2);
  t.match(errors, /and 4991 more/);
  t.ok(errors.length < 5_000);
  const long = await run(['node'], { [`ROCKPOOL_${'X'.repeat(100_000)}`]: '1' });
  t.ok(long.errors.length < 2_000);
});

t.test('rockpool init makes a cluster once, and finds it afterwards', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'rockpool-init-'));
  t.teardown(() => rmSync(dir, { recursive: true }));
  const nodes = '1=node-1:7400,2=node-2:7400,3=node-3:7400';
  const data = join(dir, 'three');
  t.match(await run(['init', '--data', data, '--nodes', nodes]), { code: 0, out: /Made cluster/ });
  t.same(readdirSync(data).sort(), ['node-1', 'node-2', 'node-3']);
  t.match(await run(['init', '--data', data, '--nodes', nodes]), { code: 0, out: /nothing to do/ });
  rmSync(join(data, 'node-2'), { recursive: true });
  t.match(await run(['init', '--data', data, '--nodes', nodes]), {
    code: 0,
    errors: /no node in .*node-2, .*Keep those.*join, replace\.(?!.*empty)/,
  });
  t.same(readdirSync(data).sort(), ['node-1', 'node-3'], 'two nodes may start, and none is made');
  rmSync(join(data, 'node-3'), { recursive: true });
  t.match(await run(['init', '--data', data, '--nodes', nodes]), {
    code: 1,
    errors: /CLI_INIT_PARTIAL/,
  });
  const inCompose = { STARTED_BY: 'rockpool-compose', CLUSTER_SECRET_FILE: join(dir, 'secret') };
  t.match(await run(['init', '--data', data, '--nodes', nodes], inCompose), {
    code: 0,
    out: /cannot join: see docs\/operating\/other-ways.md/,
  });
  t.match(await run(['init', '--data', data]), {
    code: 1,
    errors: /a node in .*node-1, so no second/,
  });
  const env = { ROCKPOOL_DATA: join(dir, 'one') };
  t.match(await run(['init'], env), { code: 0, out: /of one node/ });
  t.match(await run(['status'], env), { code: 1, errors: /No node is running/ });
});

t.test('the first-admin link is printed only to a terminal or with --print', async (t) => {
  const env = { ROCKPOOL_DATA: '/nowhere' };
  const silent = await run(['invite', '--first-admin'], env, false);
  t.match(silent, { code: 1, errors: /--print/ });
  t.match(await run(['invite', '--first-admin'], env), { code: 1, errors: /No node is running/ });
  t.match(await run(['invite', '--first-admin', '--print'], env, false), { errors: /No node/ });
});

t.test('commands about nodes print their usage, and fail without a running node', async (t) => {
  const env = { ROCKPOOL_DATA: join(t.testdir(), 'none') };
  t.match(await run(['remove'], env), { code: 2, errors: /give one NODE/ });
  t.match(await run(['remove', '1', '2'], env), { code: 2, errors: /give one NODE/ });
  t.match(await run(['replace', '1'], env), { code: 2, errors: /give two nodes/ });
  t.match(await run(['join'], env), { code: 2, errors: /give one TOKEN/ });
  t.match(await run(['join', 'x'], env), { code: 2, errors: /--peer-address/ });
  t.match(await run(['join', 'x', '--name', '4'], env), { code: 2, errors: /--peer-address/ });
  const join4 = ['join', 'x', '--name', '4', '--peer-address', 'host:7400'];
  t.match(await run(join4, env), { code: 1, errors: /JOIN_TOKEN_UNREADABLE: .*whole line/ });
  t.match(await run(['token'], env, false), { code: 1, errors: /--print.*CLI_NO_TERMINAL/ });
  for (const args of [['token'], ['remove', '1'], ['replace', '1', '2']]) {
    t.match(await run(args, env), { code: 1, errors: /NODE_UNREACHABLE/ }, args.join(' '));
  }
});

t.test('the installed command finds its Node and passes exit codes on', async (t) => {
  const execute = promisify(execFile);
  const { stdout } = await execute(process.execPath, [COMMAND, 'help']);
  t.match(stdout, /^Examples:\n( {2}rockpool .*\n){3}\nUsage: rockpool/);
  t.match(stdout, /^ {2}say .*"rockpool help server" lists/ms);
  t.notMatch(stdout, /^ {2}(invite|join|remove) /m, 'the commands for servers stand apart');
  const ofServers = await execute(process.execPath, [COMMAND, 'help', 'server']);
  t.match(ofServers.stdout, /^ {2}invite /m);
  t.notMatch(ofServers.stdout, /^ {2}say /m);
  await t.rejects(execute(process.execPath, [COMMAND, 'dance']), { code: 2 });
});

t.test('[CFG-4] no line makes the readers of the control socket throw', (t) => {
  t.same(readControlRequest('{"op":"status"}'), { op: 'status' });
  t.same(readControlRequest('{"op":"status","x":1}'), undefined);
  const replace = { op: 'replace', former: '1', node: '2' };
  t.same(readControlRequest(JSON.stringify(replace)), replace);
  t.same(readControlRequest('{"op":"replace","former":"1","node":2}'), undefined);
  t.same(readControlRequest('{"op":"remove"}'), undefined);
  t.same(readControlRequest('{"op":"toString"}'), undefined);
  t.same(readControlAnswer('{"ok":true,"value":1}'), { ok: true, value: 1 });
  t.same(readControlAnswer('{"ok":false,"code":"A","detail":"b"}'), {
    ok: false,
    code: 'A',
    detail: 'b',
  });
  const property = fc.property(fc.oneof(fc.string(), fc.json()), (line) => {
    readControlRequest(line);
    readControlAnswer(line);
  });
  t.doesNotThrow(() => fc.assert(property));
  t.end();
});

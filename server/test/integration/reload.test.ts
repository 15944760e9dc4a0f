import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import Fastify from 'fastify';
import t from 'tap';
import { loadConfig } from '../../src/config.ts';
import { readAuditLog } from '../../src/control/audit-log.ts';
import { askReload } from '../../src/control/control-client.ts';
import { LiveSettings } from '../../src/live-settings.ts';
import { NodeProcesses } from '../kit/node-processes.ts';
import { run } from '../kit/run-command.ts';
import { TestClient } from '../kit/test-client.ts';
import { ORIGIN } from '../kit/test-cluster.ts';

t.test(
  'a running node takes new settings by command and by SIGHUP, unless one is wrong',
  async (t) => {
    const nodes = await NodeProcesses.make(1);
    t.teardown(() => nodes.discard());
    const [data, file, backups] = [
      nodes.dataDir('1'),
      join(nodes.dir, 'c.json'),
      join(nodes.dir, 'b'),
    ];
    const write = (settings: object) => writeFile(file, JSON.stringify(settings));
    const reload = () => run('reload', '--data', data);
    const stunUrls = async () => {
      const client = await TestClient.open(nodes.httpPort('1'), ORIGIN);
      await client.close();
      return client.hello.stun;
    };
    await Promise.all([write({}), mkdir(backups), run('init', '--data', data)]);
    nodes.start('1', data, { ROCKPOOL_CONFIG: file });
    const { pid } = await nodes.until('1', ({ ready }) => ready);

    await write({ ROCKPOOL_BACKUP_DIR: backups });
    process.kill(pid, 'SIGHUP');
    await nodes.until('1', ({ backup }) => backup?.newestMs !== undefined);

    await write({ ROCKPOOL_STUN_URLS: 'stun:localhost:1', ROCKPOOL_LOG_FORMAT: 'text' });
    const out =
      /in force: ROCKPOOL_BACKUP_DIR, ROCKPOOL_STUN_URLS\nRestart .*: ROCKPOOL_LOG_FORMAT$/;
    t.match(await reload(), { code: 0, out });
    t.equal((await nodes.status('1')).backup, undefined);
    t.match(await reload(), { out: /again.\nRestart .*: ROCKPOOL_LOG_FORMAT$/ }, 'still named');

    await write({ ROCKPOOL_STUN_URLS: 'stun:localhost:2', ROCKPOOL_LOG_FORMAT: 'xml' });
    t.match(await reload(), { code: 1, errors: /old ones stay.*ROCKPOOL_LOG_FORMAT is "xml"/s });
    await writeFile(file, '{');
    t.match(await reload(), { code: 1, errors: /not JSON/ });
    t.same(await stunUrls(), ['stun:localhost:1']);

    await askReload(data, {
      ROCKPOOL_PUBLIC_ORIGIN: ORIGIN,
      ROCKPOOL_STUN_URLS: 'stun:localhost:3',
    });
    t.match(await reload(), { code: 0 }, 'the new environment stays');
    t.same(await stunUrls(), ['stun:localhost:3']);
    const acts = readAuditLog(data);
    t.equal(acts.filter(({ act }) => act === 'reload').length, 7);
    t.notMatch(JSON.stringify(acts), 'ROCKPOOL_');
  },
);

t.test(
  'secret and log level change together, and a host that needs a restart changes no URL',
  async (t) => {
    const file = join(t.testdir({ password: 'first' }), 'password');
    const env = {
      ROCKPOOL_HOST: 'a.example.org',
      ROCKPOOL_TURN_URLS: 'turn:a.example.org:3479',
      ROCKPOOL_TURN_USERNAME: 'all',
      ROCKPOOL_TURN_PASSWORD_FILE: file,
    };
    const loaded = loadConfig(env);
    if (!loaded.ok) throw new Error(loaded.problems.join());
    const { log } = Fastify({ logger: { level: 'silent' } });
    const settings = new LiveSettings(loaded.config, env, log);
    const next = { ...env, ROCKPOOL_HOST: 'b.example.org', ROCKPOOL_LOG_LEVEL: 'fatal' };
    await writeFile(file, '');
    t.match(settings.reload(next), { problems: [/is empty/] });
    t.same([settings.relays().credential, log.level], ['first', 'silent']);
    await writeFile(file, 'second');
    t.same(settings.reload(next), {
      applied: ['ROCKPOOL_LOG_LEVEL'],
      needRestart: ['ROCKPOOL_HOST'],
    });
    t.same([settings.relays().credential, log.level], ['second', 'fatal']);
    t.same(settings.config.stunUrls, ['stun:a.example.org:3478']);
  },
);

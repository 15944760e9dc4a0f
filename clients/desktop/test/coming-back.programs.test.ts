// The app that `rockpool open` has started does not stay off silently.
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { isRunning } from '../src/features/window/start-agent.ts';
import { writeMasterKeyFile } from '../src/platform/adapters/master-key-file.ts';
import { TestNode } from '../testing/test-node.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const textOf = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');

function processesWith(...words: readonly string[]): number[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.map(Number).filter((pid) => {
    try {
      const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      return words.every((word) => line.includes(word));
    } catch {
      return false;
    }
  });
}

t.test('it waits for the keyring, comes back after a crash, and says why it ends', async (t) => {
  const dir = shortDirectory(t);
  const node = await TestNode.start(dir);
  const person = await TestPerson.create(join(dir, 'p'), node.origin, await node.adminFragment());
  await person.rockpool.renameMe('Ada', 200);
  const agent = await linkAgent(join(dir, 'a'), person);
  await agent.end('SIGTERM');
  const [agents, watchdogs] = ['\0agent\0', 'watchdog-main'].map(
    (word) => () => processesWith(word, agent.data),
  ) as [() => number[], () => number[]];
  t.teardown(async () => {
    for (const pid of [...watchdogs(), ...agents()]) process.kill(pid, 'SIGKILL');
    await stopForGood([person]);
    await node.stop();
  });
  const bin = join(dir, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'notify-send'), '#!/bin/sh\necho "$@" >> "$0.args"\n', { mode: 0o700 });
  const env = {
    ROCKPOOL_AGENT_TRAY: 'on',
    PATH: bin,
    DISPLAY: '',
    WAYLAND_DISPLAY: '',
    LANG: 'en_US',
  };
  const open = () => agent.run(['open', '--background', '--notify'], { env });
  const isWatched = () => until('a watchdog runs', () => watchdogs().length === 1);

  const keyPath = join(agent.data, 'master-key');
  renameSync(keyPath, join(dir, 'key'));
  await writeMasterKeyFile(keyPath, { kind: 'keyring', entry: '0'.repeat(32) });
  const waits = () => until(() => existsSync(join(agent.data, 'awaits-keyring')));
  const quitted = open();
  await waits();
  await agent.run(['open', '--quit']);
  t.has(await quitted, { code: 0, errors: '' }, 'a Quit ends the wait');
  const opening = open();
  await waits();
  t.match(textOf(join(agent.data, 'agent.log')), 'AGENT_KEYRING_UNAVAILABLE');
  renameSync(join(dir, 'key'), keyPath);
  t.has(await opening, { code: 0, errors: '' });

  await isWatched();
  const [former] = watchdogs();
  process.kill(Math.min(...agents()), 'SIGKILL');
  // The socket of a dying agent may still take a connection. The watchdog ends once its command has started a new one.
  // While it turns from a shell into Node, it has no command line, so its absence from the list proves nothing.
  await until('it is back', () => {
    const found = watchdogs();
    return found.length === 1 && found[0] !== former;
  });
  t.ok(await isRunning(agent.data));
  t.match(textOf(`/proc/${watchdogs()[0]}/cmdline`), /^\/bin\/sh\0/, 'no second Node waits');
  t.match(textOf(`/proc/${watchdogs()[0]}/environ`), 'WATCHDOG_CRASHES=1\0');
  t.has(await agent.run(['open', '--quit']), { code: 0 });
  await until('nothing is left', () => agents().length + watchdogs().length === 0);
  t.equal(textOf(join(bin, 'notify-send.args')), '');

  await open();
  await isWatched();
  const device = person.rockpool.view().me?.devices.find(({ isThis }) => !isThis);
  t.ok((await person.rockpool.shutOutDevice(device?.deviceId ?? '')).ok);
  await until('nothing is left', () => agents().length + watchdogs().length === 0);
  t.match(textOf(join(bin, 'notify-send.args')), 'Rockpool has stopped');
});

t.test('the watchdog waits for the end of an upgrade', async (t) => {
  const dir = t.testdir({ upgrading: '' });
  const [mark, started] = [join(dir, 'upgrading'), join(dir, 'started')];
  const main = join(import.meta.dirname, '../src/features/tray/watchdog-main.ts');
  const script = `fs.writeFileSync(process.argv[1], String(fs.existsSync(process.argv[2])))`;
  const watchdog = spawn(process.execPath, [main, mark, '--eval', script, started, mark]);
  t.teardown(() => void watchdog.kill());
  watchdog.stdin.end();
  await sleep(2_000);
  rmSync(mark);
  t.equal(await until(() => textOf(started)), 'false');
});

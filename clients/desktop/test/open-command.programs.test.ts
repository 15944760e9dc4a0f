// `rockpool open`: its links, its choice of a browser, and what it writes for the desktop.

import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CommandContext } from '@rockpool/cli';
import { twoInAPool } from '@rockpool/client-core/testing';
import { browserCommand } from '@rockpool/system/browsers';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { passphrasesOf } from '../src/cli/passphrases.ts';
import { openCommand } from '../src/features/window/open-command.ts';
import { readLink } from '../src/features/window/read-link.ts';
import { showWindow } from '../src/features/window/show-window.ts';

const ORIGIN = 'https://pool.example.org';

async function open(env: Record<string, string>, ...args: string[]) {
  const lines: string[] = [];
  const terminal = { out: (it: string) => lines.push(it), error: (it: string) => lines.push(it) };
  const context = { args, env, terminal, stopped: new Promise(() => {}) };
  const code = await openCommand.run(context as unknown as CommandContext);
  return { code, said: lines.join('\n') };
}

t.test('a link is an invite or a place, and everything else is refused', async (t) => {
  const { a, b } = await twoInAPool();
  t.teardown(() => Promise.all([a.stop(), b.stop()]));
  const fragment = await a.inviteFragment();
  for (const scheme of ['rockpool', 'https']) {
    t.strictSame(readLink(`${scheme}://pool.example.org/#${fragment}`), {
      origin: ORIGIN,
      fragment,
    });
  }
  t.strictSame(readLink('rockpool://localhost:8080'), { origin: 'http://localhost:8080' });
  t.equal(
    readLink(`${ORIGIN}/#/pools/ab/messages/c-1?dialog=leave`).fragment,
    '/pools/ab/messages/c-1',
  );
  for (const link of [
    '--quit',
    'file:///x',
    'http://pool.example.org/',
    'rockpool://a@pool.example.org/',
    'rockpool://pool.example.org/path',
    'rockpool://pool.example.org:99999/',
    `${ORIGIN}/#${fragment.slice(0, -9)}`,
    `${ORIGIN}/#account=devices`,
    `${ORIGIN}/#admin=${'0'.repeat(64)}`,
    `${ORIGIN}/#/pools" --browser "x`,
    `${ORIGIN}/#/${'x'.repeat(9000)}`,
  ]) {
    t.throws(() => readLink(link), { code: 'WINDOW_LINK_UNKNOWN' }, link.slice(0, 60));
  }
});

t.test('a link to another server starts no agent, and makes no directory', async (t) => {
  const settings = JSON.stringify({ v: 1, server: ORIGIN });
  const home = t.testdir({ 'rockpool-agent': { 'agent.json': settings } });
  t.match(await open({ XDG_DATA_HOME: home }, '--', 'rockpool://other.invalid/#/pools'), {
    code: 1,
    said: /It leads to https:..other.invalid.*LINK_ELSEWHERE/,
  });
  t.strictSame(readdirSync(home, { recursive: true }), [
    'rockpool-agent',
    'rockpool-agent/agent.json',
  ]);
});

t.test('without an account it says how to add this computer', async (t) => {
  const home = t.testdir();
  t.match(await open({ XDG_DATA_HOME: home }), { code: 3, said: /rockpool agent --server URL/ });
  t.strictSame(readdirSync(home), []);
});

t.test('a browser with an app mode is preferred to the default browser', async (t) => {
  const env = { PATH: '.:/usr/bin', HOME: '/Users/a', PROGRAMFILES: 'C:\\P' };
  const chosen = (platform: NodeJS.Platform, installed: string, choice?: string) =>
    browserCommand('URL', choice, { platform, env, exists: (path) => path === installed }).slice(
      0,
      2,
    );
  for (const [platform, installed, fallback] of [
    ['linux', '/usr/bin/google-chrome', 'xdg-open'],
    ['darwin', '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome', 'open'],
    ['win32', 'C:\\P\\Microsoft\\Edge\\Application\\msedge.exe', 'rundll32'],
  ] as const) {
    t.strictSame(chosen(platform, installed), [installed, '--app=URL']);
    t.equal(chosen(platform, 'chromium')[0], fallback);
    t.equal(chosen(platform, installed, 'default')[0], fallback);
    t.strictSame(chosen(platform, installed, 'brave'), ['brave', '--app=URL']);
  }
});

t.test(
  'the default browser of Windows gets a path, because its shell decodes no UTF-8',
  async (t) => {
    const computer = { platform: 'win32', env: {} } as const;
    const command = browserCommand('file:///C:/Users/J%C3%BCrgen/open.html', 'default', computer);
    t.equal(command.at(-1), 'C:\\Users\\Jürgen\\open.html');
  },
);

t.test('the token is in a private file, and on no command line', async (t) => {
  const dataDirectory = t.testdir();
  const browser = join(dataDirectory, 'browser');
  writeFileSync(browser, '#!/bin/sh\necho "$@" > "$0.new"; mv "$0.new" "$0.args"\n', {
    mode: 0o700,
  });
  const showing = {
    address: 'http://127.0.0.1:1/#window=secret',
    dataDirectory,
    browser,
    env: { PATH: process.env['PATH'] },
  };
  let path = '';
  const opened = async () => {
    await until(() => existsSync(`${browser}.args`));
    const args = readFileSync(`${browser}.args`, 'utf8');
    t.notMatch(args, /secret/);
    path = fileURLToPath(/--app=(\S+)/.exec(args)?.[1] ?? '');
    t.match(readFileSync(path, 'utf8'), `url=${showing.address}`);
    t.equal(statSync(path).mode & 0o777, 0o600);
    return true;
  };
  await showWindow({ ...showing, opened });
  t.notOk(existsSync(path));
  const missing = {
    ...showing,
    browser: `${browser}-missing`,
    opened: () => new Promise<boolean>(() => {}),
  };
  await t.rejects(showWindow(missing), { code: 'WINDOW_NO_BROWSER' });
});

t.test('--install and --at-login write desktop entries, which --uninstall deletes', async (t) => {
  const home = t.testdir();
  writeFileSync(join(home, 'xdg-mime'), '#!/bin/sh\necho "$@" > "$0.args"\n', { mode: 0o700 });
  const env = { PATH: home, XDG_DATA_HOME: home, XDG_CONFIG_HOME: home };
  const [menu = '', login = ''] = ['applications', 'autostart'].map((it) =>
    join(home, it, 'rockpool.desktop'),
  );
  const { said } = await open(env, '--install', '--at-login', 'agent', '--data', '/my $5% data');
  t.match(said, /opens rockpool: links.*\nThe agent starts when you log in/);
  const words = 'rockpool.cjs open --notify --data "/my \\\\$5%% data"';
  t.match(readFileSync(menu, 'utf8'), `${words} -- %u\nMimeType=x-scheme-handler/rockpool;`);
  t.match(readFileSync(login, 'utf8'), `${words} --background\n`);
  t.equal(
    readFileSync(join(home, 'xdg-mime.args'), 'utf8'),
    'default rockpool.desktop x-scheme-handler/rockpool\n',
  );
  await open(env, '--uninstall');
  t.strictSame([menu, login].filter(existsSync), []);
});

t.test(
  'an agent that is started in the background reads its passphrase from standard input',
  async (t) => {
    const input = ReadableStream.from([Buffer.from('a passphrase '), Buffer.from('for tests')]);
    const context = { env: { ROCKPOOL_PASSPHRASE_FILE: '-' }, terminal: { input } };
    t.equal(
      await passphrasesOf(context as unknown as CommandContext).ask('unlock'),
      'a passphrase for tests',
    );
  },
);

// What each system is told in order to add Rockpool to its desktop, and to show a notification.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import t from 'tap';
import { carryOut, desktopOf, SetupFailed } from '../src/desktop/carry-out.ts';
import type { App, Step, User } from '../src/desktop/setup.ts';
import { hide } from '../src/hide.ts';
import { notifierOf } from '../src/notifications.ts';

const icon = Buffer.from('picture');
const appWith = (...words: string[]): App => ({ words, variables: {}, iconPath: '/i.png', icon });
const userAt = (home: string): User => ({ env: {}, home, exists: () => false });
const commandsOf = (steps: readonly Step[]) => steps.flatMap((it) => ('run' in it ? [it.run] : []));

function written(steps: readonly Step[], ending: string): Buffer {
  const step = steps.find((it) => 'write' in it && it.write.endsWith(ending));
  return Buffer.from(step !== undefined && 'write' in step ? step.content : '');
}

t.test('on each system, uninstalling removes every entry that was made', async (t) => {
  for (const [platform, home] of [
    ['linux', '/users/a'],
    ['darwin', '/Users/a'],
    ['win32', 'C:\\Users\\a'],
  ] as const) {
    const [desktop, user, app] = [desktopOf(platform), userAt(home), appWith('node')];
    const setups = [desktop.install(app, user), desktop.startAtLogin(app, user)];
    const undone = [...desktop.stayOffAtLogin(user), ...desktop.uninstall(user)];
    const removed = undone.flatMap((it) => ('remove' in it ? it.remove : []));
    const made = setups.flatMap(({ path, steps }) => [
      path,
      ...steps.flatMap((it) => ('write' in it ? it.write : [])),
    ]);
    for (const path of made) {
      t.ok(path.startsWith(home) && removed.some((it) => path.startsWith(it)), path);
    }
  }
});

t.test('on Linux a user can turn off what the Debian package starts for everybody', async (t) => {
  t.match(desktopOf('linux').stayOffAtLogin({ ...userAt('/users/a'), exists: () => true }), [
    { write: '/users/a/.config/autostart/rockpool.desktop', content: '\nHidden=true\n' },
  ]);
});

t.test('on macOS the application takes links, and passes on its words unchanged', async (t) => {
  const odd = `it's "$HOME" \\ <&>`;
  const app = { ...appWith('printf', '%s', odd), variables: { A: 'b' } };
  const { steps } = desktopOf('darwin').install(app, userAt('/Users/a'));
  const [compile = [], ...others]: (readonly string[])[] = commandsOf(steps);
  const handler = compile[compile.indexOf('on open location theLink') + 2] ?? '';
  // AppleScript escapes a string as JSON does.
  const [, literal = '', rest] = /^do shell script ("(?:[^"\\]|\\.)*")(.*)$/.exec(handler) ?? [];
  t.equal(execFileSync('sh', ['-c', JSON.parse(literal)], { encoding: 'utf8' }), odd);
  t.match(rest, ' & " -- " & quoted form of theLink');
  t.match(others.join('\n'), /CFBundleURLTypes,-json,.*"CFBundleURLSchemes":\["rockpool"\]/);
  t.equal(written(steps, '.icns').toString('latin1'), 'icns\0\0\0\x17ic09\0\0\0\x0fpicture');
  const login = desktopOf('darwin').startAtLogin(app, userAt('/Users/a'));
  t.match(String(written(login.steps, '.plist')), /<string>A=b<.*\\ &lt;&amp;><\/string><\/array>/);
});

t.test('on Windows the shortcut and the key for links quote their words', async (t) => {
  const app = appWith('C:\\Jörg M\\node.exe', 'open', '--data', 'D:\\');
  const { steps } = desktopOf('win32').install(app, userAt('C:\\Jörg M'));
  const script = String(written(steps, '.js'));
  t.notMatch(script, /ö/);
  const saved: object[] = [];
  class ActiveXObject {
    CreateShortcut = (path: string) => ({
      Save() {
        saved.push({ path, ...this });
      },
    });
  }
  runInNewContext(script, { ActiveXObject });
  t.has(saved, [
    {
      path: 'C:\\Jörg M\\AppData\\Roaming\\Microsoft\\Windows\\Start Menu\\Programs\\Rockpool.lnk',
      TargetPath: 'C:\\Jörg M\\node.exe',
      Arguments: 'open --data "D:\\\\"',
    },
  ]);
  t.strictSame(commandsOf(steps).at(-2)?.slice(2, -1), [
    'HKCU\\Software\\Classes\\rockpool\\shell\\open\\command',
    '/ve',
    '/d',
    '"C:\\Jörg M\\node.exe" open --data "D:\\\\" -- "%1"',
  ]);
  const ico = written(steps, '.ico');
  t.strictSame([ico.readUInt32LE(14), ico.subarray(ico.readUInt32LE(18))], [icon.length, icon]);
});

t.test('on Windows the launcher of the setup program takes the place of Node', async (t) => {
  const user = { ...userAt('C:\\a'), exists: (path: string) => path === 'C:\\R\\Rockpool.exe' };
  const { steps } = desktopOf('win32').install(appWith('C:\\R\\node.exe', 'r.cjs', 'open'), user);
  t.equal(commandsOf(steps).at(-2)?.at(-2), '"C:\\R\\Rockpool.exe" open -- "%1"');
});

t.test('Windows and macOS notify in the name that the installation has registered', async (t) => {
  const update = { title: 'secret', body: 'hi', iconPath: '/i' };
  const [windows, onWindows] = [desktopOf('win32'), userAt('C:\\a')];
  const key = 'HKCU\\Software\\Classes\\AppUserModelId\\Rockpool.Desktop';
  const registered = commandsOf(windows.install(appWith('node'), onWindows).steps);
  t.strictSame(registered[0], ['reg', 'add', key, '/v', 'DisplayName', '/d', 'Rockpool', '/f']);
  t.match(commandsOf(windows.uninstall(onWindows)).join(' '), `reg,delete,${key},`);
  t.match(
    notifierOf(update, 'win32').command.at(-1),
    `::${key}') { $sender = 'Rockpool.Desktop' }`,
  );

  const [macos, onMac] = [desktopOf('darwin'), userAt('/Users/a')];
  const { path, steps } = macos.install(appWith('node'), onMac);
  const exists = (file: string) => steps.some((it) => 'write' in it && it.write === file);
  const { command, variables = {} } = notifierOf(update, 'darwin', { ...onMac, exists });
  t.strictSame(command, [`${path}/Contents/MacOS/applet`]);
  const scripts = String(commandsOf(steps)[0]).matchAll(/\(do shell script "(.*?)"\)/g);
  const env = { ...process.env, ...variables };
  const read = Array.from(scripts, ([, it = '']) =>
    String(execFileSync('sh', ['-c', it], { env })),
  );
  t.strictSame(read, ['secret\n', 'hi\n']);
  t.match(commandsOf(steps).join(' '), 'CFBundleIdentifier,-string,rockpool.desktop,');
  t.match(
    String(written(macos.startAtLogin(appWith('node'), onMac).steps, '.plist')),
    '<key>AssociatedBundleIdentifiers</key><array><string>rockpool.desktop</string>',
  );
});

t.test('only Windows is told to hide a name, and it may fail to', async (t) => {
  const bin = t.testdir();
  writeFileSync(`${bin}/attrib`, '#!/bin/sh\necho "$@" >> "$0.args"; exit 1\n', { mode: 0o700 });
  t.intercept(process, 'env', { value: { PATH: bin } });
  for (const platform of ['linux', 'darwin', 'win32'] as const) await hide('/a/.b', platform);
  t.equal(readFileSync(`${bin}/attrib.args`, 'utf8'), '+h /a/.b\n');
});

t.test('a step that fails ends the setup, unless it says what to tell the person', async (t) => {
  const run = ['sh', '-c', 'echo no room >&2; exit 1'] as const;
  t.strictSame(await carryOut([{ run, ifFailed: 'Try this.' }], process.env), ['Try this.']);
  await t.rejects(carryOut([{ run }], process.env), new SetupFailed('sh has failed. no room'));
});

t.test('the text of a notification stays text, and is on no command line', async (t) => {
  const body = '"); secret(`$(x)` <b>&';
  const update = {
    title: 'secret',
    body,
    publicBody: 'New <1>',
    iconPath: '/i',
    link: 'rockpool:a',
  };
  for (const platform of ['linux', 'darwin', 'win32'] as const) {
    t.notMatch(notifierOf(update, platform).command.join(), /secret/, platform);
  }
  t.strictSame(notifierOf(update, 'linux').command.slice(-3), ['--', 'Rockpool', 'New &lt;1&gt;']);
  t.match(
    notifierOf(update, 'win32').variables?.['ROCKPOOL_NOTIFICATION'],
    /launch="rockpool:a">.*<text>&quot;\); secret\(`\$\(x\)` &lt;b&gt;&amp;<\/text>/,
  );
  const shown: unknown[] = [];
  const app = { displayNotification: (...args: unknown[]) => shown.push(...args) };
  const Application = { currentApplication: () => app };
  runInNewContext(notifierOf(update, 'darwin', userAt('/Users/a')).input ?? '', { Application });
  t.equal(JSON.stringify(shown), JSON.stringify([body, { withTitle: 'secret' }]));
});

// The setup program and what it installs, under Wine: three nodes and an agent on Windows, with an agent and a browser
// on Linux.
//
// The setup program runs without its dialogs. ROCKPOOL_TEST_WINDOWS_SETUP names one to use instead of building it. Wine
// shows nothing of the window, the tray, notifications, clicks on the menu entry or a link, access control lists, the
// marks of downloads, virus scanners, the firewall, consoles or Edge.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { Debian13 } from '../kit/desktop/debian-13.ts';
import { PROFILE, Wine, type WineProgram } from '../kit/desktop/wine.ts';
import * as pairing from '../kit/devices/device-pairing.ts';
import { isOnPath } from '../kit/is-on-path.ts';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import type { Servers } from '../kit/servers/servers.ts';
import { becomes } from '../kit/waiting.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const ORIGIN = 'http://localhost:8080';
const SETUP = 'C:\\setup.exe';
const HOME = `${PROFILE}\\AppData\\Local\\Programs\\Rockpool`;
const NODE = `${HOME}\\node.exe`;
const COMMAND = `${HOME}\\node_modules\\rockpool\\bin\\rockpool.cjs`;
const DATA = `${PROFILE}\\AppData\\Local\\rockpool-agent`;
const CLUSTER_DATA = 'C:\\Pool für alle';
const MENU = `${PROFILE}\\AppData\\Roaming\\Microsoft\\Windows\\Start Menu\\Programs`;
const LINKS = 'HKCU\\Software\\Classes\\rockpool\\shell\\open\\command';
const IDENTITY = 'HKCU\\Software\\Classes\\AppUserModelId\\Rockpool.Desktop';
/** It is longer than a string of NSIS, and has a variable that must not be expanded. */
const OWN_PATH = `%USERPROFILE%\\tools${';C:\\some\\other\\program'.repeat(60)}`;
/** Wine has no second streams, and makes a file of this name instead. */
const MARK = ':Zone.Identifier';

interface Scene {
  readonly test: ClusterTest<Servers>;
  readonly wine: Wine;
  readonly linux: AgentDevice;
}

requires(async () =>
  (await isOnPath('makensis'))
    ? Debian13.missingRequirement()
    : 'there is no makensis command; the Debian package nsis brings it',
);

journey(
  'the setup program, three nodes and an agent under Wine, with an agent on Linux',
  tags({ tier: 'nightly' }),
  async ({ directory, running }) => {
    const setup = process.env['ROCKPOOL_TEST_WINDOWS_SETUP'] ?? (await buildSetup(directory));
    const debian = running.adopt(await Debian13.start([directory]), (it) => it.stop());
    // WebRTC does not use loopback addresses.
    const cable = 'ip link add one type veth peer two; ip address add 10.77.0.1/24 dev one';
    await run(...debian.network, 'sh', '-ec', `${cable}; ip link set one up; ip link set two up`);
    const wine = await Wine.start(debian, directory);
    fs.copyFileSync(setup, wine.onLinux(SETUP));
    const linux = running.adopt(await AgentDevice.create(debian.network), (it) => it.leave());
    const programs: WineProgram[] = [];
    const lastWords = async () =>
      [...programs.map((it) => it.output), ...nodeLogs(wine)]
        .map((it) => it.slice(-3000))
        .join('\n');
    const servers = { trustedKeys: [], enter: debian.network, lastWords, discard: async () => {} };
    await runOnServers(servers, (test) => runSteps({ test, wine, linux }, programs));
  },
);

async function runSteps(scene: Scene, programs: WineProgram[]): Promise<void> {
  const { test, wine, linux } = scene;
  const start = (...args: readonly string[]) => {
    const program = wine.startNode(NODE, COMMAND, ...args);
    programs.push(program);
    return program;
  };
  await install(scene);
  const cluster = start('up', '--data', CLUSTER_DATA);
  const ada = await test.person('ada');
  await test.step('three nodes start, and the first account is made', async () => {
    await cluster.printed(/Rockpool is ready/);
    await ada.createAccount(await cluster.printed(/(http:\S+#\S+)/));
    await rockpool(wine, 'status', '--data', CLUSTER_DATA);
  });
  const agent = start('agent', '--json', '--server', ORIGIN);
  await test.step('agents on Windows and on Linux are paired', async () => {
    const code = await agent.printed(/"code":"([^"]+)"/);
    await pairing.openAddDevice(ada);
    await pairing.enterCode(ada, code);
    const digits = await agent.printed(/"digits":"(\d+)"/);
    assert.equal((await pairing.waitForDigits(ada)).replace(' ', ''), digits);
    await pairing.confirmDigits(ada);
    agent.type('{"same":true}');
    await agent.printed(/"linked"/);
    await pairing.waitUntilAdded(ada, 2);
    await linux.joinAccount(ada, 3);
  });
  await sendBothWays(scene);
  await shareFolder(scene);
  await test.step('the agent and the nodes stop in order', async () => {
    assert.match(await rockpool(wine, 'open', '--quit'), /has stopped/);
    assert.equal(await agent.exitCode, 0);
    cluster.type('stop');
    assert.equal(await cluster.exitCode, 0);
    // A node that is killed leaves this file behind.
    const left = fs.globSync('*/control.sock', { cwd: wine.onLinux(CLUSTER_DATA) });
    assert.deepEqual(left, []);
  });
  await upgradeAndUninstall(scene);
}

function install({ test, wine }: Scene): Promise<void> {
  return test.step('the setup program adds the menu entry, links and the command', async () => {
    await wine.run(
      'reg',
      'add',
      'HKCU\\Environment',
      '/v',
      'Path',
      '/t',
      'REG_EXPAND_SZ',
      '/d',
      OWN_PATH,
      '/f',
    );
    // With /S, the question about a missing Visual C++ runtime must not stop the setup. Only the tray needs this DLL.
    fs.rmSync(wine.onLinux('C:\\windows\\system32\\vcruntime140_1.dll'));
    await wine.run(SETUP, '/S');
    for (const entry of ['Rockpool.lnk', 'StartUp\\Rockpool.lnk']) {
      const shortcut = fs.readFileSync(wine.onLinux(`${MENU}\\${entry}`));
      assert.ok(
        shortcut.includes('Rockpool.exe') && shortcut.includes('open --notify', 0, 'utf16le'),
        entry,
      );
    }
    assert.equal(await registry(wine, LINKS), `"${HOME}\\Rockpool.exe" open --notify -- "%1"`);
    assert.equal(await registry(wine, IDENTITY, 'DisplayName'), 'Rockpool');
    assert.ok(fs.existsSync(wine.onLinux(await registry(wine, IDENTITY, 'IconUri'))));
    assert.equal(await registry(wine, 'HKCU\\Environment', 'Path'), `${OWN_PATH};${HOME}\\bin\\`);
    assert.match(await wine.run('cmd', '/c', `${HOME}\\bin\\rockpool`, '--version'), /\d\.\d+\.\d/);
  });
}

async function sendBothWays({ test, wine, linux }: Scene): Promise<void> {
  const papers = { 'Grüße.txt': 'hello', 'sub/plan.txt': 'the plan' };
  const film = randomBytes(3_000_000).toString('hex');
  await test.step('Windows sends a folder and files by a wildcard, without their paths', async () => {
    const from = `${PROFILE}\\Tax case`;
    write(wine.onLinux(`${from}\\Papers`), papers);
    write(wine.onLinux(from), { 'film.BIN': film });
    await rockpool(wine, 'send', `${from}\\Papers`, `${from}\\*.bin`, '--to', 'me');
    const into = join(linux.directory, 'into');
    for (const name of ['Papers', 'film.BIN'])
      await onLinux(linux, 'files', 'save', name, '--into', into);
    assert.deepEqual(read(join(into, 'Papers')), papers);
    assert.ok(read(into)['film.BIN'] === film);
  });
  await test.step('Windows saves a folder and a file, marked as downloads', async () => {
    const from = join(linux.directory, 'from');
    write(join(from, 'Notes'), papers);
    write(from, { 'clip.bin': film });
    await onLinux(linux, 'send', join(from, 'Notes'), join(from, 'clip.bin'), '--to', 'me');
    const into = `${PROFILE}\\Received`;
    for (const name of ['Notes', 'clip.bin'])
      await rockpool(wine, 'files', 'save', name, '--into', into);
    await rockpool(wine, 'files', 'save', 'Notes', 'sub\\plan.txt', '--into', into);
    assert.deepEqual(read(wine.onLinux(`${into}\\Notes`)), papers);
    const saved = read(wine.onLinux(into));
    assert.ok(saved['clip.bin'] === film && saved['plan.txt'] === 'the plan');
    assert.match(
      fs.readFileSync(wine.onLinux(`${into}\\Notes\\Grüße.txt${MARK}`), 'utf8'),
      /ZoneId=3/,
    );
  });
}

async function shareFolder({ test, wine, linux }: Scene): Promise<void> {
  const typed = `${PROFILE}\\Shared`;
  const [here, there] = [wine.onLinux(typed), join(linux.directory, 'Shared')];
  const bothHave = (files: Record<string, string>) =>
    becomes(async () => [read(here), read(there)], [files, files]);
  await test.step('Windows shares a folder, and Linux joins', async () => {
    write(here, { 'a/b/plan.txt': 'first', 'old.txt': 'old' });
    await rockpool(wine, 'folders', 'share', typed);
    await becomes(async () => (await onLinux(linux, 'folders')).includes('Shared'), true);
    await onLinux(linux, 'folders', 'join', 'Shared', there);
    await bothHave({ 'a/b/plan.txt': 'first', 'old.txt': 'old' });
  });
  await test.step('changes go both ways, and a deleted file comes back', async () => {
    write(here, { 'a/b/plan.txt': 'by Windows' });
    await bothHave({ 'a/b/plan.txt': 'by Windows', 'old.txt': 'old' });
    write(there, { 'old.txt': 'by Linux' });
    fs.rmSync(join(there, 'a/b/plan.txt'));
    await bothHave({ 'old.txt': 'by Linux' });
    await rockpool(wine, 'folders', 'restore', 'Shared', 'a\\b\\plan.txt');
    await bothHave({ 'a/b/plan.txt': 'by Windows', 'old.txt': 'by Linux' });
    await wine.run('cmd', '/c', 'ren', `${typed}\\a`, 'c');
    await bothHave({ 'c/b/plan.txt': 'by Windows', 'old.txt': 'by Linux' });
  });
}

async function upgradeAndUninstall({ test, wine }: Scene): Promise<void> {
  const exists = (path: string) => fs.existsSync(wine.onLinux(path));
  const startInBackground = async () => {
    await wine.run(`${HOME}\\Rockpool.exe`, 'open', '--background');
    await becomes(async () => exists(`${DATA}\\agent.sock`), true);
    assert.match(await rockpool(wine, 'files'), /clip\.bin/);
  };
  await test.step('an upgrade stops the agent, and keeps the data and the choices', async () => {
    await startInBackground();
    await rockpool(wine, 'open', '--at-login', 'nothing');
    write(wine.onLinux(HOME), { 'node_modules/former.js': '' });
    await wine.run(SETUP, '/S');
    const gone = [
      `${DATA}\\agent.sock`,
      `${HOME}\\node_modules\\former.js`,
      `${MENU}\\StartUp\\Rockpool.lnk`,
    ];
    assert.deepEqual(gone.filter(exists), []);
    assert.equal(await registry(wine, 'HKCU\\Environment', 'Path'), `${OWN_PATH};${HOME}\\bin\\`);
    await startInBackground();
  });
  await test.step('uninstalling stops the agent, and leaves only the data', async () => {
    // The uninstaller starts a copy of itself, and does not wait for it.
    await wine.run(`${HOME}\\Uninstall.exe`, '/S');
    await becomes(
      async () => [HOME, `${MENU}\\Rockpool.lnk`, `${DATA}\\agent.sock`].filter(exists),
      [],
    );
    assert.equal(await registry(wine, 'HKCU\\Environment', 'Path'), OWN_PATH);
    for (const key of [LINKS, IDENTITY])
      assert.equal(await wine.launch('reg', 'query', key).exitCode, 1);
    assert.ok(exists(`${DATA}\\master-key`) && exists(`${DATA}\\store\\CURRENT`));
  });
}

function nodeLogs(wine: Wine): string[] {
  const paths = fs.globSync(join(wine.onLinux(CLUSTER_DATA), 'logs', '*.log'));
  return paths.map((path) => fs.readFileSync(path, 'utf8'));
}

async function buildSetup(directory: string): Promise<string> {
  await run('npm', 'pack', '--pack-destination', directory);
  const [packed = ''] = fs.globSync(join(directory, '*.tgz'));
  const script = join('tools', 'release', 'build-windows-setup.ts');
  return (await run(process.execPath, script, packed, directory)).trim();
}

async function run(...[program = '', ...args]: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd: ROOT })).stdout;
}

function rockpool(wine: Wine, ...args: readonly string[]): Promise<string> {
  return wine.run(NODE, COMMAND, ...args);
}

async function onLinux({ agent }: AgentDevice, ...args: readonly string[]): Promise<string> {
  const { code, out, errors } = await agent.run(args);
  assert.equal(code, 0, errors);
  return out;
}

/** The text of a value, or of the key's default one. Only a file has it in Unicode. */
async function registry(wine: Wine, key: string, name?: string): Promise<string> {
  await wine.run('reg', 'export', key, 'C:\\key.reg', '/y');
  const lines = fs.readFileSync(wine.onLinux('C:\\key.reg'), 'utf16le').replace(/\\\r\n */g, '');
  const [, value = ''] = new RegExp(`^${name ? `"${name}"` : '@'}=(.*)`, 'im').exec(lines) ?? [];
  if (!value.startsWith('hex(2):')) return JSON.parse(value);
  const bytes = Buffer.from(value.replace(/hex\(2\):|,/g, ''), 'hex');
  return bytes.toString('utf16le').replace(/\0$/, '');
}

function write(root: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(root, path)), { recursive: true });
    fs.writeFileSync(join(root, path), text);
  }
}

/** Leaves out a file that an agent moves at this moment. */
function read(root: string): Record<string, string> {
  const paths = fs.globSync('**/*.*', { cwd: root }).filter((path) => !path.endsWith(MARK));
  const entries = paths.flatMap((path) => {
    try {
      return [[path, fs.readFileSync(join(root, path), 'utf8')]];
    } catch {
      return [];
    }
  });
  return Object.fromEntries(entries);
}

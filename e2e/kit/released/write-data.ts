// Makes the data of this commit for e2e/released, with a cluster, two agents and three people.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgentProcess, COMMAND, runCommand } from '@rockpool/desktop/testing';
import { PushServiceStub } from '@rockpool/protocol/testing';
import { openProfile } from '../browser/browser.ts';
import { choosePool } from '../browser/web-app.ts';
import { AgentDevice } from '../desktop/agent-device.ts';
import { NotifiedBrowser } from '../devices/notified-browser.ts';
import { digest } from '../files/digest.ts';
import { type BrowserTest, report } from '../journey.ts';
import { Person } from '../person.ts';
import { RunningCluster } from '../servers/cluster.ts';
import { RELEASED, type ReleasedFacts } from './released-data.ts';
import { emptyHome, HOME, outputOf, PORT, repeatablePasskeySecrets, withNode } from './sample.ts';
import { type Scene, uploadMail, useEverything } from './use-everything.ts';

/** See clients/web/src/platform/adapters/reserve.ts. */
const RESERVE_BYTES = 16 * 1024 * 1024;
const SAVE_TIMEOUT_MS = 60_000;
const PEOPLE = ['Ada Released', 'Ben Released'] as const;
const POOL = 'Tide pool';
const MESSAGES = ['The tide is out.', 'Grüße aus dem Watt 🦀'] as const;
const MESSAGE_OF_AGENT = 'You missed this: the tide is in.';
const FILES = [
  { name: 'limpet.bin', content: 'limpet '.repeat(6_000), offeredToAgent: true },
  { name: 'barnacle notes.txt', content: 'Barnacles close at low tide.\n', offeredToAgent: false },
] as const;
/** What the page has stored. The other files belong to Chromium. */
export const PROFILE_PARTS = ['IndexedDB', 'File System', 'Local Storage', 'WebStorage'].map(
  (name) => `Default/${name}`,
);
/** Reserved space, locks, logs, the ports of this machine, and the copy of the web client that each node keeps. */
const LEFT_OUT = ['ballast', 'LOCK', 'LOG', 'LOG.old', 'logs', 'launcher.json', 'web'].map(
  (name) => `--exclude=${name}`,
);
const execute = promisify(execFile);

const run = (...args: readonly string[]) => outputOf(runCommand(args));

export async function thisCommit(): Promise<string> {
  const { stdout } = await execute('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: RELEASED });
  return stdout.trim();
}

/** Resolves to the name of this commit. Data that is kept already stays as it is. */
export async function writeReleasedData(test: BrowserTest): Promise<string> {
  const commit = await thisCommit();
  const to = join(RELEASED, commit);
  if (existsSync(join(to, 'facts.json'))) return commit;
  // Keep the name short: the path of a Unix socket has a length limit.
  const directory = await mkdtemp(join(tmpdir(), 'release-'));
  const at = (path: string) => join(directory, path);
  try {
    await mkdir(at('more'));
    await useDevices(test, directory);
    await test.step('an operator changes settings, makes backups and restores one', () =>
      operate(directory));
    await clearReserve(directory);
    await mkdir(to, { recursive: true });
    await cp(at('backup'), join(to, 'backup'));
    for (const part of ['cluster', 'agent', 'more'])
      await pack(join(to, `${part}.tar.gz`), at(part), ['.']);
    for (const part of ['profile', 'locked'])
      await pack(join(to, `${part}.tar.gz`), at(part), PROFILE_PARTS);
    const files = await Promise.all(
      FILES.map(async ({ name, offeredToAgent }) => {
        return { name, sha256: await digest(at(name)), offeredToAgent };
      }),
    );
    const facts: ReleasedFacts = {
      clock: new Date().toISOString(),
      origin: `http://localhost:${PORT}`,
      people: PEOPLE,
      pool: POOL,
      messages: MESSAGES,
      messageOfAgent: MESSAGE_OF_AGENT,
      files,
      hasMailbox: true,
    };
    await writeFile(join(to, 'facts.json'), `${JSON.stringify(facts, null, 2)}\n`);
    return commit;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function useDevices(test: BrowserTest, directory: string): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const more = join(directory, 'more');
  const stub = opened.adopt(await PushServiceStub.start(), (it) => it.close());
  const env = { ROCKPOOL_PUSH_SERVICES: stub.origin };
  const dataDirectory = join(directory, 'cluster');
  const cluster = await RunningCluster.start({ dataDirectory, port: PORT, env });
  opened.defer(() => cluster.discard());
  await emptyHome();
  opened.defer(async () => {
    await cp(HOME, join(more, 'home'), { recursive: true, preserveTimestamps: true });
    await rm(HOME, { recursive: true });
  });
  const agentIn = async (path: string) => {
    const device = AgentDevice.in(directory, await AgentProcess.on(join(directory, path)));
    return opened.adopt(device, async (it) => void (await it.stop()));
  };
  const personIn = async (path: string, name: string) => {
    const context = opened.adopt(await openProfile(join(directory, path)), (it) => it.close());
    await context.addInitScript(repeatablePasskeySecrets);
    await NotifiedBrowser.attach(context, cluster.origin, stub);
    return Person.in(context, name);
  };
  const [desk, keeper] = [await agentIn('agent'), await agentIn('more/keeper')];
  const [ada, ben] = [await personIn('profile', 'ada'), await personIn('locked', 'ben')];
  const scene = { test, ada, ben, desk, keeper, more };
  await test.step('two people and two agents meet', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(POOL, { declinesMailbox: true });
    await ada.rename(PEOPLE[0]);
    await desk.joinAccount(ada, 2);
    await keeper.joinAccount(ada, 3, '--always-on', '--for-everybody', '--disk-limit', '2GB');
    await ben.joinAsNewcomer(await ada.invite());
    await ben.rename(PEOPLE[1]);
  });
  await useEverything(scene).catch(async (error) => {
    for (const { name, page } of [ada, ben])
      report(`${name} sees:\n${await page.locator('body').ariaSnapshot()}`);
    throw error;
  });
  await test.step('they exchange texts and files', () => exchange(scene, directory));
  await test.step('a text and a file wait in the mailbox', () => uploadMail(scene));
}

/** Does what facts.json says. */
async function exchange({ ada, ben, desk }: Scene, directory: string): Promise<void> {
  for (const person of [ada, ben]) await choosePool(person, POOL);
  await ada.say(MESSAGES[0]);
  await ben.say(MESSAGES[1]);
  await Promise.all([ada.reads(MESSAGES[1]), desk.waitForMessage(MESSAGES[1])]);
  for (const { name, content, offeredToAgent } of FILES) {
    const path = join(directory, name);
    await writeFile(path, content);
    if (offeredToAgent) await ben.attach(path);
    else await desk.sendFile(path, POOL);
    await ada.save(name, SAVE_TIMEOUT_MS);
  }
  await desk.agent.event('received', ({ name }) => name === FILES[0].name);
  await ada.list('Members').getByText(PEOPLE[1]).first().waitFor();
  await ada.leave();
  await ben.say(MESSAGE_OF_AGENT);
  await desk.waitForMessage(MESSAGE_OF_AGENT);
}

async function operate(directory: string): Promise<void> {
  const at = (path: string) => join(directory, path);
  const options = { dataDirectory: at('cluster'), port: PORT };
  const onNode = (...args: readonly string[]) => run(...args, '--data', at('cluster/node-1'));
  const plain = await RunningCluster.start(options);
  try {
    await onNode('accounts', 'settings', '--devices', '20', '--pools', '30');
    const accounts = (await onNode('accounts', '--json')).split('\n').map((it) => JSON.parse(it));
    await onNode('accounts', 'suspend', accounts.find(({ pools }) => pools === 0).id);
    await onNode('token', '--print');
    await onNode('renew-key');
    await onNode('backup', at('backup'));
  } finally {
    await plain.stop();
  }
  const made = await runCommand(['backup', '--new-key', '--print']);
  const [secret] = /AGE-SECRET-KEY-\S+/.exec(made.out) ?? [];
  const [key] = /\bage1\w+/.exec(made.out + made.errors) ?? [];
  assert.ok(secret && key, made.errors);
  await writeFile(at('more/backup-key'), secret);
  await run('restore', at('backup'), '--data', at('restored'));
  const rockpool = ['env', `ROCKPOOL_BACKUP_KEY=${key}`, process.execPath, COMMAND];
  await withNode(rockpool, at('restored'), (command) =>
    outputOf(command(['backup', at('more/backup.age')])),
  );
  await run(
    'restore',
    at('more/backup.age'),
    '--key',
    at('more/backup-key'),
    '--data',
    at('more/restored'),
  );
}

export async function pack(archive: string, from: string, parts: readonly string[]): Promise<void> {
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--sort=name'];
  await execute('tar', ['-czf', archive, ...owner, ...LEFT_OUT, '-C', from, ...parts]);
}

/** Overwrites the disk space that the page reserves with zeros, which compress well. */
export async function clearReserve(profile: string): Promise<void> {
  const files = await readdir(profile, { recursive: true, withFileTypes: true });
  for (const file of files.filter((entry) => entry.isFile())) {
    const path = join(file.parentPath, file.name);
    const { size } = await stat(path);
    if (size === RESERVE_BYTES) await writeFile(path, Buffer.alloc(size));
  }
}

// Pastes the commands of deploy/README.md and docs/operating/machines.md on machines with Docker.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type Operator, run } from '../kit/deployment/operator.ts';
import { blockOf, inlineOf } from '../kit/deployment/page-commands.ts';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import {
  buildContainerMachines,
  type ContainerMachines,
} from '../kit/machines/container-machines.ts';
import { Machines } from '../kit/machines/machines.ts';
import { ADDRESSES, HOST } from '../kit/machines/public-network.ts';
import { eventually } from '../kit/waiting.ts';

const [README, PAGE] = ['deploy/README.md', 'docs/operating/machines.md'];
/** The authority may come to a machine that has not started yet, and is then asked again. */
const SETTLED_MS = 240_000;

type Test = ClusterTest<ContainerMachines>;

requires(() => Machines.missingRequirement());

journey(
  'one container is restored, grows to three machines, and these lose their data',
  tags({ tier: 'nightly' }),
  async () => {
    await runOnServers(await buildContainerMachines(), async (test) => {
      await onThree(test, await onOne(test));
    });
  },
);

/** Resolves to a check that the first account and its pool are still there. */
async function onOne(test: Test): Promise<() => Promise<void>> {
  const { shells, internet, configure } = test.cluster;
  const [first, second] = shells as [Operator, Operator];
  const ada = await test.person('ada');
  const signsIn = async () => {
    const device = await test.person('another device');
    await ada.passkeys.copyTo(device.passkeys);
    await device.signIn(`https://${HOST}`);
    await device.leave();
  };
  await test.step('it starts, gets a certificate, and does not run as root', async () => {
    await internet.name(HOST, ADDRESSES.slice(0, 1));
    await configure(first);
    const shown = await first.paste(blockOf(README, '## Start'));
    await serves(test, 0, '/mailbox');
    await ada.createAccount(/https:\S+#\S+/.exec(shown)![0]);
    await ada.createPool('Family');
    const users = await first.compose('exec', '-T', 'rockpool', 'grep', '^Uid', '/proc/1/status');
    assert.match(users, /^Uid:(\s+1000){4}$/);
    await eventually(() => rockpool(first, 'doctor'));
  });
  await test.step('a misspelt setting is refused, and nothing restarts', async () => {
    await configure(first, 'ROCKPOOL_LOG_LEVL: debug');
    await assert.rejects(first.paste(blockOf(README, '## Settings')), /LEVL is not a setting/);
    await rockpool(first, 'status');
    await configure(first);
  });
  await test.step('without its data it makes no new cluster, and is restored', async () => {
    await first.paste(inlineOf(README, 'To save only a cluster backup'));
    await first.paste('docker compose down; docker volume rm rockpool; docker compose up --detach');
    await logs(first, /CLI_INIT_NOT_NEW/);
    await first.paste(inlineOf(README, 'List the cluster backups'));
    const fromFolder = inlineOf(README, 'For a single file beside `compose.yaml`', {
      NAME: 'rockpool.backup',
    });
    const own = { 'run --rm rockpool restore /backups/NAME': fromFolder };
    await first.paste(blockOf(README, '## Restore a backup', own));
    await rockpool(first, 'grace', '--end');
    await serves(test, 0);
    await signsIn();
  });
  await test.step('a second machine without the list makes no second cluster', async () => {
    await configure(second);
    await second.compose('up', '--detach');
    await logs(second, /CLI_INIT_NOT_FIRST/);
    await second.compose('stop');
  });
  return signsIn;
}

async function onThree(test: Test, signsIn: () => Promise<void>): Promise<void> {
  const { shells, internet, configure } = test.cluster;
  const [first, second, third] = shells as [Operator, Operator, Operator];
  const start = (shell: Operator) => shell.paste(inlineOf(PAGE, 'On one machine after another'));
  const erase = (shell: Operator) => shell.paste(inlineOf(README, '## Remove Rockpool'));
  const allServe = async () => {
    for (const at of shells.keys()) await serves(test, at, '/n/this-machine/readyz');
    for (const at of shells.keys()) await serves(test, at, '/mailbox');
    await eventually(() => rockpool(first, 'may-stop'), SETTLED_MS);
  };
  await test.step('it grows to three, each with a certificate', async () => {
    await internet.name(HOST, ADDRESSES);
    const lines = blockOf(PAGE, '## Start or grow', {
      '198.51.100.1,198.51.100.2,198.51.100.3': ADDRESSES.join(),
      ': SECRET': `: ${randomBytes(32).toString('hex')}`,
    });
    for (const shell of shells) await configure(shell, lines).then(() => start(shell));
    await allServe();
    await signsIn();
  });
  await test.step('an empty machine rejoins, and orders no new certificate', async () => {
    await erase(first);
    await start(first);
    await allServe();
    assert.doesNotMatch(await first.compose('logs'), /Getting a certificate/);
  });
  await test.step('the last machine recovers, and the others join it', async () => {
    await Promise.all([first, third].map(erase));
    await second.paste(blockOf(PAGE, 'On the remaining machine'), { confirms: true });
    await Promise.all([first, third].map(start));
    await allServe();
    await rockpool(second, 'grace', '--end');
    await signsIn();
  });
  await test.step('three empty machines wait until they are told to form a cluster', async () => {
    await Promise.all(shells.map(erase));
    await Promise.all(shells.map(start));
    await logs(first, /all are empty/);
    assert.match(await third.paste(blockOf(PAGE, 'If all machines are new')), /#admin=/);
    await allServe();
  });
}

function rockpool(shell: Operator, ...args: readonly string[]): Promise<string> {
  return shell.compose('exec', '-T', 'rockpool', 'rockpool', ...args);
}

function logs(shell: Operator, words: RegExp): Promise<void> {
  return eventually(async () => assert.match(await shell.compose('logs'), words));
}

function serves({ cluster: { internet } }: Test, machine: number, path = '/'): Promise<string> {
  const curl = `curl --fail --silent --show-error --max-time 15 --cacert ${internet.rootPath} --resolve ${HOST}:443:${ADDRESSES[machine]} https://${HOST}${path}`;
  return eventually(
    () => run('env', [...internet.enter, ...curl.split(' ')], process.env),
    SETTLED_MS,
  );
}

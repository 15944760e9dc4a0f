import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import type { Machine } from '../kit/machines/machine.ts';
import { Machines } from '../kit/machines/machines.ts';
import type { Person } from '../kit/person.ts';
import { canary } from '../kit/privacy/canary.ts';

/** An idle device notices a silent machine after 10 s, and a connection that was begun meanwhile is tried anew. */
const MEET_TIMEOUT_MS = 45_000;
const [FIRST, SECOND, THIRD, FOURTH, FIFTH] = [0, 1, 2, 3, 4] as const;
const NEW_HOST = 'moved.test';

type Test = ClusterTest<Machines>;

/** The steps of docs/operating/other-ways.md, while people talk in browsers. */
requires(() => Machines.missingRequirement());

journey(
  'containers on one, three and five machines: lost, replaced, moved to another name',
  tags({ tier: 'nightly' }),
  async () => {
    await runOnServers(await Machines.build(FIFTH + 1), run);
  },
);

async function run(test: Test): Promise<void> {
  const { cluster } = test;
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  const people = [ada, ben];
  await test.step('one machine serves two people', async () => {
    await cluster.start();
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(canary('Pool'));
    await ben.joinAsNewcomer(await ada.invite());
    await converse(people);
  });
  await test.step('it becomes the first of several', () => cluster.openToOthers());
  await test.step('a further machine without COMPOSE_FILE starts no second cluster', async () => {
    const second = cluster.all[SECOND]!;
    await second.configure({ MACHINE_ADDRESS: second.address, MACHINE_PEERS: '198.51.100.1' });
    await assert.rejects(second.compose('up', '--detach'));
    assert.match(await second.compose('logs', 'settings'), /COMPOSE_FILE=\S+further-machine.yml/);
  });
  for (const machine of [SECOND, THIRD]) await addMachine(test, machine);
  await test.step('all machines lead to the mailbox on the second', () =>
    cluster.placeMailbox(SECOND));
  await test.step('the others get standbys', () => cluster.addStandbys([SECOND, FIRST, THIRD]));
  for (const machine of [FIRST, SECOND, THIRD]) await loseMachine(test, machine, people);
  await test.step('a machine without its node leads visitors on', async () => {
    await cluster.all[SECOND]!.compose('stop', 'node-1');
    await cluster.serves(SECOND);
    await cluster.all[SECOND]!.compose('start', 'node-1');
    await cluster.areReady();
  });
  await test.step('a node without its volume comes back by itself', () =>
    cluster.loseVolume(THIRD));
  await test.step('all machines lose power; people talk, and all data is there afterwards', async () => {
    const invite = await ada.invite();
    const powerOn = await cluster.losePower();
    await converse(people);
    await powerOn();
    await Promise.all(people.map((person) => person.reload()));
    await meetGuest(test, invite, people);
  });
  await checkGuards(test);
  for (const machine of [FOURTH, FIFTH]) await addMachine(test, machine);
  await test.step('the first machine is retired', async () => {
    await cluster.retire(FIRST, ['1', '2', '3']);
    await meetGuest(test, await ada.invite(), people);
  });
  await test.step('without its volumes it starts no second cluster', async () => {
    const first = cluster.all[FIRST]!;
    await assert.rejects(first.compose('up', '--detach'));
    assert.match(await first.compose('logs', 'init'), /CLI_INIT_NOT_FIRST/);
    await first.compose('down', '--volumes');
  });
  await moveToNewName(test, ada, ben);
  await test.step('all machines but one are lost, and that one recovers', async () => {
    await cluster.recoverOn(SECOND, NEW_HOST);
    await ben.reload();
    await converse(people);
  });
}

function addMachine(test: Test, machine: number): Promise<void> {
  return test.step(`machine ${machine + 1} joins, gets a certificate and answers STUN`, async () => {
    await test.cluster.join(machine);
    assert.ok(await test.cluster.answersStun(machine));
  });
}

async function checkGuards(test: Test): Promise<void> {
  const { cluster } = test;
  const [first, second, third] = cluster.all as [Machine, Machine, Machine];
  await test.step('apply refuses the address of another machine', async () => {
    const undo = await second.configure({ MACHINE_ADDRESS: third.address });
    await assert.rejects(second.apply(), /Nothing was changed.*MACHINE_ADDRESS/).finally(undo);
  });
  await test.step('apply restarts no node that the majority needs', async () => {
    await third.compose('stop', 'node-1');
    await assert.rejects(second.apply(), /CLI_MAJORITY_NEEDED/);
    await third.compose('start', 'node-1');
    await cluster.areReady();
  });
  await test.step('a further machine encrypts backups with the key of the first', async () => {
    const secret = await first.rockpool('backup', '--new-key', '--print');
    const key = /age1\w+/.exec(secret)?.[0] ?? '';
    await first.compose(
      'exec',
      '-T',
      '-e',
      `ROCKPOOL_BACKUP_KEY=${key}`,
      'node-1',
      'rockpool',
      'reload',
      '--environment',
    );
    assert.match(
      await second.rockpool('backup', '/backups/now'),
      new RegExp(`encrypted for ${key}`),
    );
  });
}

/** Cuts a machine off while DNS still names it. */
async function loseMachine(test: Test, machine: number, people: readonly Person[]): Promise<void> {
  const { cluster } = test;
  const name = `machine ${machine + 1}`;
  const invite = await people[0]!.invite();
  await test.step(`${name} is cut off, and people talk`, async () => {
    await cluster.cutOff(machine);
    await converse(people);
    for (const other of cluster.members.filter((it) => it !== machine))
      await cluster.serves(other, undefined, '/mailbox');
  });
  await test.step('a new person signs up, and talks with all', () =>
    meetGuest(test, invite, people));
  await test.step(`${name} is back`, async () => {
    await cluster.cut([]);
    await cluster.areReady();
  });
}

async function meetGuest(test: Test, invite: string, people: readonly Person[]): Promise<void> {
  const guest = await test.person('guest');
  await guest.joinAsNewcomer(invite);
  // A newcomer's conversation opens at the first unread message. Writing leads to its end, where the answers appear.
  await converse([guest, ...people]);
  await guest.leave();
}

async function moveToNewName(test: Test, ada: Person, ben: Person): Promise<void> {
  const { cluster } = test;
  await ada.say('before the move');
  await test.step('apply refuses a new host name without the former one', async () => {
    await cluster.all[SECOND]!.configure({ ROCKPOOL_HOST: NEW_HOST });
    await assert.rejects(cluster.all[SECOND]!.apply(), /CLI_HOST_CHANGED/);
  });
  for (const machine of cluster.members) {
    await test.step(`machine ${machine + 1} gets a new host name`, () =>
      cluster.rename(machine, NEW_HOST));
  }
  await test.step('apply reads a changed Caddyfile', async () => {
    const { deploy } = cluster.all[SECOND]!;
    const path = join(deploy, 'Caddyfile');
    const added = 'handle /added.txt {\nrespond 200\n}\nhandle /ws {';
    await writeFile(path, (await readFile(path, 'utf8')).replace('handle /ws {', added));
    await cluster.all[SECOND]!.apply();
    await cluster.serves(SECOND, NEW_HOST, '/added.txt');
  });
  await test.step('the page names it, and the old passkey signs in there', async () => {
    const link = await ada.page.getByRole('link', { name: NEW_HOST }).getAttribute('href');
    await ada.signIn(link ?? '');
    await ada.reads('before the move');
    await meetGuest(test, await ada.invite(), [ada, ben]);
  });
  await test.step('the old passkey locks the browser there', async () => {
    await ada.openSetting('Account');
    await ada.pressAdvanced('Lock this browser');
    await ada.press('Lock with your passkey');
    await ada.press('Unlock with your passkey');
    // The account is older than the mailbox, so what she has read is known only under the former name.
    await ada.list('Messages').getByRole('listitem').first().waitFor();
    await ada.goToEnd();
    await ada.reads('before the move');
  });
}

/** Everybody reads what each person writes. */
async function converse(people: readonly Person[]): Promise<void> {
  const others = people.length - 1;
  await Promise.all(people.map((person) => person.isConnectedTo(others, MEET_TIMEOUT_MS)));
  for (const from of people) {
    const text = canary('words');
    await from.say(text);
    await Promise.all(people.map((person) => person.reads(text)));
  }
}

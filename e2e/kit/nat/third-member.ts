// What two homes can do with the help of a third member, whose agent has a public address.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { digest } from '../files/digest.ts';
import type { LabPeople } from './lab-people.ts';
import type { LabServers } from './lab-servers.ts';
import { INTERNET, type NatLab } from './nat-lab.ts';

const FILE_BYTES = 24 * 2 ** 20;
const FILE_TIMEOUT_MS = 90_000;

/** Two strict homes exchange a message and a file, and connect directly once one router allows it. */
export async function throughMember(lab: NatLab, servers: LabServers, people: LabPeople) {
  const { ada, ben } = people;
  await people.addThirdMember();
  for (const client of ['a', 'b'] as const) {
    await lab.setHome(client, { nat: 'symmetric' });
    await servers.cutConnections(client);
  }
  await people.reload();
  await seesBoth(people, 'member');
  await ada.press('Connection details');
  await ada
    .list('Members')
    .getByText(/connected through Cleo/)
    .first()
    .waitFor();
  await ada.say('through Cleo');
  await ben.reads('through Cleo');
  const path = join(servers.directory, 'relayed.bin');
  await writeFile(path, randomBytes(FILE_BYTES));
  await ada.attach(path);
  assert.equal(await digest(await ben.save('relayed.bin', FILE_TIMEOUT_MS)), await digest(path));

  await lab.moveToOther('a', { nat: 'symmetric' });
  // Not the browser: it announces its mDNS names only on the networks that it had at its start.
  const { outcome, seconds } = await people.sees('agent', ['direct']);
  assert.equal(outcome, 'direct');
  return (
    'Two symmetric homes exchange a message and a file through a third member. One client moves to the ' +
    `other one's LAN, and reaches its agent directly after ${seconds.toFixed(1)} s.`
  );
}

/** All nodes are killed, and then the direct path between the homes breaks. */
export async function withoutServers(lab: NatLab, servers: LabServers, people: LabPeople) {
  await people.addThirdMember();
  for (const client of ['a', 'b'] as const) {
    await lab.setHome(client, { nat: 'none' });
    await servers.cutConnections(client);
  }
  await people.reload();
  await seesBoth(people, 'direct');
  await people.ada.isConnectedTo(3);
  for (const node of [1, 2, 3]) await servers.killNode(node);
  const homes = ['from', '198.51.100.0/24', 'to', '198.51.100.0/24', 'blackhole'];
  await lab.spaces.ip(INTERNET, 'rule', 'add', ...homes);
  const relayedSeconds = await seesBoth(people, 'member');
  await people.ada.say('without servers');
  await people.ben.reads('without servers');
  await lab.spaces.ip(INTERNET, 'rule', 'delete', ...homes);
  // Without STUN, two browsers know no address of each other.
  const direct = await people.sees('agent', ['direct']);
  assert.equal(direct.outcome, 'direct');
  return (
    'All nodes are killed, and the path between two homes breaks: they are connected through a third member after ' +
    `${relayedSeconds.toFixed(1)} s. When the path is back, a browser reaches the agent directly after ` +
    `${direct.seconds.toFixed(1)} s.`
  );
}

/** Resolves to the seconds until Ada has this path to Ben's browser and to his agent. */
async function seesBoth(people: LabPeople, path: 'direct' | 'member'): Promise<number> {
  const seen = await Promise.all([people.sees('browser', [path]), people.sees('agent', [path])]);
  assert.deepEqual(
    seen.map(({ outcome }) => outcome),
    [path, path],
  );
  return Math.max(...seen.map(({ seconds }) => seconds));
}

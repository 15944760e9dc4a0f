import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canary, searchCanaries } from '../kit/canary.ts';
import { Deployment, otherThan } from '../kit/deployment.ts';
import {
  checkChangedSetting,
  checkContainers,
  checkFrontDoor,
  checkMetricsAndStun,
  checkNothingWritten,
  checkWrongSetting,
} from '../kit/deployment-checks.ts';
import type { ClusterTest, Journey } from '../kit/journey.ts';
import type { Person } from '../kit/person.ts';
import { checkTrialContainer } from '../kit/trial-container.ts';

/** The node whose volume is deleted first. */
const LOST = 3;
/** The only node that keeps its volume when two are deleted. */
const LEFT = 2;
const SEARCHED_BYTES_MIN = 50_000;
/** Mount points in the read-only container of the front door. */
const MOUNTS = ['/config', '/data', '/etc', '/etc/caddy', '/etc/caddy/Caddyfile'];

/** Starts the containers of deploy/ and checks what its README promises. */
export const journey: Journey = {
  name: 'deploy',
  tier: 'nightly',
  summary: 'containers behind TLS: isolation, killed nodes, lost volumes, restarts',
  missingRequirement: () => Deployment.missingRequirement(),
  runOnDeployment: async (test) => {
    const { cluster } = test;
    await test.step('the front door serves each node over TLS with secure headers', () => {
      return checkFrontDoor(cluster);
    });
    await test.step('metrics are private, STUN answers', () => checkMetricsAndStun(cluster));
    await test.step('every container has minimal privileges', () => checkContainers(cluster));
    await test.step('a wrong setting changes nothing', () => checkWrongSetting(cluster));
    await test.step('a changed setting restarts one node after another', () => {
      return checkChangedSetting(cluster);
    });
    await test.step('a single container gets a certificate and serves Rockpool', () => {
      return checkTrialContainer(cluster);
    });
    await test.step('every node gets a new key', async () => {
      for (const node of cluster.nodes) {
        assert.match(await cluster.exec(`node-${node}`, 'rockpool', 'renew-key'), /has a new key/);
      }
    });
    await runSteps(test);
  },
};

async function runSteps(test: ClusterTest<Deployment>): Promise<void> {
  const { cluster } = test;
  const pool = canary('Pool');
  const texts = {
    before: canary('before'),
    killed: canary('killed'),
    gone: canary('gone'),
    few: canary('few'),
    replaced: canary('replaced'),
  };
  const later = { alone: canary('alone'), again: canary('again') };
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  const [cam, dan] = [await test.person('cam'), await test.person('dan')];

  await test.step('two people exchange messages', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(pool);
    await ben.joinAsNewcomer(await ada.invite());
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await sendText(ada, [ben], texts.before);
  });
  await test.step('members can use the relay, after its secret was changed', async () => {
    const started = async () => (await cluster.container('front-door')).State.StartedAt;
    const before = await started();
    await cluster.change({ RELAY_SECRET: 'another-secret' });
    assert.match(await cluster.exec('relay', 'cat', 'started.conf'), /=another-secret$/m);
    assert.equal(await started(), before, 'the front door had no reason to restart');
    await usesRelay(cluster, ada);
  });
  await test.step('after kill -9 of a node, clients are notified, messages arrive, and the node restarts', async () => {
    const killed = otherThan(await ben.homeNode(), cluster.nodes);
    const notified = ben.hearsOfServers(new RegExp(`Node ${killed} stopped; no action needed`));
    await cluster.killNode(killed);
    await Promise.all([notified, sendText(ada, [ben], texts.killed)]);
    const back = ben.hearsOfServers(new RegExp(`Node ${killed} is back`));
    await Promise.all([cluster.nodeRestarted(killed), back]);
  });
  const gone = await ada.homeNode();
  await test.step('a third person joins while a node stays down', async () => {
    await cluster.takeDown(gone);
    const words = new RegExp(`Node ${gone} stopped; no action needed`);
    await Promise.all([ada.hearsOfServers(words), ben.hearsOfServers(words)]);
    await cam.joinAsNewcomer(await ada.invite());
    await cam.isConnectedTo(2);
    await sendText(cam, [ada, ben], texts.gone);
    assert.equal((await cluster.ask({ path: `/n/${gone}/livez` })).status, 502);
  });
  await test.step('that node comes back', async () => {
    // The message disappears after a while, so start to wait before the node is started.
    const notified = [ada, ben, cam].map((person) => person.hearsOfServers(/is back/));
    await Promise.all([cluster.startNode(gone), ...notified]);
  });

  await test.step('with one node of three, members still connect to each other', async () => {
    await Promise.all([cluster.takeDown(1), cluster.takeDown(3)]);
    await ada.hearsOfServers(/Node 1, 3 stopped/);
    assert.equal((await cluster.ask({ path: '/n/2/readyz' })).status, 503);
    await Promise.all([ada, ben].map((person) => person.reload()));
    await Promise.all([ada, ben].map((person) => person.isConnectedTo(2)));
    await sendText(ada, [ben, cam], texts.few);
    await Promise.all([cluster.startNode(1), cluster.startNode(3)]);
  });

  await test.step('a lost volume is replaced by a new node, as in the README', async () => {
    await cluster.replaceVolume(LOST);
    await reconnect([ada, ben, cam]);
    await sendText(ben, [ada, cam], texts.replaced);
  });
  const invite = await test.step('an invite is made', () => ada.invite());
  const logs = await test.step('nothing was written outside the volumes', async () => {
    await checkNothingWritten(cluster, MOUNTS);
    return cluster.logs();
  });
  await test.step('members still exchange messages after docker-compose down', async () => {
    await cluster.down();
    await ada.hearsOfServers(/No server answers/);
    await sendText(ben, [ada, cam], later.alone);
  });
  await test.step('data and invite still exist after docker-compose up', async () => {
    await cluster.up();
    await Promise.all([ada, ben, cam].map((person) => person.reload()));
    await dan.joinAsNewcomer(invite);
    await Promise.all([ada, ben, cam, dan].map((person) => person.seesOnline(4)));
    await Promise.all([ada, ben, cam, dan].map((person) => person.isConnectedTo(3)));
    await ada.reads(later.alone);
    await sendText(dan, [ada, ben, cam], later.again);
  });
  const lost = await loseMajority(test, [ada, ben, cam, dan]);
  await test.step('no name or message is on a server’s disk or in its log', async () => {
    const secrets = [pool, ...Object.values(texts), ...Object.values(later), ...lost];
    await assertNoCanary(cluster, secrets, logs);
  });
}

/** Tests the relay as deploy/README.md describes. The test runs on the relay's own machine, to which relays forward nothing. */
async function usesRelay(cluster: Deployment, owner: Person): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-relay-'));
  const device = await cluster.agentDevice(directory);
  try {
    await device.joinAccount(owner, 2);
    const { out } = await device.agent.run(['doctor', '--network']);
    assert.match(out, /The relay of your server answers/);
  } finally {
    await device.leave();
    await rm(directory, { recursive: true });
  }
}

/** Loses a majority of the volumes and recovers as the README describes. Resolves to the texts that were sent. */
async function loseMajority(
  test: ClusterTest<Deployment>,
  people: readonly Person[],
): Promise<string[]> {
  const { cluster } = test;
  const [ada, ...others] = people;
  const texts = { restored: canary('restored'), recovered: canary('recovered') };
  await test.step('after the loss of all volumes, a backup restores accounts and pool', async () => {
    await cluster.backUp();
    await cluster.restore();
    await reconnect(people);
    await sendText(ada!, others, texts.restored);
  });
  await test.step('after the loss of two volumes, the third node recovers and two nodes join it', async () => {
    await cluster.recover(LEFT);
    await reconnect(people);
    await sendText(ada!, others, texts.recovered);
    await cluster.exec(`node-${LEFT}`, 'rockpool', 'grace', '--end');
    await ada!.invite();
  });
  return Object.values(texts);
}

async function reconnect(people: readonly Person[]): Promise<void> {
  await Promise.all(people.map((person) => person.reload()));
  await Promise.all(people.map((person) => person.isConnectedTo(people.length - 1)));
}

async function sendText(from: Person, to: readonly Person[], text: string): Promise<void> {
  await from.say(text);
  await Promise.all(to.map((person) => person.reads(text)));
}

async function assertNoCanary(
  cluster: Deployment,
  secrets: readonly string[],
  earlierLogs: string,
): Promise<void> {
  const places = { 'the logs before': earlierLogs, 'the logs': await cluster.logs() };
  const finds: string[] = [];
  let onDisk = 0;
  for (const directory of await cluster.dataDirectories()) {
    const search = await searchCanaries(secrets, directory, places);
    finds.push(...search.finds);
    onDisk += search.bytesRead - places['the logs'].length - earlierLogs.length;
  }
  assert.deepEqual(finds, []);
  assert.ok(onDisk > SEARCHED_BYTES_MIN, `only ${onDisk} bytes were on disk`);
}

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Deployment, otherThan } from '../kit/deployment/deployment.ts';
import {
  checkChangedSetting,
  checkContainers,
  checkMailbox,
  checkMetricsAndStun,
  checkNothingWritten,
  checkReverseProxy,
} from '../kit/deployment/deployment-checks.ts';
import { checkApplyRefuses, checkUpFallsBack } from '../kit/deployment/deployment-mistakes.ts';
import { blockOf, inlineOf, settingsOf } from '../kit/deployment/page-commands.ts';
import {
  behindProxy,
  joinProxyNetwork,
  PROXIES,
  removeProxyNetwork,
} from '../kit/deployment/proxy-container.ts';
import { checkTrialContainer } from '../kit/deployment/trial-container.ts';
import { isOnPath } from '../kit/is-on-path.ts';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import type { Person } from '../kit/person.ts';
import { canary, searchCanaries } from '../kit/privacy/canary.ts';
import { stunReturnsOurPort } from '../kit/servers/stun-request.ts';

const FILE_BYTES = 600_000;
const FILE_TIMEOUT_MS = 60_000;
/** Nodes check every 15 s, and the page asks them in turn. */
const HEALTH_TIMEOUT_MS = 120_000;
const SEARCHED_BYTES_MIN = 50_000;
/** Mount points in the read-only containers. */
const MOUNTS = ['/config', '/data', '/etc', '/etc/caddy', '/etc/caddy/Caddyfile', '/settings'];

type Test = ClusterTest<Deployment>;

/** Names and messages that no server may learn. */
const secrets: string[] = [];

/** Begins with the commands of docs/operating/other-ways.md in a clean clone, and checks what the pages for operators promise. */
requires(async () => {
  if (!(await isOnPath('traefik'))) return 'there is no traefik (conda-forge has it)';
  return Deployment.missingRequirement();
});

journey(
  'containers behind TLS: mistakes in .env, killed nodes, lost volumes, proxies',
  tags({ tier: 'nightly' }),
  async () =>
    runOnServers(await Deployment.start(), async (test) => {
      const [ada, ben] = [await test.person('ada'), await test.person('ben')];
      await firstUse(test, ada, ben);
      await changeSettings(test, ada);
      await loseNodes(test, ada, ben);
      await makeMistakes(test, ada, ben);
      await useProxies(test, ada, ben);
      await test.step('a single container gets a certificate, and grows to three nodes', async () => {
        await test.cluster.operator.compose('down', '--volumes');
        await checkTrialContainer(test.cluster);
      });
    }),
);

async function firstUse(test: Test, ada: Person, ben: Person): Promise<void> {
  const { cluster } = test;
  await test.step('two people sign up, and exchange a message and a file', async () => {
    await ada.createAccount(await cluster.firstAdminLink());
    await ada.createPool(secret('Pool'));
    await ben.joinAsNewcomer(await ada.invite());
    await Promise.all([ada.isConnectedTo(1), ben.isConnectedTo(1)]);
    await sendText(ada, [ben]);
    await sendFile(ben, ada);
  });
  await test.step('after kill -9 of a node they are notified and go on, and the node restarts', async () => {
    const killed = otherThan(await ben.homeNode(), cluster.nodes);
    const notified = ben.hearsOfServers(new RegExp(`Node ${killed} stopped; no action needed`));
    await cluster.killNode(killed);
    await Promise.all([
      notified.then(() => ben.hearsOfServers(new RegExp(`Node ${killed} is back`))),
      sendText(ada, [ben]).then(() => sendFile(ada, ben)),
      cluster.nodeRestarted(killed),
    ]);
  });
  await test.step('the front door serves each node over TLS with secure headers', () => {
    return checkReverseProxy(cluster);
  });
  await test.step('metrics are private, STUN answers', () => checkMetricsAndStun(cluster));
  await test.step('every container has minimal privileges', () => checkContainers(cluster));
}

async function makeMistakes(test: Test, ada: Person, ben: Person): Promise<void> {
  const { cluster } = test;
  await test.step('with a mistake in .env, apply changes nothing', () =>
    checkApplyRefuses(cluster));
  await test.step('with wrong values, up brings the cluster back', () => {
    const wrong = { ROCKPOOL_RELAY: 'y', FRONT_DOOR_SCHEME: 'HTTP', STUN_PORT: 'none' };
    return checkUpFallsBack(cluster, wrong, /must be yes or no/);
  });
  await test.step('apply brings back nodes whose containers were removed', async () => {
    await cluster.operator.compose('rm', '--stop', '--force', 'node-2', 'node-3');
    await cluster.operator.apply();
    for (const node of cluster.nodes) assert.ok(await cluster.isReady(node));
  });
  await test.step('after up with a misspelt host name, people go on', async () => {
    await checkUpFallsBack(cluster, { ROCKPOOL_HOST: 'rockpol.localhost' }, /CLI_HOST_CHANGED/);
    await reconnect([ada, ben]);
    await sendText(ada, [ben]);
    assert.equal((await cluster.ask({ path: '/mailbox' })).status, 200);
  });
}

async function changeSettings(test: Test, ada: Person): Promise<void> {
  const { cluster } = test;
  const page = 'docs/operating/other-ways.md';
  await test.step('one setting starts the mailbox', () => checkMailbox(cluster));
  await test.step('a relay and other ports restart one node after another', async () => {
    const lines = blockOf(page, 'Beside a coturn') + inlineOf(page, '**Relay:**');
    await checkChangedSetting(cluster, settingsOf(lines));
    await cluster.isHealthy();
    assert.ok(await stunReturnsOurPort('127.0.0.1', Number(settingsOf(lines)['STUN_PORT'])));
  });
  await test.step('members can use the relay, after its secret was changed', async () => {
    const started = async () => (await cluster.container('front-door')).State.StartedAt;
    const before = await started();
    await cluster.change({ RELAY_SECRET: 'another-secret' });
    assert.match(await cluster.exec('relay', 'cat', 'started.conf'), /=another-secret$/m);
    assert.equal(await started(), before, 'the front door had no reason to restart');
    await usesRelay(cluster, ada);
  });
  await test.step('Administration is all well, and names a killed STUN server and relay', async () => {
    await ada.openSetting('Administration');
    await shows(ada, /Everything works/);
    for (const [service, words] of [
      ['stun', /The STUN server stun:\S+ does not answer/],
      ['relay', /The relay turn:\S+ does not answer/],
    ] as const) {
      await cluster.operator.compose('kill', service);
      await shows(ada, words);
      await cluster.operator.compose('restart', service);
    }
    await shows(ada, /Everything works/);
    await ada.page.keyboard.press('Escape');
  });
  await test.step('every node gets a new key', async () => {
    for (const node of cluster.nodes) {
      assert.match(await cluster.exec(`node-${node}`, 'rockpool', 'renew-key'), /has a new key/);
    }
  });
}

function shows({ page }: Person, words: RegExp): Promise<void> {
  return page.getByText(words).first().waitFor({ timeout: HEALTH_TIMEOUT_MS });
}

async function useProxies(test: Test, ada: Person, ben: Person): Promise<void> {
  const { cluster } = test;
  try {
    await test.step('the front door joins the network of a proxy', () => joinProxyNetwork(cluster));
    for (const [name, containerOf] of Object.entries(PROXIES)) {
      await test.step(`people meet through ${name} in a container`, async () => {
        await behindProxy(cluster, await containerOf(cluster), async () => {
          await reconnect([ada, ben]);
          await ada.invite();
          await sendText(ada, [ben]);
        });
      });
    }
  } finally {
    await removeProxyNetwork(cluster);
  }
}

async function loseNodes(test: Test, ada: Person, ben: Person): Promise<void> {
  const { cluster } = test;
  const [cam, dan] = [await test.person('cam'), await test.person('dan')];
  const alone = secret('alone');
  const gone = await ada.homeNode();
  await test.step('a third person joins while a node stays down', async () => {
    await cluster.takeDown(gone);
    const words = new RegExp(`Node ${gone} stopped; no action needed`);
    await Promise.all([ada.hearsOfServers(words), ben.hearsOfServers(words)]);
    await cam.joinAsNewcomer(await ada.invite());
    await cam.isConnectedTo(2);
    await sendText(cam, [ada, ben]);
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
    await sendText(ada, [ben, cam]);
    await Promise.all([cluster.startNode(1), cluster.startNode(3)]);
  });

  await test.step('a lost volume is replaced by a new node, as in the README', async () => {
    await cluster.replaceVolume();
    await reconnect([ada, ben, cam]);
    await sendText(ben, [ada, cam]);
  });
  const invite = await test.step('an invite is made', () => ada.invite());
  const logs = await test.step('nothing was written outside the volumes', async () => {
    await checkNothingWritten(cluster, MOUNTS);
    return cluster.logs();
  });
  await test.step('members still exchange messages after docker compose down', async () => {
    await cluster.down();
    await ada.hearsOfServers(/No server answers/);
    await sendText(ben, [ada, cam], alone);
  });
  await test.step('data and invite still exist after docker compose up', async () => {
    await cluster.up();
    await Promise.all([ada, ben, cam].map((person) => person.reload()));
    await dan.joinAsNewcomer(invite);
    await Promise.all([ada, ben, cam, dan].map((person) => person.seesOnline(4)));
    await Promise.all([ada, ben, cam, dan].map((person) => person.isConnectedTo(3)));
    await ada.reads(alone);
    await sendText(dan, [ada, ben, cam]);
  });
  await loseMajority(test, [ada, ben, cam, dan]);
  await test.step('no name or message is on a server’s disk or in its log', async () => {
    await assertNoCanary(cluster, logs);
  });
  await Promise.all([cam.leave(), dan.leave()]);
}

/** Tests the relay as docs/operating/other-ways.md describes. The test runs on the relay's own machine, to which relays forward nothing. */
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

/** Loses a majority of the volumes and recovers as the README describes. */
async function loseMajority(test: Test, people: readonly Person[]): Promise<void> {
  const { cluster } = test;
  const [ada, ...others] = people;
  const backup = await test.step('backups are made and copied', () => cluster.backUp());
  await test.step('after the loss of all volumes, up makes no second cluster', async () => {
    await cluster.loseAllVolumes();
    await assert.rejects(cluster.up());
    assert.match(await cluster.logs(), /CLI_INIT_NOT_NEW/);
  });
  await test.step('a backup restores accounts and pool', async () => {
    await cluster.restore(backup);
    await reconnect(people);
    await sendText(ada!, others);
  });
  await test.step('after the loss of two volumes, the third node recovers and two nodes join it', async () => {
    await cluster.recover();
    await reconnect(people);
    await sendText(ada!, others);
    await cluster.exec('node-1', 'rockpool', 'grace', '--end');
    await ada!.invite();
  });
}

async function reconnect(people: readonly Person[]): Promise<void> {
  await Promise.all(people.map((person) => person.reload()));
  await Promise.all(people.map((person) => person.isConnectedTo(people.length - 1)));
}

function secret(word: string): string {
  const text = canary(word);
  secrets.push(text);
  return text;
}

async function sendFile(from: Person, to: Person): Promise<void> {
  const [name, content] = [`${secret('file')}.bin`, randomBytes(FILE_BYTES)];
  await from.drop(name, 'application/octet-stream', content);
  assert.ok(content.equals(await readFile(await to.save(name, FILE_TIMEOUT_MS))));
}

async function sendText(
  from: Person,
  to: readonly Person[],
  text = secret('words'),
): Promise<void> {
  await from.say(text);
  await Promise.all(to.map((person) => person.reads(text)));
}

async function assertNoCanary(cluster: Deployment, earlierLogs: string): Promise<void> {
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

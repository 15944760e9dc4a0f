// Makes a release, and uses its files with the commands of docs/operating/other-ways.md.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Deployment } from '../kit/deployment/deployment.ts';
import { checkFrontDoor, checkRestartsInTurn } from '../kit/deployment/deployment-checks.ts';
import { exchange, meet } from '../kit/deployment/first-use.ts';
import { caddyImage, LabEngine } from '../kit/deployment/lab-engine.ts';
import { blockOf, inlineOf } from '../kit/deployment/page-commands.ts';
import { ReleaseFiles } from '../kit/deployment/release-files.ts';
import { type ClusterTest, journey, report, requires, runOnServers, tags } from '../kit/journey.ts';
import type { Person } from '../kit/person.ts';
import { stunReturnsOurPort } from '../kit/servers/stun-request.ts';
import { Program } from '../kit/versions/program.ts';

const RELEASED = 'b3f8dd52';
const STUN_PORT = 3480;
/** The command `invite` of that release does not wait for a node that is starting. */
const UNTIL_READY =
  "timeout 100 sh -c 'until docker compose exec -T node-1 rockpool status; do sleep 1; done' </dev/null";
const PAGE = 'docs/operating/other-ways.md';

type Test = ClusterTest<Deployment>;

requires(async () => (await Program.missingCommit(RELEASED)) ?? Deployment.missingRequirement());

journey(
  'the files of a release start, and upgrade released containers, which can go back',
  tags({ tier: 'nightly' }),
  async () => {
    const engine = await LabEngine.start();
    try {
      await engine.makeReleaseBases();
      report(`  making the release of ${RELEASED} takes minutes, once`);
      const released = await ReleaseFiles.released(engine, RELEASED);
      report('  making the release of this clone');
      const current = await ReleaseFiles.current(engine);
      await runOnServers(await current.start(engine), (it) => useNew(it, current));
      // That release has no Caddy in its files, and its operators have pulled this one.
      await engine.docker('tag', caddyImage(), 'caddy:2');
      const upgrade = (test: Test) => upgradeAndGoBack(test, released, current);
      await runOnServers(await released.start(engine, UNTIL_READY), upgrade);
    } finally {
      await engine.stopUnlessItRan();
    }
  },
);

async function useNew(test: Test, { directory, version }: ReleaseFiles): Promise<void> {
  const { cluster } = test;
  const { operator } = cluster;
  await test.step('two people sign up on the new release, and exchange a message and a file', async () => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    await meet(await cluster.firstAdminLink(), ada, ben);
    await exchange(ada, ben);
    await checkFrontDoor(cluster);
  });
  await test.step('the files have every image, for both architectures', async () => {
    const images = await linesOf(cluster, 'config', '--images');
    for (const architecture of ['arm64', 'amd64']) {
      const file = join(directory, `rockpool-${version}-images-${architecture}.tar.gz`);
      const loaded = await operator.docker('load', '--quiet', '--input', file);
      assert.deepEqual(loaded.match(/(?<=^Loaded image: ).+/gm)?.sort(), images);
      const found = await operator.docker('inspect', '--format', '{{.Architecture}}', ...images);
      assert.deepEqual(new Set(found.split('\n')), new Set([architecture]));
    }
  });
}

async function upgradeAndGoBack(
  test: Test,
  released: ReleaseFiles,
  current: ReleaseFiles,
): Promise<void> {
  const { cluster } = test;
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  const people = [ada, ben];
  await test.step(`two people sign up on ${RELEASED}`, async () => {
    await meet(await cluster.firstAdminLink(), ada, ben);
    await exchange(ada, ben);
  });
  const before = await imagesOf(cluster);
  await test.step('the upgrade restarts one node after another, with new images', async () => {
    await cluster.operator.paste(inlineOf(PAGE, 'make a backup:'));
    await install(cluster, current);
    for (const image of await imagesOf(cluster)) assert.ok(!before.includes(image));
  });
  await test.step('the accounts are kept, and a third person joins', () => goOn(test, people));
  await test.step('the old release comes back, with a setting that it does not have', async () => {
    await cluster.operator.configure({ [inlineOf(PAGE, 'that it does not have')]: `${STUN_PORT}` });
    await install(cluster, released);
    await cluster.operator.paste(inlineOf(PAGE, 'remove the newer containers'));
    assert.deepEqual(await imagesOf(cluster), before);
    assert.deepEqual(
      await linesOf(cluster, 'ps', '--all', '--format', '{{.Service}}'),
      await linesOf(cluster, 'config', '--services'),
    );
  });
  await test.step('the accounts are kept, and a fourth person joins', () => goOn(test, people));
  await test.step('a second upgrade uses that setting, and everybody is back', async () => {
    await install(cluster, current);
    assert.ok(await stunReturnsOurPort('127.0.0.1', STUN_PORT));
    await signInAgain(people);
  });
}

/** Steps 2 and 3 of the page. */
async function install(cluster: Deployment, { directory }: ReleaseFiles): Promise<void> {
  const { operator } = cluster;
  const own = { DIR: join(operator.deploy, '..', '..') };
  await operator.paste(blockOf(PAGE, '## Upgrade separate containers', own), { cwd: directory });
  await checkRestartsInTurn(cluster, () =>
    operator.paste(inlineOf(PAGE, 'upgrade with'), { cwd: inlineOf(PAGE, 'Change to', own) }),
  );
  await cluster.isHealthy();
}

/** The different lines that a command of Compose prints, in order. */
async function linesOf({ operator }: Deployment, ...args: readonly string[]): Promise<string[]> {
  return [...new Set((await operator.compose(...args)).split('\n'))].sort();
}

function imagesOf(cluster: Deployment): Promise<string[]> {
  const services = [...cluster.nodes.map((node) => `node-${node}`), 'stun', 'relay', 'always-on'];
  return Promise.all(services.map(async (it) => (await cluster.container(it)).Image));
}

async function signInAgain(people: readonly Person[]): Promise<void> {
  await Promise.all(people.map((person) => person.reload()));
  await Promise.all(people.map((person) => person.seesOnline(people.length)));
}

/** The first of the people invites a newcomer, who is added to them. */
async function goOn(test: Test, people: Person[]): Promise<void> {
  await signInAgain(people);
  const newcomer = await test.person(`newcomer-${people.length}`);
  await newcomer.joinAsNewcomer(await people[0]!.invite());
  await newcomer.isConnectedTo(people.length);
  await exchange(people.at(-1)!, newcomer);
  people.push(newcomer);
}

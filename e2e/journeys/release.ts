// Makes a release, and uses its files with the commands of docs/operating/other-ways.md.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { scriptsOf, updatePage } from '../kit/browser/worker-update.ts';
import { Deployment } from '../kit/deployment/deployment.ts';
import { checkRestartsInTurn, checkReverseProxy } from '../kit/deployment/deployment-checks.ts';
import { exchange, meet } from '../kit/deployment/first-use.ts';
import { LabEngine } from '../kit/deployment/lab-engine.ts';
import { blockOf, inlineOf } from '../kit/deployment/page-commands.ts';
import { ReleaseFiles } from '../kit/deployment/release-files.ts';
import { type ClusterTest, journey, report, requires, runOnServers, tags } from '../kit/journey.ts';
import { PREVIOUS_RELEASE, Program } from '../kit/versions/program.ts';

const PAGE = 'docs/operating/other-ways.md';

type Test = ClusterTest<Deployment>;

requires(
  async () => (await Program.missingCommit(PREVIOUS_RELEASE)) ?? Deployment.missingRequirement(),
);

journey(
  'the files of a release start, and upgrade the containers of the previous one',
  tags({ tier: 'nightly' }),
  async () => {
    const engine = await LabEngine.start();
    try {
      await engine.makeReleaseBases();
      report(`  making the release of ${PREVIOUS_RELEASE} takes minutes, once`);
      const released = await ReleaseFiles.released(engine, PREVIOUS_RELEASE);
      report('  making the release of this clone');
      const current = await ReleaseFiles.current(engine);
      await runOnServers(await current.start(engine), (it) => useNew(it, current));
      const upgrade = (test: Test) => upgradeTo(test, current);
      await runOnServers(await released.start(engine), upgrade);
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
    await checkReverseProxy(cluster);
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

async function upgradeTo(test: Test, current: ReleaseFiles): Promise<void> {
  const { cluster } = test;
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  const people = [ada, ben];
  await test.step(`two people sign up on ${PREVIOUS_RELEASE}`, async () => {
    await meet(await cluster.firstAdminLink(), ada, ben);
    await exchange(ada, ben);
  });
  const before = await imagesOf(cluster);
  await test.step('the upgrade restarts one node after another, with new images', async () => {
    await cluster.operator.paste(inlineOf(PAGE, 'make a backup:'));
    await install(cluster, current);
    for (const image of await imagesOf(cluster)) assert.ok(!before.includes(image));
  });
  await test.step('the pages are updated, and a third person joins', async () => {
    for (const { page } of people) {
      const former = String(await scriptsOf(page));
      await updatePage(page, page.url(), async () => String(await scriptsOf(page)) !== former);
    }
    await Promise.all(people.map((person) => person.seesOnline(people.length)));
    const cem = await test.person('cem');
    await cem.joinAsNewcomer(await ada.invite());
    await cem.isConnectedTo(people.length);
    await exchange(ben, cem);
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

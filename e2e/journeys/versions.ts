// Upgrades a cluster of a released version while released and current clients use it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type BrowserTest, ClusterTest, journey, report, requires, tags } from '../kit/journey.ts';
import { linksInBackup } from '../kit/released/links-in-backup.ts';
import { FIRST_RELEASE, ReleasedData } from '../kit/released/released-data.ts';
import { Device, unwrap } from '../kit/versions/device.ts';
import { Household } from '../kit/versions/household.ts';
import { Caller, type Load, Writer } from '../kit/versions/load.ts';
import { FIVE_NODES, MixedCluster, NODES, type NodeName } from '../kit/versions/mixed-cluster.ts';
import {
  assertAllArrives,
  assertOlderAreNamed,
  assertQuiet,
  converseWithReleased,
  type MixedPool,
  useNewKinds,
} from '../kit/versions/new-kinds.ts';
import { Program } from '../kit/versions/program.ts';
import { eventually } from '../kit/waiting.ts';

const POOL = 'Tide tables';
/** Only up to this release does an upgrade raise the level, and do devices lack something. These had no mailbox by default. */
const LAST_OF_LEVEL_2 = '08f46f77';
const FIVE_VOTERS_MAX_MS = 120_000;

interface VersionsTest {
  readonly test: ClusterTest<MixedCluster>;
  readonly isLevel1: boolean;
  readonly isLevel3: boolean;
  readonly isFive: boolean;
  readonly released: Program;
  readonly current: Program;
}

requires(async () => {
  const missing = await Promise.all(ReleasedData.commits().map(Program.missingCommit));
  return missing.find((sentence) => sentence !== undefined);
});

for (const [age, commit] of ReleasedData.commits().entries()) {
  journey(
    `a cluster of ${commit} is upgraded while released and current clients use it`,
    tags({ tier: age === 0 || commit === LAST_OF_LEVEL_2 ? 'ci' : 'nightly', runsAlone: true }),
    ({ inBrowser }) => runFrom(inBrowser, commit, NODES),
  );
  if (commit !== LAST_OF_LEVEL_2) continue;
  journey(
    `five nodes of ${commit} are upgraded, and then survive the loss of two`,
    tags({ tier: 'nightly' }),
    ({ inBrowser }) => runFrom(inBrowser, commit, FIVE_NODES),
  );
}

async function runFrom(
  { browser }: BrowserTest,
  commit: string,
  names: readonly NodeName[],
): Promise<void> {
  const [current, released] = await Promise.all([Program.current(), Program.released(commit)]);
  const commits = ReleasedData.commits();
  const isLevel3 = commits.indexOf(commit) < commits.indexOf(LAST_OF_LEVEL_2);
  const cluster = await MixedCluster.start(released, names, { hasMailbox: isLevel3 });
  await using test = new ClusterTest(cluster, browser);
  const [isLevel1, isFive] = [commit === FIRST_RELEASE, names === FIVE_NODES];
  await runSteps({ test, released, current, isLevel1, isLevel3, isFive }).catch(async (error) => {
    await test.reportFailure();
    throw error;
  });
}

async function runSteps(versions: VersionsTest): Promise<void> {
  const { test, released } = versions;
  const ada = await arrive(versions, 'ada', released);
  await test.step('somebody with a released page and agent has a pool', async () => {
    await ada.person.createAccount(await test.cluster.firstAdminLink());
    await ada.person.createPool(POOL);
    await ada.desk.joinAccount(ada.person, 2);
  });
  const devices: Device[] = [];
  try {
    await test.step('devices of both versions join', async () => {
      for (const name of ['ben', 'cam', 'dora', 'eli']) {
        const program = devices.length % 2 === 0 ? released : versions.current;
        devices.push(await Device.join(await ada.person.invite(), name, program, test.cluster));
      }
    });
    await upgradeUnderLoad(versions, devices);
    if (versions.isFive) return;
    await exchange(versions, ada, devices);
    if (versions.isLevel3) return;
    await test.step('a released device keeps 64 of 70 pools', () => outgrow(versions, devices));
  } finally {
    await Promise.all(devices.map((device) => device.close()));
  }
}

/** Two of the devices write all the time, and two connect to the others again and again. */
async function upgradeUnderLoad(versions: VersionsTest, devices: readonly Device[]): Promise<void> {
  const { test } = versions;
  const writers = devices.slice(0, 2).map((device) => new Writer(device));
  // The others are both writers and two devices of the person who made the pool.
  const callers = devices.slice(2).map((device) => new Caller(device, 4));
  const loads: readonly Load[] = [...writers, ...callers];
  for (const load of loads) load.start();
  try {
    await upgrade(versions, loads);
  } finally {
    await test.step('the load ends', () => Promise.all(loads.map((load) => load.end())));
  }
  for (const { figures } of loads) report(figures);
  await test.step('each node has every acknowledged change', async () => {
    const invites = writers.flatMap((writer) => writer.invites);
    await Promise.all(test.cluster.names.map((node) => assertKept(test.cluster, node, invites)));
  });
  await test.step('every device has every message', async () => {
    const texts = writers.flatMap((writer) => writer.texts);
    await Promise.all(devices.map((device) => device.reads(texts)));
  });
}

/** Each node gets the current version, and one of them the released one again in between. Then the cluster's level rises. */
async function upgrade(
  { test, released, current, isFive, isLevel3 }: VersionsTest,
  loads: readonly Load[],
): Promise<void> {
  const allAreServed = () => Promise.all(loads.map((load) => load.isServed()));
  const forming = await test.cluster.formingSettings();
  const restart = (name: NodeName, program: Program, what: string, losesData = false) =>
    test.step(`node ${name} ${what}`, async () => {
      if (losesData) await test.cluster.loseData(name);
      const settings = { ...forming, ...(isFive && { ROCKPOOL_MACHINE: `machine-${name}` }) };
      await test.cluster.run(name, program, program === current ? settings : {});
      await allAreServed();
    });
  await restart('1', current, 'gets the current version');
  await restart('2', current, 'gets the current version');
  await restart('2', current, 'loses its data, and rejoins beside a released node', true);
  await restart('2', released, 'gets the released version again');
  await restart('2', current, 'gets the current version for good');
  for (const name of test.cluster.names.slice(2)) {
    await restart(name, current, 'gets the current version');
  }
  if (isLevel3) {
    await test.step('the mailbox gets the current version', () =>
      test.cluster.runMailbox(current).then(allAreServed));
  }
  const status = async () => (await test.cluster.command('3', 'status')).out;
  if (isFive) assert.match(await status(), /five voters need level 3/);
  await test.step('the cluster begins to use what is new', async () => {
    const { code, out, errors } = await test.cluster.command('1', 'upgrade', 'finish', '--json');
    assert.equal(code, 0, errors);
    const { level } = JSON.parse(out);
    assert.equal(level.cluster, level.newest);
    await allAreServed();
  });
  if (!isFive) return;
  await test.step('five nodes vote', () =>
    eventually(
      async () => assert.match(await status(), /any 2 machines may fail/),
      FIVE_VOTERS_MAX_MS,
    ));
  const lost = ['1', '2'] as const;
  await test.step('two nodes die at once, and everybody is still served', async () => {
    await Promise.all(lost.map((name) => test.cluster.kill(name)));
    await allAreServed();
    await eventually(async () => assert.match(await status(), /^node 3 {2}ready/));
    assert.match((await test.cluster.command('3', 'may-stop')).errors, /CLI_MAJORITY_NEEDED/);
  });
  for (const name of lost) await restart(name, current, 'starts again');
}

async function exchange(
  versions: VersionsTest,
  ada: Household,
  devices: readonly Device[],
): Promise<void> {
  const { test, released, current, isLevel1, isLevel3 } = versions;
  const [ben, cam, dora, eli] = devices as readonly [Device, Device, Device, Device];
  const eva = await arrive(versions, 'eva', current);
  await test.step('somebody with a current page and agent joins', async () => {
    await eva.person.joinAsNewcomer(await ada.person.invite());
    await eva.desk.joinAccount(eva.person, 2);
    await eva.person.goToEnd();
  });
  await test.step('messages, files and names arrive in both directions', async () => {
    await ada.sendTo([eva], POOL, 'first');
    await eva.sendTo([ada], POOL, 'first');
    await ada.rename('Ada the first', [eva]);
    await eva.rename('Eva the second', [ada]);
    assert.ok(await ada.pageIsOf(released));
    assert.ok(await eva.pageIsOf(current));
  });
  const pool: MixedPool = { name: POOL, isLevel1, isLevel3, ada, eva, ben, cam, dora, eli };
  await useNewKinds(test, current, pool);
  await test.step('everything still arrives, once', () => assertAllArrives(pool));
  await test.step('current devices name the older ones', () => assertOlderAreNamed(pool));
  await test.step('a quiet pool sends nothing', () => assertQuiet(pool));
  await test.step('released devices show the texts of answers', () => converseWithReleased(pool));
  await test.step('devices of both versions join a pool of the current page', async () => {
    await eva.person.createPool('Shells');
    for (const device of [ben, cam]) {
      await device.joinAnother(await eva.person.invite({ hasNames: !isLevel1 }));
      await device.say(`${device.name} is here`);
    }
    await eva.person.say('welcome');
    await Promise.all([ben, cam].map((device) => device.reads(['cam is here', 'welcome'])));
    await eva.person.reads('ben is here');
  });
  await test.step('the released page is updated, and keeps its messages', async () => {
    if (!isLevel1) await ada.updatePage(current);
    await ada.person.joinAsMember(await eva.person.invite({ hasNames: !isLevel1 }));
    await ada.person.reads('welcome');
    assert.ok(await ada.pageIsOf(current));
    await ada.person.page.getByText(POOL).first().click();
    await ada.person.reads("from ada's page, after the changes");
  });
}

async function outgrow({ current }: VersionsTest, devices: Device[]): Promise<void> {
  const [ben, cam] = devices as [Device, Device];
  const ids = () => ben.rockpool.view().pools.map(({ id }) => id);
  const all = ids();
  const second = await ben.signInWith(current);
  devices.push(second);
  while (all.length < 70)
    all.push(unwrap(await second.rockpool.createPool(`Pool ${all.length}`)).poolId);
  await second.until('70 pools', ({ pools }) => pools.length === 70);
  await ben.until('64 pools', ({ pools }) => pools.length >= 64);
  const shown = ids().sort();
  await second.close();
  await ben.close();
  await ben.open();
  await cam.say('still there?');
  await ben.reads(['still there?']);
  assert.equal(shown.length, 64);
  assert.deepEqual(ids().sort(), shown);
  await assert.rejects(ben.rockpool.createPool('One more').then(unwrap), /CHAIN_QUOTA/);
}

async function arrive({ test }: VersionsTest, name: string, program: Program): Promise<Household> {
  const household = await Household.arrive(test.browser, name, program);
  test.addParticipant(household);
  return household;
}

async function assertKept(
  cluster: MixedCluster,
  node: NodeName,
  invites: readonly Uint8Array[],
): Promise<void> {
  const file = join(cluster.directory, `backup-${node}`);
  const { code, errors } = await cluster.command(node, 'backup', file);
  assert.equal(code, 0, errors);
  const links = Buffer.concat(await linksInBackup(file));
  const lost = invites.filter((key) => !links.includes(Buffer.from(key)));
  assert.ok(invites.length > 0);
  assert.equal(lost.length, 0, `node ${node} lacks ${lost.length} of ${invites.length} invites`);
}

// Three machines go from the previous release to this version one by one, while people sign in and mail waits.
//
// The third machine dies before its turn. The cluster version must rise without it, for which the nodes' clocks are set
// ten minutes ahead. A page and an agent that were refused must send what they have kept once they are updated.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentProcess } from '@rockpool/desktop/testing';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { hasDraft } from '../kit/browser/web-app.ts';
import { updatePage } from '../kit/browser/worker-update.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { ClusterTest, journey, requires, tags } from '../kit/journey.ts';
import { messageSays } from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';
import { linksInBackup } from '../kit/released/links-in-backup.ts';
import { MAILED_FILE, outputOf } from '../kit/released/sample.ts';
import { MixedCluster, NODES, type NodeName } from '../kit/versions/mixed-cluster.ts';
import { PREVIOUS_RELEASE, Program } from '../kit/versions/program.ts';
import { becomes, eventually, expect } from '../kit/waiting.ts';

const POOL = 'Tide tables';
const TEXTS = {
  before: 'left before the upgrade',
  ofOldAgent: 'sent by the old agent during the upgrade',
  ofNewPage: 'sent by a new page during the upgrade',
  ofRefusedAgent: 'kept by the refused agent',
  ofRefusedPage: 'kept by the refused page',
} as const;
const DRAFT = 'half a thought';

requires(() => Program.missingCommit(PREVIOUS_RELEASE));

journey(
  'three machines are upgraded one by one, the level rises with one of them dead, and nothing is lost',
  tags({ tier: 'ci' }),
  async ({ inBrowser: { browser }, directory }) => {
    const [current, released] = [await Program.current(), await Program.released(PREVIOUS_RELEASE)];
    await using test = new ClusterTest(await MixedCluster.start(released), browser);
    await upgrade(test, released, current, directory).catch(async (error) => {
      await test.reportFailure();
      throw error;
    });
  },
);

async function upgrade(
  test: ClusterTest<MixedCluster>,
  released: Program,
  current: Program,
  directory: string,
): Promise<void> {
  const { cluster } = test;
  const [ada, ben, cem] = [
    await test.person('ada'),
    await test.person('ben'),
    await test.person('cem'),
  ];
  const agentOf = async ({ rockpool }: Program) => {
    const agent = await AgentProcess.on(join(directory, 'agent'), [], rockpool);
    test.defer(async () => void (await agent.end('SIGKILL')));
    return agent;
  };
  const [oldAgent, newAgent] = [await agentOf(released), await agentOf(current)];
  const say = (text: string, ...flags: string[]) =>
    outputOf(oldAgent.run(['say', text, '--to', POOL, ...flags]));
  const mayStop = (name: NodeName) => eventually(() => outputOf(cluster.command(name, 'may-stop')));
  const install = async (name: NodeName) => {
    await cluster.run(name, current);
    await cluster.runMailbox(name, current);
  };
  const replace = async (name: NodeName) => {
    await mayStop(name);
    await cluster.stop(name);
    await install(name);
  };
  const update = ({ page }: Person) =>
    updatePage(page, cluster.origin, () => current.hasBuilt(page));
  const levelAt = async (name: NodeName) =>
    JSON.parse(await outputOf(cluster.command(name, 'upgrade', '--json'))).level.cluster;

  const invite = await test.step('on the release, mail waits for Ben', async () => {
    await ada.createAccount(await cluster.firstAdminLink(), 'Ada');
    await ada.createPool(POOL);
    await AgentDevice.in(directory, oldAgent).joinAccount(ada, 2);
    // A backup would hide the loss of mail.
    await outputOf(oldAgent.run(['pools', 'backup', POOL, 'off']));
    await ben.joinAsNewcomer(await ada.invite(), 'Ben');
    await ada.seesOnline(2);
    for (const { page } of [ada, ben])
      await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    await ben.open('about:blank');
    await ada.drop(MAILED_FILE.name, 'application/octet-stream', Buffer.from(MAILED_FILE.content));
    await say(TEXTS.before, '--confirm');
    return ada.invite();
  });
  await test.step('machine 1 is upgraded, and both versions are served', async () => {
    await replace('1');
    await cem.joinAsNewcomer(invite, 'Cem');
    assert.ok(await current.hasBuilt(cem.page));
    await say(TEXTS.ofOldAgent, '--confirm');
  });
  await test.step('machine 2 is upgraded, and an empty browser signs in', async () => {
    await replace('2');
    await cem.signInEmpty(cluster.origin);
    await cem.say(TEXTS.ofNewPage);
    await messageSays(cem, TEXTS.ofNewPage, /left in the mailbox/i);
    await cem.open('about:blank');
  });
  await mayStop('3');
  const links = await linksAt(cluster, '3');
  await test.step('machine 3 dies, and the old programs keep what they cannot send', async () => {
    await cluster.stop('3', 'SIGKILL');
    await oldAgent.end('SIGTERM');
    oldAgent.start();
    await oldAgent.event('status', ({ server }) => server === 'offline');
    const queued = await oldAgent.run(['say', TEXTS.ofRefusedAgent, '--to', POOL, '--timeout=2']);
    assert.match(queued.errors, /^Queued for/);
    await oldAgent.end('SIGTERM');
    assert.ok(await released.hasBuilt(ada.page));
    await ada.hearsOfServers(/^(?!Connected)/);
    await ada.say(TEXTS.ofRefusedPage);
    await ada.reads(TEXTS.ofRefusedPage);
    await ada.messageField.fill(DRAFT);
  });
  await test.step('the level rises by itself after ten minutes', async () => {
    assert.equal(await levelAt('1'), CLUSTER_VERSION - 1);
    cluster.skipTenMinutes();
    await becomes(() => levelAt('1'), CLUSTER_VERSION);
  });
  await test.step('the old node returns and stops itself, and runs once it is upgraded', async () => {
    const { code, output } = await cluster.runToEnd('3', released);
    assert.notEqual(code, 0);
    assert.match(output, /FEATURE_LEVEL/);
    await install('3');
    await becomes(() => levelAt('3'), CLUSTER_VERSION);
  });
  await test.step("Ben's cached page is updated, and gets his mail with nobody online", async () => {
    await update(ben);
    for (const text of [TEXTS.before, TEXTS.ofOldAgent, TEXTS.ofNewPage]) await ben.reads(text);
    assert.equal(await readFile(await ben.save(MAILED_FILE.name), 'utf8'), MAILED_FILE.content);
  });
  await test.step('the refused programs are updated, and send what they have kept', async () => {
    await expect(ben.list('Messages')).not.toContainText('kept by the refused');
    newAgent.start();
    await ben.reads(TEXTS.ofRefusedAgent);
    await update(ada);
    await ben.reads(TEXTS.ofRefusedPage);
    await hasDraft(ada, DRAFT);
    for (const text of Object.values(TEXTS)) await ada.reads(text);
  });
  await test.step('each node has every statement', async () => {
    assert.ok(links.size > 0);
    for (const kept of await Promise.all(NODES.map((name) => linksAt(cluster, name))))
      assert.ok(kept.isSupersetOf(links));
  });
}

async function linksAt(cluster: MixedCluster, name: NodeName): Promise<Set<string>> {
  const file = join(cluster.directory, `backup-${name}-${Date.now()}`);
  await outputOf(cluster.command(name, 'backup', file));
  return new Set((await linksInBackup(file)).map((link) => link.toString('hex')));
}

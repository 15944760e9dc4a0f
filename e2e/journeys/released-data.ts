// Opens copies of the data of each release, whose commands must print the same JSON as then, apart from new fields. The
// clock is that of the data, because sign-ins expire. The port is fixed, so a machine can run this journey only once at
// a time.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentProcess, runCommand } from '@rockpool/desktop/testing';
import { openProfile } from '../kit/browser/browser.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { digest } from '../kit/files/digest.ts';
import { type BrowserTest, journey, report, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { Answers } from '../kit/released/answers.ts';
import { hasCopiesSample, openCopies, writeCopies } from '../kit/released/copies.ts';
import { linksInBackup } from '../kit/released/links-in-backup.ts';
import { hasServersSample, openOnServers, writeOnServers } from '../kit/released/on-servers.ts';
import { Everything } from '../kit/released/open-everything.ts';
import { FIRST_RELEASE, ReleasedData } from '../kit/released/released-data.ts';
import { HOME } from '../kit/released/sample.ts';
import { shiftClock } from '../kit/released/shift-clock.ts';
import { thisCommit, writeReleasedData } from '../kit/released/write-data.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';

const SAVE_TIMEOUT_MS = 60_000;

// Without a commit, the journey first writes the data of this one.
for (const kept of options.write ? [undefined] : ReleasedData.commits()) {
  journey(
    `this version opens everything that ${kept ?? 'it'} has stored`,
    tags({ tier: 'ci' }),
    async ({ inBrowser: test, directory, running }) =>
      open(test, kept ?? (await writeReleasedData(test)), directory, running),
  );
  if (kept !== undefined && !hasServersSample(kept)) continue;
  journey(
    `this version opens what ${kept ?? 'it'} has left on the servers alone`,
    tags({ tier: 'ci' }),
    async ({ inBrowser: test, directory }) => {
      const commit = kept ?? (await thisCommit());
      if (!hasServersSample(commit)) await writeOnServers(test, commit, directory);
      await openOnServers(test, commit, directory);
    },
  );
  if (kept !== undefined && !hasCopiesSample(kept)) continue;
  journey(
    `this version opens the copies and the unsent messages that ${kept ?? 'it'} has left`,
    tags({ tier: 'ci' }),
    async ({ inBrowser: test, directory }) => {
      const commit = kept ?? (await thisCommit());
      if (!hasCopiesSample(commit)) await writeCopies(test, commit, directory);
      await openCopies(test, commit, directory);
    },
  );
}

async function open(
  test: BrowserTest,
  commit: string,
  directory: string,
  running: AsyncDisposableStack,
): Promise<void> {
  const data = await ReleasedData.unpack(commit, directory);
  const { facts, rockpool } = data;
  const everything =
    commit === FIRST_RELEASE
      ? undefined
      : new Everything(data, new Answers(commit, options.write === true), test.browser);
  const run = async (...args: readonly string[]) => {
    const result = await runCommand(args, { rockpool });
    assert.equal(result.code, 0, result.errors);
    return result;
  };
  await test.step('the agents have their files without a server', async () =>
    everything?.withoutServers());
  const cluster = await test.step('the nodes start', () => {
    const port = Number(new URL(facts.origin).port);
    const mailbox = facts.hasMailbox === true;
    return RunningCluster.start({ dataDirectory: data.cluster, port, rockpool, mailbox });
  });
  running.defer(async () => {
    if (journey.info().status !== 'passed') report(await cluster.lastWords());
    await rm(HOME, { recursive: true, force: true });
    await cluster.discard();
  });
  const agent = await AgentProcess.on(data.agent, [], rockpool);
  const desk = AgentDevice.in(directory, agent);
  running.defer(async () => void (await agent.end('SIGKILL')));
  await test.step('the nodes have all accounts and pools', async () => {
    await everything?.inNodes();
    const backup = join(directory, 'current-backup');
    await run('backup', backup, '--data', join(data.cluster, 'node-1'));
    const released = await linksInBackup(data.backup);
    assert.ok(released.length > 0);
    const current = new Set((await linksInBackup(backup)).map((link) => link.toString('hex')));
    for (const link of released) assert.ok(current.has(link.toString('hex')));
  });
  await test.step('backups can be restored', async () => {
    await run('restore', data.backup, '--data', join(directory, 'restored'));
    await everything?.inRestoredNodes(join(directory, 'restored'));
  });
  // The agent and the page start alone, because each would receive from the other what its own data lacks.
  await test.step('the agent is online, with its pool and files', async () => {
    await everything?.placeFiles();
    agent.start();
    await agent.event('status', ({ server }) => server === 'online');
    await everything?.inAgent(agent);
    const pools = (await agent.run(['pools', '--json'])).out.trim().split('\n');
    const found = pools.map((line) => JSON.parse(line)).find(({ name }) => name === facts.pool);
    assert.equal(found?.members, facts.people.length, pools.join('\n'));
    for (const file of facts.files.filter(({ offeredToAgent }) => offeredToAgent)) {
      assert.equal(await digest(await desk.receiveFile()), file.sha256);
    }
    assert.equal(await desk.stop(), 0);
  });
  if (everything !== undefined) {
    await test.step('the always-on agent has its mode and pools', () => everything.inKeeper());
    await test.step('the locked browser opens', () => everything.inLockedBrowser());
    await test.step("a passkey and a page's export bring all back", () =>
      everything.inExportOfPage());
    await test.step("so do the paper key and an agent's export", () =>
      everything.inExportOfAgent());
  }
  const profile = running.use(await openProfile(data.profile));
  await profile.addInitScript(shiftClock, data.clockOffsetMs);
  const ada = await Person.in(profile, 'ada');
  await test.step('the page shows its pool, messages, members and files', async () => {
    await ada.open(facts.origin);
    for (const text of facts.messages) await ada.reads(text);
    for (const name of facts.people) await ada.list('Members').getByText(name).first().waitFor();
    for (const { name, sha256 } of facts.files) {
      assert.equal(await digest(await ada.save(name, SAVE_TIMEOUT_MS)), sha256);
    }
    await everything?.inPage(ada);
  });
  await test.step('the page receives from the agent what it had missed', () => {
    agent.start();
    return ada.reads(facts.messageOfAgent);
  });
  await test.step('somebody new joins and receives the history', async () => {
    const context = await test.browser.newContext();
    await context.addInitScript(shiftClock, data.clockOffsetMs);
    const cam = await Person.in(context, 'cam');
    await cam.joinAsNewcomer(await ada.invite());
    for (const text of [...facts.messages, facts.messageOfAgent]) await cam.reads(text);
    await cam.leave();
  });
}

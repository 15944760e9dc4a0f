// Imports a large WhatsApp export by the command and in the page.
import { readdirSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { COMMAND } from '@rockpool/desktop/testing';
import { AgentDevice, Person, RunningCluster } from '@rockpool/e2e';
import { startProgramsFromBundle } from '../../../tools/test-bundle.ts';
import { NEWEST_TEXT } from '../conversation/filled-browser.ts';
import { openNewTab } from '../conversation/page-figures.ts';
import type { Bench, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { processAllocatedKib } from '../harness/process-memory.ts';
import { spreadOf } from '../harness/spread.ts';
import { execute, untilPrinted } from '../share/sharing.ts';
import { missingBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { writeExport } from './write-export.ts';

const MESSAGES = 100_000;
const EARLIER_MESSAGES = 20;
const OPENINGS = 5;
const SAMPLE_MS = 200;
const DISK_POLL_MS = 1_000;
const WAIT_MAX_MS = 900_000;

let directory = '';
let mediaBytes = 0;
const exportPath = () => join(directory, 'export.zip');

export const importBench: Bench = {
  name: 'import',
  summary: 'imports 100,000 messages with 2 GB of media; memory, and opening before and after',
  missingRequirement: missingBrowser,
  async contestants(_, { parts = 'command,page' } = { seed: 1 }) {
    if (!['command', 'command,page'].includes(parts))
      throw new Error('--parts takes command or command,page');
    directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    mediaBytes = await writeExport(exportPath(), MESSAGES);
    await startProgramsFromBundle();
    const all = [
      { key: 'ours', description: 'rockpool import-chat and the agent', measure: byCommand },
      { key: 'page', description: 'the built web client in Chromium', measure: inPage },
    ];
    return all.slice(0, parts.split(',').length);
  },
  cleanUp: () => rm(directory, { recursive: true, force: true }),
  defaultRounds: 1,
  ratios: [],
};

/** `running` removes all of it. */
async function prepare(running: AsyncDisposableStack, { mailbox }: { mailbox: boolean }) {
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox }), (it) =>
    it.discard(),
  );
  const browser = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const person = await Person.in(browser.context, 'bench');
  await person.createAccount(await cluster.firstAdminLink());
  await person.createPool('Choir');
  for (let at = 0; at < EARLIER_MESSAGES; at++) await person.say(`Message ${at}`);
  await person.say(NEWEST_TEXT);
  await person.reads(NEWEST_TEXT);
  const backedUp = async () => {
    const deadlineMs = performance.now() + WAIT_MAX_MS;
    while (mailbox && bytesIn(join(cluster.mailbox.directory, 'backup')) < mediaBytes) {
      if (performance.now() > deadlineMs) throw new Error('the backup lacks the media');
      await sleep(DISK_POLL_MS);
    }
  };
  return { cluster, browser, person, backedUp };
}

function bytesIn(path: string): number {
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(path, name), { throwIfNoEntry: false }))
    .reduce((sum, found) => sum + (found?.isFile() ? found.size : 0), 0);
}

async function byCommand(): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const { person, backedUp } = await prepare(running, { mailbox: true });
  const desk = running.adopt(await AgentDevice.create(), (it) => it.leave());
  await desk.joinAccount(person, 2);
  await person.say('Hello, desk');
  await desk.waitForMessage('Hello, desk');
  await person.page.close();
  await desk.stop();
  const start = async (...args: string[]) => {
    const line = { command: process.execPath, args: [COMMAND, ...args] };
    const child = await Child.start({ ...line, environment: desk.agent.env });
    return running.adopt(child, (it) => it.stop());
  };
  const startAgent = async () => {
    const agent = await start('agent', '--json');
    await untilPrinted(agent, '"online"');
    const listed = await (await start('messages', '--from', 'Choir')).finished(WAIT_MAX_MS);
    if (!listed.includes(NEWEST_TEXT)) throw new Error(`the agent lists only ${listed}`);
    return agent;
  };
  const open = async () => {
    const startMs = performance.now();
    const agent = await startAgent();
    const ms = performance.now() - startMs;
    await agent.stop();
    return ms;
  };
  const before = await medianOf(open);
  const agent = await startAgent();
  const pids = [agent.pid];
  const figures = await measured(
    async () => pids,
    backedUp,
    async () => {
      const command = await start('import-chat', exportPath(), '--to', 'Choir', '--yes');
      pids.push(command.pid);
      await command.finished(WAIT_MAX_MS);
    },
  );
  await agent.stop();
  return { ...figures, 'openMs.before': before, 'openMs.after': await medianOf(open) };
}

async function inPage(): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  // Under Playwright even an empty page keeps what it has uploaded in memory, so this pool has no backup.
  const { cluster, browser, person, backedUp } = await prepare(running, { mailbox: false });
  const address = person.page.url();
  await person.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await person.page.close();
  const open = async () => {
    const { page, openMs } = await openNewTab(browser, cluster.origin);
    await page.close();
    return openMs;
  };
  const before = await medianOf(open);
  const owner = await Person.in(browser.context, 'bench');
  const { page } = owner;
  await owner.open(address);
  await owner.press('Import a WhatsApp chat');
  const dialog = page.getByRole('dialog');
  const pids = async () => [...(await browser.cpu()).keys()];
  const figures = await measured(pids, backedUp, async () => {
    await page.getByLabel('Choose the export').setInputFiles(exportPath());
    await dialog.getByRole('button', { name: 'Import', exact: true }).click();
    await dialog.waitFor({ state: 'detached', timeout: WAIT_MAX_MS });
  });
  await owner.say(NEWEST_TEXT);
  await owner.reads(NEWEST_TEXT);
  await page.close();
  return { ...figures, 'openMs.before': before, 'openMs.after': await medianOf(open) };
}

async function medianOf(open: () => Promise<number>): Promise<number> {
  // So that no opening pays for earlier writes.
  await execute('sync', ['-f', tmpdir()]);
  const times = [];
  for (let count = 0; count < OPENINGS; count++) times.push(await open());
  return spreadOf(times).median;
}

/** The memory counts until the backup has the media. */
async function measured(
  pids: () => Promise<readonly number[]>,
  backedUp: () => Promise<void>,
  importIt: () => Promise<void>,
): Promise<Sample> {
  const mib = async () => (await pids()).reduce((sum, pid) => sum + kibOf(pid), 0) / 1024;
  const beforeMiB = await mib();
  const startMs = performance.now();
  const secondsAfter = async (step: () => Promise<void>) => {
    await step();
    return (performance.now() - startMs) / 1000;
  };
  let peakMiB = beforeMiB;
  let isOver = false;
  const watch = async () => {
    for (; !isOver; await sleep(SAMPLE_MS)) peakMiB = Math.max(peakMiB, await mib());
  };
  const run = async () => ({
    'seconds.imported': await secondsAfter(importIt),
    'seconds.backedUp': await secondsAfter(backedUp),
  });
  const end = () => {
    isOver = true;
  };
  const [times] = await Promise.all([run().finally(end), watch()]);
  return { ...times, beforeMiB, furtherMiB: peakMiB - beforeMiB };
}

function kibOf(pid: number): number {
  try {
    return processAllocatedKib(pid);
  } catch (error) {
    // The process has ended.
    if (error instanceof Error && 'code' in error) return 0;
    throw error;
  }
}

// Measures how soon a phone-sized page shows a small file of a large shared folder while no computer is on. Servers, agent and
// browser are real. Chromium adds the round trip to each request of the page, and limits neither its bandwidth nor its processor.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentDevice, Person, RunningCluster } from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { missingBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';

const FILES_PER_SECOND = 25_000;
const FILES_PER_DIRECTORY = 100;
const FILE_BYTES = 2_000;
const OPENED_FILES = 7;
const ROUND_TRIP_MS = 100;
const WAIT_MAX_MS = 900_000;
const PHONE = { width: 390, height: 844 };

export const openingBench: Bench = {
  name: 'folder-open',
  summary: 'a browser opens one of 100,000 files from the backup, while no computer is on',
  missingRequirement: missingBrowser,
  contestants: async () => [
    { key: 'ours', description: 'the built web client in Chromium, at 100 ms', measure },
  ],
  defaultRounds: 1,
  ratios: [],
};

const nameOf = (file: number) => `Letter ${file}.txt`;
const textOf = (file: number) => `This is letter number ${file}.`;

async function measure(seconds: number): Promise<Sample> {
  const files = seconds * FILES_PER_SECOND;
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: true }), (it) =>
    it.discard(),
  );
  const { context } = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const desk = running.adopt(await AgentDevice.create(), (it) => it.leave());
  const person = await Person.in(context, 'bench');
  const { page } = person;
  await person.createAccount(await cluster.firstAdminLink());
  await person.createPool('Club');
  const address = page.url();
  await desk.joinAccount(person, 2);
  await person.open('about:blank');
  const backUpMs = await backUp(desk, files);
  await desk.stop();
  await page.setViewportSize(PHONE);
  const devTools = await context.newCDPSession(page);
  await devTools.send('Network.enable');
  await devTools.send('Network.emulateNetworkConditions', {
    ...{ offline: false, latency: ROUND_TRIP_MS },
    ...{ downloadThroughput: -1, uploadThroughput: -1 },
  });
  const dialog = page.getByRole('dialog');
  const timed = async (button: string, text: string) => {
    await person.button(button).waitFor();
    const startMs = performance.now();
    await person.button(button).dispatchEvent('click');
    await dialog.getByText(text).first().waitFor({ timeout: WAIT_MAX_MS });
    return performance.now() - startMs;
  };
  const list = async () => {
    await person.open('about:blank');
    await person.open(address);
    await person.press('Members and files');
    return timed('Papers', `${files.toLocaleString('en')} files`);
  };
  const open = async (file: number) => {
    await dialog.getByRole('searchbox').fill(nameOf(file));
    const ms = await timed(nameOf(file), textOf(file));
    await person.press('Back');
    return ms;
  };
  const firstListMs = await list();
  const times = [];
  // They lie far apart, so that no download brings two of them.
  for (let at = 1; at <= OPENED_FILES; at++)
    times.push(await open(Math.floor((at * files) / (OPENED_FILES + 1))));
  times.sort((a, b) => a - b);
  const reloadedListMs = await list();
  return {
    ...{ files, backUpMs, firstListMs, reloadedListMs },
    'openMs.median': times[Math.floor(OPENED_FILES / 2)] ?? 0,
    'openMs.longest': times.at(-1) ?? 0,
    'openMs.afterReload': await open(0),
  };
}

/** Resolves to the time from sharing until the backup has all. */
async function backUp({ agent, directory }: AgentDevice, files: number): Promise<number> {
  const root = join(directory, 'Papers');
  for (let at = 0; at < files; at++) {
    const inside = join(root, `Box ${Math.floor(at / FILES_PER_DIRECTORY)}`);
    mkdirSync(inside, { recursive: true });
    writeFileSync(join(inside, nameOf(at)), textOf(at).padEnd(FILE_BYTES, '\n'));
  }
  const startMs = performance.now();
  for (const words of [
    ['share', root, '--to', 'Club'],
    ['wait', 'Papers'],
  ]) {
    const { code, errors } = await agent.run(['folders', ...words]);
    if (code !== 0) throw new Error(errors);
  }
  return performance.now() - startMs;
}

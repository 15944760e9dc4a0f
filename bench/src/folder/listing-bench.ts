// Measures how soon a phone-sized page lists a large shared folder: the first time, when it is opened again, and after a reload.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentDevice, Person, RunningCluster } from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { missingBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';

const FILES_PER_SECOND = 5_000;
const FILES_PER_DIRECTORY = 100;
const PHONE = { width: 390, height: 844 };

export const listingBench: Bench = {
  name: 'listing',
  summary: 'a browser lists and searches a shared folder of 20,000 files',
  missingRequirement: missingBrowser,
  contestants: async () => [
    { key: 'ours', description: 'the built web client in Chromium, and an agent', measure },
  ],
  defaultRounds: 3,
  ratios: [],
};

async function measure(seconds: number): Promise<Sample> {
  const files = seconds * FILES_PER_SECOND;
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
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
  await share(desk, files);
  await page.setViewportSize(PHONE);
  const total = page.getByRole('dialog').getByText(`${files.toLocaleString('en')} files`);
  const timed = async (act: () => Promise<void>, shown = total) => {
    const startMs = performance.now();
    await act();
    await shown.waitFor();
    return performance.now() - startMs;
  };
  const open = async () => {
    await person.button('Papers').waitFor();
    return timed(() => person.button('Papers').dispatchEvent('click'));
  };
  const arrive = async () => {
    await person.open('about:blank');
    await person.open(address);
    await person.press('Members and files');
    await person
      .list('Members')
      .locator('[data-path=direct]')
      .first()
      .waitFor({ state: 'attached' });
  };
  await arrive();
  const firstMs = await open();
  const last = `Scan ${files - 1}.pdf`;
  const searchMs = await timed(() => page.getByRole('searchbox').fill(last), person.button(last));
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
  await total.waitFor({ state: 'detached' });
  const againMs = await open();
  await arrive();
  return { files, firstMs, searchMs, againMs, reloadedMs: await open() };
}

async function share({ agent, directory }: AgentDevice, files: number): Promise<void> {
  const root = join(directory, 'Papers');
  for (let at = 0; at < files; at++) {
    const inside = join(root, `Box ${Math.floor(at / FILES_PER_DIRECTORY)}`);
    mkdirSync(inside, { recursive: true });
    writeFileSync(join(inside, `Scan ${at}.pdf`), `${at}`);
  }
  for (const words of [
    ['share', root, '--to', 'Club'],
    ['scan', 'Papers'],
  ]) {
    const { code, errors } = await agent.run(['folders', ...words]);
    if (code !== 0) throw new Error(errors);
  }
}

// Measures the web client in Chromium: the bytes of a first visit, and the time from opening the page until the last pool
// is on the screen.
import { Person, RunningCluster } from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';

const POOLS = 5;
const MESSAGES = 300;
const LAST = `message ${MESSAGES}`;
const SLOWDOWN = 4;
const TO_POOL_MS_MAX = 1_000;
const TO_POOL_SLOWED_MS_MAX = 2_500;

declare global {
  /** Set in the page: the time from the start of the navigation to the frame that shows the last message. */
  var poolShownMs: number | undefined;
}

export const webBench: Bench = {
  name: 'web',
  summary: 'the size of the first page, and the time until the last pool is on the screen',
  async missingRequirement() {
    return undefined;
  },
  async contestants() {
    return [{ key: 'ours', description: 'the built web client in Chromium', measure }];
  },
  failure({ toPoolMs, toPoolSlowedMs }) {
    const isFast =
      (toPoolMs?.median ?? 0) < TO_POOL_MS_MAX &&
      (toPoolSlowedMs?.median ?? 0) < TO_POOL_SLOWED_MS_MAX;
    return isFast
      ? undefined
      : `the pool must appear within ${TO_POOL_MS_MAX} ms, and ${TO_POOL_SLOWED_MS_MAX} ms when slowed`;
  },
  ratios: [],
};

async function measure(): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const { context } = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const person = await Person.in(context, 'bench');
  const firstLoadKB = (await firstLoadBytes(person, await cluster.firstAdminLink())) / 1000;
  await fillPools(person);
  await person.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await person.page.close();
  await context.addInitScript(watchForMessage, LAST);
  const open = async (rate: number) => {
    // A new tab has a new process, as an installed app has.
    const page = await context.newPage();
    await (await context.newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate });
    await page.goto(cluster.origin);
    const ms = await (await page.waitForFunction(() => globalThis.poolShownMs)).jsonValue();
    await page.close();
    return ms ?? Number.NaN;
  };
  return { firstLoadKB, toPoolMs: await open(1), toPoolSlowedMs: await open(SLOWDOWN) };
}

async function firstLoadBytes(person: Person, link: string): Promise<number> {
  await person.open(link);
  await person.button('Create account').waitFor();
  return person.page.evaluate(() =>
    (['navigation', 'resource'] as const)
      .flatMap((type) => performance.getEntriesByType(type) as PerformanceResourceTiming[])
      .reduce((sum, { transferSize }) => sum + transferSize, 0),
  );
}

async function fillPools(person: Person): Promise<void> {
  await person.submitName();
  await person.button('Create pool').waitFor();
  for (let pool = 1; pool <= POOLS; pool++) await person.createPool(`Pool ${pool}`);
  await person.messageField.focus();
  for (let message = 1; message <= MESSAGES; message++) {
    await person.page.keyboard.insertText(`message ${message}`);
    await person.page.keyboard.press('Enter');
  }
  await person.reads(LAST);
}

/** Runs in the page. */
function watchForMessage(text: string): void {
  const observer = new MutationObserver(() => {
    if (!document.querySelector('.entry-list')?.textContent.includes(text)) return;
    observer.disconnect();
    // The timer fires after that frame is drawn.
    requestAnimationFrame(() => setTimeout(() => (globalThis.poolShownMs = performance.now())));
  });
  observer.observe(document, { childList: true, subtree: true });
}

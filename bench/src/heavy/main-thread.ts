// Measures the CPU time of a page. Other work on the machine changes that much less than the time on the clock.
import { globSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Person } from '@rockpool/e2e';
import { cpuSpent } from '../transfer/cpu-by-process.ts';
import type { MeasuredBrowser } from '../transfer/measured-browser.ts';

type Page = Person['page'];
type DevTools = Awaited<ReturnType<MeasuredBrowser['context']['newCDPSession']>>;

const TYPED = 'see you at the harbour at noon';
const KEY_PAUSE_MS = 150;

/** The returned function ends the trace. It gives the main thread's CPU time from the mark `start` to another of the page's marks. */
export async function traceMarks(devTools: DevTools) {
  const threadMs = new Map<unknown, number>();
  devTools.on('Tracing.dataCollected', ({ value }) => {
    for (const { name, tts } of value)
      if (tts !== undefined && !threadMs.has(name)) threadMs.set(name, Number(tts) / 1000);
  });
  await devTools.send('Tracing.start', {
    traceConfig: { includedCategories: ['blink.user_timing'], excludedCategories: ['*'] },
  });
  return async () => {
    const ended = new Promise((resolve) => devTools.once('Tracing.tracingComplete', resolve));
    await Promise.all([ended, devTools.send('Tracing.end')]);
    return (mark: string) => {
      const [from, to] = [threadMs.get('start'), threadMs.get(mark)];
      if (from === undefined || to === undefined) throw new Error(`the trace has no mark ${mark}`);
      return to - from;
    };
  };
}

/** The mean for a sentence, without its first letter, with which a draft begins. The field is empty afterwards. */
export async function keyCpuMs(page: Page, devTools: DevTools): Promise<number> {
  await devTools.send('Performance.enable', { timeDomain: 'threadTicks' });
  const threadMs = async () => {
    const { metrics } = await devTools.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN);
  };
  await page.locator('textarea').pressSequentially('I ', { delay: KEY_PAUSE_MS });
  const beforeMs = await threadMs();
  await page.keyboard.type(TYPED, { delay: KEY_PAUSE_MS });
  const spentMs = (await threadMs()) - beforeMs;
  await page.locator('textarea').fill('');
  return spentMs / TYPED.length;
}

/** Of all the browser's processes. Without a GPU, a blinking caret would cost several times as much as the page. */
export async function idleCpuPercent(browser: MeasuredBrowser, page: Page, seconds: number) {
  await page.evaluate(() => document.querySelector('textarea')?.blur());
  // A field that loses the focus may change its colour slowly.
  await sleep(1000);
  const [before, beforeMs] = [await cpuByThread(browser), performance.now()];
  await sleep(1000 * seconds);
  return (100_000 * cpuSpent(before, await cpuByThread(browser))) / (performance.now() - beforeMs);
}

/** In seconds. A process counts hundredths, of which an idle page needs only a few, while a thread counts nanoseconds. */
async function cpuByThread(browser: MeasuredBrowser): Promise<ReadonlyMap<number, number>> {
  const seconds = new Map<number, number>();
  const patterns = [...(await browser.cpu()).keys()].map((pid) => `/proc/${pid}/task/*`);
  for (const path of globSync(patterns)) {
    try {
      const runNs = Number.parseInt(readFileSync(`${path}/schedstat`, 'utf8'), 10);
      seconds.set(Number(path.split('/').at(-1)), runNs / 1e9);
    } catch (error) {
      // The thread has ended since it was listed.
      if (!(error instanceof Error && 'code' in error)) throw error;
    }
  }
  return seconds;
}

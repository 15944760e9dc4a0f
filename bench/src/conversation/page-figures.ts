// Measures a long conversation in Chromium, through the page's own controls. Times end with the frame that shows the result.
import { type Person, RunningCluster } from '@rockpool/e2e';
import type { Sample } from '../harness/bench.ts';
import { spreadOf } from '../harness/spread.ts';
import { percentile } from '../raft/percentile.ts';
import { type MeasuredBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { fillBrowser, NEWEST_TEXT } from './filled-browser.ts';

const SCROLL_FRAMES = 600;
/** A fast flick: 7,200 pixels a second. */
const SCROLL_PX_PER_FRAME = 120;
/** At 60 frames a second, the screen has shown the frame before at least three times. */
const SLOW_FRAME_MS = 45;
/** Searched in turn with the number of one message. */
const COMMON_WORDS = ['harbour', 'café', 'north', 'Thursday', 'boat'];
/** More than a jump reads. */
const READ_ON_MESSAGES = 300;
const WAIT_MAX_MS = 300_000;

type Page = Person['page'];

declare global {
  /** Set in the page: resolves to the time of the first frame in which such an element contains this text. */
  var shown: (selector: string, text: string) => Promise<number>;
  var openedMs: Promise<number>;
}

/** Opens a pool with this many messages in a new tab. `running` ends the browser and the servers. */
async function openFilled(running: AsyncDisposableStack, messages: number) {
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const browser = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  await fillBrowser(browser, cluster, messages);
  return openNewTab(browser, cluster.origin);
}

/** A new tab has a new process, as an installed app has. The time ends when it shows `NEWEST_TEXT`. */
export async function openNewTab({ context }: MeasuredBrowser, origin: string) {
  const page = await context.newPage();
  page.setDefaultTimeout(WAIT_MAX_MS);
  await page.addInitScript(watchPage, { newest: NEWEST_TEXT, waitMaxMs: WAIT_MAX_MS });
  await page.goto(origin);
  return { page, openMs: await page.evaluate(() => globalThis.openedMs) };
}

export async function openMsWith(messages: number): Promise<number> {
  await using running = new AsyncDisposableStack();
  return (await openFilled(running, messages)).openMs;
}

export async function pageFigures(messages: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const { page, openMs } = await openFilled(running, messages);
  const frames = await page.evaluate(scrollList, {
    frames: SCROLL_FRAMES,
    px: -SCROLL_PX_PER_FRAME,
  });
  if (await page.locator('.entry-list').getByText(NEWEST_TEXT).isVisible())
    throw new Error('the list did not scroll');
  const figures = {
    openMs,
    slowFrames: frames.filter((ms) => ms > SLOW_FRAME_MS).length,
    frameP99Ms: percentile(frames, 0.99),
    ...(await search(page, messages)),
    jumpToOldestMs: await jumpToOldest(page),
  };
  await readOn(page);
  return figures;
}

async function search(page: Page, messages: number): Promise<Sample> {
  const field = page.getByRole('searchbox');
  const find = async (words: string) => {
    await field.focus();
    return page.evaluate(typeAndWait, words);
  };
  const startMs = performance.now();
  await page.getByRole('button', { name: 'Search this pool' }).click();
  await find('#0.');
  await page.getByRole('dialog').getByRole('progressbar').waitFor({ state: 'detached' });
  const firstSearchMs = performance.now() - startMs;
  const times: number[] = [];
  for (const [at, word] of COMMON_WORDS.entries()) {
    const number = Math.floor((messages * at) / COMMON_WORDS.length) + 1;
    times.push(await find(word), await find(`#${number}.`));
  }
  const { median, max } = spreadOf(times);
  return { searchMs: median, slowestSearchMs: max, firstSearchMs };
}

async function jumpToOldest(page: Page): Promise<number> {
  await page.getByRole('button', { name: 'Jump to a date' }).click();
  await page.getByRole('dialog').getByLabel('Day').fill('2000-01-01');
  return page.getByRole('button', { name: 'Jump', exact: true }).evaluate(async (button) => {
    const startMs = performance.now();
    (button as HTMLElement).click();
    return (await shown('.entry-list', '#0.')) - startMs;
  });
}

/** Throws unless scrolling down from the oldest message leads to later ones, without a gap. */
async function readOn(page: Page): Promise<void> {
  const list = page.locator('.entry-list');
  for (let last = 0, steps = 0; last < READ_ON_MESSAGES; steps++) {
    await page.evaluate(scrollList, { frames: 5, px: SCROLL_PX_PER_FRAME });
    const texts = await list.locator('.entry-list-item').allTextContents();
    const numbers = texts.flatMap(
      (text) =>
        text
          .match(/#\d+(?=\.)/g)
          ?.at(-1)
          ?.slice(1) ?? [],
    );
    const [from, to] = [Number(numbers[0]), Number(numbers.at(-1))];
    if (from > last + 1 || to - from >= numbers.length || steps > READ_ON_MESSAGES)
      throw new Error(`after message ${last}, the list shows ${numbers.join(' ')}`);
    last = to;
  }
}

/** Runs in the page, before its scripts. */
function watchPage({ newest, waitMaxMs }: { newest: string; waitMaxMs: number }): void {
  globalThis.shown = (selector, text) =>
    new Promise((resolve, reject) => {
      const observer = new MutationObserver(() => {
        const all = [...document.querySelectorAll(selector)];
        if (!all.some(({ textContent }) => textContent.includes(text))) return;
        observer.disconnect();
        // The timer fires after that frame is drawn.
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
      });
      observer.observe(document, { childList: true, subtree: true, characterData: true });
      setTimeout(() => reject(new Error(`${selector} does not show ${text}`)), waitMaxMs);
    });
  globalThis.openedMs = shown('.entry-list', newest);
}

/** Runs in the page. Resolves to the times between frames. */
async function scrollList({ frames, px }: { frames: number; px: number }): Promise<number[]> {
  const list = document.querySelector('.entry-list');
  const times = [await new Promise<number>(requestAnimationFrame)];
  for (let frame = 0; frame < frames; frame++) {
    // The list tells a person's scrolling from its own by this event.
    list?.dispatchEvent(new WheelEvent('wheel', { deltaY: px, bubbles: true }));
    list?.scrollBy({ top: px, behavior: 'instant' });
    times.push(await new Promise<number>(requestAnimationFrame));
  }
  return times.slice(1).map((ms, at) => ms - (times[at] ?? 0));
}

/** Runs in the page. Replaces the text of the focused field, and resolves to the time until a hit is marked. */
async function typeAndWait(words: string): Promise<number> {
  const startMs = performance.now();
  document.execCommand('selectAll');
  document.execCommand('insertText', false, words);
  return (await shown('search mark', words)) - startMs;
}

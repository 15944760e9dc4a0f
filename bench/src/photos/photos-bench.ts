// Scrolls through a pool with thousands of photos in Chromium: the conversation, and the grid of Media.
import { attachPhotos, Person, RunningCluster } from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { percentile } from '../raft/percentile.ts';
import { missingBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';

const PHOTOS_PER_SECOND = 500;
const ALBUM_PHOTOS = 20;
const SIDE_PIXELS = 640;
const PHONE = { width: 390, height: 844 };
/** A flick of 3,600 pixels a second. */
const SCROLL_PX_PER_FRAME = 60;
/** As in the conversation bench. */
const SLOW_FRAME_MS = 45;
/** The list is at its end once it has not moved for this many frames. */
const RESTING_FRAMES = 60;
const WAIT_MAX_MS = 300_000;

type Page = Person['page'];

export const photosBench: Bench = {
  name: 'photos',
  summary: 'scrolls through 2,000 photos in the conversation and in Media; frames and memory',
  missingRequirement: missingBrowser,
  async contestants() {
    return [{ key: 'ours', description: 'the built web client in Chromium', measure }];
  },
  defaultRounds: 1,
  ratios: [],
};

async function measure(seconds: number): Promise<Sample> {
  const photos = Math.ceil((seconds * PHOTOS_PER_SECOND) / ALBUM_PHOTOS) * ALBUM_PHOTOS;
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const { context } = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const sender = await Person.in(context, 'bench');
  await sender.createAccount(await cluster.firstAdminLink());
  await sender.createPool('A year of walks');
  for (let first = 1; first <= photos; first += ALBUM_PHOTOS) {
    await attachPhotos(sender, { first, count: ALBUM_PHOTOS, sidePixels: SIDE_PIXELS });
    await sender.say(`Walk ${first}`);
    await sender.tile(`IMG_${first + ALBUM_PHOTOS - 1}.jpg`).waitFor();
  }
  const address = sender.page.url();
  await sender.page.close();
  // A new tab has a new process, without what sending has left in memory.
  const reader = await Person.in(context, 'bench');
  const { page } = reader;
  page.setDefaultTimeout(WAIT_MAX_MS);
  await page.setViewportSize(PHONE);
  await reader.open(address);
  await reader.previews(`IMG_${photos}.jpg`);
  const before = await memoryOf(page, 'opened');
  const conversation = await scroll(page, 'conversation', '.entry-list', -SCROLL_PX_PER_FRAME);
  await reader.previews('IMG_1.jpg');
  await reader.press('Members and files');
  await reader.press('Media, files and links');
  const grid = page.locator('.media-grid');
  await grid.getByRole('img', { name: `IMG_${photos}.jpg` }).waitFor();
  const media = await scroll(page, 'media', '.media-grid', SCROLL_PX_PER_FRAME);
  await grid.getByRole('img', { name: 'IMG_1.jpg', exact: true }).waitFor();
  return { photos, ...before, ...conversation, ...media };
}

async function scroll(page: Page, name: string, selector: string, px: number): Promise<Sample> {
  const frames = await page.locator(selector).evaluate(scrollToEnd, { px, rest: RESTING_FRAMES });
  return {
    [`${name}.frames`]: frames.length,
    [`${name}.slowFrames`]: frames.filter((ms) => ms > SLOW_FRAME_MS).length,
    [`${name}.frameP99Ms`]: percentile(frames, 0.99),
    ...(await memoryOf(page, name)),
  };
}

/** What the page holds after a garbage collection. */
async function memoryOf(page: Page, name: string): Promise<Sample> {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize } = await devTools.send('Runtime.getHeapUsage');
  const { nodes } = await devTools.send('Memory.getDOMCounters');
  await devTools.detach();
  return {
    [`${name}.heapMiB`]: (usedSize + backingStorageSize) / 2 ** 20,
    [`${name}.domNodes`]: nodes,
  };
}

/** Runs in the page. Resolves to the times between the frames in which the list has moved. */
async function scrollToEnd(list: Element, { px, rest }: { px: number; rest: number }) {
  const times: number[] = [];
  let last = await new Promise<number>(requestAnimationFrame);
  for (let resting = 0; resting < rest; ) {
    const before = list.scrollTop;
    // The conversation tells a person's scrolling from its own by this event.
    list.dispatchEvent(new WheelEvent('wheel', { deltaY: px, bubbles: true }));
    list.scrollBy({ top: px, behavior: 'instant' });
    resting = list.scrollTop === before ? resting + 1 : 0;
    const now = await new Promise<number>(requestAnimationFrame);
    if (resting === 0) times.push(now - last);
    // On a slow machine the list reaches its first row before the older entries are read.
    else if (document.querySelector('.entry-list-older')) resting = 1;
    last = now;
  }
  // The tenth allows for rows that grow after they were passed.
  if (times.length * Math.abs(px) < 0.9 * list.scrollHeight - list.clientHeight)
    throw new Error(`the list of ${list.scrollHeight} pixels has jumped in ${times.length} frames`);
  return times;
}

// A bar that arrives unasked moves no control at which a person may be aiming.

import t from 'tap';
import { openBrowser } from '../kit/browser/browser.ts';
import { Gallery } from '../kit/gallery/gallery.ts';

const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };
const CASES = [
  { scene: 'conversation', viewport: DESKTOP },
  { scene: 'long', viewport: DESKTOP, isScrolledUp: true },
  { scene: 'empty-pool', viewport: DESKTOP },
  { scene: 'no-pools', viewport: DESKTOP },
  { scene: 'conversation', viewport: PHONE },
  { scene: 'conversation', viewport: PHONE, pane: 'All pools' },
  { scene: 'conversation', viewport: PHONE, pane: 'Members and files' },
];

const gallery = await Gallery.open();
const browser = await openBrowser({ hasBriefPages: true });
t.teardown(async () => {
  await browser.close();
  await gallery.close();
});

for (const { scene, viewport, pane, isScrolledUp } of CASES) {
  t.test(`a late bar moves nothing in "${pane ?? scene}" at ${viewport.width} px`, async (t) => {
    const visit = await gallery.visit(browser, { name: scene, colorScheme: 'light', viewport });
    t.teardown(() => visit.close());
    const { page } = visit;
    await visit.show(scene);
    if (pane) await page.getByRole('button', { name: pane, exact: true }).click();
    await page.evaluate(() => document.fonts.ready);
    await visit.settle();
    if (isScrolledUp) {
      await page.locator('.entry-list').evaluate((list) => list.scrollBy(0, -500));
      await page.locator('.entry-list-new').waitFor();
      await visit.settle();
    }
    const moved = await page.evaluateHandle(watchControls);
    await page.evaluate(bringBar);
    const bar = page.getByText('This device is new');
    await bar.waitFor();
    t.same(await visit.faults(), []);
    t.same(await moved.evaluate((find) => find()), []);
    const { y } = (await bar.boundingBox())!;
    t.ok(y >= 0 && y < viewport.height, 'the bar is in sight');
  });
}

t.test('a bar stays on the page when the window changes its width', async (t) => {
  const name = 'conversation';
  const visit = await gallery.visit(browser, { name, colorScheme: 'light', viewport: DESKTOP });
  t.teardown(() => visit.close());
  const { page } = visit;
  await visit.show(name);
  await page.evaluate(bringBar);
  const bar = page.getByText('This device is new');
  await bar.waitFor();
  for (const viewport of [PHONE, DESKTOP]) {
    await page.setViewportSize(viewport);
    const details = page.getByLabel('Details', { exact: true });
    await details.waitFor({ state: viewport === PHONE ? 'detached' : 'visible' });
    t.ok(await bar.isVisible(), `at ${viewport.width} px`);
  }
});

t.test('a phone shows one explanation at a time, and a banner moves no message', async (t) => {
  const appearance = {
    name: 'phone',
    colorScheme: 'light',
    viewport: PHONE,
    isTouch: true,
  } as const;
  const visit = await gallery.visit(browser, appearance);
  t.teardown(() => visit.close());
  const { page } = visit;
  const shown = () => page.locator('[data-note]:visible').allInnerTexts();
  await visit.hurry();
  await visit.show('note-filesMove');
  await page.evaluate(bringBar);
  await visit.settle();
  // This timer ends after the two seconds for which the bar waits.
  await page.evaluate(() => new Promise((passed) => setTimeout(passed, 3_000)));
  t.match((await shown()).join('|'), /^Keep Rockpool on the screen[^|]*$/);
  const moved = await page.evaluateHandle(watchControls);
  await visit.changeTo('files-stopped');
  await page.getByText('This device is new').waitFor();
  await visit.settle();
  t.same(await moved.evaluate((find) => find()), []);
});

t.test('a reader at the end stays there when one banner replaces another', async (t) => {
  const viewport = { ...PHONE, height: 500 };
  const appearance = { name: 'phone', colorScheme: 'light', viewport, isTouch: true } as const;
  const visit = await gallery.visit(browser, appearance);
  t.teardown(() => visit.close());
  const list = visit.page.locator('.entry-list');
  await visit.show('note-filesMove');
  await list.press('End');
  await visit.settle();
  for (const topic of ['namesake', 'filesMove']) {
    await visit.changeTo(`note-${topic}`);
    await visit.page.locator(`[data-note=${topic}]`).waitFor();
    await visit.settle();
    const restPx = await list.evaluate((it) => it.scrollHeight - it.clientHeight - it.scrollTop);
    t.ok(restPx < 2, `${restPx} px from the end under ${topic}`);
  }
});

/** Runs in the page. */
function bringBar() {
  // Waiting for a device would also take the always-on switch out of the details.
  const detail = { firstSync: { deviceIds: [], poolIds: ['p2'] } };
  dispatchEvent(new CustomEvent('scene', { detail }));
}

/** Runs in the page. The function that it returns names the controls and messages that were in sight and have moved. */
function watchControls() {
  const before = [...document.querySelectorAll('button, a, input, textarea, .entry')]
    .map((element) => ({ element, box: element.getBoundingClientRect() }))
    .filter(({ element, box: { x, y, width, height } }) =>
      element.contains(document.elementFromPoint(x + width / 2, y + height / 2)),
    );
  return () =>
    before
      .filter(({ element, box }) => Math.abs(element.getBoundingClientRect().y - box.y) > 1)
      .map(({ element }) => element.ariaLabel ?? element.textContent);
}

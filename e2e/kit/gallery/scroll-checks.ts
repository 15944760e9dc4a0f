// Checks how a long conversation scrolls in the gallery.
import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { expect } from '../waiting.ts';
import type { Appearance, GalleryVisit } from './gallery.ts';

const ROWS_MAX = 100;
/** Frames until a list has measured and positioned its new rows. */
const FRAMES_TO_SETTLE = 10;

export async function scrollLongConversation(visit: GalleryVisit): Promise<void> {
  const { page } = visit;
  await visit.show('long');
  const list = page.getByRole('region', { name: 'Conversation' });
  const rows = page.getByRole('list', { name: 'Messages' }).getByRole('listitem');
  const last = page
    .getByRole('list')
    .getByText('Message number 10000 of a long conversation', { exact: true });
  const first = page
    .getByRole('list')
    .getByText('Message number 1 of a long conversation', { exact: true });
  await waitForScroll(list, 'bottom');
  await expect.poll(() => isOnScreen(last), 'the newest message is not on the screen').toBeTruthy();
  assert.ok((await rows.count()) < ROWS_MAX, `${await rows.count()} rows are in the document`);
  await list.press('Home');
  await first.waitFor();
  await waitForScroll(list, 'top');
  assert.ok((await rows.count()) < ROWS_MAX, `${await rows.count()} rows are in the document`);
  await list.press('End');
  await last.waitFor();
  await waitForScroll(list, 'bottom');
}

/** A reader at the end stays there. Further up, the same message stays visible. */
export async function keepScrollPosition(
  visit: GalleryVisit,
  { viewport }: Appearance,
): Promise<void> {
  const { page } = visit;
  const list = page.getByRole('region', { name: 'Conversation' });
  const messages = page.getByRole('list', { name: 'Messages' });
  const rows = messages.getByRole('listitem');
  const message = (number: number) => messages.getByText(`Message number ${number} of`);
  const newest = message(10_000);
  const staysAtEnd = async () => {
    await waitForFrames(page);
    await waitForScroll(list, 'bottom');
    await expect
      .poll(() => isOnScreen(newest), 'the newest message is not on the screen')
      .toBeTruthy();
  };
  await visit.show('long-last');
  await newest.waitFor();
  await visit.changeTo('long-recent');
  await message(9_999).waitFor();
  await staysAtEnd();
  for (const size of [
    { width: 1440, height: 900 },
    { width: 360, height: 740 },
    { width: 740, height: 360 },
    viewport,
  ]) {
    await page.setViewportSize(size);
    await staysAtEnd();
  }
  // The row grows, as after a picture has loaded.
  await rows.last().evaluate((row) => {
    row.style.paddingBottom = '300px';
  });
  await staysAtEnd();

  await list.hover();
  await page.mouse.wheel(0, -3_000);
  await newest.waitFor({ state: 'detached' });
  await waitForFrames(page);
  const read = await list.evaluate(firstMessageInView);
  await visit.changeTo('long');
  await waitForFrames(page);
  assert.deepEqual(await list.evaluate(firstMessageInView), read);
}

/** The engine goes on reading older entries after the one that the address names. */
export async function jumpWhileOlderArrive(visit: GalleryVisit): Promise<void> {
  const { page } = visit;
  await visit.show('long-recent');
  const messages = page.getByRole('list', { name: 'Messages' });
  await messages.getByText('Message number 10000 of').waitFor();
  const list = page.getByRole('region', { name: 'Conversation' });
  await list.press('Home');
  await waitForScroll(list, 'top');
  await messages.getByRole('button', { name: 'Message actions' }).nth(3).press('Enter');
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Details', exact: true }).click();
  const address = await dialog.getByRole('link').getAttribute('href');
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await list.press('End');
  await waitForScroll(list, 'bottom');
  await page.evaluate(async (hash) => {
    location.hash = hash ?? '';
    while (!document.querySelector('[aria-current=location]'))
      await new Promise(requestAnimationFrame);
    dispatchEvent(new CustomEvent('scene', { detail: 'long' }));
  }, address);
  await waitForFrames(page);
  const named = page.locator('[aria-current=location]');
  await expect(named, 'the list has left the message').toHaveCount(1);
  await expect.poll(() => isOnScreen(named), 'the message is not on the screen').toBeTruthy();
}

async function waitForFrames(page: Page): Promise<void> {
  await page.evaluate(async (frames) => {
    for (let frame = 0; frame < frames; frame += 1) await new Promise(requestAnimationFrame);
  }, FRAMES_TO_SETTLE);
}

/** Runs in the page. */
function firstMessageInView(list: Element) {
  const { top } = list.getBoundingClientRect();
  for (const row of list.querySelectorAll('li')) {
    const below = Math.round(row.getBoundingClientRect().top - top);
    if (below >= 0) return { text: row.textContent, below };
  }
  return undefined;
}

export async function waitForScroll(list: Locator, end: 'top' | 'bottom'): Promise<void> {
  const element = await list.elementHandle();
  await list.page().waitForFunction(
    ({ element, end }) => {
      if (element === null) return false;
      const below = element.scrollHeight - element.clientHeight - element.scrollTop;
      return (end === 'top' ? element.scrollTop : below) <= 1;
    },
    { element, end },
  );
}

async function isOnScreen(target: Locator): Promise<boolean> {
  await target.waitFor();
  return target.evaluate((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return top >= 0 && bottom <= innerHeight;
  });
}

// The screens of a person's own devices that a scene does not show at once.

import { forwardTo } from '../messages/message-actions.ts';
import type { GalleryVisit, TakeScreenshot } from './gallery.ts';

export async function ownDeviceFaults(
  visit: GalleryVisit,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const faults: string[] = [];
  const check = async (name: string, words: string, opener?: string) => {
    const text = page.getByText(words).first();
    if (opener !== undefined && !(await text.isVisible())) {
      await page.getByRole('button', { name: opener }).click();
    }
    await text.waitFor();
    faults.push(...(await visit.faults()).map((fault) => `${name}: ${fault}`));
    await takeScreenshot(name);
  };
  await visit.show('new-device');
  await check('new-device-waiting', 'open Rockpool on your computer or Büro');
  await visit.show('my-devices');
  await check('my-devices-details', 'Phone · last seen yesterday', 'Devices and files');
  await visit.show('always-on');
  await check('pool-list', 'Draft: Shall I bring the', 'All pools');

  await visit.show('always-on');
  await page
    .getByRole('list')
    .getByText('Delivered to Brave Puffin · waits for Quiet Heron')
    .last()
    .waitFor();
  const tabStop = page.locator('[aria-label="Message actions"][tabindex="0"]');
  await tabStop.press('ArrowUp');
  await page.keyboard.press('ArrowUp');
  const row = await page.locator('article:focus-within').textContent();
  if (!row?.includes('packing-list.pdf')) faults.push(`the arrow key leads to "${row}"`);
  await page.keyboard.press('Enter');
  await check('message-actions', 'Select');
  // Forwarding always fails in the gallery.
  await page.getByRole('dialog').getByRole('button', { name: 'Forward' }).click();
  await forwardTo(page, 'My devices');
  await check('not-forwarded', 'The servers cannot agree');
  await page.keyboard.press('Escape');
  await check('always-on-details', 'Brave Puffin’s always-on device', 'Members and files');
  return [...faults, ...(await rowButtonFaults(visit))];
}

/** Rows of a long conversation come and go, and the focus must neither be lost nor stay among them. */
async function rowButtonFaults(visit: GalleryVisit): Promise<string[]> {
  const { page } = visit;
  const list = page.getByRole('region', { name: 'Conversation' });
  const tabStop = page.locator('[aria-label="Message actions"][tabindex="0"]');
  const hasFocus = () => list.evaluate((element) => element.contains(document.activeElement));
  await visit.show('long');
  await tabStop.press('Home');
  await list.getByText('Message number 1 of a long conversation', { exact: true }).waitFor();
  const faults = (await hasFocus()) ? [] : ['the focus is lost with its row'];
  await tabStop.press('ArrowUp');
  await page.keyboard.press('Tab');
  return (await hasFocus()) ? [...faults, 'Tab leads to another row'] : faults;
}

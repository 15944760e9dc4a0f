// Paths through members, the quota for relaying, and the steps that a report offers, in the gallery.

import { unfolded } from '../browser/unfolded.ts';
import type { GalleryVisit, TakeScreenshot } from './gallery.ts';

export async function reachingFaults(
  visit: GalleryVisit,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  await visit.show('reaching');
  await button('See why').click();
  await button('Remove Quiet Heron…').click();
  await button('Remove from this pool').waitFor();
  await page.keyboard.press('Escape');

  await button('See why').click();
  await button('Shut the device out…').click();
  await button('Remove with your passkey').waitFor();
  await button('Cancel').click();
  await unfolded(page.getByLabel('Pass on at most'));
  const section = page.getByRole('region', { name: 'Passing data on for others' });
  await section.getByText('Brave Puffin (Laptop) and your always-on device').waitFor();
  await section.scrollIntoViewIfNeeded();
  const faults = await visit.quickFaults();
  await takeScreenshot('relaying');
  const quota = section.getByRole('combobox', { name: 'Pass on at most' });
  // From 5 GB to 500 MB. Each key comes before the last choice is saved.
  await quota.focus();
  for (let step = 0; step < 3; step += 1) await page.keyboard.press('ArrowUp');
  await section.getByText(/^Paused until .*: the quota is used up/).waitFor();
  await quota.selectOption({ label: 'Nothing (off)' });
  await section.getByText('This device passes nothing on.').waitFor();
  await page.keyboard.press('Escape');

  const members = page.getByRole('list', { name: 'Members' });
  if (!(await members.isVisible())) await button('Members and files').click();
  await button('Connection details').click();
  await members.getByText('connected through Brave Puffin (Laptop), 64 ms').waitFor();
  await members.getByText('connected through your always-on device, 64 ms').waitFor();
  await members.getByText('reached through others').waitFor();
  await takeScreenshot('reaching-members');
  return faults.map((fault) => `relaying: ${fault}`);
}

// The administrators' page in the gallery, used by keyboard.
import type { GalleryVisit, TakeScreenshot } from './gallery.ts';

export async function adminFaults(
  visit: GalleryVisit,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const button = (name: string) => page.getByRole('button', { name });
  await visit.show('admin');
  if (await button('All pools').isVisible()) await button('All pools').click();
  await page.getByRole('button', { name: 'Settings', exact: true }).press('Enter');
  await button('Administration').press('Enter');
  await page.getByText('All is well.').waitFor();
  await button('Next page').waitFor();
  const faults = await visit.faults();
  await takeScreenshot('admin-page');
  await visit.changeTo('admin-trouble');
  await page.getByRole('status').getByText('Node 3 is away.').waitFor();
  await takeScreenshot('admin-page-trouble');
  await button('Next page').press('Enter');
  await button('Suspend 4f08').waitFor();
  await button('Previous page').press('Enter');
  await button('Resume 2f08').press('Enter');
  await page.getByRole('alert').getByText('The servers cannot agree').waitFor();
  await page.keyboard.press('Tab');
  await button('Label 3f08').and(page.locator(':focus')).waitFor();
  await takeScreenshot('admin-page-accounts');
  return [...faults, ...(await visit.faults())];
}

import { unfolded } from '../browser/unfolded.ts';
import { expect } from '../waiting.ts';
import type { GalleryVisit, TakeScreenshot } from './gallery.ts';

/** Adds a device by keyboard, after an incomplete and an unknown code, and opens what takes devices away. */
export async function deviceFaults(
  visit: GalleryVisit,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const dialog = page.getByRole('dialog');
  const code = dialog.getByRole('textbox', { name: 'Code' });
  const faults: string[] = [];
  const checkScreen = async (name: string) => {
    faults.push(...(await visit.faults()).map((fault) => `${name}: ${fault}`));
    await takeScreenshot(name);
  };
  await visit.show('conversation');
  const allPools = page.getByRole('button', { name: 'All pools' });
  if (await allPools.isVisible()) await allPools.click();
  for (const name of ['Settings', 'Account']) {
    await page.getByRole('button', { name, exact: true }).press('Enter');
  }
  await dialog.getByRole('list', { name: 'Your devices' }).waitFor();
  // Each step focuses its first control.
  await page.keyboard.press('Enter');
  await code.waitFor();
  await checkScreen('add-code');
  await page.keyboard.type('k7qm 3xp');
  await expect(code).toHaveValue('K7QM-3XP');
  await page.keyboard.press('Enter');
  await dialog.getByRole('alert').getByText('not complete').waitFor();
  await page.keyboard.type('b');
  await page.keyboard.press('Enter');
  await dialog.getByRole('alert').getByText('No device is showing this code').waitFor();
  await expect(code, 'the code can still be compared').toHaveValue('K7QM-3XPB');
  await checkScreen('add-code-refused');
  await page.keyboard.press('End');
  await page.keyboard.press('Backspace');
  await page.keyboard.type('a');
  await page.keyboard.press('Enter');
  await dialog.getByText('The device is added.').waitFor();
  await checkScreen('add-done');
  await page.keyboard.press('Enter');
  await dialog.getByRole('list', { name: 'Your devices' }).waitFor();
  const buttons = {
    rename: 'Rename this device',
    'sign-out': 'Sign out',
    remove: 'Remove Mia',
    lock: 'Lock this browser',
  };
  for (const [name, button] of Object.entries(buttons)) {
    if (name === 'lock') await unfolded(dialog.getByText(button, { exact: true }));
    await dialog.getByRole('button', { name: button }).first().press('Enter');
    await dialog.getByRole('button', { name: 'Cancel' }).waitFor();
    await checkScreen(`device-${name}`);
    await dialog.getByRole('button', { name: 'Cancel' }).press('Enter');
  }
  await dialog.getByRole('button', { name: 'Create a paper key' }).press('Enter');
  const create = dialog.getByRole('button', { name: 'Show the code' });
  await create.waitFor();
  await checkScreen('paper-key-ask');
  await create.press('Enter');
  await dialog.getByText('This code is shown only now.').waitFor();
  await checkScreen('paper-key');
  await page.emulateMedia({ media: 'print' });
  await page.getByText('Paper key for Rockpool').waitFor();
  await expect(dialog, 'only the sheet is printed').not.toBeVisible();
  await takeScreenshot('paper-key-print');
  await page.emulateMedia({ media: 'screen' });
  await visit.show('welcome');
  await page.getByRole('button', { name: 'Use a paper key' }).press('Enter');
  await page.locator('textarea:focus').waitFor();
  await page.keyboard.type('008j 4ct4');
  await page.getByRole('button', { name: 'Make a new passkey' }).press('Enter');
  await page.getByRole('alert').waitFor();
  await checkScreen('paper-key-sign-in');
  await visit.show('invited');
  await page.getByRole('textbox', { name: 'Your name' }).fill('Mia');
  await page.getByRole('button', { name: 'Join with a new account' }).press('Enter');
  const withPaper = page.getByRole('button', { name: 'Join with a paper key' });
  await withPaper.waitFor();
  await checkScreen('paper-join-offer');
  await withPaper.press('Enter');
  await page.getByRole('button', { name: 'Show the code' }).press('Enter');
  await page.getByText('This code is shown only now.').waitFor();
  await checkScreen('paper-join');
  await visit.show('welcome');
  await page.getByRole('button', { name: 'Sign in with a passkey' }).press('Enter');
  await dialog.getByRole('button', { name: 'Remove 30 devices and sign in' }).waitFor();
  await checkScreen('make-room');
  return faults;
}

// The search, and the jump to a date.
import assert from 'node:assert/strict';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { hasFocus } from '../browser/keyboard-checks.ts';
import { choosePool, showsPool } from '../browser/web-app.ts';
import type { BrowserTest } from '../journey.ts';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

/** Waits until the conversation is at the message of the address. */
export async function isAtMessage({ page }: Person, text: string): Promise<void> {
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.locator('[aria-current=location]').filter({ hasText: text }).waitFor();
}

/** Ada and Ben are in the pool Harbour, in which she has sent three files. */
export async function searchSteps(test: BrowserTest, ada: Person, ben: Person): Promise<void> {
  const { page } = ben;
  const dialog = page.getByRole('dialog');
  const words = dialog.getByRole('searchbox');
  const hits = ben.list('Results').getByRole('link');
  const finds = (outcome: string) => dialog.getByRole('status').getByText(outcome).waitFor();
  const choose = (name: string, label: string) =>
    dialog.getByRole('combobox', { name, exact: true }).selectOption({ label });

  await test.step('words are found in all pools, and a result leads to its message', async () => {
    await ada.say('the Café opens at nine');
    await ben.reads('the Café opens at nine');
    await choosePool(ben, 'My devices');
    await ben.say('money for the cafe');
    await ben.reads('money for the cafe');
    await page.keyboard.press('Control+k');
    await hasFocus(words);
    await page.keyboard.type('CAFE');
    await finds('2 results');
    await dialog.locator('mark').getByText('Café').waitFor();
    await expect(dialog.locator('mark')).toHaveText(['cafe', 'Café']);
    assert.match(page.url(), /\?dialog=search\/all$/);
    assert.deepEqual(await accessibilityFaults(page), []);
    for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
    await showsPool(ben, 'Harbour');
    await isAtMessage(ben, 'the Café opens at nine');
  });
  await test.step('Back returns to the results, which filters narrow', async () => {
    await page.goBack();
    await finds('2 results');
    await choose('In', 'Harbour');
    await finds('1 result');
    await ben.press('Filter by person, files and date');
    await choose('Written by', 'Ben');
    await finds('Nothing was found');
    await words.clear();
    await choose('Written by', 'Ada');
    await choose('Kind', 'Only files');
    await finds('3 results');
    await expect(hits.first()).toHaveText(/noise\.mp3$/);
    await dialog.getByLabel('Last day').fill('2020-01-01');
    await finds('Nothing was found');
    await dialog.getByLabel('First day').fill('2020-01-02');
    await finds('The first day is after the last day');
  });
  await test.step('a date leads to the first entry from that day on', async () => {
    await ben.press('Jump to a date');
    await dialog.getByLabel('Day', { exact: true }).fill('2999-01-01');
    await ben.press('Jump');
    await finds('nothing from this day or later');
    await dialog.getByLabel('Day', { exact: true }).fill('2020-01-01');
    await ben.press('Jump');
    await isAtMessage(ben, 'is now called Ada');
  });
}

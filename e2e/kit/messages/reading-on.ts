// What must not keep a person from reading. Both people have the same pool open. The page logs errors in these steps.
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

/** `earlier` is the text of a message that is on the screen. */
export async function travel(reader: Person, earlier: string): Promise<void> {
  const { page } = reader;
  const session = await page.context().newCDPSession(page);
  // Nothing but the zone makes this line be drawn again.
  const joined = page.locator('.entry-joined', { hasText: 'You joined' }).last();
  const before = (await joined.textContent()) ?? '';
  await session.send('Emulation.setTimezoneOverride', { timezoneId: 'Asia/Kathmandu' });
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  const time = page.locator('.entry', { hasText: earlier }).locator('time');
  const there = await time.evaluate((it: HTMLTimeElement) => new Date(it.dateTime).getMinutes());
  await expect(time).toContainText(`:${String(there).padStart(2, '0')}`);
  await expect(joined).not.toHaveText(before);
}

export async function readPastAFault(writer: Person, reader: Person, earlier: string) {
  await reader.page.evaluate(() => {
    const [{ toISOString }, fromMs] = [Date.prototype, Date.now()];
    Date.prototype.toISOString = function () {
      const isOfMessage = this.getTime() >= fromMs && this.getTime() < Date.now();
      if (isOfMessage) throw new RangeError('this time cannot be drawn');
      return toISOString.call(this);
    };
  });
  await writer.say('This one fails');
  const rows = reader.list('Messages').getByRole('listitem');
  await expect(rows.filter({ hasText: 'This one fails' })).toHaveText(/Ada: This one fails$/);
  await expect(rows.filter({ hasText: earlier }).locator('time')).toBeVisible();
}

export async function startWithoutSpace(reader: Person, writer: Person, earlier: string) {
  const { page } = reader;
  const session = await page.context().newCDPSession(page);
  const { origin } = new URL(page.url());
  await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 1 });
  const address = page.url();
  await page.goto(`${origin}/icon.svg`);
  // Chromium reads the quota again only when the site's databases have been closed for two seconds.
  await expect
    .poll(() => page.evaluate(tryWriting), { intervals: [2_500] })
    .toBe('QuotaExceededError');
  await page.goto(address);
  await reader.reads(earlier);
  await page.getByText('This device is full. You can read what is here.').waitFor();
  await page.getByRole('textbox', { name: 'Message' }).fill('No room for this');
  await reader.press('Send');
  const unsent = page.locator('.outgoing-item', { hasText: 'No room for this' });
  await expect(unsent).toContainText('This device is full.');
  await session.send('Storage.overrideQuotaForOrigin', { origin });
  await unsent.getByRole('button', { name: /again/ }).click();
  await writer.reads('No room for this');
}

/** Runs in the page. Resolves to the name of the error, if there is one. */
function tryWriting(): Promise<string | undefined> {
  return new Promise((resolve) => {
    const opening = indexedDB.open('rockpool');
    opening.onsuccess = () => {
      const transaction = opening.result.transaction('rows', 'readwrite');
      transaction.objectStore('rows').put(Uint8Array.of(1), 'PROBE');
      transaction.onabort = () => resolve(transaction.error?.name);
      transaction.oncomplete = () => resolve(undefined);
      opening.result.close();
    };
  });
}

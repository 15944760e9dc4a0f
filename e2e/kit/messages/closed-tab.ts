// What a tab has sent before the engine heard of it. Both people have the same pool open, and no private chat.
import { anotherTab } from '../browser/web-app.ts';
import type { Person } from '../person.ts';
import { becomes, expect } from '../waiting.ts';

/** Ada's first tab stays open, and sends all of it. */
export async function closeTabAfterSend(ada: Person, ben: Person): Promise<void> {
  const tab = await anotherTab(ada, ada.page.url());
  const tide = { name: 'tide.txt', mimeType: 'text/plain', buffer: Buffer.from('High at noon') };
  await tab.page.locator('.composer input[type=file]').first().setInputFiles(tide);
  await becomes(() => tab.page.evaluate(hasCopy), true);
  await tab.page.evaluate(cutOff);
  await tab.say('From the closed tab');
  await tab.page.getByRole('button', { name: /^Chat with (?!people)/ }).click();
  await tab.page.waitForFunction(() => 'isTakingOver' in window);
  const field = tab.page.getByRole('dialog').getByRole('textbox');
  await field.fill('Only for Ben');
  await field.press('Enter');
  await tab.page.close();
  await ben.reads('From the closed tab');
  await expect(ben.list('Messages').getByText('tide.txt', { exact: true })).toHaveCount(1);
  const chat = ben.page.locator('.pool-rail-list').getByText('Only for Ben');
  await expect(chat).toHaveCount(1);
  await expect(ben.list('Messages')).not.toContainText('Only for Ben');
}

/** Runs in the page. Its calls get no answer, so it tries to take the engine over, and never gets that far. */
function cutOff(): void {
  BroadcastChannel.prototype.postMessage = () => {};
  navigator.locks.request = (name: string) => {
    if (name.includes('engine')) Object.assign(window, { isTakingOver: true });
    return new Promise<never>(() => {});
  };
}

/** Runs in the page. */
function hasCopy(): Promise<boolean> {
  return new Promise((resolve) => {
    const opening = indexedDB.open('rockpool');
    opening.addEventListener('success', () => {
      const keys = opening.result.transaction('rows').objectStore('rows').getAllKeys();
      keys.addEventListener('success', () =>
        resolve(keys.result.filter((it) => String(it).startsWith('outgoing')).length === 2),
      );
      opening.result.close();
    });
  });
}

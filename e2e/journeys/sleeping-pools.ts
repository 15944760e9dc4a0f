import assert from 'node:assert/strict';
import { advance, allowAdvancing, STEP_MS } from '../kit/browser/page-time.ts';
import { openHeld, placesOfTexts, stopWithScreen } from '../kit/browser/stored-screen.ts';
import { attachPhotos } from '../kit/files/photos.ts';
import { journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { inviteGroup } from '../kit/pools/membership.ts';
import { askPoll, vote } from '../kit/season/club.ts';
import { becomes, expect } from '../kit/waiting.ts';

const DRAWN_PER_KEY_MAX = 40;

const row = ({ page }: Person, name: string) =>
  page.locator('.pool-rail-list li', { hasText: name });

/** Reloading ends what keeps a pool in use after it has left the screen. */
async function untilAsleep(person: Person, name: string): Promise<void> {
  await person.page.reload();
  await fallsAsleep(person, name);
}

function fallsAsleep(person: Person, name: string): Promise<void> {
  const isAsleep = () => row(person, name).getAttribute('data-asleep');
  return becomes(() => advance(person.page, STEP_MS).then(isAsleep), 'true');
}

/** Runs in the page. A summary that is not due is stored a moment after its pool has fallen asleep. */
async function hasSummaryAtRest(): Promise<boolean> {
  const done = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)));
  const database = await done(indexedDB.open('rockpool'));
  const rows = database.transaction('rows').objectStore('rows');
  const all = await done(rows.getAll(IDBKeyRange.bound('asleep/', 'asleep0')));
  database.close();
  return all.some((row) => /"dueMs":[1-9]/.test(new TextDecoder().decode(row)));
}

/** Runs in the page. Leaves the store as 0.3.0 may: with its kind of owner, and with summaries that are true no more. */
async function imitateEarlierRelease(address: string): Promise<void> {
  const done = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)));
  const transaction = (await done(indexedDB.open('rockpool'))).transaction('rows', 'readwrite');
  const rows = transaction.objectStore('rows');
  // The pool that was on the screen may have a summary too.
  const key = `asleep/${new URL(address).hash.split('/')[2]}`;
  const text = new TextDecoder().decode(await done(rows.get(key)));
  if (!text.includes('High tide')) throw new Error('the pool has no summary');
  rows.put(new TextEncoder().encode(text.replaceAll('High tide', 'Low tide')), key);
  rows.put(new Uint8Array(16), 'OWNER');
  await new Promise((resolve) => transaction.addEventListener('complete', resolve));
}

/** Runs in the page. Counts the components that React draws, through the hook of its developer tools. */
function countDrawings(): void {
  interface Fiber {
    readonly tag: number;
    readonly flags: number;
    readonly child: Fiber | null;
    readonly sibling: Fiber | null;
    readonly alternate: Fiber | null;
  }
  const [componentTags, performedWork] = [[0, 1, 11, 15], 1];
  const count = (first: Fiber | null) => {
    let sum = 0;
    for (let fiber = first; fiber; fiber = fiber.sibling) {
      if (componentTags.includes(fiber.tag) && fiber.flags & performedWork) sum++;
      if (fiber.child !== fiber.alternate?.child) sum += count(fiber.child);
    }
    return sum;
  };
  let drawn = 0;
  const onCommitFiberRoot = (_: unknown, root: { current: Fiber }) => {
    drawn += count(root.current);
  };
  // React draws a key before its event has ended, so nothing that the engine publishes meanwhile is counted.
  addEventListener('input', () => (drawn = 0), true);
  addEventListener('input', () => document.body.setAttribute('data-drawn', `${drawn}`));
  Object.assign(window, {
    __REACT_DEVTOOLS_GLOBAL_HOOK__: { supportsFiber: true, inject: () => 1, onCommitFiberRoot },
  });
}

/** No engine starts here, so the screen stays stored. */
async function leavesStoredScreen({ page }: Person, address: string): Promise<void> {
  const held = await openHeld(page, address);
  await becomes(async () => (await held.text()).includes('a bucket'), true);
  await page.goto(new URL('#/pools', address).href);
  await becomes(held.isShown, false);
  await page.goto(new URL('/icon.svg', address).href);
}

async function opensFromStoredScreen(ada: Person): Promise<void> {
  const { page } = ada;
  const address = page.url();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await ada.say('Bring **boots**, @Ben, and see https://example.org/tides\n- a bucket\n- a net');
  await stopWithScreen(page, 'a bucket');
  await leavesStoredScreen(ada, address);
  const held = await openHeld(page, address);
  await becomes(async () => /under the mat.*a bucket/s.test(await held.text()), true);
  const places = await held.places();
  await keepShot(ada, 'sleeping-pools-stored');
  await page.keyboard.type('On my');
  await held.release();
  await expect(ada.messageField).toHaveValue('On my');
  await page.keyboard.type(' way');
  await expect(ada.messageField).toHaveValue('On my way');
  await becomes(held.isShown, false);
  await becomes(async () => (await page.evaluate(placesOfTexts, false)).join(), places.join());
  await ada.press('Send');
  await stopWithScreen(page, 'On my way');
  const again = await openHeld(page, address);
  await becomes(async () => (await again.text()).includes('On my way'), true);
  await page.keyboard.type('Nearly there\nAt the');
  await becomes(async () => (await again.text()).includes('Nearly thereSending'), true);
  await again.release();
  await ada.reads('Nearly there');
  await expect(ada.messageField).toHaveValue('At the');
}

async function opensAtPhotosAndDraft(ada: Person): Promise<void> {
  const { page } = ada;
  const address = page.url();
  await attachPhotos(ada, { first: 1, count: 2, sidePixels: 200 });
  await ada.press('Send');
  await ada.showsPicture('IMG_2.jpg');
  await askPoll(ada, 'Which day?', ['Friday', 'Sunday']);
  await vote(ada, 'Sunday');
  await attachPhotos(ada, { first: 4, count: 1, sidePixels: 200 });
  await ada.press('Send');
  await ada.showsPicture('IMG_4.jpg');
  await ada.messageField.fill('Low tide\nat');
  await stopWithScreen(page, String.raw`hasDraft\":true`);
  const held = await openHeld(page, address);
  await becomes(held.field, 'Low tide\nat');
  assert.match(await held.text(), /under the mat.*At the.*Which day\?.*Sunday1 vote/s);
  assert.equal(await held.pictures(), 3);
  const places = await held.places();
  await keepShot(ada, 'sleeping-pools-stored-photos');
  await page.keyboard.type(' noon');
  await held.release();
  await expect(ada.messageField).toHaveValue('Low tide\nat noon');
  await becomes(held.isShown, false);
  // The panes draw only the rows near the screen.
  const [title, ...lower] = await page.evaluate(placesOfTexts, false);
  assert.deepEqual([title, ...lower.slice(-4)], [places[0], ...places.slice(-4)]);
}

journey(
  'a sleeping pool is listed, gets its messages, is searched, and opens whole',
  tags({ tier: 'ci', features: ['pool-list'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    await allowAdvancing(ada.page);
    await ada.page.addInitScript(countDrawings);
    let address = '';

    await test.step('Ada leaves a pool alone, and it falls asleep', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Harbour');
      await ben.joinAsNewcomer(await inviteGroup(ada, 5), 'Ben');
      for (const text of ['The key is under the mat', 'See you']) await ben.say(text);
      await ada.reads('See you');
      address = ben.page.url();
      await ben.page.goto('about:blank');
      await ada.createPool('Garden');
      await untilAsleep(ada, 'Harbour');
      await expect(row(ada, 'Harbour')).toContainText('Ben: See you');
    });
    await test.step('a message arrives there, and is counted', async () => {
      await ben.page.goto(address);
      await ben.say('High tide at six');
      await expect(row(ada, 'Harbour')).toContainText(/High tide at six.*1/);
      await ben.page.goto('about:blank');
      await fallsAsleep(ada, 'Harbour');
      await becomes(() => ada.page.evaluate(hasSummaryAtRest), true);
      await ada.page.reload();
      await expect(row(ada, 'Harbour')).toContainText(/High tide at six.*1/);
      // The details are the last part of the page to ask the engine for something.
      await ada.page.getByRole('complementary').getByRole('heading').first().waitFor();
      assert.equal(await row(ada, 'Harbour').getAttribute('data-asleep'), 'true');
      await keepShot(ada, 'sleeping-pools-list');
    });
    await test.step('the list is made anew after an earlier release has run', async () => {
      const url = ada.page.url();
      await ada.page.goto(new URL('/icon.svg', url).href);
      await ada.page.evaluate(imitateEarlierRelease, address);
      await ada.page.goto(url);
      await expect(row(ada, 'Harbour')).toContainText('High tide at six');
      await untilAsleep(ada, 'Harbour');
    });
    await test.step('the search finds a message that the list does not show', async () => {
      await ada.press('Search everything');
      await ada.page.getByRole('searchbox').fill('under the mat');
      await expect(ada.page.getByRole('dialog')).toContainText('The key is under the mat');
      await ada.page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
      await expect(ada.page.getByRole('dialog')).toHaveCount(0);
      await untilAsleep(ada, 'Harbour');
    });
    await test.step('a click shows all of it, and reads it', async () => {
      await row(ada, 'Harbour').click();
      await ada.reads('The key is under the mat');
      await expect(row(ada, 'Harbour').locator('.pool-rail-unread')).toHaveCount(0);
      await keepShot(ada, 'sleeping-pools-opened');
    });
    await test.step('it opens from its stored screen, keeps early typing, and nothing moves', () =>
      opensFromStoredScreen(ada));
    await test.step('the stored screen also has photos, a poll and the draft', () =>
      opensAtPhotosAndDraft(ada));
    await test.step('a key draws only the composer', async () => {
      const counts: number[] = [];
      for (const letter of 'Thanks') {
        await ada.messageField.press(letter);
        counts.push(Number(await ada.page.locator('body').getAttribute('data-drawn')));
      }
      // React may draw a view that was due together with a key, but no key can take less than its own share.
      const least = Math.min(...counts);
      assert.ok(least > 0 && least <= DRAWN_PER_KEY_MAX, `components per key: ${counts}`);
    });
  },
);

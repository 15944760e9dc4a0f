// Each banner of the page stands alone, covers nothing, and can be read in light and dark colours.
import t from 'tap';
import { contrastFaults } from '../kit/browser/accessibility.ts';
import { openBrowser } from '../kit/browser/browser.ts';
import { Gallery } from '../kit/gallery/gallery.ts';
import { becomes } from '../kit/waiting.ts';

const PHONE = { width: 360, height: 740 };

const gallery = await Gallery.open();
const browser = await openBrowser({ hasBriefPages: true });
t.teardown(async () => {
  await browser.close();
  await gallery.close();
});
const visit = await gallery.visit(browser, {
  name: 'phone',
  colorScheme: 'light',
  viewport: PHONE,
  isTouch: true,
});
const { page } = visit;
await visit.hurry();
const shownNotes = () =>
  page.locator('[data-note]:visible').evaluateAll((all) => all.map((it) => it.dataset['note']));

for (const scene of (await visit.sceneNames()).filter((name) => name.startsWith('note-'))) {
  t.test(`${scene} is the only note, and readable`, async (t) => {
    await visit.show(scene);
    await becomes(async () => `note-${await shownNotes()}`, scene);
    t.same(await visit.quickFaults(), []);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      t.same(await contrastFaults(page, '[data-note]'), [], colorScheme);
    }
  });
}

t.test('without a connection, the subtitle says so, and nothing floats', async (t) => {
  await visit.show('tunnel');
  await page.locator('.conversation-title').getByText('No connection').waitFor();
  t.equal(await page.getByText('The servers are out of reach').count(), 0);
});

for (const offer of ['install', 'introduction']) {
  t.test(`the offer "${offer}" is gone at the next start, also without an answer`, async (t) => {
    await visit.show(`note-${offer}`);
    await page.getByRole('button', { name: 'New pool' }).waitFor();
    await visit.settle();
    t.same(await shownNotes(), [offer]);
    await page.reload();
    await page.getByRole('button', { name: 'New pool' }).waitFor();
    await visit.settle();
    t.same(await shownNotes(), []);
  });
}

for (const [topic, answer] of [
  ['lostDevice', 'I still have it'],
  ['secondWay', 'No second key for now'],
] as const) {
  t.test(`the answer to "${topic}" ends the note, also at the next start`, async (t) => {
    await visit.show(`note-${topic}`);
    await page.getByRole('button', { name: answer }).press('Enter');
    await page.locator('.pool-rail-item:focus').waitFor();
    await page.locator(`[data-note=${topic}]`).waitFor({ state: 'detached' });
    await page.reload();
    await page.getByRole('button', { name: 'New pool' }).waitFor();
    await visit.settle();
    t.same(await shownNotes(), []);
  });
}

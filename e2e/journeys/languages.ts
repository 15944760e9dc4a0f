import assert from 'node:assert/strict';
import { Gallery } from '../kit/gallery/gallery.ts';
import { PseudoLanguageTour } from '../kit/gallery/pseudo-language-tour.ts';
import { type BrowserTest, journey, report, tags } from '../kit/journey.ts';
import { expect } from '../kit/waiting.ts';

const NARROW = {
  name: 'narrow',
  colorScheme: 'light',
  viewport: { width: 360, height: 740 },
} as const;
const WIDE = { width: 1280, height: 800 };
const DIALOGS_MIN = 20;

/** Screens behind a button that differ from scene to scene: the scene, then its buttons. */
const VARIANTS = [
  ['hidden-no-relay', 'Settings'],
  ['browser-locked-by-removed-passkey', 'Settings', 'Account'],
  ['admin-trouble', 'Settings', 'Administration'],
  ['unreachable&report=good', 'Settings', 'Connection check'],
  ['unreachable&report=strict', 'Settings', 'Connection check'],
  ['unreachable&report=blocked', 'Settings', 'Connection check'],
  ['unreachable&report=offline', 'Settings', 'Connection check'],
  ['unreachable', 'Members and files'],
  ['always-on', 'Members and files'],
  ['people-ignored', 'Members and files'],
  ['busy', 'All pools'],
  ['chat', 'Members and files'],
  ['chat-request', 'All pools'],
  ['chat-without-backup', 'Settings', 'Account'],
  ['archived', 'All pools'],
  ['archived', 'Members and files'],
  ['after-restore', 'All pools'],
] as const;

journey.use({ browserOptions: { hasBriefPages: true } });

journey(
  'every screen in a long right-to-left pseudo-language: translated, fitting, mirrored',
  tags({ tier: 'nightly' }),
  async ({ inBrowser: test }) => {
    const gallery = await test.step('the gallery opens', () => Gallery.open());
    try {
      await tourScreens(test, gallery);
    } finally {
      await gallery.close();
    }
  },
);

async function tourScreens(test: BrowserTest, gallery: Gallery): Promise<void> {
  const visit = await gallery.visit(test.browser, NARROW);
  // The sheet of components labels them with words of its own.
  const scenes = (await visit.sceneNames()).filter((scene) => scene !== 'components');
  const tour = await PseudoLanguageTour.begin(test, visit);
  for (const scene of scenes) await tour.explore(scene);
  for (const [scene, ...buttons] of VARIANTS) await tour.explore(scene, buttons);
  await test.step('a long quote in English keeps its beginning', async () => {
    await visit.show('messages');
    const quote = visit.page.locator('a.entry-quote bdi:last-child').first();
    await expect
      .poll(() => quote.evaluate(showsBeginningOf, 'We meet at the harbour. '.repeat(9)))
      .toBeTruthy();
  });
  await visit.page.setViewportSize(WIDE);
  for (const scene of ['conversation', 'my-devices', 'paper-key-used']) await tour.explore(scene);
  report(`${scenes.length} scenes, ${tour.dialogCount} dialogs`);
  assert.deepEqual(tour.faults, []);
  assert.ok(tour.dialogCount >= DIALOGS_MIN, 'the tour reaches the dialogs');
  await visit.close();
}

/** Runs in the page. Gives a quote this text, and tells whether its first letter is within the quote's link. */
function showsBeginningOf(quote: Element, text: string): boolean {
  const letters = new Text(text);
  quote.replaceChildren(letters);
  const first = new Range();
  first.setStart(letters, 0);
  first.setEnd(letters, 1);
  const linkLeft = quote.closest('a')?.getBoundingClientRect().left ?? Infinity;
  return first.getBoundingClientRect().left >= linkLeft - 1;
}

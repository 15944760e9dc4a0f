// Reaches the screens that people use every day with Tab and Enter alone, in any language, and checks each.
import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import type { GalleryVisit, TakeScreenshot } from './gallery.ts';

const TAB_PRESSES_MAX = 80;

/** A button: `AREA:KEY` of its text in the catalogs, or a selector. With `?`, only narrow screens need it. */
type Button = string;

const POOLS = '?conversation:allPools';
const DETAILS = '?conversation:membersAndFiles';
const MENU = 'message:actions';
const SHARED = [DETAILS, 'files:shared'];

/** By name: the scene, a selector of what is shown in the end, and the buttons that lead there. */
const SCREENS: Readonly<Record<string, readonly [string, string, ...Button[]]>> = {
  invite: ['conversation', 'dialog input', 'conversation:invite'],
  settings: ['admin', 'dialog h2', POOLS, 'rail:settings'],
  viewer: ['album', '.full-viewer-title', '.album .tile'],
  media: ['album', 'dialog .tile', ...SHARED],
  'shared-files': ['files', 'dialog li', ...SHARED, 'albums:part.files'],
  links: ['conversation', 'dialog li a', ...SHARED, 'albums:part.links'],
  recording: ['voice', '.voice-controls', 'voice:record'],
  'chat-details': ['chat', '.details-members', DETAILS],
  request: ['chat-request', '.chat-request .pool-rail-unread', POOLS],
  'request-refused': ['chat-request', 'dialog [role=alert]', POOLS, '.chat-request button'],
  menu: ['files', '[data-action=details]', MENU],
  'menu-more': ['files', '[data-action=keep]', MENU, 'message:more'],
  forward: ['conversation', 'dialog .forward', MENU, 'message-actions:action.forward'],
  selection: ['conversation', '.selection-bar', MENU, 'message-actions:action.select'],
  archive: ['archived', '[data-pool=p2]', POOLS, '.pool-rail-archive'],
  'many-members': ['archived', '.details-member:nth-child(12)', DETAILS, '.details-connections'],
};

export async function everydayFaults(
  visit: GalleryVisit,
  language: string,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const faults: string[] = [];
  for (const [name, [scene, shown, ...buttons]] of Object.entries(SCREENS)) {
    await visit.show(`${scene}&language=${language}`);
    const isNarrow = await page.evaluate(() => innerWidth < 768);
    for (const button of buttons.filter((it) => isNarrow || !it.startsWith('?'))) {
      await visit.settle();
      await tabTo(page, locate(page, language, button.replace('?', '')));
      await page.keyboard.press('Enter');
    }
    await page.locator(shown).first().waitFor();
    faults.push(...(await visit.faults()).map((fault) => `${name}: ${fault}`));
    await takeScreenshot(`everyday-${name}`);
  }
  return faults;
}

function locate(page: Page, language: string, button: Button): Locator {
  const [area, key] = button.split(':');
  if (key === undefined) return page.locator(button);
  const catalog = new URL(
    `../../../clients/web/messages/${language}/${area}.json`,
    import.meta.url,
  );
  const name = String(JSON.parse(readFileSync(catalog, 'utf8'))[key]);
  return page.getByRole('button', { name, exact: true });
}

/** Presses Tab until one of the targets has the focus. */
export async function tabTo(page: Page, targets: Locator): Promise<void> {
  await targets.first().waitFor({ state: 'attached' });
  for (let presses = 0; presses < TAB_PRESSES_MAX; presses += 1) {
    if (await targets.evaluateAll((all) => all.some((it) => it === document.activeElement))) return;
    await page.keyboard.press('Tab');
  }
  throw new Error(`${TAB_PRESSES_MAX} presses of Tab do not lead to ${targets}`);
}

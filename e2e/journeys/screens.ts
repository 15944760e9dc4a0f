// Opens all scenes of the gallery. Each scene and dialog costs a page load and a run of axe in two appearances, and
// each scene in German too, so add them sparingly.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { adminFaults } from '../kit/gallery/admin-screens.ts';
import { deviceFaults } from '../kit/gallery/device-screens.ts';
import { everydayFaults, tabTo } from '../kit/gallery/everyday-screens.ts';
import {
  type Appearance,
  Gallery,
  type GalleryVisit,
  type TakeScreenshot,
} from '../kit/gallery/gallery.ts';
import { linkFaults, newMessagesFaults, poolListFaults } from '../kit/gallery/layout-checks.ts';
import { ownDeviceFaults } from '../kit/gallery/own-device-screens.ts';
import { reachingFaults } from '../kit/gallery/reaching-screens.ts';
import {
  jumpWhileOlderArrive,
  keepScrollPosition,
  scrollLongConversation,
  waitForScroll,
} from '../kit/gallery/scroll-checks.ts';
import { type BrowserTest, journey, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';
import { expect } from '../kit/waiting.ts';

const WIDE = { width: 1280, height: 800 };
const NARROW = { width: 360, height: 740 };
const APPEARANCES: readonly Appearance[] = [
  { name: 'light', colorScheme: 'light', viewport: WIDE },
  { name: 'narrow dark', colorScheme: 'dark', viewport: NARROW },
];
/** Tested only with screenshots, as each night: each combines colours and a width of those above. */
const OTHER_APPEARANCES: readonly Appearance[] = [
  { name: 'dark', colorScheme: 'dark', viewport: WIDE },
  { name: 'narrow', colorScheme: 'light', viewport: NARROW },
];
/** German has the longer words, so it is checked where room is scarce. */
const GERMAN: Appearance = { name: 'narrow German', colorScheme: 'light', viewport: NARROW };
const TAB_PRESSES_IN_DIALOG = 15;
/** On a busy machine, all scenes together exceed the time limit of one step. */
const SCENES_PER_STEP = 20;

interface DialogCase {
  readonly name: string;
  readonly title: string | RegExp;
  /** The scene in which it is opened. Default: 'conversation'. */
  readonly scene?: string;
  /** The buttons that open it. The first of several is skipped if the second is already visible. */
  readonly buttons: readonly (string | RegExp)[];
  /** The button that gets the focus back, if the last one was in a menu that has closed. */
  readonly menu?: string;
}

/** The way to a row of Settings. */
const inSettings = (row: string) => ({ buttons: ['All pools', 'Settings', row], menu: 'Settings' });
const TO_SETTINGS = ['All pools', 'Settings'] as const;

const DIALOGS: readonly DialogCase[] = [
  {
    name: 'second-owner',
    title: 'Choose a second owner',
    scene: 'lone-owner',
    buttons: ['Choose a second owner'],
  },
  {
    name: 'anew',
    title: /^New pool with/,
    buttons: ['Members and files', 'New pool with some of these people'],
  },
  { name: 'invite', title: /^Invite to/, buttons: ['Invite'] },
  { name: 'new-pool', title: 'New pool', buttons: ['All pools', 'New pool'] },
  {
    name: 'profile',
    title: 'Your name and picture',
    scene: 'always-on',
    buttons: ['All pools', /Change name or picture/],
  },
  { name: 'settings', title: 'Settings', scene: 'admin', buttons: TO_SETTINGS },
  { name: 'install', title: 'Install Rockpool', ...inSettings('Install the app') },
  { name: 'get-app', title: 'Desktop app', ...inSettings('Desktop app') },
  { name: 'help', title: 'Help and keys', ...inSettings('Help and keys') },
  { name: 'connection', title: 'Connection check', ...inSettings('Connection check') },
  { name: 'devices', title: 'Account', ...inSettings('Account') },
  {
    name: 'settings-hidden',
    title: 'Settings',
    scene: 'hidden',
    buttons: TO_SETTINGS,
  },
  {
    name: 'settings-no-relay',
    title: 'Settings',
    scene: 'hidden-no-relay',
    buttons: TO_SETTINGS,
  },
  {
    name: 'devices-locked',
    title: 'Account',
    scene: 'browser-locked',
    ...inSettings('Account'),
  },
  {
    name: 'devices-locked-by-removed-passkey',
    title: 'Account',
    scene: 'browser-locked-by-removed-passkey',
    ...inSettings('Account'),
  },
  {
    name: 'add-own',
    title: 'Add a device',
    scene: 'my-devices',
    buttons: ['Devices and files', 'Add a device'],
  },
  ...['on', 'denied', 'iphone'].map((state) => ({
    name: `notifications-${state}`,
    title: 'Notifications',
    scene: `notifications-${state}`,
    ...inSettings('Notifications'),
  })),
  { name: 'rename', title: 'Rename this pool', buttons: ['Members and files', 'Rename this pool'] },
  { name: 'folder', title: 'Island', scene: 'files', buttons: ['Show the files'] },
  { name: 'storage', title: 'Storage for files', ...inSettings('Storage for files') },
  { name: 'reports', title: 'Reports', scene: 'reaching', buttons: ['See why'] },
  { name: 'unconfirmed', title: 'Keep these messages?', scene: 'removal', buttons: ['Review'] },
  {
    name: 'left-open',
    title: 'Finish the removal',
    scene: 'left-open',
    buttons: ['Finish the removal'],
  },
  { name: 'board', title: 'Whiteboard', scene: 'board', buttons: ['Open the whiteboard'] },
  {
    name: 'broadcast',
    title: 'Start a broadcast',
    scene: 'live',
    buttons: ['Attach and more', 'More', 'Start a broadcast'],
    menu: 'Attach and more',
  },
  { name: 'search', title: 'Search', buttons: ['Search this pool'] },
  { name: 'marked', title: /^Pinned/, scene: 'marked', buttons: ['1 to confirm'] },
  {
    name: 'pool-settings',
    title: 'Pool settings',
    scene: 'marked',
    buttons: ['Members and files', 'Pool settings'],
  },
  {
    name: 'alias',
    title: /in this pool$/,
    buttons: ['Members and files', 'Appear differently in this pool'],
  },
  {
    name: 'step-down',
    title: 'Step down as owner',
    scene: 'several-owners',
    buttons: ['Members and files', 'Step down as owner'],
  },
  { name: 'leave', title: /^Leave/, buttons: ['Members and files', 'Leave'] },
  {
    name: 'paper-key-use',
    title: 'Shut them out?',
    scene: 'paper-key-used',
    buttons: ['It was not me'],
  },
  {
    name: 'member',
    title: 'Brave Puffin',
    buttons: ['Members and files', /Change the membership of Brave/],
  },
];

journey.use({ browserOptions: { hasBriefPages: true } });

journey(
  'every screen in light, dark, 360 px and German: errors, WCAG 2.2 AA, keyboard, horizontal scrolling',
  tags({ tier: 'nightly' }),
  async ({ inBrowser: test }) => {
    const gallery = await test.step('the gallery opens', () => Gallery.open());
    try {
      const german = await gallery.visit(test.browser, GERMAN);
      await testInLanguage(test, german, GERMAN, 'de');
      await german.close();
      const others = options.shotsDirectory === undefined ? [] : OTHER_APPEARANCES;
      for (const appearance of [...APPEARANCES, ...others]) {
        await testScreens(test, gallery, appearance);
      }
    } finally {
      await gallery.close();
    }
  },
);

async function testInLanguage(
  test: BrowserTest,
  visit: GalleryVisit,
  appearance: Appearance,
  language: string,
): Promise<void> {
  const takeScreenshot = screenshotTaker(visit.page, options.shotsDirectory, appearance);
  const { width } = appearance.viewport;
  await test.step(`everyday screens by keyboard, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await everydayFaults(visit, language, takeScreenshot), []);
  });
  const scenes = await visit.sceneNames();
  assert.ok(scenes.length > 10, `only ${scenes.length} scenes`);
  for (let from = 0; from < scenes.length; from += SCENES_PER_STEP) {
    const some = scenes.slice(from, from + SCENES_PER_STEP);
    await test.step(`${some[0]} to ${some.at(-1)}, ${appearance.name}, ${width} px`, async () => {
      const faults: string[] = [];
      for (const scene of some) {
        await visit.show(`${scene}&language=${language}`);
        faults.push(...(await visit.faults()).map((fault) => `${scene}: ${fault}`));
        await takeScreenshot(scene);
      }
      assert.deepEqual(faults, []);
    });
  }
}

async function testScreens(
  test: BrowserTest,
  gallery: Gallery,
  appearance: Appearance,
): Promise<void> {
  const visit = await gallery.visit(test.browser, appearance);
  const takeScreenshot = screenshotTaker(visit.page, options.shotsDirectory, appearance);
  const { width } = appearance.viewport;
  await testInLanguage(test, visit, appearance, 'en');
  await test.step(`the dialogs, ${appearance.name}, ${width} px`, async () => {
    const faults: string[] = [];
    for (const dialog of DIALOGS) faults.push(...(await openDialog(visit, dialog, takeScreenshot)));
    assert.deepEqual(faults, []);
  });
  await test.step(`a new link is shown although its welcome has stopped, ${appearance.name}`, async () => {
    await visit.show('stale-link');
    await visit.page.getByRole('button', { name: 'Make a new link' }).click();
    await visit.page.getByRole('textbox', { name: 'Invite link' }).waitFor();
    await takeScreenshot('dialog-stale-link');
  });
  await test.step(`connection checks, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await checkConnection(visit, takeScreenshot), []);
  });
  await test.step(`devices are added and removed, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await deviceFaults(visit, takeScreenshot), []);
  });
  await test.step(`administration, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await adminFaults(visit, takeScreenshot), []);
  });
  await test.step(`own devices, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await ownDeviceFaults(visit, takeScreenshot), []);
  });
  await test.step(`relaying and reports, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual(await reachingFaults(visit, takeScreenshot), []);
  });
  await test.step(`links and new messages, ${appearance.name}, ${width} px`, async () => {
    assert.deepEqual([...(await linkFaults(visit)), ...(await newMessagesFaults(visit))], []);
  });
  await test.step(`the pool list in low windows, ${appearance.name}`, async () => {
    assert.deepEqual(await poolListFaults(visit), []);
    await visit.page.setViewportSize(appearance.viewport);
  });
  await test.step(`the details can be closed and opened, ${appearance.name}, ${width} px`, () =>
    toggleDetails(visit));
  await test.step(`everything works by keyboard, ${appearance.name}, ${width} px`, () =>
    useKeyboard(visit));
  await test.step(`ten thousand messages, ${appearance.name}, ${width} px`, () =>
    scrollLongConversation(visit));
  await test.step(`the scroll position in a conversation, ${appearance.name}, ${width} px`, () =>
    keepScrollPosition(visit, appearance));
  if (appearance === APPEARANCES[0]) {
    await test.step('a jump while older messages arrive', () => jumpWhileOlderArrive(visit));
  }
  await visit.close();
}

function screenshotTaker(
  page: Page,
  directory: string | undefined,
  appearance: Appearance,
): TakeScreenshot {
  return async (name) => {
    if (directory === undefined) return;
    await mkdir(directory, { recursive: true });
    await page.screenshot({
      path: join(directory, `${name}-${appearance.name.replace(' ', '-')}.png`),
    });
  };
}

async function openDialog(
  visit: GalleryVisit,
  { name, title, scene = 'conversation', buttons, menu }: DialogCase,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  await visit.show(scene);
  const opener = page.getByRole('button', { name: buttons.at(-1) ?? '', exact: true });
  const steps = buttons.map((step) => page.getByRole('button', { name: step, exact: true }));
  if (await steps[1]?.isVisible()) steps.shift();
  for (const step of steps) await step.click();
  const dialog = page.getByRole('dialog', { name: title });
  await dialog.waitFor();
  await visit.settle();
  for (const summary of await dialog.locator('.advanced:not([open]) > summary').all())
    await summary.click();
  const faults = (await visit.faults()).map((fault) => `${name}: ${fault}`);
  await takeScreenshot(`dialog-${name}`);
  for (let presses = 0; presses < TAB_PRESSES_IN_DIALOG; presses += 1) {
    if (await page.evaluate(focusIsOutside))
      faults.push(`${name}: Tab moves the focus out of the dialog`);
    await page.keyboard.press('Tab');
  }
  // The browser hands the focus back from its own controls a moment later, which must not be after Escape.
  if (await page.evaluate(() => document.activeElement === document.body)) {
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  const before =
    menu === undefined ? opener : page.getByRole('button', { name: menu, exact: true });
  const back = await before.evaluate((element) => element === document.activeElement);
  if (!back) faults.push(`${name}: the focus does not return to the button`);
  return faults;
}

/** A text on the screen for each example report of the connection check. */
const CHECKS = {
  busy: 'Checking',
  good: 'This network is fine',
  empty: 'No other device is online',
  strict: 'A strict router',
  blocked: 'This network or the server may block direct connections',
  offline: 'The servers are out of reach',
  failing: 'The servers cannot agree',
} as const;

/** Opens the connection check by keyboard, with each example report. */
async function checkConnection(
  visit: GalleryVisit,
  takeScreenshot: TakeScreenshot,
): Promise<string[]> {
  const { page } = visit;
  const faults: string[] = [];
  for (const [report, words] of Object.entries(CHECKS)) {
    await visit.show(`unreachable&report=${report}`);
    const details = page.getByRole('button', { name: 'Members and files' });
    const opener = page.getByRole('button', { name: 'Check the connection' });
    if (!(await opener.isVisible())) await details.click();
    await opener.press('Enter');
    const dialog = page.getByRole('dialog', { name: 'Connection check' });
    await dialog.getByText(words).first().waitFor();
    const more = dialog.getByText('Details for somebody who helps you');
    if (await more.isVisible()) await more.press('Enter');
    faults.push(...(await visit.faults()).map((fault) => `check ${report}: ${fault}`));
    await takeScreenshot(`check-${report}`);
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  }
  return faults;
}

/** Focus on the document itself is allowed: it means that the browser's own controls are next. */
function focusIsOutside(): boolean {
  const { activeElement } = document;
  const inside = document.querySelector('dialog[open]')?.contains(activeElement) === true;
  return !inside && activeElement !== document.body;
}

async function toggleDetails(visit: GalleryVisit): Promise<void> {
  await visit.show('conversation');
  const members = visit.page.getByRole('list', { name: 'Members' });
  const toggle = visit.page.getByRole('button', { name: 'Members and files' });
  const close = visit.page.getByRole('button', { name: 'Close details' });
  if (await members.isVisible()) await toggle.click();
  await members.waitFor({ state: 'hidden' });
  await toggle.click();
  await members.waitFor();
  await close.click();
  await members.waitFor({ state: 'hidden' });
}

async function useKeyboard(visit: GalleryVisit): Promise<void> {
  const { page } = visit;
  await visit.show('conversation');
  const list = page.getByRole('region', { name: 'Conversation' });
  await tabTo(page, list);
  await page.keyboard.press('Home');
  await page.getByText('Where do I put the pictures?').waitFor();
  await waitForScroll(list, 'top');
  await page.keyboard.press('End');
  await waitForScroll(list, 'bottom');

  const field = page.getByRole('textbox', { name: 'Message', exact: true });
  await tabTo(page, field);
  await page.keyboard.type('first');
  await page.keyboard.press('Shift+Enter');
  await page.keyboard.type('second');
  await expect(field).toHaveValue('first\nsecond');
  await page.keyboard.press('Enter');
  // Sending always fails in the gallery. The error shows that Enter tried to send the message.
  const unsent = page.getByRole('list', { name: 'Being sent' });
  await unsent.getByRole('alert').getByText('The servers cannot agree').waitFor();
  await unsent.getByText('first second').waitFor();
  await expect(field).toHaveValue('');
}

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { anotherTab, choosePool, hasDraft, showsPool } from '../kit/browser/web-app.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { act } from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const PHONE = { viewport: { width: 360, height: 700 }, isMobile: true, hasTouch: true };
/** A width at which the details have an address, and take the place of the list of pools. */
const NARROW_PX = 940;
const SAVE_TIMEOUT_MS = 60_000;
const FILE_BYTES = 600_000;
const LONG_TEXT = 'line\n'.repeat(60).trim();
/** Browsers end the transactions of a page that they suspend, but the debugger does not. So it waits until there is none. */
const PAUSE_BETWEEN_WRITES = `{
  const begin = IDBDatabase.prototype.transaction;
  const pauseSoon = () => setTimeout(() => { debugger; }, 1500);
  let timer = pauseSoon();
  IDBDatabase.prototype.transaction = function (...args) {
    clearTimeout(timer);
    timer = pauseSoon();
    return begin.apply(this, args);
  };
}`;

journey(
  'addresses of pools, messages and dialogs; Back, Forward and reload; several tabs',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const ben = await test.person('ben', PHONE);
    await ada.createAccount(await test.cluster.firstAdminLink());
    await test.step('details that are opened as soon as a new pool appears stay open', () =>
      hurry(ada));
    await test.step('two pools, and a member with a phone', async () => {
      await ben.joinAsNewcomer(await ada.invite());
      await ada.say('the first message');
      await ben.reads('the first message');
      await ada.createPool('Garden');
    });
    await addresses(test, ada);
    await phone(test, ben);
    await tabs(test, ada, ben);
  },
);

async function hurry(ada: Person): Promise<void> {
  const { page } = ada;
  const wide = page.viewportSize()!;
  const narrow = { ...wide, width: NARROW_PX };
  await page.setViewportSize(narrow);
  await page.evaluate(() => {
    new MutationObserver((_, observer) => {
      const button = document.querySelector<HTMLElement>('[aria-label="Members and files"]');
      if (button === null) return;
      observer.disconnect();
      button.click();
    }).observe(document.body, { childList: true, subtree: true });
  });
  await page.getByRole('textbox', { name: 'Pool name' }).fill('Harbour');
  await ada.press('Create pool');
  await page.waitForURL(/#\/pools\/\w+/);
  // Nothing shows that the making of the pool has ended, so a later action is awaited. Its button needs a wide window.
  await page.setViewportSize(wide);
  await ada.rename('Ada');
  await page.setViewportSize(narrow);
  assert.match(page.url(), /\/details$/);
  await page.locator('.pool-rail').waitFor({ state: 'hidden' });
  await ada.press('Close details');
  await page.setViewportSize(wide);
}

async function addresses(test: ClusterTest, ada: Person): Promise<void> {
  const { page } = ada;
  await test.step('Back and Forward lead through pools, and a reload keeps the draft', async () => {
    await page.goBack();
    await showsPool(ada, 'Harbour');
    await page.goForward();
    await showsPool(ada, 'Garden');
    await ada.messageField.fill('half a thought');
    await ada.reload();
    await showsPool(ada, 'Garden');
    await hasDraft(ada, 'half a thought');
  });
  await test.step('a dialog stays after a reload, and Back closes it', async () => {
    const dialog = page.getByRole('dialog', { name: 'Account' });
    await ada.openSetting('Account');
    await ada.reload();
    await dialog.waitFor();
    await page.goBack();
    await dialog.waitFor({ state: 'detached' });
    await page.goForward();
    await ada.press('Close');
    await page.waitForURL(({ hash }) => !hash.includes('dialog'));
    await page.goBack();
    await showsPool(ada, 'Harbour');
  });
  await test.step('a reload of the invite dialog shows the same link', async () => {
    const field = page.getByRole('textbox', { name: 'Invite link' });
    await ada.press('Invite');
    const link = await field.inputValue();
    await ada.reload();
    await expect(field).toHaveValue(link);
    await ada.press('Close');
  });
  await test.step('the address of a message opens it, and a reload keeps the position', async () => {
    await act(ada, 'the first message', 'Details');
    const address = await page.getByRole('dialog').getByRole('link').getAttribute('href');
    await page.getByRole('dialog').getByRole('link').click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await ada.say(LONG_TEXT);
    await ada.say('the last message');
    await ada.reads('the last message');
    await page.getByRole('region', { name: 'Conversation' }).press('Home');
    await page.waitForFunction(() => (history.state?.topEntry ?? 'end') !== 'end');
    await ada.reload();
    await isOnScreen(ada, 'the first message');
    await choosePool(ada, 'Garden');
    await ada.open(new URL(address ?? '', page.url()).href);
    await page
      .locator('[aria-current=location]')
      .filter({ has: page.getByText('the first message') })
      .waitFor();
    await isOnScreen(ada, 'the first message');
  });
  await test.step('a reload stays at the end once the reader has gone there', async () => {
    await ada.press('To the end');
    await page.waitForFunction(() => history.state?.topEntry === 'end');
    await ada.reload();
    await isOnScreen(ada, 'the last message');
  });
  await test.step('the address of a foreign pool says what to do; no server learns an address', async () => {
    await ada.open(`${test.cluster.origin}/#/pools/${'0'.repeat(64)}`);
    await showsPool(ada, 'This conversation is not here yet');
    await ada.press('Go to your pools');
    await showsPool(ada, 'Harbour');
    assert.equal(ada.wire.sent.includes('/pools/'), false);
  });
}

async function phone(test: ClusterTest, ben: Person): Promise<void> {
  await test.step('on a phone, Back leads from the members to the pool, and then to the list', async () => {
    await ben.press('Members and files');
    await ben.list('Members').waitFor();
    await ben.page.goBack();
    await ben.messageField.waitFor();
    await ben.page.goBack();
    await ben.button('New pool').waitFor();
    await choosePool(ben, 'Harbour');
  });
}

async function tabs(test: ClusterTest, first: Person, ben: Person): Promise<void> {
  const second = await anotherTab(first, test.cluster.origin);
  await test.step('two tabs read, write, and send and save files side by side', async () => {
    await showsPool(second, 'Harbour');
    await second.say('from the second tab');
    await Promise.all([first, ben].map((it) => it.reads('from the second tab')));
    await ben.say('to both');
    await second.reads('to both');
    const content = randomBytes(FILE_BYTES);
    await second.drop('plan.bin', 'application/octet-stream', content);
    for (const person of [ben, second]) {
      assert.ok(content.equals(await readFile(await person.save('plan.bin', SAVE_TIMEOUT_MS))));
    }
    await second.messageField.fill('typed in the second');
    await hasDraft(first, 'typed in the second');
    await choosePool(first, 'Garden');
    await showsPool(second, 'Harbour');
  });
  await test.step('a window without the focus reads nothing', async () => {
    const setFocus = (hasFocus: boolean) => {
      document.hasFocus = () => hasFocus;
      dispatchEvent(new Event(hasFocus ? 'focus' : 'blur'));
    };
    await second.page.evaluate(setFocus, false);
    await ben.say('nobody looks');
    await first.page.waitForFunction(() => document.title.startsWith('(1)'));
    await second.page.evaluate(setFocus, true);
    await first.page.waitForFunction(() => !document.title.startsWith('('));
  });
  await test.step('the second tab goes on when the first is suspended', async () => {
    const devTools = await first.page.context().newCDPSession(first.page);
    await devTools.send('Debugger.enable');
    const paused = new Promise((resolve) => devTools.once('Debugger.paused', resolve));
    await devTools.send('Runtime.evaluate', { expression: PAUSE_BETWEEN_WRITES });
    await paused;
    await ben.say('while it sleeps');
    await second.reads('while it sleeps');
    await hasDraft(second, 'typed in the second');
    await devTools.send('Debugger.disable');
    await choosePool(first, 'Harbour');
    await first.reads('while it sleeps');
  });
  await test.step('the first tab goes on when the second is closed', async () => {
    await second.page.close();
    await ben.say('one is left');
    await first.reads('one is left');
    await first.say('still here');
    await ben.reads('still here');
  });
  await test.step('a sign-out in one tab ends it in all', async () => {
    const third = await anotherTab(first, `${test.cluster.origin}/#/?dialog=devices`);
    await third.press('Sign out');
    await third.press('Sign out and delete');
    await Promise.all([first, third].map((it) => it.button('Sign in with a passkey').waitFor()));
  });
}

async function isOnScreen({ page }: Person, text: string): Promise<void> {
  await page.waitForFunction((wanted) => {
    const texts = [...document.querySelectorAll('.entry-text')];
    const box = texts.find((it) => it.textContent.startsWith(wanted))?.getBoundingClientRect();
    return box !== undefined && box.top > 0 && box.bottom < innerHeight;
  }, text);
}

// What a group does every day beside writing: forwarding, selecting, seeing who types, swiping, pinning and archiving.

import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { unfolded } from '../kit/browser/unfolded.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import {
  act,
  forwardTo,
  message,
  messageSays,
  pressLong,
} from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const CALM = { reducedMotion: 'reduce' } as const;
const DESKTOP = { ...CALM, viewport: { width: 1280, height: 800 } };
const [HARBOUR, COVE] = ['Harbour', 'Cove'];
const TEXTS = ['Low water at six', 'Bring boots', 'And a bucket'] as const;

interface Group {
  readonly test: ClusterTest;
  /** At a desktop, in both pools. */
  readonly ada: Person;
  /** On a phone, in both pools. */
  readonly ben: Person;
}

journey(
  'two people forward, select, type, swipe, pin and archive, by keyboard and by touch',
  tags({ tier: 'ci', features: ['forwarding', 'selecting', 'typing', 'pool-list', 'settings'] }),
  async ({ onCluster: test }) => {
    const permissions = ['clipboard-read', 'clipboard-write'];
    const ada = await test.person('ada', { ...DESKTOP, permissions });
    const ben = await test.person('ben', { ...CALM, ...PHONE, colorScheme: 'dark' });
    await test.step('two people meet in two pools', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool(COVE);
      await ben.joinAsNewcomer(await ada.invite(), 'Ben');
      await ada.createPool(HARBOUR);
      await ben.joinAsMember(await ada.invite());
      for (const text of TEXTS) await ada.say(text);
      await ben.reads(TEXTS[2]);
    });
    for (const steps of [typing, touching, selecting, arranging]) await steps({ test, ada, ben });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);

async function typing({ test, ada, ben }: Group): Promise<void> {
  const line = (person: Person) => person.page.locator('.typing p');
  await test.step('typing is shown until the message is sent, and moves nothing', async () => {
    const before = await message(ben, TEXTS[2]).boundingBox();
    await ada.messageField.fill('Who has a net?');
    await line(ben).filter({ hasText: 'Ada is typing' }).waitFor();
    assert.deepEqual(await message(ben, TEXTS[2]).boundingBox(), before);
    await looksRight(ben, 'typing');
    await ada.messageField.press('Enter');
    await line(ben).waitFor({ state: 'detached' });
  });
  await test.step('it is not shown for a whisper', async () => {
    await act(ben, TEXTS[0], 'Whisper to the author');
    await ben.messageField.fill('I have one');
    // The reaction travels after anything that the typing would have caused.
    await act(ben, TEXTS[0], '👍');
    await messageSays(ada, TEXTS[0], '👍');
    await expect(line(ada)).toHaveCount(0);
    await ben.press('Stop whispering');
  });
  await test.step('it is turned off in Settings', async () => {
    await ada.openSetting();
    await ben.messageField.fill('Me');
    await poolItem(ada, HARBOUR).filter({ hasText: 'Ben is typing' }).waitFor();
    await (await unfolded(ada.page.getByLabel('Show who is typing'))).press('Space');
    await ada.page.getByRole('switch', { name: 'Show who is typing', checked: false }).waitFor();
    await expect(line(ada)).toHaveCount(0);
    await ada.page.keyboard.press('Escape');
    await ben.messageField.fill('');
  });
}

async function touching({ test, ada, ben }: Group): Promise<void> {
  await test.step('a swipe replies, and a short one does not', async () => {
    await swipe(ben, TEXTS[0], 40);
    await expect(ben.button('Cancel the reply')).toHaveCount(0);
    await swipe(ben, TEXTS[1], 120);
    await ben.button('Cancel the reply').waitFor();
    await ben.say('Mine are wet');
    await messageSays(ada, 'Mine are wet', TEXTS[1]);
  });
  await test.step('a phone selects two messages, and forwards them to two places', async () => {
    await (await pressLong(ben, TEXTS[1])).getByRole('button', { name: 'Select' }).tap();
    await box(ben, TEXTS[0]).tap();
    await ben.page.getByText('2 selected').waitFor();
    await expect(ben.button('Delete'), 'they are not his').toBeDisabled();
    await looksRight(ben, 'selected');
    await ben.button('Forward').tap();
    await ben.page.getByRole('checkbox', { name: COVE }).tap();
    await looksRight(ben, 'forward');
    assert.deepEqual(await touchFaults(ben.page), []);
    await forwardTo(ben.page, 'My devices');
    await ben.page.getByText(`Forwarded to My devices and ${COVE}`).waitFor();
    await poolItem(ada, COVE).click();
    for (const text of TEXTS.slice(0, 2)) await messageSays(ada, text, 'Forwarded');
    await looksRight(ada, 'forwarded');
  });
  await test.step('photos that were sent together are forwarded together', async () => {
    const files = ['seal.png', 'crab.png'].map((name, at) => ({
      name,
      mimeType: 'image/png',
      buffer: Buffer.concat([smallPicture(), Buffer.alloc(at)]),
    }));
    await ada.page.locator('.composer input[type="file"]').first().setInputFiles(files);
    await ada.say('From the rocks');
    await message(ada, 'From the rocks').locator('.tile').nth(1).waitFor();
    await act(ada, 'From the rocks', 'Forward');
    await forwardTo(ada.page, HARBOUR);
    await message(ben, 'From the rocks').locator('.tile img').nth(1).waitFor();
    await poolItem(ada, HARBOUR).click();
  });
}

async function selecting({ test, ada, ben }: Group): Promise<void> {
  const { keyboard } = ada.page;
  const select = async (text: string, ...keys: readonly string[]) => {
    await act(ada, text, 'Select');
    await hasFocus(box(ada, text));
    for (const key of keys) await keyboard.press(key);
  };
  await test.step('the keyboard selects, and copies', async () => {
    await select(TEXTS[0], 'ArrowDown', 'ArrowDown', 'Space');
    await looksRight(ada, 'selected');
    await keyboard.press('Control+c');
    await ada.page.getByText('2 messages are copied').waitFor();
    const copied = await ada.page.evaluate(() => navigator.clipboard.readText());
    assert.match(copied, /^\[.+\] Ada: Low water at six\n\[.+\] Ada: And a bucket$/);
    await hasFocus(message(ada, TEXTS[2]).getByRole('button', { name: 'Message actions' }));
  });
  await test.step('Shift selects a range, and Escape ends the selection', async () => {
    await select(TEXTS[0]);
    await box(ada, TEXTS[2]).click({ modifiers: ['Shift'] });
    await ada.page.getByText('3 selected').waitFor();
    await keyboard.press('Escape');
    await ada.messageField.waitFor();
  });
  await test.step('the keyboard deletes two messages, whose copies stay', async () => {
    await select(TEXTS[0], 'Shift+ArrowDown', 'Delete');
    await ada.page.getByRole('dialog', { name: 'Delete 2 messages?' }).waitFor();
    await looksRight(ada, 'delete');
    await ada.button('Delete for everybody').press('Enter');
    for (const text of TEXTS.slice(0, 2)) await message(ben, text).waitFor({ state: 'detached' });
    await ben.press('All pools');
    await poolItem(ben, COVE).tap();
    await ben.reads(TEXTS[0]);
  });
}

async function arranging({ test, ada, ben }: Group): Promise<void> {
  const names = ({ page }: Person) => page.locator('[data-pool] .pool-rail-name').allTextContents();
  await test.step('a long press pins a pool', async () => {
    await ben.press('All pools');
    await becomes(() => names(ben), ['My devices', HARBOUR, COVE]);
    const lift = await touch(ben, poolItem(ben, COVE), []);
    await ben.page.getByRole('dialog', { name: COVE }).waitFor();
    await lift();
    await ben.button('Pin to the top').tap();
    await poolItem(ben, COVE).getByRole('img', { name: 'Pinned' }).waitFor();
    await becomes(() => names(ben), ['My devices', COVE, HARBOUR]);
    await ben.page.getByRole('dialog').waitFor({ state: 'detached' });
    await looksRight(ben, 'pinned');
  });
  await test.step('the keyboard archives a pool, which still counts new messages', async () => {
    await poolItem(ada, COVE).press('ContextMenu');
    await ada.page.getByRole('dialog', { name: COVE }).waitFor();
    await looksRight(ada, 'menu');
    for (const key of ['ArrowDown', 'Enter']) await ada.page.keyboard.press(key);
    await poolItem(ada, COVE).waitFor({ state: 'detached' });
    await poolItem(ben, COVE).tap();
    await ben.say('Anybody there?');
    await ada.page.getByRole('button', { name: /^Archived \(1\) 1 unread/ }).press('Enter');
    await looksRight(ada, 'archived');
    await poolItem(ada, COVE).press('Enter');
    await ada.button('Move out of the archive').press('Enter');
    await ada.page.getByRole('button', { name: /^Archived/ }).waitFor({ state: 'detached' });
  });
}

function poolItem({ page }: Person, name: string): Locator {
  return page.locator('[data-pool] > button', { hasText: name });
}

function box({ page }: Person, text: string): Locator {
  return page.getByRole('checkbox', { name: `Ada: ${text}` });
}

/** The message follows the finger before that is lifted. */
async function swipe(phone: Person, text: string, distancePx: number): Promise<void> {
  const lift = await touch(phone, message(phone, text), [distancePx / 2, distancePx]);
  await phone.page.locator('[data-swipe]', { hasText: text }).waitFor();
  await lift();
  await phone.page.locator('[data-swipe]').waitFor({ state: 'detached' });
}

/** Puts a finger on an element, and moves it to the right by these distances. Resolves with a function that lifts it. */
async function touch({ page }: Person, element: Locator, distancesPx: readonly number[]) {
  const devTools = await page.context().newCDPSession(page);
  // A phone has no mouse, which would show the buttons of the message below it.
  await page.mouse.move(0, 0);
  await element.scrollIntoViewIfNeeded();
  const { x = 0, y = 0, width = 0, height = 0 } = (await element.boundingBox()) ?? {};
  const send = (type: 'touchStart' | 'touchMove', px: number) =>
    devTools.send('Input.dispatchTouchEvent', {
      type,
      touchPoints: [{ x: x + width / 4 + px, y: y + height / 2 }],
    });
  // On a busy machine, waiting for each answer would make a long press of it.
  await Promise.all([send('touchStart', 0), ...distancesPx.map((px) => send('touchMove', px))]);
  return async () => {
    await devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await devTools.detach();
  };
}

async function looksRight(person: Person, name: string): Promise<void> {
  await keepShot(person, `everyday-${name}-${person.name}`);
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
}

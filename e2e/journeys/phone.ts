import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { slowUploads } from '../kit/browser/brief-states.ts';
import { hasFocus, tryShortcuts, turnOffSingleKeys } from '../kit/browser/keyboard-checks.ts';
import { coverAllBut, PHONE, touchFaults, watchWakeLock } from '../kit/browser/touch-checks.ts';
import {
  assertSameDigits,
  confirmDigits,
  enterCode,
  requestCode,
  waitUntilAdded,
} from '../kit/devices/device-pairing.ts';
import { readQrCode } from '../kit/devices/qr-reader.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { journey, tags } from '../kit/journey.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const POOL = 'Tide tables';
/** 1280 × 1024 at 400 %. */
const ZOOMED = { width: 320, height: 256 };

journey.use({ clusterOptions: { nodes: 1, phoneAddress: '127.0.0.2' } });

journey(
  'the introduction leads to a phone on the local network; touch, keyboard and zoom',
  tags({ tier: 'ci', features: ['help', 'sign-in'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', { reducedMotion: 'reduce' });
    // As after the browser's warning about the certificate.
    const phone = await test.person('phone', { ...PHONE, ignoreHTTPSErrors: true });
    const wakeLock = await watchWakeLock(phone.page);

    await test.step('the phone opens the printed address before any account exists', async () => {
      await phone.open((await test.cluster.phoneOrigin()).replace('https:', 'http:'));
      await phone.page.getByText('Create yours on the computer').waitFor();
    });
    await test.step('the introduction shows the address that the launcher printed', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.press('Next');
      await ada.press('Next');
      await hasFocus(ada.page.getByRole('heading', { name: 'Add your phone' }));
      const address = await readQrCode(
        ada.page.getByRole('img', { name: 'address for your phone' }),
      );
      assert.equal(address, await test.cluster.phoneOrigin());
    });
    await test.step('the phone is offered only pairing, and is added', () => pair(ada, phone));
    await test.step('the introduction stays away once it is done', async () => {
      await ada.press('Done');
      await ada.reload();
      await ada.button('Create pool').waitFor();
      await expect(ada.page.getByRole('region', { name: 'Introduction' })).toHaveCount(0);
      await ada.createPool(POOL);
    });
    await test.step('on the phone Enter breaks the line, and the button sends', () =>
      write(ada, phone));
    await test.step('the keyboard covers neither the field nor the title', () =>
      openKeyboard(phone));
    await test.step('a photo from the camera arrives', async () => {
      await takePhoto(phone);
      await ada.save('image.jpg', 60_000);
    });
    await test.step('panes take the focus, and dialogs are sheets', () => changePanes(phone));
    await test.step('shortcuts work, and those of one key can be turned off', async () => {
      await ada.messageField.focus();
      await tryShortcuts(ada, POOL);
      await turnOffSingleKeys(ada);
    });
    await test.step('a shortcut opens the pool with an unread message', async () => {
      await phone.page.getByRole('button', { name: /^My devices/ }).tap();
      await phone.say('buy bait');
      await ada.page.getByRole('button', { name: /^My devices.*unread/ }).waitFor();
      await ada.page.keyboard.press('Alt+Shift+ArrowDown');
      await ada.reads('buy bait');
    });
    await test.step('at 400 % zoom one can write, and see the introduction again', () => zoom(ada));
    await test.step('the screen was kept on for the photo, and is not any more', async () => {
      await phone.page
        .getByText('Keep Rockpool on the screen')
        .first()
        .waitFor({ state: 'detached' });
      const { asked, held } = await wakeLock();
      assert.deepEqual({ wasOn: asked > 0, held }, { wasOn: true, held: 0 });
    });
  },
);

async function pair(ada: Person, phone: Person): Promise<void> {
  await phone.page.getByRole('heading', { name: 'Add your phone' }).waitFor();
  const offered = await phone.page.getByRole('button').allTextContents();
  assert.deepEqual(offered, ['Add this device with another device']);
  await assertFitsPhone(phone);
  const code = await requestCode(phone);
  await ada.press('Enter its code');
  await enterCode(ada, code);
  await assertSameDigits(ada, phone);
  await Promise.all([confirmDigits(ada), confirmDigits(phone)]);
  await waitUntilAdded(ada, 2);
}

async function write(ada: Person, phone: Person): Promise<void> {
  await ada.say('low water at six');
  await phone.reads('low water at six');
  await phone.messageField.tap();
  await phone.page.keyboard.type('bring\nboots');
  await expect(phone.messageField).toHaveValue('bring\nboots');
  await phone.button('Send').tap();
  await ada.reads('bring boots');
  await hasFocus(phone.messageField);
  await assertFitsPhone(phone);
}

async function openKeyboard({ page, messageField }: Person): Promise<void> {
  const viewport = await page.locator('meta[name=viewport]').getAttribute('content');
  assert.match(viewport ?? '', /interactive-widget=resizes-content/);
  await coverAllBut(page, { offsetTop: 200, height: 400 });
  await assertBetween(messageField, 200, 600);
  await assertBetween(page.getByRole('heading', { level: 1 }), 200, 600);
  await coverAllBut(page, { offsetTop: 0, height: PHONE.viewport.height });
  await assertBetween(messageField, 600, PHONE.viewport.height);
}

async function takePhoto(phone: Person): Promise<void> {
  const opened = phone.page.waitForEvent('filechooser');
  await phone.button('Take a photo').tap();
  const camera = await opened;
  assert.equal(await camera.element().getAttribute('capture'), 'environment');
  await camera.setFiles({
    name: 'image.jpg',
    mimeType: 'image/jpeg',
    // The signature makes it a JPEG, which is sent without a question.
    buffer: Buffer.concat([Buffer.from('ffd8ffda0002', 'hex'), Buffer.alloc(3_000_000, 7)]),
  });
  const speedUp = await slowUploads(phone);
  await phone.button('Send').tap();
  await phone.page.locator('.pool-note').getByText('files pause until you are back').waitFor();
  await speedUp();
}

async function changePanes(phone: Person): Promise<void> {
  const { page } = phone;
  const { height } = PHONE.viewport;
  await phone.button('Members and files').tap();
  await hasFocus(page.getByRole('heading', { name: POOL }));
  await assertFitsPhone(phone);
  await phone.button('Close details').tap();
  await hasFocus(phone.button('Members and files'));
  await phone.button('All pools').tap();
  await hasFocus(page.getByRole('button', { name: POOL }));
  await assertBetween(phone.button('New pool'), height / 2, height);
  await assertFitsPhone(phone);
  await phone.button('Settings').tap();
  await phone.button('Account').waitFor();
  await assertFitsPhone(phone);
  await phone.button('Account').tap();
  const sheet = page.getByRole('dialog');
  await sheet.getByText('Passkeys do not work at this address').waitFor();
  await assertFitsPhone(phone);
  const box = await sheet.boundingBox();
  assert.deepEqual(box && [box.width, Math.round(box.y + box.height)], [360, height]);
  await phone.button('Close').tap();
}

async function zoom(ada: Person): Promise<void> {
  const { page } = ada;
  await page.setViewportSize(ZOOMED);
  await ada.say('seen from near');
  await ada.reads('seen from near');
  await assertBetween(ada.messageField, ZOOMED.height * 0.7, ZOOMED.height);
  assert.deepEqual(await page.evaluate(findHorizontalScrolling), []);
  await ada.press('All pools');
  await ada.openSetting('Help and keys');
  await ada.press('Show the introduction');
  await page.getByRole('dialog', { name: 'Introduction' }).waitFor();
  assert.equal(await page.evaluate(() => document.getAnimations().length), 0, 'nothing moves');
  assert.deepEqual(await page.evaluate(findHorizontalScrolling), []);
  assert.deepEqual(await accessibilityFaults(page), []);
  await ada.press('Skip');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function assertFitsPhone({ page }: Person): Promise<void> {
  assert.deepEqual(await touchFaults(page), []);
  assert.deepEqual(await page.evaluate(findHorizontalScrolling), []);
  assert.deepEqual(await accessibilityFaults(page), []);
}

async function assertBetween(element: Locator, topPx: number, bottomPx: number): Promise<void> {
  const box = await element.boundingBox();
  const isBetween = box !== null && box.y >= topPx && box.y + box.height <= bottomPx;
  assert.ok(
    isBetween,
    `${element} is at ${JSON.stringify(box)}, not between ${topPx} and ${bottomPx}`,
  );
}

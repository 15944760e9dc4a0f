import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { BlobReader, ZipReader } from '@zip.js/zip.js';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { attachPhotos } from '../kit/files/photos.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { act, message } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, eventually, expect } from '../kit/waiting.ts';

const CALM = { reducedMotion: 'reduce' } as const;
const CAPTION = 'From the ridge, see https://example.org/route';

interface Scene {
  /** At a computer. */
  readonly ada: Person;
  /** On a phone. */
  readonly ben: Person;
}

journey(
  'twenty photos are one album on a phone, which is viewed, saved, answered and deleted',
  tags({ tier: 'ci', features: ['files'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', { ...CALM, viewport: { width: 1280, height: 800 } });
    const ben = await test.person('ben', { ...CALM, ...PHONE, colorScheme: 'dark' });
    await test.step('two people meet', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Hill walkers');
      await ben.joinAsNewcomer(await ada.invite(), 'Ben');
    });
    for (const steps of [sendAlbum, viewAlbum, sendOthers, deleteAlbum])
      await steps(test, { ada, ben });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);

async function sendAlbum(test: ClusterTest, { ada, ben }: Scene): Promise<void> {
  await test.step('the grid of twenty photos is on one phone screen before their files', async () => {
    await askBeforeAnyFile(ben);
    await attachPhotos(ada, { first: 1, count: 20, sidePixels: 800 });
    await ada.messageField.fill(CAPTION);
    await looksRight(ada, 'attached');
    await ada.press('Send');
    for (let number = 1; number <= 20; number++) await ben.showsPicture(`IMG_${number}.jpg`);
    const row = message(ben, 'From the ridge');
    await becomes(() => row.locator('.tile img').count(), 20);
    await becomes(() => ben.list('Messages').locator('.entry').count(), 1);
    const [whole, list] = [row, ben.page.locator('.entry-list')].map((it) => it.boundingBox());
    assert.ok(((await whole)?.height ?? Infinity) < ((await list)?.height ?? 0));
    await looksRight(ben, 'before');
    await ben.press('Download 20 photos');
    await row.locator('.arrival').waitFor({ state: 'detached' });
    assert.equal((await row.boundingBox())?.height, (await whole)?.height, 'nothing jumps');
  });
}

async function viewAlbum(test: ClusterTest, { ada, ben }: Scene): Promise<void> {
  await test.step('one tap and a swipe show the photos, and all are saved', async () => {
    await ben.button('View IMG_2.jpg').tap();
    await shows(ben, 'IMG_2.jpg', '2 of 20');
    await swipeLeft(ben);
    const download = ben.page.waitForEvent('download');
    // The tap follows the swipe at once, when Chromium would use it to stop a fling.
    await ben.button('Save all').tap();
    await shows(ben, 'IMG_3.jpg', '3 of 20');
    await looksRight(ben, 'viewer');
    const zip = new Blob([await readFile(await (await download).path())]);
    const names = (await new ZipReader(new BlobReader(zip)).getEntries()).map((it) => it.filename);
    assert.deepEqual(
      names,
      Array.from({ length: 20 }, (_, at) => `IMG_${at + 1}.jpg`),
    );
  });
  await test.step('one photo gets a reaction and a reply, which leads to its album', async () => {
    await ben.press('Actions for this picture');
    await ben.press('👍');
    await ada.button('View IMG_3.jpg').getByText('👍').waitFor();
    await ben.button('View IMG_5.jpg').tap();
    await ben.press('Actions for this picture');
    await ben.page.getByRole('dialog').getByRole('button', { name: 'Reply' }).tap();
    await ben.say('Which hill is that?');
    await message(ada, 'Which hill').locator('.quoted-picture img').waitFor();
    await message(ada, 'Which hill')
      .getByRole('link', { name: /IMG_5\.jpg/ })
      .click();
    await ada.page.locator('[aria-current=location] .album').waitFor();
  });
  await test.step('the keyboard opens, turns, zooms and closes', async () => {
    const { page } = ada;
    await ada.button('View IMG_1.jpg').press('Enter');
    await shows(ada, 'IMG_1.jpg', '1 of 20');
    await page.keyboard.press('ArrowRight');
    await shows(ada, 'IMG_2.jpg', '2 of 20');
    await looksRight(ada, 'viewer');
    await page.setViewportSize({ width: 600, height: 400 });
    await page.locator('.pswp--zoom-allowed').waitFor();
    await page.keyboard.press('z');
    await page.locator('.pswp--zoomed-in').waitFor();
    await page.setViewportSize({ width: 1280, height: 800 });
    // The page learns of its new size with the next frame, and no person presses a key before that.
    await page.evaluate(() => new Promise((it) => requestAnimationFrame(() => setTimeout(it))));
    await page.keyboard.press('Escape');
    await hasFocus(ada.button('View IMG_1.jpg'));
  });
}

async function sendOthers(test: ClusterTest, { ada, ben }: Scene): Promise<void> {
  await test.step('a video has a picture and a duration, and plays before its download', async () => {
    const film = await readFile(new URL('../media/film.webm', import.meta.url));
    await ada.drop('film.webm', 'video/webm', film);
    await ben.showsPicture('film.webm');
    await expect(ben.tile('film.webm')).toHaveAttribute('aria-description', /^0:0\d$/);
    await ben.press('Play film.webm');
    await ben.page.waitForFunction(() => (document.querySelector('video')?.currentTime ?? 0) > 0);
    await ben.press('Close');
  });
  await test.step('a photo is sent smaller', async () => {
    await attachPhotos(ada, { first: 22, count: 1, sidePixels: 2400 });
    await ada.page.getByRole('radio', { name: 'Smaller' }).check();
    await ada.press('Send');
    await ada.press('View IMG_22.jpg');
    const photo = ada.page.getByRole('dialog').getByRole('img', { name: 'IMG_22.jpg' });
    await eventually(async () => assert.equal(await photo.evaluate(widthOf), 2048));
    await ada.press('Close');
  });
  await test.step('a photo is copied', async () => {
    await ada.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await act(ada, 'IMG_22.jpg', 'Copy the picture');
    await ada.page.getByText('The picture is copied.').waitFor();
    const width = await ada.page.evaluate(async () => {
      const [item] = await navigator.clipboard.read();
      return item && (await createImageBitmap(await item.getType('image/png'))).width;
    });
    assert.equal(width, 2048);
  });
  await test.step('the details lead to media, files and links', async () => {
    await ada.drop('route.gpx', 'application/gpx+xml', Buffer.from('<gpx/>'));
    await ada.fileCard('route.gpx').waitFor();
    for (const person of [ada, ben]) await looksRight(person, 'conversation');
    await ada.press('Media, files and links');
    const shared = ada.page.getByRole('dialog', { name: 'Media, files and links' });
    await shared.getByRole('img', { name: 'IMG_1.jpg' }).waitFor();
    await becomes(() => shared.locator('.tile').count(), 22);
    await looksRight(ada, 'media');
    await shared.getByRole('button', { name: 'View IMG_20.jpg' }).click();
    await shows(ada, 'IMG_20.jpg', '3 of 22');
    await ada.page.keyboard.press('Escape');
    await shared.getByRole('button', { name: 'Files' }).click();
    await shared.getByText('route.gpx').waitFor();
    await expect(shared.getByRole('listitem')).toHaveCount(1);
    await shared.getByRole('button', { name: 'Links' }).click();
    await expect(shared.getByRole('link')).toHaveAttribute('href', 'https://example.org/route');
    await looksRight(ada, 'links');
    await ada.press('Show in the conversation');
    await shared.waitFor({ state: 'detached' });
  });
}

async function deleteAlbum(test: ClusterTest, { ada, ben }: Scene): Promise<void> {
  await test.step('one photo is deleted, and then the album', async () => {
    await ada.press('View IMG_1.jpg');
    await ada.press('Actions for this picture');
    await ada.press('Delete for everybody');
    await ada.page.getByRole('dialog', { name: 'Delete this message?' }).waitFor();
    await ada.press('Delete for everybody');
    await ben.page.getByRole('article', { name: '19 photos' }).waitFor({ state: 'attached' });
    await act(ada, 'From the ridge', 'Delete for everybody');
    await ada.page.getByRole('dialog', { name: 'Delete this album with its 19 files?' }).waitFor();
    await ada.press('Delete for everybody');
    await ben.page.getByText('From the ridge').first().waitFor({ state: 'detached' });
    await ben.page.getByRole('article', { name: /^\d+ photos$/ }).waitFor({ state: 'detached' });
    await ada.page
      .getByRole('button', { name: /^View IMG_(1?\d|20)\./ })
      .first()
      .waitFor({ state: 'detached' });
  });
  await test.step('screen readers do not call an album a file', async () => {
    await attachPhotos(ada, { first: 23, count: 2, sidePixels: 200 });
    await ada.press('Send');
    await expect(ben.page.locator('p[aria-live]', { hasText: '2 photos' })).toHaveText(
      'Ada: 2 photos',
    );
  });
}

async function askBeforeAnyFile(phone: Person): Promise<void> {
  await phone.press('Members and files');
  await phone.limitDownloads('Nothing');
  await phone.press('Close details');
}

/** Waits until the viewer shows this photo from its file. */
async function shows({ page }: Person, name: string, place: string): Promise<void> {
  const viewer = page.getByRole('dialog', { name: 'Photos and videos' });
  await viewer.getByRole('status').getByText(place).waitFor();
  await viewer.getByRole('img', { name, exact: true }).waitFor();
}

async function swipeLeft({ page }: Person): Promise<void> {
  const devTools = await page.context().newCDPSession(page);
  // The browser takes the speed from the timestamps, so the swipe is fast on a busy machine too.
  const startSeconds = Date.now() / 1000;
  const send = (type: 'touchStart' | 'touchMove' | 'touchEnd', frame: number, x?: number) =>
    devTools.send('Input.dispatchTouchEvent', {
      type,
      touchPoints: x === undefined ? [] : [{ x, y: 300 }],
      timestamp: startSeconds + frame / 60,
    });
  for (const [frame, x] of [320, 280, 200, 120, 40].entries()) {
    await send(frame === 0 ? 'touchStart' : 'touchMove', frame, x);
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
  await send('touchEnd', 4.5);
  await devTools.detach();
}

async function looksRight(person: Person, name: string): Promise<void> {
  await keepShot(person, `albums-${name}-${person.name}`);
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
}

/** Runs in the page. */
async function widthOf(image: HTMLImageElement): Promise<number> {
  await image.decode();
  return image.naturalWidth;
}

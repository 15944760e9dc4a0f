import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { attachPhotos } from '../kit/files/photos.ts';
import { journey, tags } from '../kit/journey.ts';
import { act } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

/** What WebKit says if it cannot read a file for the sheet. */
const READ_FAILURE = ['Abort due to error while reading files.', 'AbortError'];

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });

journey(
  'a phone sends smaller photos, and passes photos and invites to the share sheet',
  tags({ tier: 'ci', features: ['files'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', { ...PHONE, reducedMotion: 'reduce' });
    const { page } = ada;
    await page.addInitScript(addShareSheet);
    const shared = () => page.evaluate(() => document.body.getAttribute('data-shared'));
    const size = (name: string) => page.getByRole('radio', { name });
    await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
    await ada.createPool('Hill walkers');
    await test.step('an invite is shared', async () => {
      await ada.press('Invite');
      const link = await page.getByRole('textbox', { name: 'Invite link' }).inputValue();
      await ada.press('Share link');
      await becomes(shared, link);
      await keepShot(ada, 'share-invite');
      await page.keyboard.press('Escape');
    });
    await test.step('photos are smaller, and are shared alone or as an album', async () => {
      await attachPhotos(ada, { first: 1, count: 2, sidePixels: 2400 });
      await expect(size('Smaller')).toBeChecked();
      await ada.press('Send');
      // The album moves when this list goes, which may be in the middle of a click.
      await ada.list('Being sent').waitFor({ state: 'detached' });
      await ada.press('View IMG_2.jpg');
      await ada.press('Share IMG_2.jpg');
      await becomes(shared, 'IMG_2.jpg image/jpeg 2048');
      await keepShot(ada, 'share-viewer');
    });
    await test.step('an iPhone saves by the sheet, and downloads if that is refused', async () => {
      await page.evaluate(() => Object.assign(navigator, { standalone: false }));
      await ada.press('Save all');
      await becomes(shared, 'IMG_1.jpg image/jpeg 2048,IMG_2.jpg image/jpeg 2048');
      for (const refusal of [['', 'NotAllowedError'], READ_FAILURE]) {
        await page.evaluate((it) => {
          navigator.share = () => Promise.reject(new DOMException(...it));
        }, refusal);
        const download = page.waitForEvent('download');
        await ada.press('Save IMG_2.jpg');
        assert.equal((await download).suggestedFilename(), 'IMG_2.jpg');
      }
      await ada.press('Close');
    });
    await test.step('screenshots, stickers and attached files are not spoiled', () =>
      keepPictures(ada));
    await test.step('the choice of originals is remembered', async () => {
      await attachPhotos(ada, { first: 3, count: 1, sidePixels: 100 });
      await size('Original').check();
      await ada.press('Remove IMG_3.jpg');
      await ada.reload();
      await attachPhotos(ada, { first: 3, count: 1, sidePixels: 100 });
      await expect(size('Original')).toBeChecked();
      await ada.press('Remove IMG_3.jpg');
    });
    await test.step('a recording ends when the phone is locked, and the next page offers it', async () => {
      await page.context().grantPermissions(['microphone']);
      await ada.press('Record a voice message');
      await expect(page.getByRole('timer')).not.toHaveText('0:00');
      await page.evaluate(hideUntilCopied);
      await page.getByText('The recording has ended').waitFor();
      await ada.reload();
      await page.getByText('closed before you sent this recording').waitFor();
      await keepShot(ada, 'share-recording');
      await ada.press('Send now');
      await page.getByRole('article', { name: 'Voice message' }).getByRole('slider').waitFor();
    });
    await test.step('a video of which only the sound plays says so', async () => {
      await ada.drop('clip.mp4', 'video/mp4', silence());
      await ada.press('Play clip.mp4');
      await page.getByRole('alert').getByText('shows no picture').waitFor();
      await keepShot(ada, 'share-no-picture');
    });
    await test.step('Chromium shares a large album in tens', () => shareInTens(ada, shared));
  },
);

async function keepPictures(ada: Person): Promise<void> {
  const { page } = ada;
  const paint = async (...args: Parameters<typeof paintNoise>[0]) =>
    Buffer.from(await page.evaluate(paintNoise, args), 'base64');
  const savedAs = async (name: string) => {
    await ada.list('Being sent').waitFor({ state: 'detached' });
    return readFile(await ada.save(name));
  };
  const sticker = await paint(512, 512, 'image/png');
  await ada.drop('sticker.png', 'image/png', sticker);
  assert.ok(sticker.equals(await savedAs('sticker.png')));
  const shown = ada.list('Messages').getByRole('img', { name: 'sticker.png' });
  await becomes(() => shown.evaluate(alphaOfCorner), 0);
  await ada.drop('list.jpg', 'image/jpeg', await paint(1080, 4000, 'image/jpeg'));
  await ada.list('Being sent').waitFor({ state: 'detached' });
  await ada.press('View list.jpg');
  const list = page.getByRole('dialog').getByRole('img', { name: 'list.jpg' });
  await expect(list).toHaveJSProperty('naturalWidth', 1080);
  await ada.press('Close');
  const buffer = await paint(2400, 1800, 'image/jpeg');
  const chooser = page.waitForEvent('filechooser');
  await ada.add('Attach files');
  await (await chooser).setFiles({ name: 'scan.jpg', mimeType: 'image/jpeg', buffer });
  await ada.press('Send');
  assert.ok(buffer.equals(await savedAs('scan.jpg')));
}

/** Runs in the page. The picture has a patch of noise in a transparent frame, so that a JPEG of it is smaller. */
function paintNoise([width, height, type]: [number, number, string]): string {
  const canvas = Object.assign(document.createElement('canvas'), { width, height });
  const noise = Uint8ClampedArray.from({ length: 4 * 300 ** 2 }, (_, at) =>
    at % 4 === 3 ? 255 : Math.random() * 90,
  );
  canvas.getContext('2d')?.putImageData(new ImageData(noise, 300), 100, 100);
  return canvas.toDataURL(type, 1).replace(/.*,/, '');
}

/** Runs in the page. */
function alphaOfCorner(image: HTMLImageElement): number | undefined {
  const context = new OffscreenCanvas(1, 1).getContext('2d');
  if (!image.complete || image.naturalWidth === 0) return undefined;
  context?.drawImage(image, 0, 0);
  return context?.getImageData(0, 0, 1, 1).data[3];
}

async function shareInTens(ada: Person, shared: () => Promise<string | null>): Promise<void> {
  await ada.page.keyboard.press('Escape');
  await attachPhotos(ada, { first: 11, count: 11, sidePixels: 100 });
  await ada.say('From the ridge');
  await ada.list('Being sent').waitFor({ state: 'detached' });
  await act(ada, 'From the ridge', 'Share with another app');
  await becomes(async () => (await shared())?.split(',').length, 10);
  await keepShot(ada, 'share-in-tens');
  await ada.press('Share the next ones');
  await becomes(shared, 'IMG_21.jpg image/jpeg 75');
}

/** Runs in the page. Chromium has no share sheet on Linux. This one records what it gets, and the width of each photo. */
function addShareSheet(): void {
  navigator.canShare = () => true;
  navigator.share = async ({ url, files = [] } = {}) => {
    const seen = files.map(
      async (it) => `${it.name} ${it.type} ${(await createImageBitmap(it)).width}`,
    );
    document.body.setAttribute('data-shared', url ?? (await Promise.all(seen)).join());
  };
}

/** Runs in the page. Hides it, and resolves once the content of an unsent file is stored. */
function hideUntilCopied(): Promise<void> {
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('no copy was stored')), 60_000);
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, key) {
      if (`${key}`.startsWith('outgoingContent/'))
        this.transaction.addEventListener('complete', () => resolve());
      return put.call(this, value, key);
    };
    Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
    document.dispatchEvent(new Event('visibilitychange'));
  });
}

/** A second of WAV. Browsers treat a video whose picture they cannot decode in the same way. */
function silence(): Buffer {
  const head =
    '52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000';
  return Buffer.concat([Buffer.from(head, 'hex'), Buffer.alloc(8000, 128)]);
}

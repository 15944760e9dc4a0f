// Photos become pictures of people in the profile dialog. Uses the gallery.
import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PICTURE_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { openBrowser } from '../kit/browser/browser.ts';
import { pictureThatClaims } from '../kit/files/picture.ts';
import { Gallery } from '../kit/gallery/gallery.ts';

/** A JPEG segment with the EXIF orientation 6: the photo is shown turned to the right. */
const TURNED = Buffer.from(
  'ffe100224578696600004d4d002a00000008000101120003000000010006000000000000',
  'hex',
);

const gallery = await Gallery.open();
const browser = await openBrowser();
t.teardown(async () => {
  await browser.close();
  await gallery.close();
});
const viewport = { width: 1280, height: 800 };
const visit = await gallery.visit(browser, { name: 'light', colorScheme: 'light', viewport });
const { page } = visit;
const dialog = page.getByRole('dialog');

t.test('a large photo with much detail becomes a small square', async (t) => {
  await choose(await photo('image/png', 'noise'));
  const { width, height, url } = await preview();
  t.equal(width, height);
  t.match(url, /^data:image\/jpeg;/);
  t.ok(Buffer.from(url.split(',')[1] ?? '', 'base64').length <= PICTURE_BYTES_MAX);
});

t.test('transparent parts become white', async (t) => {
  await choose(await photo('image/png', 'halves'));
  t.same((await preview()).corners, ['red', 'white', 'red', 'white']);
});

t.test('a photo that was taken sideways is upright', async (t) => {
  const jpeg = await photo('image/jpeg', 'halves');
  await choose(Buffer.concat([jpeg.subarray(0, 2), TURNED, jpeg.subarray(2)]));
  t.same((await preview()).corners, ['red', 'red', 'black', 'black']);
});

t.test('a file that is no photo is refused with advice', async (t) => {
  await choose(Buffer.from('no photo'));
  t.match(await dialog.getByRole('alert').textContent(), 'Choose a photo in JPEG');
});

t.test('too many pixels, too many bytes and HEIC are refused, each with its reason', async (t) => {
  const reason = () => dialog.getByRole('alert').textContent();
  await choose(Buffer.from(pictureThatClaims(100_000, 10)));
  t.match(await reason(), 'This picture has too many pixels');
  await choose(Buffer.from('\0\0\0\x18ftypheic\0\0\0\0mif1heic'), 'IMG_0001.HEIC');
  t.match(await reason(), 'cannot read photos in HEIC format');
  const path = join(t.testdir(), 'huge.png');
  await writeFile(path, pictureThatClaims(64, 64));
  await truncate(path, 1e9);
  await choose(path);
  t.match(await reason(), 'This file is too large');
});

t.test('initials stand in for a broken picture', async (t) => {
  await visit.show('always-on');
  const members = page.getByRole('list', { name: 'Members' });
  await members.getByText('QH', { exact: true }).waitFor();
  t.equal(await members.locator('img').count(), 2);
});

t.test('initials stand in for a picture that states too many pixels', async (t) => {
  await visit.show('always-on');
  const pool = page.getByRole('navigation').getByRole('button', { name: 'Shall I bring the' });
  await pool.locator('span.avatar-face').waitFor();
  t.equal(await pool.locator('img').count(), 0);
});

/** `halves`: red on the left, transparent on the right. */
async function photo(type: string, content: 'noise' | 'halves'): Promise<Buffer> {
  const url = await page.evaluate(
    ({ type, content }) => {
      const [width, height] = [600, 400];
      const pixels = new ImageData(width, height);
      for (let at = 0; at < width * height; at += 1) {
        const noise = [0, 0, 0].map(() => Math.random() * 256);
        const half = [255, 0, 0, at % width < width / 2 ? 255 : 0];
        pixels.data.set(content === 'noise' ? [...noise, 255] : half, 4 * at);
      }
      const canvas = Object.assign(document.createElement('canvas'), { width, height });
      canvas.getContext('2d')?.putImageData(pixels, 0, 0);
      return canvas.toDataURL(type);
    },
    { type, content },
  );
  return Buffer.from(url.split(',')[1] ?? '', 'base64');
}

async function choose(file: Buffer | string, name = 'photo'): Promise<void> {
  await visit.show('conversation');
  await page.getByRole('button', { name: 'Change name or picture' }).click();
  const chooser = page.waitForEvent('filechooser');
  await dialog.getByRole('button', { name: 'Choose a picture' }).click();
  await (await chooser).setFiles(
    typeof file === 'string' ? file : { name, mimeType: 'image/jpeg', buffer: file },
  );
}

/** The corners are in reading order. */
function preview() {
  return dialog.locator('img').evaluate(async (image: HTMLImageElement) => {
    await image.decode();
    const { naturalWidth: width, naturalHeight: height, src: url } = image;
    const context = new OffscreenCanvas(width, height).getContext('2d');
    context?.drawImage(image, 0, 0);
    const corners = [0, height - 1].flatMap((y) =>
      [0, width - 1].map((x) => {
        const [red = 0, green = 0] = context?.getImageData(x, y, 1, 1).data ?? [];
        return green > 200 ? 'white' : red > 200 ? 'red' : 'black';
      }),
    );
    return { width, height, url, corners };
  });
}

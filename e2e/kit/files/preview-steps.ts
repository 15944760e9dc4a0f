// Files that are shown in the page, and a link for somebody without an account. The files in e2e/media show a test pattern
// of FFmpeg; the photo was given a location with ExifTool.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { accessibilityFaults } from '../browser/accessibility.ts';
import type { ClusterTest } from '../journey.ts';
import { act } from '../messages/message-actions.ts';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

const media = (name: string) => readFileSync(new URL(`../../media/${name}`, import.meta.url));
/** Padded, so that the service worker answers in several parts. */
const FILM = Buffer.concat([media('film.webm'), Buffer.alloc(2_200_000)]);
const LATITUDE = '52,30.978N';

/** Its path looks like coordinates in ISO 6709. */
const DRAWING = Buffer.from(
  '<svg xmlns="http://www.w3.org/2000/svg"><path d="M200 300l-86.603-150.125h173z"/></svg>',
);
/** The header of a BigTIFF, for which the page has no parser. */
const SCAN = Buffer.from('49492b0008000000', 'hex');

/** Readers rebuild the missing table of objects. The second page is in Japanese, with a character map that it only names. */
const PDF = `%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Kids[3 0 R 5 0 R]/Count 2/MediaBox[0 0 300 100]>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/Contents 4 0 R/Resources<</Font<</F<</Subtype/Type1/BaseFont/Helvetica>>>>>>>> endobj
4 0 obj <</Length 42>> stream
BT /F 24 Tf 20 40 Td (High tide at 6) Tj ET
endstream endobj
5 0 obj <</Type/Page/Parent 2 0 R/Contents 6 0 R/Resources<</Font<</F 7 0 R>>>>>> endobj
6 0 obj <</Length 62>> stream
BT /F 24 Tf 20 40 Td <8ACB6C4266F800200031003200330034> Tj ET
endstream endobj
7 0 obj <</Type/Font/Subtype/Type0/BaseFont/HeiseiMin-W3/Encoding/UniJIS-UCS2-H/DescendantFonts[8 0 R]>> endobj
8 0 obj <</Type/Font/Subtype/CIDFontType0/BaseFont/HeiseiMin-W3/FontDescriptor<</FontName/HeiseiMin-W3/Flags 6>>
/CIDSystemInfo<</Registry(Adobe)/Ordering(Japan1)/Supplement 2>>>> endobj
trailer <</Root 1 0 R>>`;

export async function previewSteps(test: ClusterTest, sender: Person, viewer: Person) {
  const { page } = viewer;
  const dialog = page.getByRole('dialog');
  await test.step('a HEIC photo is shown, and has lost its location', async () => {
    assert.ok(media('photo.heic').includes(LATITUDE));
    await sender.drop('photo.heic', '', media('photo.heic'));
    await viewer.previews('photo.heic');
    assert.ok(!readFileSync(await viewer.save('photo.heic')).includes(LATITUDE));
  });
  await test.step('a PDF and a text are shown', async () => {
    await sender.drop('tides.pdf', 'application/pdf', Buffer.from(PDF));
    await sender.drop('notes.html', 'text/html', Buffer.from('<b>Grüße</b>', 'latin1'));
    await viewer.press('View tides.pdf');
    await dialog.getByText('High tide at 6').waitFor({ state: 'attached' });
    assert.deepEqual(await accessibilityFaults(page), []);
    await viewer.press('Next page');
    await dialog.getByText('Page 2 of 2').waitFor();
    await dialog.getByText('請求書 1234').waitFor({ state: 'attached' });
    await page.keyboard.press('Escape');
    await viewer.press('View notes.html');
    await dialog.getByText('<b>Grüße</b>').waitFor();
    await page.keyboard.press('Escape');
  });
}

export async function locationSteps(test: ClusterTest, sender: Person, viewer: Person) {
  await test.step('a drawing arrives byte for byte', async () => {
    await sender.drop('logo.svg', 'image/svg+xml', DRAWING);
    assert.deepEqual(readFileSync(await viewer.save('logo.svg')), DRAWING);
  });
  await test.step('a picture that cannot be checked leaves only if its sender agrees', async () => {
    const question = sender.page.getByRole('dialog', { name: 'Send with a possible location?' });
    await sender.drop('home.tif', 'image/tiff', SCAN);
    await question.getByText(/home\.tif.* may show where it was taken/).waitFor();
    assert.deepEqual(await accessibilityFaults(sender.page), []);
    await sender.press('Do not send');
    await sender.drop('map.tif', 'image/tiff', SCAN);
    await sender.press('Send anyway');
    assert.deepEqual(readFileSync(await viewer.save('map.tif')), SCAN);
    for (const { page } of [sender, viewer])
      await expect(page.getByText('home.tif')).toHaveCount(0);
  });
}

/** The viewer must have chosen to be asked before any file. */
export async function earlyPlayStep(test: ClusterTest, sender: Person, viewer: Person) {
  await test.step('a film plays without a download before', async () => {
    await sender.drop('film.webm', 'video/webm', FILM);
    await viewer.button('Download film.webm').waitFor();
    await viewer.press('Play film.webm');
    await viewer.page.waitForFunction(
      () => (document.querySelector('video')?.currentTime ?? 0) > 0.2,
    );
    await viewer.page.keyboard.press('Escape');
  });
}

/** Shares the film of `earlyPlayStep`. */
export async function visitorStep(test: ClusterTest, sender: Person) {
  await test.step('somebody without an account gets the film, once', async () => {
    await act(sender, 'film.webm', 'Link for non-members');
    await sender.press('Create a link');
    const field = sender.page.getByRole('textbox', { name: 'Link to the file', exact: true });
    const visitor = await test.person('visitor');
    await visitor.open(await field.inputValue());
    await visitor.page.getByText('film.webm').waitFor();
    assert.deepEqual(await accessibilityFaults(visitor.page), []);
    const download = visitor.page.waitForEvent('download');
    await visitor.press('Download');
    assert.ok(readFileSync(await (await download).path()).equals(FILM));
    await visitor.page.getByText('Saved as film.webm.').waitFor();
    await field.waitFor({ state: 'detached' });
    assert.deepEqual(visitor.complaints, []);
  });
}

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { TextReader, Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { journey, tags } from '../kit/journey.ts';
import { act } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const CALM = { reducedMotion: 'reduce' } as const;
const NUMBER = '+44 7700 900123';
const PHOTO = 'IMG-20250504-WA0001.jpg';
const VIDEO = 'VID-20250504-WA0002.webm';
const CHAT = [
  `02/03/2025, 09:00 - Alto added ${NUMBER}`,
  '02/03/2025, 09:01 - Alto: The key is under the geranium',
  ...Array.from({ length: 299 }, (_, at) => `03/04/2025, 10:00 - Alto: Bar ${at} once more`),
  `04/05/2025, 17:00 - Alto: ${VIDEO} (file attached)`,
  `04/05/2025, 18:00 - ${NUMBER}: ${PHOTO} (file attached)`,
  'The hall is ready: https://example.org/hall',
].join('\n');

journey(
  'a group moves in with its WhatsApp chat',
  tags({ tier: 'ci', features: ['moving-in'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', {
      ...CALM,
      viewport: { width: 1280, height: 800 },
      timezoneId: 'Europe/Berlin',
    });
    const ben = await test.person('ben', {
      ...CALM,
      ...PHONE,
      colorScheme: 'dark',
      timezoneId: 'America/New_York',
    });
    await test.step('two people meet', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Choir');
      await ada.rename('Ada');
      await ben.joinAsNewcomer(await ada.invite());
    });
    const zip = await exportWith(await ada.page.screenshot({ type: 'jpeg' }));
    await test.step('a foreign and a damaged file are refused', async () => {
      await ada.press('Import a WhatsApp chat');
      await choose(ada, Buffer.from('Shopping\nrope\n'));
      await ada.page.getByText('This file is no WhatsApp export.').waitFor();
      await choose(
        ada,
        Buffer.from(zip.toString('latin1').replace('geranium', 'Geranium'), 'latin1'),
      );
      await ada.page.getByText('This export is damaged or incomplete.').waitFor();
    });
    await test.step('the owner says that the day comes first, replaces a number, and imports', async () => {
      await choose(ada, zip);
      const dialog = ada.page.getByRole('dialog');
      const start = dialog.getByRole('button', { name: 'Import', exact: true });
      await expect(start).toBeDisabled();
      await dialog.getByRole('combobox', { name: 'Which dates are right?' }).selectOption('DMY');
      await dialog.getByText(/has 303 messages, from (March 2,|2 March) 2025/).waitFor();
      await dialog.getByRole('textbox', { name: NUMBER }).fill('Tenor');
      // On a touch screen, a tap beside the sheet would otherwise cancel the import.
      await expect(dialog).toHaveAttribute('closedby', 'closerequest');
      await looksRight(ada, 'preview');
      // The second tap must not cancel the import.
      await start.dblclick();
      await dialog.waitFor({ state: 'detached' });
    });
    const history = ben.page.getByRole('region', { name: 'Imported messages' });
    await test.step('another member reads it with its photo, and searches it', async () => {
      await ben.page.getByRole('button', { name: 'Read the history' }).waitFor();
      await keepShot(ben, 'moving-in-card');
      await ben.press('Read the history');
      await expect(history.getByRole('listitem').last()).toContainText(/Tenor.*The hall is ready/);
      await expect(history.getByRole('img', { name: PHOTO })).toHaveJSProperty(
        'naturalWidth',
        1280,
      );
      await expect(history.getByRole('listitem')).toHaveCount(100);
      await history.getByRole('link', { name: 'https://example.org/hall' }).waitFor();
      await looksRight(ben, 'history');
      await ben.press(PHOTO);
      const enlarged = ben.page.getByRole('dialog', { name: PHOTO });
      await enlarged.getByRole('button', { name: `Save ${PHOTO}` }).waitFor();
      await enlarged.getByRole('button', { name: 'Close' }).click();
      await ben.press('Play the video');
      await expect(history.locator('video')).not.toHaveJSProperty('currentTime', 0);
      await expect(ben.page.getByLabel('Go to a day')).toHaveAttribute('max', '2025-05-04');
      await ben.page.keyboard.press('Escape');
      await history.waitFor({ state: 'detached' });
      await ben.press('Search this pool');
      await ben.page.getByRole('searchbox').fill('GERANIUM');
      await keepShot(ben, 'moving-in-search');
      await ben.press('Also search “WhatsApp Chat with Choir”');
      await expect(history.getByRole('listitem')).toHaveCount(1);
      await ben.press('Show in the chat');
      await history.getByText('Alto added Tenor').waitFor();
      await ben.press('Later messages');
      await history.getByText('Bar 140 once more').waitFor();
    });
    await test.step('the owner deletes the chat with its folder', async () => {
      await act(ada, 'WhatsApp Chat with Choir', 'Delete for everybody');
      await keepShot(ada, 'moving-in-delete');
      await ada.press('Delete for everybody');
      await history.waitFor({ state: 'detached' });
      await expect(ben.page.locator('.entry', { hasText: 'WhatsApp Chat with' })).toHaveCount(0);
    });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);

/** It is not compressed, so that a letter of the chat can be changed in it. */
async function exportWith(photo: Uint8Array): Promise<Buffer> {
  const zip = new ZipWriter(new Uint8ArrayWriter(), { level: 0, useWebWorkers: false });
  await zip.add(PHOTO, new Uint8ArrayReader(photo));
  const film = await readFile(new URL('../media/film.webm', import.meta.url));
  await zip.add(VIDEO, new Uint8ArrayReader(new Uint8Array(film)));
  await zip.add('WhatsApp Chat with Choir.txt', new TextReader(CHAT));
  return Buffer.from(await zip.close());
}

function choose({ page }: Person, buffer: Buffer): Promise<void> {
  const file = { name: 'export.zip', mimeType: 'application/zip', buffer };
  return page.getByLabel('Choose the export').setInputFiles(file);
}

async function looksRight(person: Person, name: string): Promise<void> {
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
  await keepShot(person, `moving-in-${name}`);
}

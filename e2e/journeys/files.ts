import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BlobReader, TextWriter, ZipReader } from '@zip.js/zip.js';
import { digest } from '../kit/files/digest.ts';
import {
  earlyPlayStep,
  locationSteps,
  previewSteps,
  visitorStep,
} from '../kit/files/preview-steps.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { holdMailbox } from '../kit/mailbox/hold-mailbox.ts';
import { act, fileDetailsSay } from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';

/** More than one call of `readEntries` returns. */
const NOTES = 120;
/** Several blocks, so that listing the folder leaves some missing. */
const MAP_BYTES = 1_000_000;
const FILM_BYTES = 3_000_000;
const MODIFIED = new Date('2024-05-06T07:08:10Z');
const SAVE_TIMEOUT_MS = 30_000;

journey(
  'folders, the control of downloads, previews, and a link for a visitor',
  tags({ tier: 'ci', features: ['files', 'file-links', 'storage'] }),
  async ({ onCluster: test }) => {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-files-'));
    try {
      const [ada, ben] = [await test.person('ada'), await test.person('ben')];
      await test.step('two people meet, and one of them wants to be asked', async () => {
        await ada.createAccount(await test.cluster.firstAdminLink());
        await ada.createPool('Harbour');
        await ben.joinAsNewcomer(await ada.invite());
        await ben.limitDownloads('Nothing');
      });
      await sendFolder(test, { ada, ben, directory });
      await controlDownload(test, { ada, ben, directory });
      await previewSteps(test, ben, ada);
      await locationSteps(test, ben, ada);
      await earlyPlayStep(test, ada, ben);
      await visitorStep(test, ada);
      assert.deepEqual([...ada.complaints, ...ben.complaints], []);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
);

interface Scene {
  readonly ada: Person;
  readonly ben: Person;
  readonly directory: string;
}

async function sendFolder(test: ClusterTest, { ada, ben, directory }: Scene): Promise<void> {
  const folder = join(directory, 'Trip');
  await mkdir(join(folder, 'notes'), { recursive: true });
  await mkdir(join(folder, 'empty'));
  for (let at = 0; at < NOTES; at++)
    await writeFile(join(folder, 'notes', `${at}.txt`), `day ${at}`);
  await writeFile(join(folder, 'plan: b.txt'), 'stay at home');
  await writeFile(join(folder, 'map.bin'), randomBytes(MAP_BYTES));
  await utimes(join(folder, 'plan: b.txt'), MODIFIED, MODIFIED);

  await test.step('a dropped folder is one card', async () => {
    await ada.dropPaths(folder);
    await ada
      .list('Attached files')
      .getByText(/^122 files/)
      .waitFor();
    await ada.press('Send');
    await ben.page
      .getByLabel('Folder Trip', { exact: true })
      .getByText(/^122 files · Download/)
      .waitFor();
  });
  await test.step('one of its files is saved before the folder is downloaded', async () => {
    await ben.press('Show the files');
    await ben.page.getByText(/^1 path is saved under another name.*plan: b\.txt$/).waitFor();
    await ben.page.getByLabel('Find a file').fill('117');
    assert.equal(
      await readFile(await ben.save('notes/117.txt', SAVE_TIMEOUT_MS), 'utf8'),
      'day 117',
    );
  });
  await test.step('its download is paused while the sender is away, and continued', async () => {
    await ben.press('Close');
    const address = ada.page.url();
    await ada.open('about:blank');
    const release = await holdMailbox(ben);
    await ben.press('Download Trip');
    await ben.press('Pause the download of Trip');
    await ada.open(address);
    await ben.page.getByText('1 person online has all of it').waitFor();
    await ben.page.getByText(/^Paused at \d+ KB of 1\.1 MB$/).waitFor();
    await ben.press('Continue the download of Trip');
    release();
    await ben.press('Open Trip');
  });
  await test.step('its ZIP file has the structure, the content and the times', async () => {
    const download = ben.page.waitForEvent('download');
    await ben.press('Save as ZIP');
    const zip = new Blob([await readFile(await (await download).path())]);
    const entries = await new ZipReader(new BlobReader(zip)).getEntries();
    assert.equal(entries.length, NOTES + 4);
    assert.equal(entries.find(({ filename }) => filename === 'Trip/empty/')?.directory, true);
    const plan = entries.find(({ filename }) => filename === 'Trip/plan_ b.txt');
    assert.ok(plan !== undefined && !plan.directory);
    assert.equal(await plan.getData(new TextWriter()), 'stay at home');
    assert.deepEqual(plan.lastModDate, MODIFIED);
    await ben.page.getByText('Saved as Trip.zip').waitFor();
    await ben.press('Close');
  });
}

async function controlDownload(test: ClusterTest, { ada, ben, directory }: Scene): Promise<void> {
  const film = join(directory, 'film.bin');
  await writeFile(film, randomBytes(FILM_BYTES));

  await test.step('a file comes after a question, and its copy is deleted', async () => {
    await ada.attach(film);
    await ben.fileCardSays('film.bin', /^Download 3\.0 MB\?$/);
    await ben.fileCardSays('film.bin', /^1 person online has all of it$/);
    await ben.press('Download film.bin');
    assert.equal(await digest(await ben.save('film.bin', SAVE_TIMEOUT_MS)), await digest(film));
    await act(ben, 'film.bin', 'Delete from this device');
    await ben.button('Download film.bin').waitFor();
    await act(ben, 'film.bin', 'Keep on this device');
    await fileDetailsSay(ben, 'film.bin', /^Complete/);
  });
  await test.step('freeing space deletes the folder, but not the kept file', async () => {
    await ben.openSetting('Storage for files');
    await ben.press('Free up 1.1 MB');
    await ben.page.getByText('3.0 MB of 20.0 GB used by 1 file').waitFor();
    await ben.press('Close');
    await ben.button('Download Trip').waitFor();
  });
  await test.step('the history says where a file was saved, and leads to it', async () => {
    await ben.page.getByRole('button', { name: /^My devices/ }).click();
    await ben.list('Sent and received').getByText('Saved as Trip.zip').waitFor();
    await ben.list('Sent and received').getByRole('link', { name: 'film.bin' }).click();
    await ben.fileCardSays('film.bin', /^Kept on this device$/);
  });
}

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeCbor } from '@rockpool/protocol';
import { BlobReader, Uint8ArrayWriter, ZipReader } from '@zip.js/zip.js';
import { journey, tags } from '../kit/journey.ts';
import { act } from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';

const FILE_BYTES = 10_000;
const NAMES = Array.from({ length: 12 }, (_, at) => `scan-${String(at).padStart(2, '0')}.bin`);

journey(
  'a device without room keeps its last copies, and offers to save them',
  tags({ tier: 'ci', features: ['storage'] }),
  async ({ onCluster: test }) => {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-last-copy-'));
    test.defer(() => rm(directory, { recursive: true, force: true }));
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    const dialog = ada.page.getByRole('dialog', { name: 'Storage for files' });
    const note = ada.page.getByText(/^The space for files is full/);

    await test.step('somebody with room for eight files sends twelve, and is told', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      // With a backup, nobody is asked about the files of others.
      await ada.createPool('Harbour', { declinesMailbox: true });
      await ben.joinAsNewcomer(await ada.invite());
      await setSpace(ada, 8 * FILE_BYTES);
      for (const name of NAMES) await writeFile(join(directory, name), randomBytes(FILE_BYTES));
      await ada.attach(...NAMES.map((name) => join(directory, name)));
      for (const name of NAMES) await ben.button(`Save ${name}`).waitFor();
      await note.waitFor();
    });
    await test.step('Storage shows what exists only here', async () => {
      await act(ben, 'scan-11.bin', 'Delete from this device');
      await ben.button('Download scan-11.bin').waitFor();
      await ada.press('Make room');
      await dialog.getByText('120 KB of 80.0 KB used by 12 files').waitFor();
      await dialog.getByText(/^1 file \(10\.0 KB\) exists only on this device/).waitFor();
    });
    await test.step('making room offers to save the oldest files, and asks', async () => {
      await ada.press('Choose files to save');
      const download = ada.page.waitForEvent('download');
      await ada.press('Save 6 files');
      const zip = new Blob([await readFile(await (await download).path())]);
      const entries = await new ZipReader(new BlobReader(zip)).getEntries();
      assert.deepEqual(
        entries.map(({ filename }) => filename),
        NAMES.slice(0, 6),
      );
      for (const entry of entries) {
        assert.ok(!entry.directory);
        const sent = await readFile(join(directory, entry.filename));
        assert.ok(sent.equals(await entry.getData(new Uint8ArrayWriter())));
      }
      await ada.press('Delete here…');
      await dialog.getByText(/^These 6 files may then be gone for everybody/).waitFor();
      await ada.press('Delete 6 files');
      await dialog.getByText('60.0 KB of 80.0 KB used by 6 files').waitFor();
      await ada.press('Close');
      await note.waitFor({ state: 'detached' });
    });
    await test.step('the other copy is the last one now, and goes only after a question', async () => {
      await act(ben, 'scan-00.bin', 'Delete from this device');
      await ben.page.getByText(/^This may be the last copy/).waitFor();
      await ben.press('Cancel');
      await ben.openSetting('Account');
      await ben.press('Sign out');
      await ben.page.getByText(/^6 files \(60\.0 KB\) exist only on this device/).waitFor();
      await ben.press('Save them first');
      await ben.press('Choose files to save');
      await ben.button('Save 6 files').waitFor();
    });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  },
);

/** The smallest size that the dialog offers would take half a gigabyte of files. */
async function setSpace(person: Person, cacheBytes: number): Promise<void> {
  const limits = { cacheBytes, askAboveBytes: cacheBytes, askAboveMeteredBytes: cacheBytes };
  await person.page.evaluate(
    async (row) => {
      const opening = indexedDB.open('rockpool');
      await new Promise((resolve) => opening.addEventListener('success', resolve));
      const rows = opening.result.transaction('rows', 'readwrite').objectStore('rows');
      rows.put(Uint8Array.from(row), 'fileSettings');
      await new Promise((resolve) => rows.transaction.addEventListener('complete', resolve));
      opening.result.close();
    },
    [...encodeCbor({ v: 1, ...limits, pools: [] })],
  );
  await person.reload();
}

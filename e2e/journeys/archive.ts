import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { BlobReader, Uint8ArrayWriter, ZipReader } from '@zip.js/zip.js';
import { digest } from '../kit/files/digest.ts';
import { openSaveDialogs, savedFile } from '../kit/files/save-dialog.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { fileDetailsSay } from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';
import { canary } from '../kit/privacy/canary.ts';
import { expect } from '../kit/waiting.ts';

const FILE_BYTES = 3_000_000;
const SAVE_TIMEOUT_MS = 30_000;

journey(
  'a person exports everything as a ZIP file, and imports it after the storage is lost',
  tags({ tier: 'ci', features: ['archive'] }),
  async ({ onCluster: test }) => {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-archive-'));
    try {
      await runSteps(test, directory);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
);

async function runSteps(test: ClusterTest, directory: string): Promise<void> {
  const text = canary('text');
  const file = `${canary('file')}.bin`;
  const path = join(directory, file);
  const zip = join(directory, 'export.zip');
  await writeFile(path, randomBytes(FILE_BYTES));
  const ada = await test.person('ada');

  await test.step('everything is saved as a ZIP file', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    // A backup would bring everything back before the import.
    await ada.createPool(canary('Pool'), { declinesMailbox: true });
    await ada.say(text);
    await ada.attach(path);
    await fileDetailsSay(ada, file, /On this device/);
    await openArchive(ada);
    const download = ada.page.waitForEvent('download');
    await ada.page.getByRole('button', { name: /^Export \(about 3/ }).click();
    await (await download).saveAs(zip);
    await ada.page.getByText('Everything is saved.').waitFor();
    await ada.press('Back');
  });
  await test.step('after the storage is lost, the import restores it', async () => {
    await ada.press('Sign out');
    await ada.press('Sign out and delete');
    await ada.press('Sign in with a passkey');
    await ada.button('Settings').waitFor();
    await expect(ada.page.getByText(text)).toHaveCount(0);
    await openArchive(ada);
    await ada.page.getByLabel('Import a ZIP file').setInputFiles(zip);
    await ada.page.getByText(/^Imported 1 message and 1 file\.$/).waitFor();
    await ada.page.keyboard.press('Escape');
    await ada.reads(text);
    assert.equal(await digest(await ada.save(file, SAVE_TIMEOUT_MS)), await digest(path));
  });
  await test.step('with a save dialog, and from the unpacked folder', async () => {
    await openSaveDialogs(ada.page);
    await openArchive(ada);
    await ada.page.getByRole('button', { name: /^Export \(about 3/ }).click();
    await ada.page.getByText('Everything is saved.').waitFor();
    const folder = join(directory, 'unpacked');
    await unpack(await savedFile(ada.page, '.zip'), folder);
    await ada.page.getByLabel('Import a folder').setInputFiles(folder);
    await ada.page.getByText(/^Imported 0 messages\. \d+ were here already\.$/).waitFor();
    await ada.page.keyboard.press('Escape');
    await ada.press(`Save ${file}`);
    const saved = join(directory, 'saved');
    await writeFile(saved, await savedFile(ada.page, file));
    assert.equal(await digest(saved), await digest(path));
  });
}

async function unpack(zip: Uint8Array<ArrayBuffer>, folder: string): Promise<void> {
  for (const entry of await new ZipReader(new BlobReader(new Blob([zip]))).getEntries()) {
    if (entry.directory) continue;
    const path = join(folder, entry.filename);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, await entry.getData(new Uint8ArrayWriter()));
  }
}

async function openArchive(person: Person): Promise<void> {
  await person.openSetting('Account');
  await person.press('Export or import everything');
}

// Ada's computer shares a folder. Ben uses it on his phone, also while that computer is off.
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { findOverflow } from '../kit/gallery/language-checks.ts';
import { journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const MINUTES = 'Present: Ada, Ben.\nThe regatta is on 12 June.';

journey(
  'a phone reads, saves, adds, renames and deletes the files of a shared folder',
  tags({ tier: 'ci', features: ['shared-folders'] }),
  async ({ onCluster: test }) => {
    const desk = await AgentDevice.create();
    test.defer(() => desk.leave());
    const root = join(desk.directory, 'Club');
    const inMinutes = async () => (await readdir(join(root, 'Minutes'))).sort();
    const ada = await test.person('ada');
    const ben = await test.person('ben', { ...PHONE, reducedMotion: 'reduce' });
    const dialog = ben.page.getByRole('dialog');
    await test.step("Ada's computer shares a folder", async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Harbour');
      await ben.joinAsNewcomer(await ada.invite(), 'Ben');
      await desk.joinAccount(ada, 2);
      await mkdir(join(root, 'Minutes'), { recursive: true });
      for (const name of ['Minutes/March.txt', 'Minutes/April.txt', 'Members.csv'])
        await writeFile(join(root, name), MINUTES);
      await desk.sendMessage('The minutes are in our folder', 'Harbour');
      await ben.reads('The minutes are in our folder');
      const shared = await desk.agent.run(['folders', 'share', root, '--to', 'Harbour']);
      assert.equal(shared.code, 0, shared.errors);
      await ada.open('about:blank');
    });
    await test.step('Ben finds the minutes, reads them and saves them', async () => {
      await ben.page.getByText('The folder “Club” is shared here.').waitFor();
      await keepShot(ben, 'guest-note');
      await ben.press('Open folder');
      await ben.button('Members.csv').waitFor();
      await check(ben, 'files');
      await dialog.getByRole('searchbox').fill('march');
      await ben.press('March.txt');
      await dialog.getByText('The regatta is on 12 June.').waitFor();
      await check(ben, 'file');
      await ben.page.evaluate(() => Object.assign(window, { showSaveFilePicker: undefined }));
      const download = ben.page.waitForEvent('download');
      await ben.press('Save');
      assert.equal(await readFile(await (await download).path(), 'utf8'), MINUTES);
    });
    await test.step('he renames one file and deletes another', async () => {
      await ben.press('Rename');
      await dialog.getByRole('textbox', { name: 'Name' }).fill('April.txt');
      await ben.press('Rename');
      await expect(dialog.getByRole('alert')).toContainText('has this name already');
      await dialog.getByRole('textbox', { name: 'Name' }).fill('Spring.txt');
      await ben.press('Rename');
      await dialog.getByRole('searchbox').fill('');
      await ben.press('Minutes');
      await ben.press('April.txt');
      await ben.press('Delete');
      await dialog.getByText('is deleted for everybody').waitFor();
      await ben.press('Delete');
      await becomes(inMinutes, ['Spring.txt']);
      await expect(dialog.getByText(/\d changes?\b/), 'both are confirmed').toHaveCount(0);
    });
    const photo = await ben.page.screenshot();
    await test.step('the computer is off; he still sees the folder, and adds a photo', async () => {
      assert.equal(await desk.stop(), 0);
      await ben.reload();
      await dialog.getByText('The list may be out of date').waitFor();
      await ben.press('Minutes');
      const file = { name: 'Jetty.png', mimeType: 'image/png', buffer: photo };
      await dialog.locator('input[type=file]').setInputFiles(file);
      await dialog.getByText('waits in the mailbox for a computer').waitFor();
      await check(ben, 'waiting');
      await ben.press('Jetty.png');
      await dialog.getByRole('img', { name: 'Jetty.png' }).waitFor();
      await check(ben, 'photo');
    });
    await test.step('a file whose adding is cut short is named afterwards', async () => {
      await ben.press('Back');
      // The page ends while it waits for this file's content.
      await ben.page.evaluate(() => {
        Blob.prototype.arrayBuffer = () => {
          document.body.dataset['isReading'] = 'yes';
          return new Promise(() => {});
        };
      });
      const file = { name: 'Mast.png', mimeType: 'image/png', buffer: photo };
      await dialog.locator('input[type=file]').setInputFiles(file);
      await ben.page.locator('body[data-is-reading]').waitFor();
      ben.page.once('dialog', (question) => void question.accept());
      await ben.reload();
      await dialog.getByText('was closed before it had added Mast.png').waitFor();
      await ben.press('Done');
      await dialog.getByRole('button', { name: 'Close' }).click();
      await ben.press('Members and files');
      await ben
        .list('Shared folders')
        .getByText('Its computers are off · 1 change waits')
        .waitFor();
      assert.deepEqual(ben.complaints, []);
      await ben.open('about:blank');
    });
    await test.step('the computer gets the photo while the phone is off', async () => {
      desk.agent.start();
      await becomes(inMinutes, ['Jetty.png', 'Spring.txt']);
      assert.deepEqual(await readFile(join(root, 'Minutes/Jetty.png')), photo);
    });
  },
);

async function check(person: Person, name: string): Promise<void> {
  const { page } = person;
  await keepShot(person, `guest-${name}`);
  await becomes(() => page.evaluate(findOverflow), []);
  assert.deepEqual([...(await accessibilityFaults(page)), ...(await touchFaults(page))], [], name);
}

// Ada's computer shares a folder. Ben uses it on his phone, also while that computer is off. With the backup, it needs no computer.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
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
const LATITUDE = '52,30.978N';

journey(
  'a phone uses shared folders, also with their computers off or gone',
  tags({ tier: 'ci', features: ['shared-folders'] }),
  async ({ onCluster: test }) => {
    const desk = await AgentDevice.create();
    test.defer(() => desk.leave());
    const root = join(desk.directory, 'Club');
    const inMinutes = async () => (await readdir(join(root, 'Minutes'))).sort();
    const ada = await test.person('ada');
    const ben = await test.person('ben', { ...PHONE, reducedMotion: 'reduce' });
    const dialog = ben.page.getByRole('dialog');
    let start = '';
    await test.step("Ada's computer shares a folder, in a pool without a backup", async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Harbour', { declinesMailbox: true });
      await ben.joinAsNewcomer(await ada.invite(), 'Ben');
      await desk.joinAccount(ada, 2);
      await mkdir(join(root, 'Minutes'), { recursive: true });
      for (const name of ['Minutes/March.txt', 'Minutes/April.txt', 'Members.csv'])
        await writeFile(join(root, name), MINUTES);
      await desk.sendMessage('The minutes are in our folder', 'Harbour');
      await ben.reads('The minutes are in our folder');
      await turnOn(desk, 'mailbox');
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
      assert.equal(String(await saved(ben)), MINUTES);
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
      await ben.press('New folder');
      await dialog.getByText('Ask Ada to turn it on.').waitFor();
      await check(ben, 'needs-backup');
      assert.deepEqual(ben.complaints, []);
      start = ben.page.url();
      await ben.open('about:blank');
    });
    await test.step('the computer gets the photo while the phone is off', async () => {
      desk.agent.start();
      await becomes(inMinutes, ['Jetty.png', 'Spring.txt']);
      assert.deepEqual(await readFile(join(root, 'Minutes/Jetty.png')), photo);
    });
    await test.step('with the backup, Ben starts a folder, fills it, and ends it', async () => {
      await turnOn(desk, 'backup');
      await ben.open(start);
      await withoutComputer(ben);
    });
    await test.step('he brings it back, posts a link to a file, and finds another', () =>
      bringsBackAndPosts(ben));
    await test.step('he opens a large file whose computer is gone', () =>
      outlivesItsComputer(ben, desk));
    assert.deepEqual(ben.complaints, []);
  },
);

async function outlivesItsComputer(ben: Person, desk: AgentDevice): Promise<void> {
  const dialog = ben.page.getByRole('dialog');
  const [root, newsletter] = [join(desk.directory, 'Papers'), randomBytes(5_000_000)];
  await mkdir(root);
  await writeFile(join(root, 'Newsletter.odt'), newsletter);
  const shared = await desk.agent.run(['folders', 'share', root, '--to', 'Harbour']);
  assert.equal(shared.code, 0, shared.errors);
  await ben.press('Papers');
  await ben.button('Newsletter.odt').waitFor();
  await dialog.getByText('Up to date').waitFor();
  await desk.leave();
  await ben.reload();
  await dialog.getByText('Up to date').waitFor();
  await check(ben, 'backed-up');
  await ben.press('Newsletter.odt');
  assert.ok(newsletter.equals(await saved(ben)));
}

async function withoutComputer(ben: Person): Promise<void> {
  const dialog = ben.page.getByRole('dialog');
  const add = (name: string, buffer: Buffer) =>
    dialog.locator('input[type=file]').setInputFiles({ name, mimeType: '', buffer });
  const create = async (name: string) => {
    await dialog.getByRole('textbox', { name: 'Name' }).fill(name);
    await check(ben, `new-${name}`);
    await ben.press('Create');
  };
  const holds = async (name: string) => {
    await ben.button(name).waitFor();
    await dialog.getByText('Up to date').waitFor();
  };
  await create('Regatta');
  await ben.press('New subfolder');
  await create('June');
  await dialog.getByRole('heading', { name: 'Regatta/June' }).waitFor();

  const photo = await readFile(new URL('../media/photo.heic', import.meta.url));
  await add('Start.heic', photo);
  await holds('Start.heic');
  await add('Start.heic', photo);
  await dialog.getByText('“Start.heic” is here already.').waitFor();
  await ben.press('Start.heic');
  const sent = await saved(ben);
  assert.deepEqual([photo.includes(LATITUDE), sent.includes(LATITUDE)], [true, false]);
  assert.equal(sent.length, photo.length);
  await ben.press('Back');

  // The first is the header of a BigTIFF, for which the page has no parser.
  await dialog.locator('input[type=file]').setInputFiles([
    { name: 'Scan.tif', mimeType: '', buffer: Buffer.from('49492b0008000000', 'hex') },
    { name: 'Crews.txt', mimeType: '', buffer: Buffer.from('Ada') },
    { name: 'Crews.txt', mimeType: '', buffer: Buffer.from('Cleo') },
  ]);
  await ben.press('Do not send');
  await holds('Crews (2).txt');
  await expect(ben.list('Files').getByRole('button')).toHaveText([
    'Crews (2).txt',
    'Crews.txt',
    'Start.heic',
  ]);
  await add('Crews.txt', Buffer.from('Ada and Ben'));
  await ben.button('Keep both').waitFor();
  await check(ben, 'replace');
  await ben.press('Replace');
  await dialog.getByText(/^11 B/).waitFor();
  await holds('Crews.txt');
  await ben.press('Crews.txt');
  await ben.list('Earlier versions').waitFor();
  await check(ben, 'versions');
  await ben.press('Delete');
  await dialog.getByText('is deleted for everybody').waitFor();
  await ben.press('Delete');
  await ben.button('Undo').waitFor();
  await check(ben, 'undo');
  await ben.press('Undo');
  await ben.press('Crews.txt');
  await dialog.getByText('Ada and Ben').waitFor();
  await ben.list('Earlier versions').getByRole('button').click();
  await dialog.getByText('Ada', { exact: true }).waitFor();
  await ben.page.goBack();
  await holds('Crews.txt');

  await ben.press('Delete this folder');
  await ben.press('Delete');
  await ben.press('Recently deleted');
  await ben.button('Bring back June').waitFor();
  await check(ben, 'deleted');
  await ben.press('Bring back June');
  await dialog.getByText('“June” is back.').waitFor();
  await ben.press('Back');
  await holds('June');

  await ben.press('End this folder');
  await dialog.getByText('disappear for everybody').waitFor();
  await check(ben, 'end');
  await ben.press('End it for everybody');
  await dialog.waitFor({ state: 'detached' });
  await expect(ben.list('Shared folders').getByRole('button')).toHaveText(['Club']);
}

async function bringsBackAndPosts(ben: Person): Promise<void> {
  const dialog = ben.page.getByRole('dialog');
  await ben.button('Bring back Regatta').scrollIntoViewIfNeeded();
  await keepShot(ben, 'guest-ended');
  await ben.press('Bring back Regatta');
  await ben.press('June');
  await ben.press('Crews (2).txt');
  await ben.press('Post a link');
  await dialog.waitFor({ state: 'detached' });
  await ben.button('Crews (2).txt').waitFor();
  await ben.page
    .getByRole('main')
    .getByText(/You brought back the folder .*Regatta/)
    .first()
    .waitFor();
  await check(ben, 'posted');
  await ben.press('Crews (2).txt');
  await dialog.getByText('Cleo').waitFor();
  await ben.page.goBack();
  await dialog.waitFor({ state: 'detached' });

  await ben.press('Search this pool');
  await dialog.getByRole('searchbox').fill('crews');
  await dialog.getByRole('link', { name: 'Crews.txt' }).waitFor();
  await check(ben, 'found');
  await dialog.getByRole('link', { name: 'Crews.txt' }).click();
  await ben.button('Save').waitFor();
  await ben.page.goBack();
  await dialog.waitFor({ state: 'detached' });
  await ben.press('Members and files');
}

async function turnOn(desk: AgentDevice, box: 'mailbox' | 'backup'): Promise<void> {
  const set = await desk.agent.run(['pools', box, 'Harbour', 'on']);
  assert.equal(set.code, 0, set.errors);
}

async function saved(person: Person): Promise<Buffer> {
  const download = person.page.waitForEvent('download');
  await person.press('Save');
  return readFile(await (await download).path());
}

async function check(person: Person, name: string): Promise<void> {
  const { page } = person;
  await keepShot(person, `guest-${name}`);
  await becomes(() => page.evaluate(findOverflow), []);
  assert.deepEqual([...(await accessibilityFaults(page)), ...(await touchFaults(page))], [], name);
}

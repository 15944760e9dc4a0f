// The composer keeps texts and attached files until they are sent. Uses the gallery, where sending always fails.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import t from 'tap';
import { openBrowser } from '../kit/browser/browser.ts';
import { useFileInputs } from '../kit/files/save-dialog.ts';
import { Gallery, type GalleryVisit } from '../kit/gallery/gallery.ts';

const APPEARANCE = {
  name: 'light',
  colorScheme: 'light',
  viewport: { width: 1280, height: 800 },
} as const;

const gallery = await Gallery.open();
const browser = await openBrowser({ hasBriefPages: true });
const directory = await mkdtemp(join(tmpdir(), 'rockpool-composer-'));
t.teardown(async () => {
  await browser.close();
  await gallery.close();
  await rm(directory, { recursive: true, force: true });
});

t.test('a draft remains after a reload, and appears in another tab', async (t) => {
  const visit = await openConversation();
  const { page } = visit;
  await field(page).pressSequentially('half a thought');
  t.equal(await reload(page), false, 'the browser does not ask');
  t.equal(await field(page).inputValue(), 'half a thought');
  const other = await page.context().newPage();
  await other.goto(page.url());
  t.equal(await field(other).inputValue(), 'half a thought');
  await visit.close();
});

t.test('the browser asks before an attached file is lost', async (t) => {
  const visit = await openConversation();
  await attach(visit.page, await write('notes.txt', 'notes'));
  t.equal(await reload(visit.page), true);
  await visit.close();
});

t.test('text can be dragged into the message field', async (t) => {
  const visit = await openConversation('conversation');
  const { page } = visit;
  const message = page.getByRole('list', { name: 'Messages' }).getByText('pictures').first();
  await message.dblclick();
  const word = await page.evaluate(() => {
    const selection = getSelection();
    const { x, y, width, height } =
      selection?.getRangeAt(0).getBoundingClientRect() ?? new DOMRect();
    return { text: String(selection).trim(), x: x + width / 2, y: y + height / 2 };
  });
  const target = await field(page).boundingBox();
  if (target === null) throw new Error('the field is not on the screen');
  await page.mouse.move(word.x, word.y);
  await page.mouse.down();
  await page.mouse.move(word.x + 20, word.y + 10, { steps: 5 });
  await page.mouse.move(target.x + 60, target.y + target.height / 2, { steps: 5 });
  await page.mouse.up();
  await page.waitForFunction(() => document.querySelector('textarea')?.value !== '');
  t.not(word.text, '');
  t.equal((await field(page).inputValue()).trim(), word.text);
  await visit.close();
});

t.test('a file that changed after it was attached can be chosen again', async (t) => {
  const visit = await openConversation();
  const { page } = visit;
  const path = await write('report.txt', 'first version');
  await attach(page, path);
  await write('report.txt', 'second version, longer');
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Choose it again' }).click();
  t.equal(await page.getByRole('button', { name: 'Try again' }).count(), 0);
  await (await chooser).setFiles(path);
  // The file can be read now. The error is from sending.
  await page.getByRole('alert').getByText('The servers cannot agree').waitFor();
  await page.getByRole('button', { name: 'Try again' }).waitFor();
  t.equal(await page.getByRole('list', { name: 'Being sent' }).getByRole('listitem').count(), 1);
  await visit.close();
});

t.test('a button whose icon is replaced during a click is pressed all the same', async (t) => {
  const visit = await openConversation();
  const { page } = visit;
  const send = page.getByRole('button', { name: 'Send', exact: true });
  await field(page).fill('on time');
  await send.hover();
  await page.mouse.down();
  await send.locator('svg').evaluate((icon) => icon.replaceWith(icon.cloneNode(true)));
  await page.mouse.up();
  t.equal(await field(page).inputValue(), '');
  await visit.close();
});

t.test('a text keeps its indentation, and white space alone is not sent', async (t) => {
  const visit = await openConversation();
  const { page } = visit;
  const unsent = page.getByRole('list', { name: 'Being sent' });
  await field(page).fill(' \n ');
  await field(page).press('Enter');
  t.equal(await unsent.count(), 0);
  await field(page).fill('  if (a)\n    b();');
  await field(page).press('Enter');
  await unsent.waitFor();
  t.equal(await unsent.locator('.outgoing-name').textContent(), '  if (a)\n    b();');
  await visit.close();
});

t.test(
  'the field takes the focus when an attached file or an unsent text is removed',
  async (t) => {
    const visit = await openConversation();
    const { page } = visit;
    await attach(page, await write('notes.txt', 'notes'));
    await field(page).fill('unsent');
    await page.getByRole('button', { name: 'Remove notes.txt' }).press('Enter');
    t.equal(await page.locator('textarea:focus').count(), 1);
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Remove', exact: true }).press('Enter');
    t.equal(await page.locator('textarea:focus').count(), 1);
    await visit.close();
  },
);

t.test('a whisper that failed is sent again as a whisper and a reply', async (t) => {
  const visit = await openConversation('messages');
  const { page } = visit;
  await page.getByRole('list').getByText('It is his birthday').hover();
  await page.getByRole('button', { name: 'Reply', exact: true }).click();
  await page.keyboard.type('a cake\n');
  await page.getByRole('button', { name: 'Stop whispering' }).click();
  await page.getByRole('button', { name: 'Try again' }).click();
  await page.getByRole('img', { name: 'Whisper', exact: true }).waitFor();
  await page.getByRole('button', { name: 'Try again' }).waitFor();
  await reload(page);
  t.equal(await field(page).inputValue(), '');
  const row = page.getByRole('list', { name: 'Being sent' }).getByRole('listitem');
  t.match(await row.textContent(), /^a cakeOnly .?Brave Puffin.? can read thisNot sent/);
  const noted = await page.evaluate(() =>
    Object.entries(localStorage).flatMap(([key, value]) =>
      key.startsWith('rockpool-unsent/') ? JSON.parse(value) : [],
    ),
  );
  t.match(noted, { length: 1, 0: { options: { whisperTo: String, replyTo: String } } });
  await visit.close();
});

t.test('a changed edit is not discarded, and an empty one says what to do', async (t) => {
  const visit = await openConversation('messages');
  const { page } = visit;
  const reply = async () => {
    await page.getByRole('list', { name: 'Messages' }).getByText('It is his birthday').hover();
    await page.getByRole('button', { name: 'Reply', exact: true }).click();
  };
  await field(page).press('ArrowUp');
  await page.keyboard.type(' sharp');
  await reply();
  await page.getByText('Save or cancel your edit first.').waitFor();
  t.equal(await field(page).inputValue(), 'Yes, at seven sharp');
  await field(page).clear();
  await page.getByText('A message needs a text.').waitFor();
  await field(page).fill('Yes, at seven');
  await reply();
  await page.getByText('Reply to Brave Puffin').waitFor();
  await visit.close();
});

t.test('an emoji replaces the selection, and the thumbs-up stays the first', async (t) => {
  const visit = await openConversation();
  const { page } = visit;
  await page.evaluate(() => localStorage.setItem('rockpool-recent-emoji', '🦀 🐚 🐟 🐙 🦐 🐳'));
  await field(page).fill('a b c');
  for (const key of ['ArrowLeft', 'ArrowLeft', 'Shift+ArrowLeft']) await page.keyboard.press(key);
  await page.getByRole('button', { name: 'Insert an emoji' }).press('Enter');
  t.equal(await page.locator(':focus').textContent(), '👍');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  await page.keyboard.type('!');
  t.equal(await field(page).inputValue(), 'a 🦀! c');
  await visit.close();
});

t.test('replies to nothing, forbidden messages and 10,000 reactions are folded', async (t) => {
  const visit = await openConversation('messages');
  const { page } = visit;
  await page.getByText('A message that is not on this device').waitFor();
  await visit.show('announcements');
  await page.getByRole('button', { name: '9,992 more reactions' }).waitFor();
  t.equal(await page.getByText('May I say something?').count(), 0);
  await page.getByText('so others see this folded').waitFor();
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  await page.getByText('May I say something?').waitFor();
  await visit.close();
});

t.test('the storage dialog says that a download has found the browser full', async (t) => {
  const visit = await openConversation('files');
  await visit.page.getByRole('button', { name: 'Free up space' }).click();
  const note = visit.page.getByRole('dialog').getByText('had no more space');
  t.match(await note.textContent(), /below the limit/);
  await visit.close();
});

/** Opens a pool without downloads, because the browser also asks before it ends one. */
async function openConversation(scene = 'empty-pool'): Promise<GalleryVisit> {
  const visit = await gallery.visit(browser, APPEARANCE);
  await visit.show(scene);
  return visit;
}

function field(page: Page) {
  return page.getByRole('textbox', { name: 'Message', exact: true });
}

async function write(name: string, content: string): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, content);
  return path;
}

async function attach(page: Page, path: string): Promise<void> {
  await useFileInputs(page);
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Attach and more' }).click();
  await page.getByRole('button', { name: 'Attach files' }).click();
  await (await chooser).setFiles(path);
  await page.getByRole('list', { name: 'Attached files' }).waitFor();
}

/** Reloads the page. Resolves to whether the browser asked for confirmation. */
async function reload(page: Page): Promise<boolean> {
  let asked = false;
  page.once('dialog', async (dialog) => {
    asked = dialog.type() === 'beforeunload';
    await dialog.accept();
  });
  await page.reload();
  await field(page).waitFor();
  return asked;
}

// Times what a member does in the page, on its main thread. Controls are found before the time starts, because Playwright
// searches on that thread too.
import { attachPhotos, BoardPage, Person } from '@rockpool/e2e';
import type { Sample } from '../harness/bench.ts';
import { closePage, inDays, type Member, offeredFolder, POOL, SMALL_POOL } from './member.ts';
import { Stopwatch, settled } from './stopwatch.ts';

/** Pools with updates open in groups, and each closes seconds later. That work belongs to no action. */
const CATCHING_UP = { quietMs: 5_000, maxMs: 90_000 };
const SCROLL_PX = 600;

type Locator = ReturnType<Person['button']>;
type Hands = Awaited<ReturnType<typeof handsOf>>;

export async function timePage(member: Member): Promise<Sample> {
  const hands = await handsOf(member.person);
  await member.person.open(member.origin);
  await hands.row(POOL).click();
  await member.library.say(POOL, 'Here I am.');
  await member.person.goToEnd();
  await member.person.reads('Here I am.');
  await settled(hands.threadMs, CATCHING_UP.quietMs, CATCHING_UP.maxMs);
  for (const steps of [write, attach, look, find, draw, goLive, folders])
    await steps(member, hands);
  await closePage(member.person);
  return hands.watch.sample();
}

async function handsOf(person: Person) {
  const { page } = person;
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('Performance.enable', { timeDomain: 'threadTicks' });
  const threadMs = async () => {
    const { metrics } = await devTools.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN);
  };
  const watch = new Stopwatch('page', threadMs);
  const dialog = page.locator('dialog[open]').last();
  /** The time goes on until `shown` is visible. */
  const time = async (name: string, action: () => Promise<unknown>, shown?: Locator) => {
    await settled(threadMs);
    await watch.time(name, action);
    for (let waits = 0; waits < 100 && (await shown?.first().isVisible()) === false; waits++)
      await watch.time(name, async () => {});
    await shown?.first().waitFor();
  };
  const press = async (name: string, control: Locator | string, shown?: Locator) => {
    await (typeof control === 'string' ? person.button(control) : control).first().focus();
    await time(name, () => page.keyboard.press('Enter'), shown);
  };
  return {
    ...{ watch, threadMs, time, press, dialog },
    row: (name: string) => page.locator('.pool-rail').getByRole('button', { name }).first(),
    text: (words: string) => page.locator('.entry-list').getByText(words),
    menuOf: (words: string) =>
      page
        .locator('.entry', { hasText: words })
        .last()
        .getByRole('button', { name: 'Message actions' }),
    async close() {
      await page.keyboard.press('Escape');
      await person.leavesDialog();
    },
  };
}

async function write({ person, library }: Member, hands: Hands): Promise<void> {
  const { time, press, text, menuOf, dialog } = hands;
  const { page, messageField } = person;
  const inMenu = async (name: string) => {
    await menuOf('at dawn').press('Enter');
    return dialog.getByRole('button', { name, exact: true });
  };
  await messageField.fill('We sail at daw');
  await time('type a letter', () => page.keyboard.press('n'));
  await press('send a text', 'Send', text('We sail at dawn'));
  await time('receive a text', () => library.say(POOL, 'All aboard'), text('All aboard'));
  await time(
    'receive in another pool',
    () => library.say('Pool 1.', 'Elsewhere'),
    page.getByText('Elsewhere'),
  );
  await press('open the menu of a message', menuOf('at dawn'), dialog);
  await press('react', dialog.getByRole('button', { name: '👍' }), text('👍'));
  await press('begin an edit', await inMenu('Edit'), person.button('Save the edit'));
  await messageField.fill('We leave at dawn');
  await press('edit', 'Save the edit', text('We leave at dawn'));
  await press('pin', await inMenu('Pin'));
  await press('show the details of a message', await inMenu('Details'), dialog);
  await hands.close();
  await press('begin to forward', await inMenu('Forward'), dialog.getByRole('checkbox'));
  await dialog.getByRole('checkbox', { name: SMALL_POOL }).check();
  await press('forward', dialog.getByRole('button', { name: 'Forward' }));
  await hands.row(POOL).click();
  await (await inMenu('Delete')).click();
  await press('delete', 'Delete for everybody', text('Your message was deleted'));
  await menuOf('All aboard').press('Enter');
  await press(
    'begin a reply',
    dialog.getByRole('button', { name: 'Reply', exact: true }),
    person.button('Cancel the reply'),
  );
  await messageField.fill('Coming');
  await press('reply', 'Send', text('Coming'));
}

async function attach({ person }: Member, hands: Hands): Promise<void> {
  const { press, time, text, dialog } = hands;
  await press('open the attach menu', 'Attach and more', dialog);
  await press('begin a poll', 'Start a poll', dialog.getByLabel('Question'));
  for (const name of ['Question', 'Answer 1', 'Answer 2'])
    await dialog.getByRole('textbox', { name }).fill(`My ${name}`);
  const answer = person.page.getByRole('checkbox', { name: 'My Answer 1' }).last();
  await press('ask a poll', 'Ask', answer);
  await answer.focus();
  await time('vote', () => person.page.keyboard.press('Space'), text('1 vote'));
  await person.press('Attach and more');
  await press('begin an event', 'Plan an event', dialog.getByLabel('Title'));
  await dialog.getByLabel('Title').fill('Regatta');
  await dialog.getByLabel('Date and time').fill(`${inDays(9)}T19:00`);
  await press('plan an event', 'Send the event', text('Regatta'));
  await attachPhotos(person, { first: 1, count: 1, sidePixels: 2_000 });
  await press('send a photo', 'Send', person.tile('IMG_1.jpg'));
  await press('view a photo', person.tile('IMG_1.jpg'), dialog);
  await hands.close();
}

async function look({ person }: Member, hands: Hands): Promise<void> {
  const { press, time, row, text, dialog, close } = hands;
  const { page } = person;
  await press('open another pool', row('Pool 2.'), text('Back again.'));
  await press('return to a pool', row(POOL), text('Regatta'));
  if (await person.list('Members').isVisible()) await person.press('Members and files');
  await press('show the members', 'Members and files', person.list('Members'));
  await press('show the media', 'Media, files and links', dialog);
  for (const name of ['Files', 'Links'])
    await press(
      `show the ${name.toLowerCase()}`,
      dialog.getByRole('button', { name, exact: true }),
    );
  await time('close a dialog', () => page.keyboard.press('Escape'));
  await person.leavesDialog();
  for (const name of ['Pool settings', 'Invite', 'Change name or picture']) {
    await press(`open ${name}`, page.getByRole('button', { name: new RegExp(`${name}$`) }), dialog);
    await close();
  }
  await press('open Settings', 'Settings', dialog);
  await close();
  for (const name of ['Account', 'Notifications', 'Storage for files']) {
    await person.openSetting();
    await press(`open ${name}`, name, page.getByRole('dialog', { name, exact: true }));
    await close();
  }
  await press('open New pool', 'New pool', dialog);
  await dialog.getByRole('textbox', { name: 'Pool name' }).fill('Rowing');
  await press(
    'create a pool',
    'Create pool',
    page.getByRole('heading', { level: 1, name: 'Rowing' }),
  );
  await row(POOL).click();
  await page.locator('.entry-list').hover();
  await time('scroll by a screen', () => page.mouse.wheel(0, -SCROLL_PX));
}

async function find({ person, oldWords }: Member, hands: Hands): Promise<void> {
  const { press, time, text, dialog } = hands;
  const { keyboard } = person.page;
  const search = async (name: string, words: string) => {
    await dialog.getByRole('searchbox').selectText();
    await time(name, () => keyboard.insertText(words), dialog.locator('mark', { hasText: words }));
  };
  const words = oldWords();
  await press('open the search', 'Search this pool', dialog.getByRole('searchbox'));
  await search('search', 'harbour');
  await search('search again', words);
  await press('go to a result', person.list('Results').getByRole('link'), text(words));
  await person.press('Search this pool');
  await person.press('Jump to a date');
  await dialog.getByLabel('Day', { exact: true }).fill(inDays(-200));
  await press('jump to a date', 'Jump', person.page.locator('[aria-current=location]'));
  await person.press('Search everything');
  await search('search everything', 'anchor');
  await dialog.getByRole('searchbox').fill('');
  await hands.close();
}

async function draw({ person }: Member, { press, time }: Hands): Promise<void> {
  const board = new BoardPage(person.page);
  const shown = (words: string) => board.dialog.getByText(words, { exact: true });
  await person.press('Attach and more');
  await press('open the whiteboard', 'Whiteboard', shown('No shapes'));
  await time('draw a stroke', () => board.draw([300, 300], [400, 250]), shown('1 shape'));
  await time('undo a stroke', () => board.keys('Control+z'), shown('No shapes'));
  await press('close the whiteboard', board.dialog.getByRole('button', { name: 'Close' }));
}

/** The member starts a call and a broadcast in POOL, and joins those of a second browser in SMALL_POOL. */
async function goLive({ person, library }: Member, { press, row, text }: Hands): Promise<void> {
  const context = person.page.context();
  await context.grantPermissions(['microphone']);
  await person.button('Call').click();
  await press('start a call', 'Start a call', person.button('Hang up'));
  await press('mute a call', 'Mute');
  await press('leave a call', 'Hang up', person.messageField);
  await person.add('Start a broadcast');
  await press('start a broadcast', 'Go live', person.button('End the broadcast'));
  await press('end a broadcast', 'End the broadcast');

  const browser = context.browser();
  if (browser === null) throw new Error('the page has no browser');
  const cleo = await Person.arrive(browser, 'Cleo', { permissions: ['microphone'] });
  await cleo.joinAsNewcomer((await library.invite(SMALL_POOL)).link, 'Cleo');
  await row(SMALL_POOL).click();
  await text('Cleo').first().waitFor();
  await cleo.call();
  await press('join a call', 'Accept', person.page.getByText('With Cleo'));
  for (const it of [person, cleo]) await it.press('Hang up');
  await cleo.add('Start a broadcast');
  await cleo.press('Go live');
  await press('listen to a broadcast', 'Listen', person.button('Stop listening'));
  await press('stop listening', 'Stop listening');
  await cleo.leave();
}

async function folders(member: Member, { press, time, dialog }: Hands): Promise<void> {
  const { person, newFile } = member;
  await offeredFolder(member);
  await press('open a folder', 'Open folder', person.button('part-0'));
  await press('open a subfolder', 'part-0', person.button('file-0'));
  const path = await newFile(member.newPath('added'));
  const add = () => dialog.locator('input[type=file]').setInputFiles(path);
  await time('add a file to a folder', add, dialog.getByRole('button', { name: 'added-' }));
  await press('open a file of a folder', 'file-0', person.button('Rename'));
  await person.press('Back');
  await dialog.getByRole('searchbox').focus();
  const search = () => person.page.keyboard.insertText('file-99');
  await time('search a folder', search, dialog.getByRole('button', { name: 'file-99' }));
}

// Ada uses shared folders in her agent's window, without a command. Ben has an agent too, and a browser.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { Desktop } from '../kit/desktop/desktop.ts';
import type { DesktopPrograms } from '../kit/desktop/desktop-programs.ts';
import { findOverflow } from '../kit/gallery/language-checks.ts';
import { type ClusterTest, journey, requires, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes } from '../kit/waiting.ts';

const POOL = 'Harbour';
const PLAN = 'Season plan.txt';
const PHOTOS = Array.from({ length: 60 }, (_, at) => `Photos/Regatta ${100 + at}.jpg`);
const WIDE = { width: 1280, height: 860 };
const NARROW = { width: 360, height: 740 };
/** Put before a directory and a command, this runs the command with a disk of its own there. Folders leave 64 MiB of a disk free. */
const WITH_SMALL_DISK = [
  ...['unshare', '--map-root-user', '--mount', 'sh', '-c'],
  'mount -t tmpfs -o size=70m small "$0" && exec "$@"',
];

interface Scene {
  readonly test: ClusterTest;
  readonly ada: Person;
  readonly ben: Person;
  readonly programs: DesktopPrograms;
  /** Ada's home directory. */
  readonly home: string;
  /** The folder "Club" on Ada's computer, and on Ben's. */
  readonly here: string;
  readonly there: string;
  /** Runs `rockpool folders` on Ben's computer. */
  bensFolders(...args: string[]): Promise<string>;
  adasCommand(...args: string[]): Promise<string>;
  /** Checks the screen when wide and at 360 px, and takes screenshots if the journey was started with --shots. */
  check(name: string, person?: Person): Promise<void>;
}

requires(async () => {
  const [program = '', ...args] = [...WITH_SMALL_DISK, '/mnt', 'true'];
  return spawnSync(program, args).status === 0 ? undefined : 'unshare cannot mount a disk here';
});

journey(
  'shared folders in the window: sharing, joining, conflicts, accidents and going back',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const [desk, laptop] = [await AgentDevice.create(), await AgentDevice.create()];
    const desktop = await Desktop.start(desk.directory);
    const close = async () => {
      await desktop.end();
      await desk.agent.run(['open', '--quit']);
      for (const device of [desk, laptop]) await device.leave();
    };
    test.defer(close);
    const home = join(desk.directory, 'home');
    await mkdir(join(home, 'Stick'), { recursive: true });
    const [browser, ben] = [await test.person('ada'), await test.person('ben')];
    const ada = await test.step('Ada and Ben have agents, and Ada opens her window', async () => {
      await browser.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await browser.createPool(POOL, { declinesMailbox: true });
      await ben.joinAsNewcomer(await browser.invite(), 'Ben');
      await desk.joinAccount(browser, 2);
      await laptop.joinAccount(ben, 2);
      await ben.page.keyboard.press('Escape');
      await desk.sendMessage('I will share our papers', POOL);
      await ben.reads('I will share our papers');
      await browser.page.goto('about:blank');
      assert.equal(await desk.stop(), 0);
      const opened = await desk.agent.run(['open'], {
        env: { ...desktop.env, HOME: home },
        enter: [...WITH_SMALL_DISK, join(home, 'Stick')],
      });
      assert.equal(opened.code, 0, opened.errors);
      const window = await desktop.newWindow('window');
      await window.page.setViewportSize(WIDE);
      await window.reads('I will share our papers');
      return window;
    });
    const scene: Scene = {
      ...{ test, ada, ben, home },
      here: join(home, 'Club'),
      there: join(laptop.directory, 'Club'),
      bensFolders: (...args) => outputOf(laptop, ['folders', ...args]),
      adasCommand: (...args) => outputOf(desk, args),
      programs: desktop.programs,
      check: (name, person = ada) => check(person, name),
    };
    const all = [
      fetchFilms,
      runOutOfSpace,
      keepToHerself,
      share,
      goBack,
      settle,
      answer,
      backUp,
      joinAndLeave,
    ];
    for (const steps of all) await steps(scene);
    assert.deepEqual(ada.complaints, []);
  },
);

async function share(scene: Scene): Promise<void> {
  const { test, ada, ben, here, there, bensFolders, programs, check } = scene;
  const { keyboard } = ada.page;
  await test.step('Ada shares a folder with the keyboard', async () => {
    for (const path of [PLAN, 'Members.csv', 'Minutes/March.txt', ...PHOTOS])
      await write(join(here, path), `first ${path}`);
    await write(join(here, '.git/HEAD'), 'main');
    await programs.choose(here);
    await ada.button('Share a folder').press('Enter');
    await hasFocus(ada.button('Choose a folder'));
    await keyboard.press('Enter');
    await says(ada, here);
    await says(ada, 'Left out: .git/');
    await check('share');
    await ada.page.getByRole('textbox', { name: 'Name' }).press('Enter');
    await says(ada, 'No other computer is connected');
    await says(ada, `${POOL} · 63 files`);
  });
  await test.step('a browser lists the folder, and says how to get the app', async () => {
    await ben.list('Shared folders').getByText('Club').waitFor();
    await check('browser', ben);
    await ben.press('Club');
    await ben.button('Members.csv').waitFor();
    await check('browser-files', ben);
    await ben.press('Keep it on a computer');
    await says(ben, test.cluster.origin);
    await check('get-the-app', ben);
  });
  await test.step('Ben joins, and Ada sees that he has everything', async () => {
    await becomes(async () => (await bensFolders()).includes('Club'), true);
    await bensFolders('join', 'Club', there);
    await ada.press('Computers');
    await ada.list('Computers').getByText('Connected · Has everything').waitFor();
    await check('computers');
  });
  await test.step('long lists come in parts, and are searched', async () => {
    await ada.press('Files');
    await ada.button('Photos').press('Enter');
    await hasFocus(ada.page.getByRole('heading', { name: 'Club/Photos' }));
    await says(ada, '10 more');
    await ada.press('Show more');
    await ada.button('Regatta 159.jpg').waitFor();
    await ada.press('Up');
    await ada.button('Minutes').waitFor();
    await check('files');
    await ada.page.getByRole('searchbox').fill('march');
    await becomes(() => ada.list('Files').getByRole('button').allTextContents(), ['March.txt']);
  });
  await test.step('Ada frees the space of the photos, and gets them back', async () => {
    const photosHere = async () => (await readdir(join(here, 'Photos'))).length;
    await ada.page.getByRole('searchbox').fill('');
    await ada.press('Photos');
    await ada.page.getByRole('button', { name: /^Free up 1\.\d kB/i }).click();
    await becomes(photosHere, 0);
    await says(ada, 'Not on this computer');
    await check('freed');
    await ada.page.getByRole('button', { name: 'Keep on this computer' }).click();
    await becomes(photosHere, PHOTOS.length);
  });
  await test.step('she leaves out her drafts', async () => {
    await ada.page.getByRole('dialog').getByRole('button', { name: 'Settings' }).click();
    await ada.press('Files to leave out');
    await ada.page.getByRole('dialog').getByRole('textbox').fill('*.draft\nPrivate/');
    await check('ignoring');
    await ada.press('Save');
    await becomes(() => textOf(join(here, '.rockpool/ignore')), '*.draft\nPrivate/');
  });
  await test.step('a .gitignore that Ben removes holds until she accepts that', async () => {
    await write(join(here, '.gitignore'), '.env\n');
    await write(join(here, '.env'), 'key');
    await becomes(() => textOf(join(there, '.gitignore')), '.env\n');
    await rm(join(there, '.gitignore'));
    await says(ada, 'The new ones would share .env.');
    assert.match(await scene.adasCommand('folders', 'status', 'Club'), /and shares \.env\./);
    assert.equal(await textOf(join(there, '.env')), undefined);
    await check('loosened');
    await ada.press('Accept the new rules');
    await becomes(() => textOf(join(there, '.env')), 'key');
    await rm(join(there, '.env'));
    await becomes(() => textOf(join(here, '.env')), undefined);
  });
}

async function goBack({ test, ada, here, there, check }: Scene): Promise<void> {
  const onBoth = async (path: string, text: string | undefined) => {
    for (const root of [here, there]) await becomes(() => textOf(join(root, path)), text);
  };
  await test.step('a file that Ada has deleted comes back', async () => {
    await rm(join(here, 'Members.csv'));
    await onBoth('Members.csv', undefined);
    await ada.press('Deleted files');
    await ada.button('Bring back Members.csv').waitFor();
    await check('deleted');
    await ada.button('Bring back Members.csv').press('Enter');
    await hasFocus(ada.page.getByRole('paragraph').filter({ hasText: '“Members.csv” is back.' }));
    await onBoth('Members.csv', 'first Members.csv');
    await says(ada, 'Nothing was deleted');
  });
  await test.step('the version before a change of Ben comes back', async () => {
    await write(join(there, PLAN), 'by Ben');
    await ada.press('Changes');
    const newest = ada.list('Changes').getByRole('listitem').first();
    await newest.getByText(/^Changed · Ben/).waitFor();
    await check('changes');
    await newest.getByRole('button').click();
    await says(ada, 'Current version');
    await check('versions');
    await ada.page.getByRole('button', { name: 'Bring back the version of' }).click();
    await onBoth(PLAN, `first ${PLAN}`);
    await ada.press('Back');
  });
  await test.step('the whole folder goes back to before an accident of Ben', async () => {
    await write(join(there, 'Minutes/March.txt'), 'damaged');
    await write(join(there, 'Minutes/Junk.tmp'), 'junk');
    await onBoth('Minutes/March.txt', 'damaged');
    await onBoth('Minutes/Junk.tmp', 'junk');
    await ada.press('Go back in time');
    const moment = ada.page.getByRole('button', { name: /^(March|Junk)\S+ and 1 other file/ });
    await moment.waitFor();
    await check('moments');
    await moment.click();
    await says(ada, 'Is removed, because it came later');
    await check('plan');
    await ada.press('Go back and change 2 files');
    await ada.press('Done');
    await onBoth('Minutes/March.txt', 'first Minutes/March.txt');
    await onBoth('Minutes/Junk.tmp', undefined);
  });
}

async function settle(scene: Scene): Promise<void> {
  const { test, ada, here, there, bensFolders, programs, check } = scene;
  await test.step('both change a file during a pause, and Ada keeps the copy', async () => {
    await ada.press('Pause');
    await ada.button('Resume').waitFor();
    await write(join(here, PLAN), 'the plan of Ada');
    await write(join(there, PLAN), 'the other plan of Ben');
    await bensFolders('scan', 'Club');
    await ada.press('Resume');
    await ada.press('Choose what to keep');
    const copy = ada.page.getByRole('button', { name: /^Keep .*conflict-/ });
    await ada.button(`Keep ${PLAN}`).waitFor();
    await ada.list('Conflicts').getByText('This computer').waitFor();
    await check('conflict');
    const kept = await textOf(join(here, (await conflictsIn(here))[0] ?? ''));
    await copy.click();
    await says(ada, 'There are no conflicts.');
    await becomes(() => conflictsIn(there), []);
    await becomes(() => textOf(join(there, PLAN)), kept);
    await ada.press('Back');
  });
  await test.step('a file that cannot be shared is explained', async () => {
    // This name is not UTF-8.
    const odd = Buffer.from(join(here, 'Café.txt'), 'latin1');
    await writeFile(odd, 'odd');
    await ada.press('See why');
    await says(ada, 'cannot share a file of this name or kind');
    await check('problems');
    await ada.page.getByRole('button', { name: /^Show Caf/ }).click();
    await programs.shows(here);
    await rm(odd);
    await says(ada, 'All files are synced.');
    await closeDialog(ada);
  });
}

async function answer({ test, ada, home, here, there, programs, check }: Scene): Promise<void> {
  const bar = ada.page.getByRole('alert');
  const photosIn = async (root: string) =>
    (await readdir(join(root, 'Photos')).catch(() => [])).length;
  await test.step('a large deletion asks without a dialog, and is undone', async () => {
    await rename(join(here, 'Photos'), join(home, 'trash'));
    await bar.getByText('Many files in “Club” were deleted').waitFor();
    await check('bar');
    await ada.press('Review');
    await says(ada, 'not been told about 60 files');
    await check('question');
    assert.equal(await photosIn(there), PHOTOS.length);
    await ada.press('Bring the files back');
    await becomes(() => photosIn(here), PHOTOS.length);
    await says(ada, 'Up to date');
  });
  await test.step('a second one is meant, and reaches Ben', async () => {
    await rm(join(here, 'Photos'), { recursive: true });
    await ada.press('It was on purpose');
    await check('confirm');
    await ada.press('Change all computers');
    await becomes(() => photosIn(there), 0);
    await closeDialog(ada);
  });
  await test.step('a folder that was moved is found again', async () => {
    const moved = join(home, 'Sailing');
    await rename(here, moved);
    await bar.getByText('is not where it was').waitFor();
    await ada.press('Review');
    await programs.choose(moved);
    await ada.press('Show where it is now');
    await write(join(there, 'Later.txt'), 'later');
    await becomes(() => textOf(join(moved, 'Later.txt')), 'later');
    await ada.press('Open folder');
    await programs.shows(moved);
    await closeDialog(ada);
  });
}

async function backUp(scene: Scene): Promise<void> {
  const { test, ada, ben, home, there, bensFolders, programs, check } = scene;
  const dialog = ada.page.getByRole('dialog');
  const review = async (name: string) => {
    const bar = ada.page.getByRole('alert').filter({ hasText: `shared folder “${name}”?` });
    await bar.getByRole('button', { name: 'Review' }).click();
  };
  await test.step('with a backup, Ada is asked about the folders that she shares', async () => {
    await ada.page.getByLabel('What the server keeps').selectOption('The history');
    await review('Club');
    await says(ada, 'The folder fits');
    await check('backup-question');
    await ada.press('Keep it in the backup');
    await says(ada, 'With backup');
    await says(ada, 'Up to date');
    await closeDialog(ada);
    await review('Films');
    await ada.press('Only on computers');
    await ada.button('Only on computers').waitFor({ state: 'detached' });
    await closeDialog(ada);
  });
  await test.step('a new folder goes into the backup, and is up to date alone', async () => {
    await write(join(home, 'Accounts', '2026.csv'), randomBytes(300_000));
    await programs.choose(join(home, 'Accounts'));
    await ada.press('Share a folder');
    await ada.press('Choose a folder');
    await says(ada, 'The folder fits: it has 300');
    await check('share-backup');
    await ada.press('Share');
    await says(ada, 'Up to date');
    await dialog.getByRole('button', { name: 'Settings' }).click();
    await says(ada, 'erases them after 30 days');
    await check('backup-setting');
  });
  await test.step('Quit names a change that cannot leave', async () => {
    await test.cluster.mailbox.stop();
    await write(join(home, 'Accounts', '2027.csv'), 'new');
    await says(ada, '1 change is not backed up');
    await check('not-backed-up');
    await closeDialog(ada);
    await ada.openSetting('Quit Rockpool');
    await says(ada, 'The backup cannot be reached');
    await ada.button('Quit anyway').waitFor();
    await check('quit');
    await test.cluster.mailbox.start();
    await ada.button('Quit').waitFor();
    await ada.press('Cancel');
  });
  await test.step('Ada is told which folders only this computer has', async () => {
    await ada.openSetting('If this device is lost');
    await says(ada, 'No other computer has these shared folders');
    await check('only-copies');
    await closeDialog(ada);
  });
  await test.step('so is Ben, before he removes his', async () => {
    await write(join(dirname(there), 'Diary', 'Monday.txt'), 'rain');
    await bensFolders('share', join(dirname(there), 'Diary'), '--to', POOL, '--no-backup');
    await ben.list('Shared folders').getByText('Diary').waitFor({ state: 'attached' });
    await ben.page.goto(`${test.cluster.origin}/#/?dialog=devices`);
    await ben
      .list('Your devices')
      .getByRole('button', { name: /^Remove / })
      .click();
    await says(ben, 'Diary');
    await check('remove-computer', ben);
  });
}

async function fetchFilms(scene: Scene): Promise<void> {
  const { test, ada, home, there, bensFolders, adasCommand, check } = scene;
  const [hers, his] = [join(home, 'Rockpool', 'Films'), join(dirname(there), 'Films')];
  const bar = ada.page.getByRole('dialog').getByRole('progressbar');
  await test.step('the bar moves during one large file, and a pause of transfers is explained', async () => {
    await adasCommand('limits', '--down', '500KB');
    await write(join(his, 'Regatta final, second race.mp4'), randomBytes(30e6));
    await bensFolders('share', his, '--to', POOL);
    await ada.press('Join Films');
    await says(ada, hers);
    await ada.press('Join folder');
    await becomes(async () => Number(await bar.getAttribute('value')) > 1e6, true);
    await check('progress');
    const inHours = (hours: number) => `${(new Date().getHours() + hours) % 24}`.padStart(2, '0');
    await adasCommand('limits', '--hours', `${inHours(3)}:00-${inHours(4)}:00`);
    await says(ada, 'Files wait, because');
    await check('held-back');
    await ada.press('Transfer limits');
    await says(ada, 'Transfers are paused now');
    await check('limits');
    await ada.page.getByLabel('Transfer from').selectOption({ label: 'Any time' });
    await ada.page.getByLabel('Until').waitFor({ state: 'detached' });
    await ada.page.getByLabel('Receive at most').selectOption({ label: 'No limit' });
    await closeDialog(ada);
    await ada.press('Films');
    await says(ada, 'Up to date');
  });
  await test.step('a restored backup is brought up to date', async () => {
    const backup = join(home, 'backup');
    await cp(hers, backup, { recursive: true, preserveTimestamps: true });
    await write(join(his, 'Credits.txt'), 'filmed by Ben');
    await becomes(() => textOf(join(hers, 'Credits.txt')), 'filmed by Ben');
    await says(ada, 'Up to date');
    await rename(hers, join(home, 'broken'));
    await rename(backup, hers);
    await says(ada, 'as after restoring a backup');
    await check('backup');
    await ada.press('Set all computers back');
    await check('backup-confirm');
    await ada.press('Cancel');
    await ada.press('Bring it up to date');
    await becomes(() => textOf(join(hers, 'Credits.txt')), 'filmed by Ben');
  });
  await test.step('a deletion waits until earlier versions get more room', async () => {
    await adasCommand('folders', 'set', 'Films', '--bin', '10MB');
    await rm(join(his, 'Regatta final, second race.mp4'));
    await ada.button('Delete the files').waitFor();
    await check('bin-full');
    await ada.press('Increase the room to 1.0 GB');
    await becomes(async () => (await readdir(hers)).sort(), ['.rockpool', 'Credits.txt']);
  });
  await test.step('Ada stops waiting for a file whose computer has left', async () => {
    await adasCommand('limits', '--down', '100KB');
    await write(join(his, 'Prize giving.mp4'), randomBytes(30e6));
    await bar.waitFor();
    await bensFolders('leave', 'Films');
    await ada.press('See why');
    await ada.button('Stop waiting').waitFor();
    await check('waiting');
    await ada.press('Stop waiting');
    await says(ada, 'Stop waiting for these files?');
    await check('stop-waiting');
    await ada.press('Stop waiting');
    await says(ada, 'No other computer is connected');
    await adasCommand('limits', '--down', 'none');
    await closeDialog(ada);
  });
}

async function runOutOfSpace(scene: Scene): Promise<void> {
  const { test, ada, home, there, bensFolders, programs, check } = scene;
  await test.step('a full disk is reported until the files fit', async () => {
    const his = join(dirname(there), 'Archive');
    await write(join(his, 'Yearbook 1998.pdf'), randomBytes(12e6));
    await write(join(his, 'Contents.txt'), 'yearbooks');
    await bensFolders('share', his, '--to', POOL);
    await ada.press('Join Archive');
    await programs.choose(join(home, 'Stick'));
    await ada.press('Choose a folder');
    await says(ada, join(home, 'Stick'));
    await ada.press('Join folder');
    await says(ada, 'They take 12.0 MB.');
    await check('disk-full');
    await closeDialog(ada);
    const bar = ada.page.getByRole('alert').getByText('The disk is too full');
    await bar.waitFor();
    await check('disk-full-bar');
    await rm(join(his, 'Yearbook 1998.pdf'));
    await bar.waitFor({ state: 'detached' });
  });
}

async function keepToHerself({ test, ada, bensFolders, check }: Scene): Promise<void> {
  await test.step('Ada shares a new folder with her own devices only', async () => {
    await ada.press('Share a folder');
    await ada.page.getByRole('textbox', { name: 'Name' }).fill('Tax papers');
    await ada.page.getByLabel('Share with').selectOption({ label: 'My devices' });
    await says(ada, 'Only your own computers can join');
    await check('share-own');
    await ada.press('Share');
    await says(ada, 'My devices · 0 files');
    await check('own');
    assert.doesNotMatch(await bensFolders(), /Tax papers/);
    await closeDialog(ada);
  });
  await test.step('she changes whether she is notified without a window', async () => {
    await ada.openSetting('Notifications');
    const toggle = ada.page.getByRole('switch', { name: 'Notify me while no window is open' });
    await says(ada, 'Notify me while a window is open');
    await check('notifications');
    const wasOn = await toggle.isChecked();
    await toggle.press('Space');
    await becomes(() => toggle.isChecked(), !wasOn);
    await closeDialog(ada);
  });
}

async function joinAndLeave(scene: Scene): Promise<void> {
  const { test, ada, home, there, bensFolders, programs, check } = scene;
  const charts = join(home, 'Rockpool', 'Charts', 'Bay.txt');
  await test.step('Ada is warned of a directory with files, and joins at the usual place', async () => {
    await write(join(dirname(there), 'Charts', 'Bay.txt'), 'bay');
    for (const name of ['Atlantic/North.pdf', 'Baltic/Kiel.pdf'])
      await write(join(dirname(there), 'Charts', name), randomBytes(2e6));
    await bensFolders('share', join(dirname(there), 'Charts'), '--to', POOL, '--read-only');
    await ada.button('Join Charts').waitFor();
    await check('details');
    await ada.press('Join Charts');
    await programs.choose(join(home, 'trash'));
    await ada.press('Choose a folder');
    await says(ada, 'This folder already has 60 files');
    await check('join');
    await ada.press('Use a new folder inside it');
    await says(ada, join(home, 'trash', 'Charts'));
    await closeDialog(ada);
    await ada.press('Join Charts');
    await says(ada, dirname(charts));
    await says(ada, 'This computer gets 3 files (4.0 MB)');
    await ada.page.getByRole('checkbox', { name: 'Atlantic' }).uncheck();
    await says(ada, 'This computer gets 2 files (2.0 MB)');
    await check('subfolders');
    await ada.press('Join folder');
    await says(ada, 'You can only read');
    await says(ada, 'Up to date');
    assert.equal(await textOf(charts), 'bay');
    assert.deepEqual(await readdir(join(dirname(charts), 'Baltic')), ['Kiel.pdf']);
    assert.deepEqual(await readdir(join(dirname(charts), 'Atlantic')), []);
    await closeDialog(ada);
  });
  await test.step('in German, she stops sharing, and the files stay', async () => {
    await ada.openSetting();
    const reloaded = ada.page.waitForEvent('load');
    await ada.page.getByRole('combobox', { name: 'Language' }).selectOption('de');
    await reloaded;
    await ada.page.getByRole('dialog', { name: 'Einstellungen' }).waitFor();
    await closeDialog(ada);
    await ada.press('Geteilte Ordner');
    const dialog = ada.page.getByRole('dialog');
    await dialog.getByRole('button', { name: 'Club' }).click();
    await ada.press('Gelöschte Dateien');
    await ada.list('Gelöschte Dateien').getByText('60 Dateien').waitFor();
    await check('german');
    await dialog.getByRole('button', { name: 'Einstellungen' }).click();
    await says(ada, 'Platz für frühere Versionen');
    await check('german-settings');
    await ada.press('Teilen beenden');
    await says(ada, 'Deine Dateien bleiben');
    await ada.press('Teilen beenden');
    await dialog.getByRole('button', { name: 'Club beitreten' }).waitFor();
    await check('german-list');
    assert.equal(await textOf(join(home, 'Sailing', 'Later.txt')), 'later');
  });
}

async function check(person: Person, name: string): Promise<void> {
  const { page } = person;
  for (const [size, colorScheme] of [
    [NARROW, 'dark'],
    [WIDE, 'light'],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    await becomes(() => page.evaluate(findOverflow), []);
    assert.deepEqual(await accessibilityFaults(page), [], `${name} at ${size.width} px`);
    await keepShot(person, `folders-${name}-${size.width}`);
  }
}

function says({ page }: Person, words: string): Promise<void> {
  return page.getByRole('dialog').getByText(words).first().waitFor();
}

async function closeDialog({ page }: Person): Promise<void> {
  await page.keyboard.press('Escape');
  await page.waitForFunction(() => !location.hash.includes('dialog='));
}

async function outputOf({ agent }: AgentDevice, args: readonly string[]): Promise<string> {
  const { code, out, errors } = await agent.run(args);
  assert.equal(code, 0, errors);
  return out;
}

async function write(path: string, text: string | Uint8Array): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}

/** Undefined if the file is not there. */
function textOf(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch(() => undefined);
}

async function conflictsIn(directory: string): Promise<readonly string[]> {
  return (await readdir(directory)).filter((name) => name.includes('.conflict-'));
}

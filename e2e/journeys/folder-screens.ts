// Ada uses shared folders in her agent's window, without a command. Ben has an agent too, and a browser.
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { accessibilityFaults } from '../kit/accessibility.ts';
import { AgentDevice } from '../kit/agent-device.ts';
import { becomes } from '../kit/becomes.ts';
import { Desktop } from '../kit/desktop.ts';
import type { DesktopPrograms } from '../kit/desktop-programs.ts';
import type { ClusterTest, Journey } from '../kit/journey.ts';
import { hasFocus } from '../kit/keyboard-checks.ts';
import { findOverflow } from '../kit/language-checks.ts';
import type { Person } from '../kit/person.ts';

const POOL = 'Harbour';
const PLAN = 'Season plan.txt';
const PHOTOS = Array.from({ length: 60 }, (_, at) => `Photos/Regatta ${100 + at}.jpg`);
const WIDE = { width: 1280, height: 860 };
const NARROW = { width: 360, height: 740 };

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
  /** Checks the screen when wide and at 360 px, and takes screenshots if the journey was started with --shots. */
  check(name: string, person?: Person): Promise<void>;
}

export const journey: Journey = {
  name: 'folder-screens',
  tier: 'nightly',
  summary: 'shared folders in the window: sharing, joining, conflicts, accidents and going back',
  runOnCluster: async (test) => {
    const [desk, laptop] = [await AgentDevice.create(), await AgentDevice.create()];
    const desktop = await Desktop.start(desk.directory);
    const close = async () => {
      await desktop.end();
      await desk.agent.run(['open', '--quit']);
      for (const device of [desk, laptop]) await device.leave();
    };
    test.addParticipant({ name: 'desktop', complaints: [], screenshot: async () => {}, close });
    const home = join(desk.directory, 'home');
    await mkdir(home);
    const [browser, ben] = [await test.person('ada'), await test.person('ben')];
    const ada = await test.step('Ada and Ben have agents, and Ada opens her window', async () => {
      await browser.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await browser.createPool(POOL);
      await ben.joinAsNewcomer(await browser.invite(), 'Ben');
      await desk.joinAccount(browser, 2);
      await laptop.joinAccount(ben, 2);
      await ben.page.keyboard.press('Escape');
      await desk.sendMessage('I will share our papers', POOL);
      await ben.reads('I will share our papers');
      await browser.page.goto('about:blank');
      assert.equal(await desk.stop(), 0);
      const opened = await desk.agent.run(['open'], { env: { ...desktop.env, HOME: home } });
      assert.equal(opened.code, 0, opened.errors);
      const window = await desktop.newWindow('window');
      const screenshot = (path: string) => window.screenshot(path);
      test.addParticipant({ ...window, screenshot, close: async () => {} });
      await window.page.setViewportSize(WIDE);
      await window.reads('I will share our papers');
      return window;
    });
    const scene: Scene = {
      ...{ test, ada, ben, home },
      here: join(home, 'Club'),
      there: join(laptop.directory, 'Club'),
      bensFolders: async (...args) => {
        const { code, out, errors } = await laptop.agent.run(['folders', ...args]);
        assert.equal(code, 0, errors);
        return out;
      },
      programs: desktop.programs,
      check: (name, person = ada) => check(test, person, name),
    };
    for (const steps of [share, goBack, settle, answer, joinAndLeave]) await steps(scene);
    assert.deepEqual(ada.complaints, []);
  },
};

async function share(scene: Scene): Promise<void> {
  const { test, ada, ben, here, there, bensFolders, programs, check } = scene;
  const { keyboard } = ada.page;
  await test.step('Ada shares a folder with the keyboard', async () => {
    for (const path of [PLAN, 'Members.csv', 'Minutes/March.txt', ...PHOTOS])
      await write(join(here, path), `first ${path}`);
    await programs.choose(here);
    await ada.button('Share a folder').press('Enter');
    await hasFocus(ada.button('Choose a folder'));
    await keyboard.press('Enter');
    await says(ada, here);
    await check('share');
    await ada.page.getByRole('textbox', { name: 'Name' }).press('Enter');
    await says(ada, 'No other computer is connected');
    await says(ada, `${POOL} · 63 files`);
  });
  await test.step('a browser names the folder, and says how to get the app', async () => {
    await ben.list('Shared folders').getByText('Club').waitFor();
    await check('browser', ben);
    await ben.press('How to get the app');
    await says(ben, test.cluster.origin);
    await check('get-the-app', ben);
  });
  await test.step('Ben joins, and Ada sees that he has everything', async () => {
    await becomes(async () => (await bensFolders()).includes('offered'), true);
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

async function joinAndLeave(scene: Scene): Promise<void> {
  const { test, ada, home, there, bensFolders, programs, check } = scene;
  const charts = join(home, 'Rockpool', 'Charts', 'Bay.txt');
  await test.step('Ada is warned of a directory with files, and joins at the usual place', async () => {
    await write(join(dirname(there), 'Charts', 'Bay.txt'), 'bay');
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
    await ada.press('Join folder');
    await says(ada, 'You can only read');
    await becomes(() => textOf(charts), 'bay');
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

async function check(test: ClusterTest, person: Person, name: string): Promise<void> {
  const { page } = person;
  const { shotsDirectory } = test.options;
  for (const [size, colorScheme] of [
    [NARROW, 'dark'],
    [WIDE, 'light'],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    await becomes(() => page.evaluate(findOverflow), []);
    assert.deepEqual(await accessibilityFaults(page), [], `${name} at ${size.width} px`);
    if (shotsDirectory)
      await person.screenshot(join(shotsDirectory, `folders-${name}-${size.width}.png`));
  }
}

function says({ page }: Person, words: string): Promise<void> {
  return page.getByRole('dialog').getByText(words).first().waitFor();
}

async function closeDialog({ page }: Person): Promise<void> {
  await page.keyboard.press('Escape');
  await page.waitForFunction(() => !location.hash.includes('dialog='));
}

async function write(path: string, text: string): Promise<void> {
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

// Somebody who has just installed the app joins by an invite, and does in the window what used to need commands.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { Desktop } from '../kit/desktop/desktop.ts';
import { confirmDigits } from '../kit/devices/device-pairing.ts';
import { digest } from '../kit/files/digest.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const PASSPHRASE = 'limpets hold on tight';
const LARGE_BYTES = 6_000_000;
const SAVE_TIMEOUT_MS = 120_000;

interface Scene {
  readonly test: ClusterTest;
  readonly ada: Person;
  readonly desk: AgentDevice;
  readonly desktop: Desktop;
  /** Runs what the menu entry runs. `ended` resolves to its exit code. */
  open(): Promise<{ readonly window: Person; readonly ended: Promise<number | null> }>;
  /** Checks the screen with axe, and takes a screenshot if the journey was started with --shots. */
  check(window: Person, name: string): Promise<void>;
}

journey(
  'the app joins by an invite, sends, saves, exports and signs out in its window',
  tags({ tier: 'ci', features: ['limits'] }),
  async ({ onCluster: test }) => {
    const desk = await AgentDevice.create();
    const desktop = await Desktop.start(desk.directory);
    const ada = await test.person('ada');
    const close = async () => {
      await desktop.end();
      await desk.agent.run(['open', '--quit']);
      await desk.leave();
    };
    test.defer(close);
    const open = async () => {
      const env = { ...desktop.env, ROCKPOOL_PASSPHRASE_FILE: '' };
      const ended = desk.agent.run(['open', '--notify'], { env }).then(({ code }) => code);
      const window = await desktop.newWindow('window');
      return { window, ended };
    };
    const check = async (window: Person, name: string) => {
      assert.deepEqual(await accessibilityFaults(window.page), [], name);
      await keepShot(window, `first-start-${name}`);
    };
    const scene = { test, ada, desk, desktop, open, check };
    await joinByInvite(scene);
    const window = await unlock(scene);
    await useFiles(scene, window);
    await useSettings(scene, window);
  },
);

async function joinByInvite(scene: Scene): Promise<void> {
  const { test, ada, desktop, open, check } = scene;
  await ada.createAccount(await test.cluster.firstAdminLink());
  await ada.createPool('Harbour');
  const { window, ended } = await open();
  const { page } = window;
  const enter = async (label: string | RegExp, text: string) => {
    await page.getByLabel(label, { exact: true }).fill(text);
    await page.keyboard.press('Enter');
  };
  await test.step('the window asks for the invite and a passphrase, and explains mistakes', async () => {
    await enter(/^Your invite/, 'see you at six');
    await page.getByRole('alert').getByText('neither an invite nor the address').waitFor();
    await check(window, 'server');
    await enter(/^Your invite/, ` ${await ada.invite()} `);
    await page.getByLabel('Passphrase', { exact: true }).fill(PASSPHRASE);
    await enter('Repeat the passphrase', `${PASSPHRASE}!`);
    await page.getByRole('alert').getByText('differ').waitFor();
    await check(window, 'passphrase');
    await enter('Repeat the passphrase', PASSPHRASE);
  });
  await test.step('the person can go back to give another invite', async () => {
    await window.button('Open the invite in the browser').waitFor();
    await window.press('Use another invite or address');
    await enter(/^Your invite/, await ada.invite());
  });
  const tab =
    await test.step('the person joins and confirms in the browser, and the window shows the pool', async () => {
      await window.press('Open the invite in the browser');
      const tab = await desktop.newWindow('invite');
      await tab.submitName();
      await tab.messageField.waitFor();
      await check(window, 'invite');
      await window.press('I have joined');
      await confirmInBrowser(scene, window, tab);
      await window.say('hello from my desk');
      await ada.reads('hello from my desk');
      assert.equal(await ended, 0);
      assert.doesNotMatch(await desktop.commandLines(), /#/, 'a secret was on a command line');
      return tab;
    });
  await removeAndAddAgain(scene, window, tab);
}

async function confirmInBrowser({ desktop, check }: Scene, window: Person, tab: Person) {
  await window.press('Confirm in the browser');
  await check(window, 'pairing');
  // A virtual passkey belongs to one tab, so the link goes on there.
  const second = await desktop.newWindow('pairing');
  const link = second.page.url();
  await second.page.close();
  await tab.open('about:blank');
  await tab.open(link);
  await tab.page.getByText('or pressed “Confirm in the browser”').waitFor();
  await tab.press('Show the digits');
  await confirmDigits(tab);
}

async function removeAndAddAgain(scene: Scene, first: Person, tab: Person): Promise<void> {
  const { test, open, check } = scene;
  await test.step('the window says that this computer was removed', async () => {
    await tab.press('Show all devices');
    await tab.page.getByRole('button', { name: /^Remove (?!passkey|the paper)/ }).click();
    await tab.press('Remove with your passkey');
    await first.page.getByRole('heading', { name: 'This computer was removed' }).waitFor();
    await check(first, 'removed');
    await first.page.close();
  });
  await test.step('the next start deletes the data, and adds the computer again', async () => {
    const { window, ended } = await open();
    const field = (label: string) => window.page.getByLabel(label, { exact: true });
    await field('Passphrase').fill(PASSPHRASE);
    await window.press('Continue');
    await window.press('Delete and start anew');
    await expect(window.page.getByLabel(/^Your invite/)).toHaveValue(test.cluster.origin);
    await window.press('Continue');
    await field('Repeat the passphrase').fill(PASSPHRASE);
    await field('Passphrase').fill(PASSPHRASE);
    await window.press('Continue');
    await confirmInBrowser(scene, window, tab);
    await window.reads('hello from my desk');
    assert.equal(await ended, 0);
    await window.page.close();
  });
}

function unlock({ test, desk, open, check }: Scene): Promise<Person> {
  return test.step('the next start asks for the passphrase, until it is right', async () => {
    assert.equal((await desk.agent.run(['open', '--quit'])).code, 0);
    const { window, ended } = await open();
    for (const typed of ['limpets let go at last', PASSPHRASE]) {
      await window.page.getByLabel('Passphrase', { exact: true }).fill(typed);
      await window.page.keyboard.press('Enter');
      if (typed === PASSPHRASE) break;
      await window.page.getByRole('alert').getByText('That passphrase is wrong.').waitFor();
      await check(window, 'unlock');
    }
    await window.reads('hello from my desk');
    assert.equal(await ended, 0);
    return window;
  });
}

async function useFiles({ test, ada, desk, desktop, check }: Scene, window: Person) {
  await test.step('a large file stays when its original is moved', async () => {
    const path = join(desk.directory, 'charts.bin');
    await writeFile(path, randomBytes(LARGE_BYTES));
    await window.attach(path);
    await ada.page.getByText('charts.bin', { exact: true }).first().waitFor();
    await rename(path, `${path}.moved`);
    const sent = await digest(`${path}.moved`);
    for (const person of [ada, window])
      assert.equal(await digest(await person.save('charts.bin', SAVE_TIMEOUT_MS)), sent);
  });
  await test.step('so does a large folder', async () => {
    const path = join(desk.directory, 'Surveys');
    await mkdir(join(path, 'north'), { recursive: true });
    await writeFile(join(path, 'north', 'depths.bin'), randomBytes(LARGE_BYTES));
    await writeFile(join(path, 'notes.txt'), 'sand, then rock');
    await desktop.programs.choose(path);
    await window.add('Attach a folder');
    await window.page.getByText(/^2 files/).waitFor();
    await window.press('Send');
    await ada.page.getByText('Surveys', { exact: true }).first().waitFor();
    const saved = join(desk.directory, 'saved');
    const moved = join(desk.directory, 'moved');
    for (const directory of [saved, moved]) await mkdir(directory);
    await rename(path, join(moved, 'Surveys'));
    const done = await desk.agent.run(['files', 'save', 'Surveys', '--into', saved]);
    assert.equal(done.code, 0, done.errors);
    const depths = (root: string) => digest(join(root, 'Surveys', 'north', 'depths.bin'));
    assert.equal(await depths(saved), await depths(moved));
  });
  await test.step('a saved file is shown in its folder', async () => {
    await ada.drop('tides.bin', '', Buffer.from('high at six'));
    assert.equal(
      await readFile(await window.save('tides.bin', SAVE_TIMEOUT_MS), 'utf8'),
      'high at six',
    );
    await window.press('Show in folder');
    await desktop.programs.shows(desktop.programs.downloads);
    await check(window, 'saved');
  });
}

async function useSettings({ test, desk, desktop, check }: Scene, window: Person) {
  const { page } = window;
  const { programs } = desktop;
  const leaveDialog = async () => {
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  };
  await test.step('limits reach the agent', async () => {
    await window.openSetting('Transfer limits');
    await page.getByLabel('Send at most').selectOption({ label: '2.0 MB a second' });
    const limits = async () => JSON.parse((await desk.agent.run(['limits', '--json'])).out);
    await becomes(async () => (await limits()).upBytesPerSecond, 2e6);
    await check(window, 'limits');
    await leaveDialog();
  });
  await test.step('an export is a folder, which can be imported', async () => {
    await window.openSetting('Account');
    await window.press('Export or import everything');
    const exported = await programs.saved(() => window.press('Export'));
    await page.getByRole('dialog').getByText(exported).waitFor();
    await programs.choose(exported);
    await window.press('Import a folder');
    await page
      .getByRole('dialog')
      .getByText(/already/)
      .waitFor();
    await check(window, 'archive');
    await leaveDialog();
  });
  await test.step('signing out stops the agent, and deletes its data', async () => {
    await window.openSetting('Account');
    await window.press('Sign out');
    await page.getByRole('button', { name: /^Sign out and delete/ }).click();
    await page.getByRole('heading', { name: 'Signed out' }).waitFor();
    await becomes(async () => existsSync(join(desk.agent.data, 'agent.json')), false);
    assert.ok(!existsSync(join(desk.agent.data, 'store')));
  });
}

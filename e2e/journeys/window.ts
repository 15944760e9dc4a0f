// Ada uses her agent through the window of `rockpool open`, and Ben a browser.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { showsPool } from '../kit/browser/web-app.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { Desktop } from '../kit/desktop/desktop.ts';
import { digest } from '../kit/files/digest.ts';
import { previewSteps } from '../kit/files/preview-steps.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { broadcastCounter } from '../kit/live/audience.ts';
import { BoardPage } from '../kit/live/board-page.ts';
import { CounterReader, useCounterCamera } from '../kit/live/counter-camera.ts';
import { isAudible } from '../kit/live/sound.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const POOL = 'Harbour';
const FILE_BYTES = 3_000_000;
const SAVE_TIMEOUT_MS = 60_000;

interface Scene {
  readonly test: ClusterTest;
  readonly ben: Person;
  readonly desk: AgentDevice;
  readonly desktop: Desktop;
  /** Runs `rockpool open`, and resolves to its window. */
  open(...args: string[]): Promise<Person>;
  /** Takes a screenshot if the journey was started with --shots. */
  shoot(person: Person, name: string): Promise<void>;
}

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });
journey.use({
  clusterOptions: ({ directory }, use) =>
    use({ nodes: 1, env: { ROCKPOOL_INSTALLERS: directory } }),
});

journey(
  'rockpool open shows the agent in a window: messages, files, calls and links',
  tags({ tier: 'ci', features: ['window', 'quit', 'tray', 'get-app'] }),
  async ({ onCluster: test, directory: installers }) => {
    const desk = await AgentDevice.create();
    const desktop = await Desktop.start(desk.directory);
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    const close = async () => {
      await desktop.end();
      await desk.agent.run(['open', '--quit']);
      await desk.leave();
    };
    test.defer(close);
    let windows = 0;
    const open = async (...args: string[]) => {
      // Without a session bus, the tray notifies through the stand-in for notify-send.
      const env = {
        ...desktop.env,
        ROCKPOOL_AGENT_TRAY: 'on',
        DBUS_SESSION_BUS_ADDRESS: 'disabled:',
      };
      const opened = await desk.agent.run(['open', ...args], { env });
      assert.equal(opened.code, 0, opened.errors);
      return desktop.newWindow(`window-${++windows}`);
    };
    const shoot = async (person: Person, name: string) => {
      await keepShot(person, `window-${name}`);
    };
    const scene = { test, ben, desk, desktop, open, shoot };
    await test.step('without an account, the command says how to get one', async () => {
      const { code, errors } = await desk.agent.run(['open'], { env: desktop.env });
      assert.deepEqual([code, /rockpool agent --server URL/.test(errors)], [3, true]);
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool(POOL);
      await ada.rename('Ada');
      await ben.joinAsNewcomer(await ada.invite());
      await ben.rename('Ben');
      await desk.joinAccount(ada, 2);
      await desk.sendMessage('from the terminal', POOL);
      await ben.reads('from the terminal');
      await ada.page.goto('about:blank');
      assert.equal(await desk.stop(), 0);
    });
    const window = await test.step('it starts the agent, and opens a window', async () => {
      const opened = await open();
      await opened.reads('from the terminal');
      assert.match(await desktop.commandLines(), /^--app=file:\S+open\.html --window-size=\S+\n$/);
      return opened;
    });
    await converse(scene, window);
    await meet(scene, window);
    await leadElsewhere(scene, window);
    await offerApp(scene, window, installers);
    assert.deepEqual(window.complaints, []);
    await followLinks(scene, window);
    await notify(scene, window);
    await stop(scene, window);
  },
);

async function converse({ test, ben, desk, desktop, shoot }: Scene, window: Person): Promise<void> {
  const { page } = window;
  await test.step('messages go both ways, and a reload keeps the draft', async () => {
    await window.say('low water at six');
    await ben.reads('low water at six');
    await window.messageField.fill('not sent yet');
    await ben.say('see you at the Café');
    await window.reads('see you at the Café');
    await window.reload();
    await window.reads('see you at the Café');
    await expect(window.messageField).toHaveValue('not sent yet');
    await window.messageField.clear();
  });
  await test.step('the window connects again when its socket breaks', async () => {
    await page.evaluate(breakSocketAtNextUse);
    await Promise.all([page.waitForEvent('websocket'), window.messageField.fill('y')]);
    await ben.say('still there?');
    await window.reads('still there?');
    await window.say('yes');
    await ben.reads('yes');
  });
  await test.step('a file is sent and saved', async () => {
    const path = join(desk.directory, 'shells.bin');
    await writeFile(path, randomBytes(FILE_BYTES));
    await window.attach(path);
    for (const person of [ben, window]) {
      assert.equal(
        await digest(await person.save('shells.bin', SAVE_TIMEOUT_MS)),
        await digest(path),
      );
    }
    await page.getByText(`Saved as ${join(desktop.programs.downloads, 'shells.bin')}`).waitFor();
  });
  await previewSteps(test, ben, window);
  await test.step('a film plays', async () => {
    await ben.drop(
      'film.webm',
      'video/webm',
      await readFile(new URL('../media/film.webm', import.meta.url)),
    );
    await window.press('Play film.webm');
    await page.waitForFunction(() => (document.querySelector('video')?.currentTime ?? 0) > 0.2);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await shoot(window, 'conversation');
  });
  await test.step('a word is found', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('searchbox').fill('cafe');
    await window.list('Results').getByRole('link').click();
    await page.locator('[aria-current=location]').filter({ hasText: 'Café' }).waitFor();
  });
}

async function meet({ test, ben }: Scene, window: Person): Promise<void> {
  await test.step('both draw on the whiteboard', async () => {
    const boards = [new BoardPage(window.page), new BoardPage(ben.page)];
    for (const board of boards) {
      await board.open();
      await board.draw([300, 300], [400, 350]);
    }
    for (const board of boards) await board.has(2);
    for (const board of boards) await board.page.goBack();
  });
  await test.step('both see and hear each other in a call', async () => {
    for (const { page } of [window, ben]) await useCounterCamera(page);
    await window.call();
    await ben.press('Accept');
    for (const person of [window, ben]) await person.press('Camera');
    for (const { page, name } of [window, ben]) {
      const reader = await CounterReader.start(
        page,
        '.call-tile:not([data-look]):nth-of-type(1) video',
      );
      await reader.after(Date.now(), 2);
      assert.ok(await isAudible(page, '.call-voices audio'), name);
    }
    for (const person of [window, ben]) await person.press('Hang up');
  });
  await test.step('Ben sees a broadcast from the window', async () => {
    await broadcastCounter(window, [ben]);
    await window.reload();
    await window.messageField.waitFor();
  });
}

async function leadElsewhere({ test, shoot }: Scene, window: Person): Promise<void> {
  const { page } = window;
  const { origin } = test.cluster;
  const dialog = page.getByRole('dialog');
  await test.step('invites and passkeys lead to the servers, and nothing is installed', async () => {
    assert.equal(new URL(await window.invite()).origin, origin);
    for (const [open, name] of [
      [() => window.press('Served by this computer'), 'note'],
      [() => window.openSetting('Account'), 'devices'],
    ] as const) {
      await open();
      const href = await dialog.getByRole('link').getAttribute('href');
      assert.match(href ?? '', new RegExp(`^${origin}/#/\\?dialog=`));
      assert.deepEqual(await accessibilityFaults(page), []);
      await shoot(window, name);
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
    }
    const kept = await page.evaluate(async () => ({
      workers: (await navigator.serviceWorker.getRegistrations()).length,
      databases: (await indexedDB.databases()).length,
      values: Object.keys(localStorage),
    }));
    assert.deepEqual(kept, { workers: 0, databases: 0, values: ['rockpool-window-language'] });
  });
}

async function offerApp(
  { test, ben, shoot }: Scene,
  window: Person,
  folder: string,
): Promise<void> {
  const name = 'rockpool_99.0.0_amd64.deb';
  const installer = join(folder, name);
  const downloads = (person: Person) => person.list('Downloads').getByRole('link');
  await test.step('a browser gets the installer for its system, once the servers have one', async () => {
    await ben.openSetting('Desktop app');
    await ben.page.getByText('These servers offer no download.').waitFor();
    await writeFile(installer, randomBytes(FILE_BYTES));
    await writeFile(join(folder, 'rockpool-99.0.0-setup.exe'), 'for Windows');
    await ben.press('Back to Settings');
    await ben.press('Desktop app');
    await expect(downloads(ben)).toHaveText([/Debian/, /Windows/]);
    await ben.page.getByText('Version 99.0.0 · 3.0 MB').waitFor();
    await shoot(ben, 'get-app');
    const [download] = await Promise.all([
      ben.page.waitForEvent('download'),
      downloads(ben).first().click(),
    ]);
    assert.equal(download.suggestedFilename(), name);
    assert.equal(await digest(await download.path()), await digest(installer));
    await ben.page.keyboard.press('Escape');
  });
  await test.step('the window shows its version, and says that there is a newer one', async () => {
    await window.reload();
    await window.press('How to update');
    await window.page.getByText(/^This is Rockpool \d+\.\d+\.\d+\./).waitFor();
    const href = `${test.cluster.origin}/installers/${name}`;
    await expect(downloads(window).first()).toHaveAttribute('href', href);
    await shoot(window, 'newer');
    await window.page.keyboard.press('Escape');
    await rm(installer);
    await window.page.getByRole('status').getByRole('button', { name: 'Later' }).click();
    await window.button('How to update').waitFor({ state: 'detached' });
  });
}

async function followLinks({ test, ben, desk, open, shoot }: Scene, first: Person): Promise<void> {
  const asLink = (address: string) => address.replace(/^https?:/, 'rockpool:');
  const harbour = ben.page.url();
  await test.step('a rockpool: link to an invite asks before it joins', async () => {
    await ben.createPool('Chess');
    const window = await open('--', asLink(await ben.invite()));
    await window.button('Join pool').waitFor();
    await window.page.keyboard.press('Enter');
    await shoot(window, 'invite');
    assert.doesNotMatch((await desk.agent.run(['pools'])).out, /Chess/);
    await window.press('Join pool');
    await showsPool(window, 'Chess');
    await window.page.close();
  });
  await test.step('a link to a pool opens it; two windows have one draft; closing one leaves the agent running', async () => {
    const window = await open('--', asLink(harbour));
    await showsPool(window, POOL);
    for (const [writer, reader, text] of [
      [window, first, 'high'],
      [first, window, 'high water'],
    ] as const) {
      await writer.messageField.fill(text);
      await reader.messageField.and(reader.page.getByText(text, { exact: true })).waitFor();
    }
    await window.messageField.clear();
    await window.page.close();
    assert.match((await desk.agent.run(['pools'])).out, /Chess/);
  });
}

async function notify({ test, ben, shoot }: Scene, window: Person): Promise<void> {
  const { page } = window;
  await test.step('a message in another pool is notified, and a click leads to it', async () => {
    await page.context().grantPermissions(['notifications']);
    // The page reads the permission again when the person comes back from the browser's settings.
    await page.evaluate(() => dispatchEvent(new Event('focus')));
    await page.evaluate(keepNotifications);
    await window.press('Turn on notifications');
    await window.openSetting('Notifications');
    await page.getByText('While a window is open.').waitFor();
    assert.deepEqual(await accessibilityFaults(page), []);
    await shoot(window, 'notifications');
    await page.keyboard.press('Escape');
    const harbour = new URL(page.url()).hash.split('?')[0] ?? '';
    await ben.say('your move');
    const shown = await page.waitForFunction(
      () => Reflect.get(globalThis, 'notified') as Notification,
    );
    assert.deepEqual(await shown.evaluate(({ title, body }) => [title, body]), [
      'Chess',
      'Ben: your move',
    ]);
    await shown.evaluate((notification) => notification.dispatchEvent(new Event('click')));
    await window.reads('your move');
    await page.evaluate((hash) => location.assign(hash), harbour);
    await showsPool(window, POOL);
  });
}

async function stop(
  { test, ben, desk, desktop, open, shoot }: Scene,
  window: Person,
): Promise<void> {
  await test.step('Quit in the window ends the app, and the next one has draft and language', async () => {
    await window.messageField.fill('for later');
    await window.openSetting();
    const reloaded = window.page.waitForEvent('load');
    await window.page.getByRole('combobox', { name: 'Language' }).selectOption('de');
    await reloaded;
    await window.page.getByText('Von diesem Computer').waitFor();
    const app = `(agent --json --data |watchdog-main.*--data=)${desk.agent.data}$`;
    assert.equal(processesWith(app), 2);
    await window.press('Rockpool beenden');
    await shoot(window, 'quit');
    await window.press('Beenden');
    await window.page.getByRole('alert').getByText('öffne es über das Menü').waitFor();
    await window.page.locator('img').evaluate((icon: HTMLImageElement) => icon.decode());
    await shoot(window, 'stopped');
    await expect.poll(() => processesWith(app)).toBe(0);
    const [place] = new URL(window.page.url()).hash.split('?');
    const next = await open(`${test.cluster.origin}/${place}`);
    const field = next.page.getByRole('textbox', { name: 'Nachricht', exact: true });
    await expect(field).toHaveValue('for later');
  });
  await test.step('with no window open, the agent notifies', async () => {
    await desktop.closeBrowser();
    await ben.say('checkmate');
    await expect.poll(() => desktop.programs.notifications()).toContain('Neue Nachricht');
  });
  await test.step('a window whose agent is stopped in a terminal names the command that starts it', async () => {
    const last = await open();
    await last.page.getByText('Von diesem Computer').waitFor();
    assert.equal((await desk.agent.run(['open', '--quit'])).out, 'The agent has stopped.\n');
    await last.page.getByRole('alert').getByText('rockpool open').waitFor();
  });
}

function processesWith(pattern: string): number {
  return Number(String(spawnSync('pgrep', ['--count', '--full', pattern]).stdout));
}

/** Runs in the page. */
function keepNotifications(): void {
  globalThis.Notification = class extends Notification {
    constructor(title: string, options?: NotificationOptions) {
      super(title, options);
      Reflect.set(globalThis, 'notified', this);
    }
  };
}

/** Runs in the page. */
function breakSocketAtNextUse(): void {
  const { send } = WebSocket.prototype;
  WebSocket.prototype.send = function () {
    WebSocket.prototype.send = send;
    this.close();
  };
}

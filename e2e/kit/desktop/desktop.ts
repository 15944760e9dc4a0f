// A desktop on which `rockpool open` starts a real Chromium: on a screen of Xvfb if there is one, otherwise headless.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';
import { ownFlags, preferredBrowser } from '../browser/browser.ts';
import { untilUnused } from '../browser/profile-users.ts';
import { isOnPath } from '../is-on-path.ts';
import { Person } from '../person.ts';
import { becomes } from '../waiting.ts';
import { DesktopPrograms } from './desktop-programs.ts';

const START_MAX_MS = 120_000;

export class Desktop {
  /** For `rockpool open`. */
  readonly env: Readonly<Record<string, string>>;
  readonly programs: DesktopPrograms;
  readonly #directory: string;
  readonly #screen: ChildProcess | undefined;
  readonly #known = new WeakSet<object>();
  #browser: Browser | undefined;

  private constructor(
    directory: string,
    env: Record<string, string>,
    programs: DesktopPrograms,
    screen?: ChildProcess,
  ) {
    this.programs = programs;
    this.#directory = directory;
    this.env = env;
    this.#screen = screen;
  }

  static async start(directory: string): Promise<Desktop> {
    const { executablePath, env } = await preferredBrowser();
    const screen = (await isOnPath('Xvfb'))
      ? spawn('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1280x900x24'])
      : undefined;
    const display = screen && { DISPLAY: `:${String(await once(screen.stdout, 'data')).trim()}` };
    const flags = [
      ...ownFlags(),
      `--user-data-dir=${join(directory, 'profile')}`,
      '--remote-debugging-port=0',
      '--use-fake-ui-for-media-stream',
      screen ? '--ozone-platform=x11' : '--headless=new',
    ];
    const browser = join(directory, 'browser');
    const script = `#!/bin/sh\necho "$@" >> "$0.calls"\nexec ${executablePath} ${flags.join(' ')} "$@"\n`;
    await writeFile(browser, script, { mode: 0o700 });
    const programs = await DesktopPrograms.install(directory, browser);
    const own = { XDG_DATA_HOME: join(directory, 'share'), ROCKPOOL_BROWSER: browser };
    return new Desktop(
      directory,
      { ...env, ...display, ...programs.env, ...own },
      programs,
      screen,
    );
  }

  /** The window that `rockpool open` has opened since the last call. */
  async newWindow(name: string): Promise<Person> {
    // The browser may still be starting.
    const port = () =>
      readFile(join(this.#directory, 'profile', 'DevToolsActivePort'), 'utf8').catch(() => '');
    await becomes(async () => (await port()).includes('\n'), true);
    const active = await port();
    this.#browser ??= await chromium.connectOverCDP(
      `http://127.0.0.1:${Number.parseInt(active, 10)}`,
    );
    const [context] = this.#browser.contexts();
    if (context === undefined) throw new Error('the browser has no profile');
    const page =
      context.pages().find((it) => !this.#known.has(it)) ?? (await context.waitForEvent('page'));
    this.#known.add(page);
    // The browser first opens a file, which leads on to the address.
    await page.waitForURL(/^http/, { waitUntil: 'domcontentloaded', timeout: START_MAX_MS });
    // Tests cannot use the system's save dialog.
    const withoutDialog = () => void Reflect.deleteProperty(window, 'showSaveFilePicker');
    await page.addInitScript(withoutDialog);
    await page.evaluate(withoutDialog);
    return Object.assign(await Person.at(page, name), { programs: this.programs });
  }

  /** The arguments of each start of the browser, which other users of a computer could read. */
  commandLines(): Promise<string> {
    return readFile(join(this.#directory, 'browser.calls'), 'utf8');
  }

  async closeBrowser(): Promise<void> {
    const browser = this.#browser;
    this.#browser = undefined;
    if (!browser?.isConnected()) return;
    const closed = new Promise((resolve) => browser.once('disconnected', resolve));
    (await browser.newBrowserCDPSession()).send('Browser.close').catch(() => {});
    await closed;
    const profile = join(this.#directory, 'profile');
    await untilUnused(profile);
    // The next start writes its own port.
    await rm(join(profile, 'DevToolsActivePort'), { force: true });
  }

  async end(): Promise<void> {
    await this.closeBrowser();
    this.#screen?.kill();
  }
}

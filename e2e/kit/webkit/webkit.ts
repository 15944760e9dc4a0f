// Runs Debian's WebKitGTK on a screen of Xvfb, and drives it by WebDriver. It has the engine of Safari, but neither passkeys nor
// WebRTC, and under WebDriver no file system; `stand-ins.ts` supplies those.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freeTcpPort } from '@rockpool/server';
import { untilUnused } from '../browser/profile-users.ts';
import { isOnPath } from '../is-on-path.ts';
import type { Participant } from '../journey.ts';
import { becomes, eventually } from '../waiting.ts';

const DRIVER = 'WebKitWebDriver';
const BROWSER = '/usr/lib/*/webkit2gtk-4.1/MiniBrowser';
/** Safari has these, and this port has them turned off. */
const FEATURES = '+AccessHandle,+FileSystem,+StorageAPI,+StorageAPIEstimate';
const WAIT_MS = 30_000;
const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf';
const PHONE_WINDOW = { width: 390, height: 844 };
export const ENTER_KEY = '\uE007';

export class WebKit implements Participant {
  readonly name = 'webkit';
  /** WebDriver does not report the errors of a page, so the stand-ins do. */
  readonly complaints: string[] = [];
  readonly #children: ChildProcess[] = [];
  readonly #home: string;
  #display = '';
  #url = '';
  /** The driver takes one command at a time. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(home: string) {
    this.#home = home;
  }

  static async missingRequirement(): Promise<string | undefined> {
    if ((await isOnPath(DRIVER)) && (await isOnPath('Xvfb'))) return undefined;
    return `${DRIVER} or Xvfb is missing; the Debian packages webkit2gtk-driver and xvfb bring them`;
  }

  static async open(): Promise<WebKit> {
    const webkit = new WebKit(await mkdtemp(join(tmpdir(), 'rockpool-webkit-')));
    await webkit.#start().catch(async (error) => {
      await webkit.close();
      throw error;
    });
    return webkit;
  }

  async #start(): Promise<void> {
    const flags = ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1280x900x24'];
    const screen = spawn('Xvfb', flags, { stdio: ['ignore', 'pipe', 'ignore'], detached: true });
    this.#children.push(screen);
    this.#display = `:${String(await once(screen.stdout, 'data')).trim()}`;
    const env = {
      PATH: process.env['PATH'],
      HOME: this.#home,
      DISPLAY: this.#display,
      WEBKIT_DISABLE_COMPOSITING_MODE: '1',
      LANG: 'en_US.UTF-8',
      NO_AT_BRIDGE: '1',
    };
    const port = await freeTcpPort();
    const address = ['--host=127.0.0.1', `--port=${port}`];
    this.#children.push(spawn(DRIVER, address, { env, stdio: 'ignore', detached: true }));
    this.#url = `http://127.0.0.1:${port}`;
    await eventually(() => this.#send('/status'));
    const [binary] = globSync(BROWSER);
    const args = ['--automation', `--features=${FEATURES}`];
    const capabilities = { alwaysMatch: { 'webkitgtk:browserOptions': { binary, args } } };
    const { sessionId } = await this.#send<{ sessionId: string }>('/session', { capabilities });
    this.#url += `/session/${sessionId}`;
    await this.#send('/window/rect', PHONE_WINDOW);
  }

  async visit(url: string): Promise<void> {
    await this.#send('/url', { url });
  }

  async reload(): Promise<void> {
    await this.#send('/refresh', {});
  }

  /** Runs a function in the page, and resolves to its result. Both travel as JSON. */
  evaluate<Args extends unknown[], Value>(
    script: (...args: Args) => Value,
    ...args: Args
  ): Promise<Awaited<Value>> {
    return this.#send('/execute/sync', { script: `return (${script})(...arguments)`, args });
  }

  /** Waits until the button is enabled, because WebDriver ignores a click on a disabled one without an error. */
  press(button: string, within = ''): Promise<void> {
    const name = `normalize-space()='${button}' or @aria-label='${button}'`;
    return this.click(`${within}//button[${name}][not(@disabled or @aria-disabled="true")]`);
  }

  async click(xpath: string): Promise<void> {
    await becomes(() => this.evaluate(isUnderPointer, xpath), true);
    await this.#send(`${await this.#find(xpath)}/click`, {});
  }

  /** For a field for files, `text` is a path. */
  async type(xpath: string, text: string): Promise<void> {
    await this.#send(`${await eventually(() => this.#find(xpath))}/value`, { text });
  }

  async sees(xpath: string): Promise<void> {
    await eventually(() => this.#find(xpath));
  }

  reads(text: string): Promise<void> {
    return this.sees(`//*[@aria-label='Messages']//*[normalize-space()='${text}']`);
  }

  /** Needs ImageMagick, because WebDriver's own command never answers under Xvfb. */
  async screenshot(path: string): Promise<void> {
    await promisify(execFile)('import', ['-display', this.#display, '-window', 'root', path]);
  }

  async close(): Promise<void> {
    for (const child of this.#children.toReversed()) {
      if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) continue;
      const ended = once(child, 'exit');
      // The browser's processes are in the group of the driver.
      process.kill(-child.pid, 'SIGTERM');
      await ended;
    }
    await untilUnused(this.#home);
    await rm(this.#home, { recursive: true, force: true });
  }

  async #find(value: string): Promise<string> {
    const found = await this.#send<Record<string, string>>('/element', { using: 'xpath', value });
    return `/element/${found[ELEMENT]}`;
  }

  #send<Value>(path: string, body?: object): Promise<Value> {
    const request = body && { method: 'POST', body: JSON.stringify(body) };
    const sent = this.#last.then(async () => {
      const signal = AbortSignal.timeout(WAIT_MS);
      const answer = await fetch(this.#url + path, { ...request, signal });
      const { value } = await answer.json();
      if (!answer.ok) throw new Error(`${value.error}: ${value.message}`);
      return value;
    });
    // The caller gets the failure.
    this.#last = sent.catch(() => {});
    return sent;
  }
}

/** Runs in the page. WebDriver does not wait until an element is at rest and uncovered, as Playwright does. */
function isUnderPointer(xpath: string): boolean {
  const element = document.evaluate(xpath, document).iterateNext();
  if (!(element instanceof Element)) return false;
  const isMoving = document.getAnimations().some(({ playState, effect }) => {
    return playState === 'running' && effect?.getTiming().iterations !== Number.POSITIVE_INFINITY;
  });
  element.scrollIntoView({ block: 'nearest' });
  const { left, top, width, height } = element.getBoundingClientRect();
  return (
    !isMoving && element.contains(document.elementFromPoint(left + width / 2, top + height / 2))
  );
}

// Serves the gallery: the web client's screens with example data, without an engine or a cluster. It is a development build,
// to get React's warnings.
import { encodeCbor, INSTALLER_SYSTEMS, INSTALLERS_PATH } from '@rockpool/protocol';
import { MAILBOX_PATH } from '@rockpool/protocol/mailbox';
import type { Browser, Page, Request } from 'playwright-core';
import type { Plugin } from 'vite';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { BuiltPage } from '../browser/built-page.ts';

/** Browsers can freeze for half a minute while the machine writes much to its disk. */
const ACTION_TIMEOUT_MS = 90_000;
const SETTLE_TURNS_MAX = 50;

/** React records the call stack of each element for developer tools, which takes almost half the time of a render. */
const WITHOUT_OWNER_STACKS: Plugin = {
  name: 'without-owner-stacks',
  transform: {
    filter: { id: /\/react\/cjs\/.*\.development\.js$/ },
    handler: (code) =>
      code.replaceAll('1e4 > ReactSharedInternals.recentlyCreatedOwnerStacks++', 'false'),
  },
};

/** The dialog of the desktop app asks a node for its list, and the first page for its mailbox. The gallery has no node. */
const EXAMPLE_ANSWERS: Plugin = {
  name: 'example-answers',
  configurePreviewServer({ middlewares }) {
    const installers = INSTALLER_SYSTEMS.map((system) => ({ system, version: '1.2.3', size: 4e7 }));
    middlewares.use(INSTALLERS_PATH, (_, response) => response.end(encodeCbor({ installers })));
    middlewares.use(MAILBOX_PATH, (_, response) => response.writeHead(204).end());
  },
};

/** Theme and size of the screen. */
export interface Appearance {
  readonly name: string;
  readonly colorScheme: 'light' | 'dark';
  readonly viewport: { readonly width: number; readonly height: number };
  readonly isTouch?: boolean;
}

export type TakeScreenshot = (name: string) => Promise<void>;

export class Gallery {
  readonly #page: BuiltPage;
  readonly #address: string;

  private constructor(page: BuiltPage) {
    this.#page = page;
    this.#address = new URL('.', page.address).href;
  }

  static async open(): Promise<Gallery> {
    const define = { 'process.env.NODE_ENV': '"development"' };
    const variant = { define, minify: false, plugins: [WITHOUT_OWNER_STACKS, EXAMPLE_ANSWERS] };
    return new Gallery(await BuiltPage.open('gallery/index.html', variant));
  }

  async visit(browser: Browser, appearance: Appearance): Promise<GalleryVisit> {
    const context = await browser.newContext({
      viewport: appearance.viewport,
      colorScheme: appearance.colorScheme,
      hasTouch: appearance.isTouch === true,
      reducedMotion: 'reduce',
      permissions: ['microphone'],
    });
    context.setDefaultTimeout(ACTION_TIMEOUT_MS);
    await context.addInitScript(turnOffReactProfiling);
    return new GalleryVisit(await context.newPage(), this.#address);
  }

  close(): Promise<void> {
    return this.#page.close();
  }
}

/** A browser page that shows one scene after another. */
export class GalleryVisit {
  readonly page: Page;
  readonly #address: string;
  #complaints: string[] = [];
  readonly #unanswered = new Set<Request>();

  constructor(page: Page, address: string) {
    this.page = page;
    this.#address = address;
    page.on('pageerror', (error) => this.#complaints.push(`page error: ${error.message}`));
    page.on('console', (message) => {
      if (message.type() === 'error') this.#complaints.push(`console: ${message.text()}`);
    });
    page.on('request', (request) => this.#unanswered.add(request));
    page.on('requestfinished', (request) => this.#unanswered.delete(request));
    page.on('requestfailed', (request) => this.#unanswered.delete(request));
  }

  /** The names of all scenes, from the gallery's start page. */
  async sceneNames(): Promise<string[]> {
    await this.page.goto(this.#address);
    await this.page.getByRole('heading', { name: 'Screens' }).waitFor();
    return this.page.getByRole('link').allTextContents();
  }

  async show(scene: string): Promise<void> {
    this.#unanswered.clear();
    try {
      await this.page.goto(`${this.#address}?scene=${scene}`);
      await this.page.locator('#root > *').first().waitFor();
      // The page for signed-in people is a separate chunk, which is loaded first.
      await this.page.getByText('Opening Rockpool').waitFor({ state: 'detached' });
    } catch (cause) {
      const unanswered = [...this.#unanswered].map((request) => `no answer to ${request.url()}`);
      const why = [...this.#complaints, ...unanswered].join('; ') || 'no error';
      throw new Error(`scene ${scene} was not shown: ${why}`, { cause });
    }
  }

  /** In the scenes that are shown from now on, timers take a twentieth of their time. Many banners wait for two seconds. */
  async hurry(): Promise<void> {
    await this.page.addInitScript(`{
      const usual = setTimeout;
      window.setTimeout = (run, ms = 0, ...values) => usual(run, ms / 20, ...values);
    }`);
  }

  /** Changes the view to that of another scene, without a reload. */
  async changeTo(scene: string): Promise<void> {
    await this.page.evaluate((name) => {
      dispatchEvent(new CustomEvent('scene', { detail: name }));
    }, scene);
  }

  /** Checks the current screen. Also returns the browser's errors since the last call. */
  async faults(): Promise<string[]> {
    await this.settle();
    return [...(await this.quickFaults()), ...(await accessibilityFaults(this.page))];
  }

  /** Without the check of accessibility, which takes most of the time. */
  async quickFaults(): Promise<string[]> {
    const complaints = this.#complaints;
    this.#complaints = [];
    return [...complaints, ...(await this.page.evaluate(findHorizontalScrolling))];
  }

  /** Waits until the page shows something, has loaded the parts that it asked for, and has drawn them. */
  async settle(): Promise<void> {
    await this.page.locator('h1').first().waitFor({ state: 'attached' });
    for (let turn = 0; turn < SETTLE_TURNS_MAX; turn += 1) {
      const hasChanged = await this.page.evaluate(changesWithinTwoFrames);
      const scripts = [...this.#unanswered].filter((it) => it.resourceType() === 'script');
      if (!hasChanged && scripts.length === 0) return;
      await Promise.all(scripts.map(async (request) => (await request.response())?.finished()));
    }
    throw new Error('the page does not stop changing');
  }

  async close(): Promise<void> {
    await this.page.context().close();
  }
}

/** Runs in the page. Finds elements that scroll horizontally. */
export function findHorizontalScrolling(): string[] {
  const faults: string[] = [];
  const root = document.documentElement;
  if (root.scrollWidth > root.clientWidth) faults.push('the page scrolls horizontally');
  const dialog = document.querySelector<HTMLElement>('dialog[open]');
  if (dialog && dialog.offsetWidth > root.clientWidth) faults.push('a dialog is too wide');
  for (const element of document.querySelectorAll('body, body *')) {
    const { overflowX } = getComputedStyle(element);
    const scrolls = overflowX === 'auto' || overflowX === 'scroll';
    if (scrolls && element.scrollWidth > element.clientWidth + 1) {
      faults.push(`.${element.className || element.tagName} scrolls horizontally`);
    }
  }
  return faults;
}

/** Runs in the page. */
async function changesWithinTwoFrames(): Promise<boolean> {
  const before = document.body.innerHTML;
  for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
  return document.body.innerHTML !== before;
}

/** Runs in the page. With these functions, React's development build records each element and render for developer tools. */
function turnOffReactProfiling(): void {
  for (const name of ['createTask', 'timeStamp']) Reflect.deleteProperty(console, name);
}

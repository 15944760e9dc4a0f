// A Chromium window for one person of the demo. Its profile and virtual passkey are deleted when it closes, and a label on
// every page says that the passkey is virtual.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrowserContext } from 'playwright-core';
import { openWindow } from '../browser/browser.ts';
import { Person } from '../person.ts';

/** The label on every page of the demo. */
export const DEMO_LABEL = 'Demo: virtual passkey';

/** Position and size on the screen, in CSS pixels. */
export interface Bounds {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

export class DemoWindow {
  readonly person: Person;
  /** Resolves when the window is closed, by the user or by close(). */
  readonly closed: Promise<void>;
  isClosed = false;
  readonly #context: BrowserContext;
  readonly #profileDirectory: string;

  private constructor(person: Person, profileDirectory: string) {
    const { page } = person;
    this.person = person;
    this.#context = page.context();
    this.#profileDirectory = profileDirectory;
    this.closed = new Promise((resolve) => {
      const gone = (): void => {
        this.isClosed = true;
        resolve();
      };
      // On some systems the browser keeps running without a window.
      const look = (): void => {
        if (this.#context.pages().length === 0) gone();
      };
      page.once('close', look);
      this.#context.on('page', (another) => another.once('close', look));
      this.#context.once('close', gone);
    });
  }

  /** Opens a window. Pages of this origin show the label. */
  static async open(browserPath: string, origin: string, name: string): Promise<DemoWindow> {
    const profileDirectory = await mkdtemp(join(tmpdir(), 'rockpool-demo-'));
    try {
      const context = await openWindow(browserPath, profileDirectory);
      await context.addInitScript(addLabel, { origin, text: DEMO_LABEL });
      const page = context.pages()[0] ?? (await context.newPage());
      return new DemoWindow(await Person.at(page, name), profileDirectory);
    } catch (error) {
      await removeProfile(profileDirectory);
      throw error;
    }
  }

  /** The part of the screen that windows may use. */
  async screen(): Promise<Bounds> {
    return this.person.page.evaluate(() => {
      const { availWidth: width, availHeight: height } = screen;
      // The position beside task bars. Chromium supports these properties, but no standard defines them.
      const { availLeft, availTop } = screen as Partial<Record<'availLeft' | 'availTop', number>>;
      return { left: availLeft ?? 0, top: availTop ?? 0, width, height };
    });
  }

  async place(bounds: Bounds): Promise<void> {
    // Do not detach this session: when any session of a page ends, Chromium deletes the page's virtual passkeys.
    const cdp = await this.#context.newCDPSession(this.person.page);
    const { windowId } = await cdp.send('Browser.getWindowForTarget');
    await cdp.send('Browser.setWindowBounds', { windowId, bounds });
  }

  async close(): Promise<void> {
    try {
      await this.#context.close();
    } finally {
      // Also after a crash of the browser.
      await removeProfile(this.#profileDirectory);
    }
  }
}

/** Retries, because a browser that is still exiting may write files. */
function removeProfile(directory: string): Promise<void> {
  return rm(directory, { recursive: true, force: true, maxRetries: 8, retryDelay: 250 });
}

/**
 * Runs in the page, before its own scripts. Uses only DOM calls, because the page's content security policy forbids HTML
 * from strings and style attributes. The label is outside of the application's root element, which React controls.
 */
export function addLabel({ origin, text }: { origin: string; text: string }): void {
  if (location.origin !== origin || window !== window.top) return;
  addEventListener('DOMContentLoaded', () => {
    const label = document.createElement('div');
    label.setAttribute('role', 'note');
    label.textContent = text;
    Object.assign(label.style, {
      position: 'fixed',
      bottom: '0',
      left: '50%',
      transform: 'translateX(-50%)',
      zIndex: '2147483647',
      pointerEvents: 'none',
      padding: '0 10px',
      borderRadius: '6px 6px 0 0',
      background: '#8a3ffc',
      color: '#ffffff',
      font: '600 10px/14px system-ui, sans-serif',
      whiteSpace: 'nowrap',
    });
    document.documentElement.append(label);
  });
}

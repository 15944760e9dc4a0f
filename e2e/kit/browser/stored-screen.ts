// Opens a page as far as its stored screen, which is in a closed tree that no locator enters.
import type { Page } from 'playwright-core';
import { becomes } from '../waiting.ts';

declare global {
  /** Set in the page. */
  var heldStart: { tree?: ShadowRoot; isHeld: boolean };
}

const FLAG = 'hold-start';

/** Ends the page at a moment at which the open pool's screen has this text, and leaves the tab at another address of the origin. */
export async function stopWithScreen(page: Page, text: string): Promise<void> {
  await becomes(() => page.evaluate(freezeStoreIfScreenHas, text), true);
  await page.goto(new URL('/icon.svg', page.url()).href);
}

/** The page's engine starts only after `release`. */
export async function openHeld(page: Page, address: string) {
  await page.addInitScript(holdStart, FLAG);
  await page.evaluate((flag) => sessionStorage.setItem(flag, '1'), FLAG);
  await page.goto(address);
  return {
    text: () => page.evaluate(() => heldStart.tree?.textContent ?? ''),
    places: () => page.evaluate(placesOfTexts, true),
    field: () => page.evaluate(() => heldStart.tree?.querySelector('textarea')?.value),
    pictures: () => page.evaluate(() => heldStart.tree?.querySelectorAll('img').length),
    isShown: () => page.evaluate(() => heldStart.tree?.host.isConnected === true),
    release: () => page.evaluate(() => void Object.assign(heldStart, { isHeld: false })),
  };
}

/** Runs in the page. Where the title, the bubbles and the field's text are. */
export function placesOfTexts(isStored: boolean): readonly string[] {
  const root = isStored ? heldStart.tree : document;
  const found = root?.querySelectorAll('.conversation h1, .entry-bubble, textarea') ?? [];
  return [...found].map((element) => {
    const { x, y, width } = element.getBoundingClientRect();
    const sizes = element.matches('.entry-bubble') ? [x, y, width] : [x, y];
    return sizes.map(Math.round).join(' ');
  });
}

/** Runs in the page. The transaction never ends, so no later batch removes the screen. */
async function freezeStoreIfScreenHas(text: string): Promise<boolean> {
  const done = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)));
  const database = await done(indexedDB.open('rockpool'));
  const rows = database.transaction('rows', 'readwrite').objectStore('rows');
  database.close();
  const row = await done(rows.get(`asleep/${location.hash.split('/')[2]}`));
  const [, screen = ''] = new TextDecoder().decode(row).split('"screen":');
  if (!screen.includes(text) || screen.includes('unread')) return false;
  const hold = () => rows.get('OWNER').addEventListener('success', hold);
  hold();
  return true;
}

/** Runs in the page, before its scripts. The engine starts once its tab has a lock, and this delays the request for it. */
function holdStart(flag: string): void {
  if (!isSecureContext || sessionStorage.getItem(flag) === null) return;
  sessionStorage.removeItem(flag);
  globalThis.heldStart = { isHeld: true };
  const { attachShadow } = Element.prototype;
  Element.prototype.attachShadow = function (options) {
    const tree = attachShadow.call(this, options);
    if (this.localName === 'div') heldStart.tree = tree;
    return tree;
  };
  // After eight seconds, the page would say that opening takes long.
  const original = setTimeout;
  const later = (run: () => void, delayMs = 0, ...rest: unknown[]) =>
    original(run, heldStart.isHeld && delayMs >= 8_000 ? 600_000 : delayMs, ...rest);
  Object.assign(window, { setTimeout: later });
  const { locks } = navigator;
  const request = locks.request.bind(locks) as (name: string, ...rest: unknown[]) => unknown;
  const requestWhenReleased = async (name: string, ...rest: unknown[]) => {
    while (name === 'rockpool-engine' && heldStart.isHeld)
      await new Promise((resolve) => original(resolve, 10));
    return request(name, ...rest);
  };
  Object.assign(locks, { request: requestWhenReleased });
}

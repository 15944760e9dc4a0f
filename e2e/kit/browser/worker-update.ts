// Chromium stops an idle service worker, and a newer one that waits then takes over. It does not while a debugger is attached, as
// Playwright always is. So if a request wakes the old worker just as it makes way, the new one waits for five minutes. A reload in
// that time never ends, because Chromium then stops the debugged worker together with the request for the page.
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { becomes } from '../waiting.ts';

const IDLE_MS = 2_000;

/** Waits until no new worker is on its way and `holds`. Meanwhile it stops an old worker, as Chromium does without a debugger. */
export async function afterWorkerUpdate(page: Page, holds = async () => true): Promise<void> {
  await becomes(async () => {
    const state = await page.evaluate(async (idleMs) => {
      const workers = await navigator.serviceWorker.getRegistration();
      const waiting = workers?.waiting;
      if (!waiting) return workers?.installing ? 'installing' : 'done';
      await new Promise((resolve) => setTimeout(resolve, idleMs));
      return workers.waiting === waiting ? 'waiting' : 'installing';
    }, IDLE_MS);
    if (state === 'waiting') await stopWorkers(page);
    return state === 'done' && (await holds());
  }, true);
}

/** Opens the page of a release that the browser has cached. It fetches the new version in the background, and has it after a reload. */
export async function updatePage(page: Page, url: string, isNew: () => Promise<boolean>) {
  const offer = page.getByText('A new version of Rockpool is ready');
  await page.goto('about:blank');
  await page.goto(url);
  await afterWorkerUpdate(page, async () => (await isNew()) || offer.isVisible());
  await page.reload();
  assert.ok(await isNew(), 'the page keeps its version');
}

export function scriptsOf(page: Page): Promise<string[]> {
  const scripts = page.locator('script[src]');
  return scripts.evaluateAll((all) => all.map((it) => it.getAttribute('src') ?? ''));
}

async function stopWorkers(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send('ServiceWorker.enable');
  await session.send('ServiceWorker.stopAllWorkers');
  await session.detach();
}

// Slows down, stops or ends the processes of a browser without notice, as a phone does.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import type { Browser } from 'playwright-core';
import type { Person } from '../person.ts';

/** The processes that this person's browser has now. */
export async function processesOf({ page }: Person) {
  const browser = page.context().browser();
  assert.ok(browser);
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  const signal = (name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL') => {
    for (const { id } of processInfo) {
      try {
        process.kill(id, name);
      } catch (cause) {
        // Helpers of the browser end by themselves.
        if ((cause as NodeJS.ErrnoException).code !== 'ESRCH') throw cause;
      }
    }
  };
  return {
    async whileStopped<T>(run: () => Promise<T>): Promise<T> {
      signal('SIGSTOP');
      return run().finally(() => signal('SIGCONT'));
    },
    async kill(): Promise<void> {
      const ended = new Promise((resolve) => browser.once('disconnected', resolve));
      signal('SIGKILL');
      await ended;
    },
  };
}

/** The pages of a headless browser are always visible. */
export function setVisibility({ page }: Person, state: DocumentVisibilityState): Promise<void> {
  return page.evaluate((value) => {
    Object.defineProperty(document, 'visibilityState', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, state);
}

/**
 * Returns a function that pauses the page and leaves its service worker running; that resolves to one that lets it go on. The page
 * pauses between transactions, because Chromium lets an open one block all others for a minute.
 */
export async function pageFreezer({ page }: Person) {
  await page.evaluate(() => {
    const { transaction } = IDBDatabase.prototype;
    const open = new Set<IDBTransaction>();
    Object.assign(window, { openTransactions: open });
    IDBDatabase.prototype.transaction = function (...args: Parameters<typeof transaction>) {
      const begun = transaction.apply(this, args);
      open.add(begun);
      for (const end of ['complete', 'abort'])
        begun.addEventListener(end, () => open.delete(begun));
      return begun;
    };
  });
  return async () => {
    const session = await page.context().newCDPSession(page);
    const paused = new Promise((resolve) => session.once('Debugger.paused', resolve));
    await session.send('Debugger.enable');
    const pause = 'function f() { if (openTransactions.size > 0) setTimeout(f); else debugger; }';
    await session.send('Runtime.evaluate', { expression: `setTimeout(${pause})` });
    await paused;
    return () => session.send('Debugger.disable');
  };
}

/** Lets the script of a page overtake Chromium's signaling thread, as on a busy phone. Returns the number of such threads. */
export async function slowDownSignaling(browser: Browser): Promise<number> {
  const devtools = await browser.newBrowserCDPSession();
  const { processInfo } = await devtools.send('SystemInfo.getProcessInfo');
  const status = readFileSync('/proc/self/status', 'utf8');
  const core = /^Cpus_allowed_list:\s*(\d+)/m.exec(status)?.[1] ?? '0';
  let count = 0;
  for (const { id } of processInfo.filter(({ type }) => type === 'renderer')) {
    for (const thread of readdirSync(`/proc/${id}/task`)) {
      const name = readFileSync(`/proc/${id}/task/${thread}/comm`, 'utf8');
      if (!name.startsWith('WebRTC_Signal')) continue;
      for (const pinned of [id, thread]) execFileSync('taskset', ['-pc', core, `${pinned}`]);
      setPriority(Number(thread), 19);
      count++;
    }
  }
  return count;
}

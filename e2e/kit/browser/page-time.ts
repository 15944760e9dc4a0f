// Lets time pass in a page without waiting for it. Playwright's clock would fire a timer while the work of the one before still
// waits for the store or for a signature, and its shift would outlast the page.
import type { Page } from 'playwright-core';

export const STEP_MS = 250;

interface Advancing {
  advanceTime(ms: number): Promise<void>;
}

/** To be called before the page is opened. Its time goes on by itself as usual. */
export async function allowAdvancing(page: Page): Promise<void> {
  await page.addInitScript(watchTimers);
}

/** Advances the clock and the timers of the open page in small steps, each after the page has finished its work. */
export async function advance(page: Page, ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += STEP_MS)
    await page.evaluate((it) => (window as unknown as Advancing).advanceTime(it), STEP_MS);
}

/** Runs in the page, so it uses nothing outside of the function. */
function watchTimers(): void {
  if (!isSecureContext) return;
  const IDLE_MS = 25;
  const { setTimeout, clearTimeout } = window;
  const { now } = Date;
  const timers = new Map<number, { dueMs: number; handle: number; fire(): void }>();
  let [shiftMs, begun, ended] = [0, 0, 0];
  const count = (work: Promise<unknown>) => {
    begun++;
    void Promise.allSettled([work]).then(() => ended++);
  };
  const watch = <T>(owner: object, name: string, see: (result: T) => void) => {
    const original = Reflect.get(owner, name);
    Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
      const result = original.apply(this, args);
      see(result);
      return result;
    });
  };
  for (const name of Object.keys(SubtleCrypto.prototype))
    watch(SubtleCrypto.prototype, name, count);
  watch(IDBDatabase.prototype, 'transaction', (transaction: IDBTransaction) => {
    const { promise, resolve } = Promise.withResolvers();
    for (const end of ['complete', 'abort']) transaction.addEventListener(end, resolve);
    count(promise);
  });
  Date.now = () => now() + shiftMs;
  Object.assign(window, {
    setTimeout(run: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]) {
      const fire = () => timers.delete(id) && run(...args);
      const id: number = setTimeout(fire, delayMs);
      timers.set(id, { dueMs: Date.now() + delayMs, handle: id, fire });
      return id;
    },
    clearTimeout(id: number) {
      clearTimeout(timers.get(id)?.handle ?? id);
      timers.delete(id);
    },
    async advanceTime(ms: number) {
      // On a busy machine, this answer is as late as those for which the page waits on its socket.
      await fetch('/livez');
      for (let before = -1; before !== begun || ended !== begun; ) {
        before = ended;
        await new Promise((resolve) => setTimeout(resolve, IDLE_MS));
      }
      shiftMs += ms;
      for (const timer of [...timers.values()].sort((a, b) => a.dueMs - b.dueMs)) {
        clearTimeout(timer.handle);
        timer.handle = setTimeout(timer.fire, timer.dueMs - Date.now());
      }
    },
  });
}

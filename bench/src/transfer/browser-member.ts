// The web client as an endpoint, in its own Chromium, controlled through its user interface.
import { basename } from 'node:path';
import { digest, Person } from '@rockpool/e2e';
import type { Member } from './engine-member.ts';
import { type MeasuredBrowser, openMeasuredBrowser } from './measured-browser.ts';

const SAVE_TIMEOUT_MS = 60_000;
const IMPORT_TIMEOUT_MS = 120_000;

declare global {
  /** Set in the page: the duration of the download in milliseconds. */
  var fileCompleted: Promise<number> | undefined;
}

export async function startBrowser(link: string): Promise<Member> {
  const browser = await openMeasuredBrowser();
  try {
    const person = await Person.in(browser.context, 'bench');
    const invited = !new URL(link).hash.includes('admin');
    if (invited) await person.joinAsNewcomer(link);
    else await person.createAccount(link);
    return member(browser, person);
  } catch (error) {
    await browser.close();
    throw error;
  }
}

function member(browser: MeasuredBrowser, person: Person): Member {
  return {
    async createPool() {
      await person.createPool('Bench');
      return person.invite();
    },
    connected: () => person.isConnectedTo(1),
    async offer(path) {
      await person.attach(path);
      const card = person.fileCard(basename(path));
      await card.waitFor({ timeout: IMPORT_TIMEOUT_MS });
    },
    waitForOffer: (name) => person.page.evaluate(watchFile, name),
    waitForCompletion: async () =>
      (await person.page.evaluate(() => globalThis.fileCompleted)) ?? 0,
    digest: async (name) => digest(await person.save(name, SAVE_TIMEOUT_MS)),
    cpu: () => browser.cpu(),
    stop: () => browser.close(),
  };
}

/** Runs in the page. Resolves when the file is shown, and measures the time until it can be saved. */
async function watchFile(name: string): Promise<void> {
  const shown = (selector: string) =>
    new Promise<number>((resolve) => {
      const check = () => {
        if (document.querySelector(selector) === null) return;
        observer.disconnect();
        resolve(performance.now());
      };
      const observer = new MutationObserver(check);
      observer.observe(document.body, { childList: true, subtree: true });
      check();
    });
  const startedMs = await shown(`[aria-label="File ${name}"]`);
  globalThis.fileCompleted = shown(`[aria-label="Save ${name}"]`).then((ms) => ms - startedMs);
}

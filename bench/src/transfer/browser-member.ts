// The web client as an endpoint, in its own Chromium, controlled through its user interface.
import { basename } from 'node:path';
import { digest, Person, useFileInputs } from '@rockpool/e2e';
import type { Member } from './engine-member.ts';
import { type MeasuredBrowser, openMeasuredBrowser } from './measured-browser.ts';

const SAVE_TIMEOUT_MS = 60_000;

export async function startBrowser(link: string, enter?: readonly string[]): Promise<Member> {
  const browser = await openMeasuredBrowser(enter);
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
    invite: () => person.invite(),
    connected: () => person.isConnectedTo(1),
    say: (text) => person.say(text),
    offer: (path) => person.attach(path),
    async prepareOffer(path) {
      const { page } = person;
      await useFileInputs(page);
      const opened = page.waitForEvent('filechooser');
      await person.add('Attach files');
      const chooser = await opened;
      return async () => {
        await chooser.setFiles(path);
        await page.evaluate(watchButton, `Remove ${basename(path)}`);
        await page.evaluate(() =>
          document.querySelector<HTMLElement>('[aria-label=Send]')?.click(),
        );
      };
    },
    waitForCompletion: (name) => person.page.evaluate(watchButton, `Save ${name}`),
    digest: async (name) => digest(await person.save(name, SAVE_TIMEOUT_MS)),
    cpu: () => browser.cpu(),
    stop: () => browser.close(),
  };
}

/** Runs in the page. Resolves when it has this button. Playwright's own waiting would poll, and use the page's CPU. */
function watchButton(label: string): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (document.querySelector(`[aria-label="${label}"]`) === null) return;
      observer.disconnect();
      resolve();
    };
    const observer = new MutationObserver(check);
    observer.observe(document.body, { childList: true, subtree: true });
    check();
  });
}

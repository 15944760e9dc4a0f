// The web client as an endpoint, in its own Chromium, controlled through its user interface.
import { digest, Person } from '@rockpool/e2e';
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
    waitForCompletion: (name) => person.page.evaluate(watchFile, name),
    digest: async (name) => digest(await person.save(name, SAVE_TIMEOUT_MS)),
    cpu: () => browser.cpu(),
    stop: () => browser.close(),
  };
}

/** Runs in the page. Resolves when the file can be saved. Playwright's own waiting would poll, and use the page's CPU. */
function watchFile(name: string): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (document.querySelector(`[aria-label="Save ${name}"]`) === null) return;
      observer.disconnect();
      resolve();
    };
    const observer = new MutationObserver(check);
    observer.observe(document.body, { childList: true, subtree: true });
    check();
  });
}

// How soon a page behind the slow link shows what has waited, and how soon its own text is safe.
import { setTimeout as sleep } from 'node:timers/promises';
import { Person } from '@rockpool/e2e';
import type { Sample } from '../harness/bench.ts';
import { spreadOf } from '../harness/spread.ts';
import { ownerWithMailbox, startSetting } from './setting.ts';

const WAITING = 1_000;
const DEPOSITS = 9;
/** A person does not write faster. */
const PAUSE_MS = 1_000;

export async function pageTimes(): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const setting = await startSetting(running);
  const { owner, invite } = await ownerWithMailbox(setting);
  const context = await setting.browser();
  const joining = await Person.in(context, 'reader');
  await joining.joinAsNewcomer(invite);
  await owner.say('welcome');
  await joining.reads('welcome');
  await joining.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const address = joining.page.url();
  await joining.page.close();

  for (let at = 1; at <= WAITING; at++) await owner.say(`waiting #${at}.`);
  await owner.untilUploaded();
  await owner.stop();
  const reader = await Person.in(context, 'reader');
  await reader.page.addInitScript(watchForAll, WAITING);
  await reader.open(address);
  const catchUpMs = await reader.page.evaluate(() => globalThis.openedMs);

  const { median, max } = await depositTimes(reader, 'answer');
  return { depositMs: median, slowestDepositMs: max, catchUpMs };
}

/** No earlier text of the page may begin with `word`. */
export async function depositTimes(writer: Person, word: string) {
  const times: number[] = [];
  for (let at = 0; at < DEPOSITS; at++) {
    await writer.messageField.fill(`${word} ${at}`);
    await sleep(PAUSE_MS);
    times.push(await writer.button('Send').evaluate(pressAndWait, `${word} ${at}`));
  }
  return spreadOf(times);
}

/** Runs in the page, before its scripts. The list draws only some rows, but each says how many there are. */
function watchForAll(count: number): void {
  globalThis.openedMs = new Promise((resolve) => {
    new MutationObserver(() => {
      const row = document.querySelector('.entry-list [aria-setsize]');
      const hasNewest = document.body.textContent.includes(`#${count}.`);
      if (hasNewest && Number(row?.ariaSetSize) >= count)
        requestAnimationFrame(() => resolve(performance.now()));
    }).observe(document, { childList: true, subtree: true, characterData: true, attributes: true });
  });
}

/** Runs in the page. Resolves to the time until the text is marked as uploaded. */
export function pressAndWait(button: HTMLElement | SVGElement, text: string): Promise<number> {
  const startMs = performance.mark('send').startTime;
  (button as HTMLElement).click();
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`${text} is not left`)), 60_000);
    const observer = new MutationObserver(() => {
      const rows = [...document.querySelectorAll('.entry:has([data-mark=left])')];
      if (!rows.some(({ textContent }) => textContent.includes(text))) return;
      observer.disconnect();
      resolve(performance.now() - startMs);
    });
    observer.observe(document, { childList: true, subtree: true, attributes: true });
  });
}

// When an empty browser first draws the names of all pools and chats.

import type { openProfile } from '@rockpool/e2e';

type Page = Awaited<ReturnType<Awaited<ReturnType<typeof openProfile>>['newPage']>>;

declare global {
  /** Set in the page. */
  var restoreListMs: number | undefined;
}

/** To be called before the page loads. The returned function resolves with the time from the end of the passkey's prompt. */
export async function timeNamedList(page: Page, rows: number): Promise<() => Promise<number>> {
  await page.addInitScript(noteNamedList, rows);
  return async () =>
    Number(await (await page.waitForFunction(() => globalThis.restoreListMs)).jsonValue());
}

/** Runs in the page. Asking from outside would add the time for which the page is busy afterwards. */
function noteNamedList(rows: number): void {
  const observer = new MutationObserver(() => {
    const names = [...document.querySelectorAll('.pool-rail-list .pool-rail-name')];
    if (names.filter(({ textContent }) => /Pool \d|Friend \d/.test(textContent)).length < rows)
      return;
    observer.disconnect();
    requestAnimationFrame(() => {
      globalThis.restoreListMs = performance.now() - promptEndMs;
    });
  });
  observer.observe(document, { childList: true, characterData: true, subtree: true });
}

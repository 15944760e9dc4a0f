import type { Person } from '../person.ts';

/** A new message can take 700 ms to appear in the title's unread count, so the title must be without one this many times in a row. */
const SETTLED_LOOKS = 5;
const LOOK_EVERY_MS = 250;
const CLICK_TIMEOUT_MS = 2_000;

/** Leaves no unread message in the open pool. One that has scrolled by too quickly does not become read by itself. */
export async function readAll(person: Person): Promise<void> {
  const { page } = person;
  const markAll = person.button('Mark all as read');
  for (let looks = 0; looks < SETTLED_LOOKS; ) {
    const hasUnread = /^\(\d+\)/.test(await page.title());
    looks = hasUnread ? 0 : looks + 1;
    // The button may be gone before the click, and then the next look decides.
    if (await markAll.isVisible())
      await markAll.click({ timeout: CLICK_TIMEOUT_MS }).catch(() => {});
    else if (hasUnread) await person.goToEnd();
    await page.evaluate((ms) => new Promise((resolve) => setTimeout(resolve, ms)), LOOK_EVERY_MS);
  }
}

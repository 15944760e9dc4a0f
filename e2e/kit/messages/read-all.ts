import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

/** Leaves no unread message in the open pool. Missed messages that the person jumps over do not become read by themselves. */
export async function readAll(person: Person): Promise<void> {
  const pool = person.page.locator('.pool-rail-item[aria-current]');
  const read = pool.filter({ hasNot: person.page.locator('.pool-rail-unread') });
  const markAll = person.button('Mark all as read');
  await person.goToEnd();
  await expect(read.or(markAll).first()).toBeAttached();
  if (await markAll.isVisible()) await markAll.click();
  await expect(read).toBeAttached();
}

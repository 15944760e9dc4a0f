import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

/** Leaves no unread message in the open pool. */
export async function readAll(person: Person): Promise<void> {
  const pool = person.page.locator('.pool-rail-item[aria-current]');
  await person.goToEnd();
  await expect(pool.filter({ hasNot: person.page.locator('.pool-rail-unread') })).toBeAttached();
}

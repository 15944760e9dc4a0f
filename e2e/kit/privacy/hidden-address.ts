import type { Locator } from 'playwright-core';
import { unfolded } from '../browser/unfolded.ts';
import type { Person } from '../person.ts';

export async function hideAddress(person: Person, checked = true): Promise<void> {
  await person.openSetting();
  const name = 'Hide my address';
  await (await unfolded(person.page.getByLabel(name))).click();
  await person.page.getByRole('switch', { name, checked }).waitFor();
  await person.press('Close');
}

/** The other devices with this kind of connection. */
export function devicesReached(person: Person, path: 'direct' | 'relayed'): Locator {
  return person
    .list('Members')
    .locator(`[data-path=${path}]`)
    .filter({ hasNotText: 'this device' });
}

// The shortcuts, and where the focus is after each of them.

import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';
import { accessibilityFaults } from './accessibility.ts';
import { unfolded } from './unfolded.ts';

export function hasFocus(element: Locator): Promise<void> {
  return element.and(element.page().locator(':focus')).waitFor();
}

/** Presses each shortcut. Needs a wide window with the focus in the message field, and leaves the focus there. */
export async function tryShortcuts(person: Person, pool: string): Promise<void> {
  const { page, messageField } = person;
  const { keyboard } = page;
  const title = (name: string) => page.getByRole('heading', { level: 1, name });
  await keyboard.type('n?');
  await expect(messageField, 'in a field, keys write').toHaveValue('n?');
  await messageField.clear();
  await keyboard.press('Alt+ArrowUp');
  await title('My devices').waitFor();
  await keyboard.press('Alt+ArrowDown');
  await title(pool).waitFor();
  await hasFocus(messageField);
  await keyboard.press('Escape');
  const messages = page.getByRole('region', { name: 'Conversation' });
  await hasFocus(messages);

  const details = page.getByRole('complementary', { name: 'Details' });
  await keyboard.press('d');
  await details.waitFor({ state: 'detached' });
  await keyboard.press('d');
  await hasFocus(details.getByRole('heading', { name: pool }));
  await keyboard.press('Escape');
  await hasFocus(person.button('Members and files'));
  await keyboard.press('p');
  await hasFocus(page.getByRole('navigation').getByRole('button', { name: pool }));
  await keyboard.press('n');
  await hasFocus(page.getByRole('dialog').getByRole('textbox', { name: 'Pool name' }));
  await keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await keyboard.press('m');
  await hasFocus(messageField);
  await expect(messageField).toHaveValue('');
}

/** Checks that single-key shortcuts can be turned off. The message field has the focus before and after. */
export async function turnOffSingleKeys({ page, messageField }: Person): Promise<void> {
  const { keyboard } = page;
  const help = page.getByRole('dialog', { name: 'Help and keys' });
  await keyboard.press('Escape');
  await keyboard.press('?');
  await help.getByText('Next pool with unread messages').waitFor();
  await unfolded(help.getByLabel('Shortcuts of one key'));
  assert.deepEqual(await accessibilityFaults(page), []);
  await help.getByRole('switch', { name: 'Shortcuts of one key' }).press('Space');
  await keyboard.press('Escape');
  await help.waitFor({ state: 'detached' });
  await keyboard.press('n');
  await keyboard.press('Control+/');
  await help.waitFor();
  await keyboard.press('Escape');
  await help.waitFor({ state: 'detached' });
  await messageField.focus();
}

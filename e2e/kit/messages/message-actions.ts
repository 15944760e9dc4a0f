// What people do with a message, in a wide window with a mouse unless a name says otherwise.
import type { Locator, Page } from 'playwright-core';
import type { Person } from '../person.ts';

const LONG_PRESS_MS = 700;
const RARE_ACTIONS = /^(Report|Whisper|Copy link|Link for|Keep on|Delete from)|important$/;

/** The newest message with these words in its own text and not in a quote, or with a picture of this name. */
export function message(person: Person, words: string): Locator {
  const text = person.page.locator('.entry-text, .file-card').filter({ hasText: words });
  const has = text.or(person.tile(words));
  return person.list('Messages').locator('.entry').filter({ has }).last();
}

export async function messageSays(
  person: Person,
  words: string,
  says: string | RegExp,
): Promise<void> {
  await message(person, words).getByText(says).first().waitFor();
}

async function openMenu(person: Person, words: string): Promise<Locator> {
  await message(person, words).getByRole('button', { name: 'Message actions' }).press('Enter');
  return menuOf(person);
}

export async function pressLong(phone: Person, words: string): Promise<Locator> {
  const text = message(phone, words).locator('.entry-text');
  await text.scrollIntoViewIfNeeded();
  const { x = 0, y = 0 } = (await text.boundingBox()) ?? {};
  const devTools = await phone.page.context().newCDPSession(phone.page);
  const press = { x: x + 10, y: y + 10, duration: LONG_PRESS_MS };
  await devTools.send('Input.synthesizeTapGesture', { ...press, gestureSourceType: 'touch' });
  await devTools.detach();
  return menuOf(phone);
}

async function menuOf({ page }: Person): Promise<Locator> {
  const menu = page.getByRole('dialog', { name: /^(Message|More) actions$/ });
  await menu.waitFor();
  return menu;
}

/** `action` is a button of the menu, also behind "More", or one of its emoji. */
export async function act(person: Person, words: string, action: string): Promise<void> {
  const menu = await openMenu(person, words);
  const more = menu.getByRole('button', { name: 'More', exact: true });
  if (RARE_ACTIONS.test(action) && (await more.isVisible())) await more.click();
  await menu.getByRole('button', { name: action, exact: true }).click();
}

export async function offeredActions(person: Person, words: string): Promise<string[]> {
  const menu = await openMenu(person, words);
  const actions = await menu.locator('[data-action]').allTextContents();
  const more = menu.getByRole('button', { name: 'More', exact: true });
  if (await more.isVisible()) {
    await more.press('Enter');
    await more.waitFor({ state: 'detached' });
    actions.push(...(await menu.locator('[data-action]').allTextContents()));
  }
  await person.page.keyboard.press('Escape');
  await menu.waitFor({ state: 'detached' });
  return actions;
}

export async function whisper(person: Person, text: string): Promise<void> {
  await person.messageField.fill(text);
  await person.press('Send whisper');
}

/** Fills in the open dialog for forwarding. */
export async function forwardTo(page: Page, ...pools: readonly string[]): Promise<void> {
  const dialog = page.getByRole('dialog', { name: /^Forward/ });
  for (const name of pools) await dialog.getByRole('checkbox', { name }).check();
  await dialog.getByRole('button', { name: 'Forward' }).click();
}

/** Waits for this text in the details of a file's message. */
export async function fileDetailsSay(person: Person, name: string, says: RegExp): Promise<void> {
  await act(person, name, 'Details');
  const details = person.page.getByRole('dialog').locator('.file-facts');
  await details.getByText(says).first().waitFor();
  await person.page.keyboard.press('Escape');
  await details.waitFor({ state: 'detached' });
}

// Events and places in the page. Both people have the same pool open, which has no event yet.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { findHorizontalScrolling } from '../gallery/gallery.ts';
import { keepShot } from '../options.ts';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

const TITLE = 'Spring sailing';
const PLACE = 'Pier 3, by the old crane';
/** The clocks of Europe change in the night after it. */
const START = '2099-03-28T19:00';

/** The planner plans an event, repeats it and cancels the first. The guest answers, and adds it to a calendar. */
export async function planAnEvent(planner: Person, guest: Person): Promise<void> {
  const cardsOf = ({ page }: Person) => page.locator('.entry:has(.event)', { hasText: TITLE });
  const dialogOf = ({ page }: Person, name: string) => page.getByRole('dialog', { name });
  await planner.add('Plan an event');
  const form = dialogOf(planner, 'Plan an event');
  await form.getByLabel('Title').fill(TITLE);
  await form.getByLabel('Date and time').fill('2020-01-01T10:00');
  await form.getByText('This time has passed.').waitFor();
  await expect(planner.button('Send the event')).toBeDisabled();
  await form.getByLabel('Date and time').fill(START);
  await form.getByLabel('Place').fill(PLACE);
  await looksRight(planner, 'plan');
  await planner.press('Send the event');
  await closes(planner);

  await cardsOf(guest).getByText(PLACE).waitFor();
  await cardsOf(guest).getByRole('checkbox', { name: 'Maybe' }).check();
  await expect(cardsOf(planner).locator('.poll-option', { hasText: 'Maybe' })).toContainText(
    '1 vote',
  );
  const [download] = await Promise.all([
    guest.page.waitForEvent('download'),
    guest.press('Add to calendar'),
  ]);
  assert.equal(download.suggestedFilename(), 'event-2099-03-28.ics');
  const utc = await planner.page.evaluate((start) => new Date(start).toISOString(), START);
  const file = await readFile(await download.path(), 'utf8');
  assert.ok(file.includes(`DTSTART:${utc.replace(/[-:]|\.000/g, '')}\r\n`), file);
  await looksRight(guest, 'card');

  const openMenu = () =>
    cardsOf(planner).first().getByRole('button', { name: 'Message actions' }).press('Enter');
  await openMenu();
  await planner.button('Cancel the event').waitFor();
  assert.equal(await planner.button('Close the poll').count(), 0);
  await planner.press('Repeat next week');
  const repeated = dialogOf(planner, 'Repeat next week').getByLabel('Date and time');
  await expect(repeated).toHaveValue('2099-04-04T19:00');
  await planner.press('Send the event');
  await closes(planner);
  await expect(cardsOf(planner)).toHaveCount(2);
  await openMenu();
  await planner.press('Cancel the event');
  const question = dialogOf(planner, 'Cancel this event?');
  await expect(question).toContainText(/28.*2099/);
  await expect(question.getByRole('button', { name: 'Keep the event' })).toBeFocused();
  await planner.press('Cancel the event');
  await closes(planner);
  await guest
    .list('Messages')
    .getByText(new RegExp(`^Cancelled: ${TITLE} · .*28.*2099$`))
    .waitFor();
  await cardsOf(guest).getByText('This event is cancelled.').waitFor();
  await looksRight(planner, 'cancelled');

  if (!(await planner.button('Coming events').isVisible()))
    await planner.press('Members and files');
  await planner.press('Coming events');
  const coming = dialogOf(planner, 'Coming events').getByRole('listitem');
  await expect(coming).toHaveText([/cancelled.*March/, /April/]);
  await looksRight(planner, 'coming');
  await coming.last().getByRole('button').click();
  await closes(planner);
}

/** The sender's browser refuses at first, and then has a rough fix before a good one. */
export async function sendAPlace(sender: Person, reader: Person): Promise<void> {
  const context = sender.page.context();
  const hosts = new Set<string>();
  for (const { page } of [sender, reader])
    page.on('request', (request) => hosts.add(new URL(request.url()).host));
  await context.grantPermissions([]);
  await sender.add('Send my location');
  await sender.page.getByText('This page may not use your location.').waitFor();
  await expect(sender.button('Send this location')).toBeDisabled();
  await context.grantPermissions(['geolocation']);
  await context.setGeolocation({ latitude: 54.3, longitude: 10.1, accuracy: 2000 });
  await sender.press('Try again');
  await sender.page.getByText('This location is only approximate.').waitFor();
  await looksRight(sender, 'place-rough');
  await sender.page.keyboard.press('Escape');
  await closes(sender);
  await context.setGeolocation({ latitude: 54.32133, longitude: 10.13489, accuracy: 12 });
  await sender.add('Send my location');
  await sender.page.getByText('Accurate to 12 m').waitFor();
  await sender.press('Send this location');
  await closes(sender);
  const card = reader.list('Messages').getByRole('link', { name: 'Open in a map' });
  await expect(card).toHaveAttribute('href', /54\.32133.*10\.13489/);
  await looksRight(reader, 'place');
  const own = ['', new URL(sender.page.url()).host];
  assert.deepEqual([...hosts.difference(new Set(own))], []);
}

/** The address follows a moment after a dialog has closed. */
async function closes({ page }: Person): Promise<void> {
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(page).not.toHaveURL(/dialog=/);
}

async function looksRight(person: Person, name: string): Promise<void> {
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
  await keepShot(person, `events-${name}-${person.name}`);
}

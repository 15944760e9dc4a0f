// Places in the page, and the checks that they share with events.
import assert from 'node:assert/strict';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { findHorizontalScrolling } from '../gallery/gallery.ts';
import { keepShot } from '../options.ts';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';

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
export async function closes({ page }: Person): Promise<void> {
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(page).not.toHaveURL(/dialog=/);
}

export async function looksRight(person: Person, name: string): Promise<void> {
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
  await keepShot(person, `events-${name}-${person.name}`);
}

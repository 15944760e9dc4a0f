// The steps of pairing a new device with an account, on both devices.
import assert from 'node:assert/strict';
import type { Person } from '../person.ts';
import { readQrCode } from './qr-reader.ts';

const SIX_DIGITS = /^\d{3} \d{3}$/;
const CODE = /^[0-9A-Z]{4}-[0-9A-Z]{4}$/;

/** On the new device: requests a code and returns it as shown. */
export async function requestCode(newcomer: Person): Promise<string> {
  await newcomer.press('Add this device with another device');
  return (await newcomer.page.getByText(CODE).textContent()) ?? '';
}

/** Returns the link in the QR code on the new device. */
export async function scanQrCode(newcomer: Person): Promise<string> {
  return readQrCode(newcomer.page.getByRole('img', { name: 'QR code of this device' }));
}

/** On a device of the account: opens the field for the code. */
export async function openAddDevice(owner: Person): Promise<void> {
  await owner.openSetting('Account');
  await owner.press('Add a device');
}

export async function enterCode(owner: Person, code: string): Promise<void> {
  await owner.page.getByRole('textbox', { name: 'Code' }).fill(code);
  await owner.press('Find the device');
}

/** Waits for the digits, and returns them as shown: `123 456`. */
export async function waitForDigits({ page }: Person): Promise<string> {
  return (await page.getByText(SIX_DIGITS).textContent()) ?? '';
}

/** Waits until all devices show digits, and checks that they are equal. */
export async function assertSameDigits(...people: readonly Person[]): Promise<void> {
  const seen = await Promise.all(people.map(waitForDigits));
  assert.equal(new Set(seen).size, 1, `different digits: ${seen.join(', ')}`);
}

export async function confirmDigits(person: Person): Promise<void> {
  await person.press('They are the same');
}

export async function rejectDigits(person: Person): Promise<void> {
  await person.press('They differ');
}

/** Waits for an error message on the page. */
export async function waitForAlert(person: Person, words: string): Promise<void> {
  await person.page.getByRole('alert').getByText(words).waitFor();
}

/** Waits for a notice, which all devices of the account show. */
export async function waitForNotice(person: Person, words: string): Promise<void> {
  await person.page.getByRole('status').getByText(words).waitFor();
}

/** Waits until the account has this number of devices, and returns to the conversation. */
export async function waitUntilAdded(owner: Person, devices: number): Promise<void> {
  await owner.page.getByText('The device is added.').waitFor();
  await owner.page.getByRole('button', { name: /^Show (all|my) devices$/ }).click();
  await owner
    .list('Your devices')
    .locator('> li')
    .nth(devices - 1)
    .waitFor();
  await owner.press('Close');
}

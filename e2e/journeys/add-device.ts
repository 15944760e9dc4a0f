import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import {
  assertSameDigits,
  confirmDigits,
  enterCode,
  openAddDevice,
  rejectDigits,
  requestCode,
  scanQrCode,
  waitForAlert,
  waitForNotice,
  waitUntilAdded,
} from '../kit/devices/device-pairing.ts';
import { journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

journey(
  'two devices without a passkey are added, by typed code and by scanned link',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const laptop = await test.person('laptop');
    const phone = await test.person('phone');

    await test.step('somebody has an account and a pool', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Tide tables');
    });
    const code = await test.step('a new device shows a code', async () => {
      await laptop.open(new URL(ada.page.url()).origin);
      return requestCode(laptop);
    });
    await test.step('a wrong code is refused', async () => {
      await openAddDevice(ada);
      await ada.page.getByText('A phone cannot open “localhost”').waitFor();
      await enterCode(ada, otherCode(code));
      await waitForAlert(ada, 'No device is showing this code.');
    });
    await test.step('both devices show the same digits, and reporting a difference cancels the pairing', async () => {
      await enterCode(ada, code.toLowerCase());
      await assertSameDigits(ada, laptop);
      assert.deepEqual(await accessibilityFaults(ada.page), []);
      assert.deepEqual(await accessibilityFaults(laptop.page), []);
      await rejectDigits(laptop);
      const words = 'The digits were not the same';
      await Promise.all([waitForAlert(ada, words), waitForAlert(laptop, words)]);
    });
    const paperKey =
      await test.step('with confirmed digits the device is added, and a paper key is made', async () => {
        await enterCode(ada, await requestCode(laptop));
        await assertSameDigits(ada, laptop);
        await Promise.all([confirmDigits(ada), confirmDigits(laptop)]);
        return takePaperKey(ada);
      });
    await test.step('the new device can read and write messages', async () => {
      await ada.say('low water at six');
      await laptop.reads('low water at six');
      await laptop.say('from the laptop');
      await ada.reads('from the laptop');
    });
    await test.step('a device is added by a scanned link, and the other device is notified', () =>
      Promise.all([waitForDeviceNotices(laptop), addByScan(ada, phone)]));
    await test.step('all three devices exchange messages', async () => {
      await phone.say('from the phone');
      await Promise.all([ada.reads('from the phone'), laptop.reads('from the phone')]);
      await phone.reads('low water at six');
    });
    await test.step('the paper key removes the lost device, and the only passkey with it', async () => {
      await ada.leave();
      await laptop.openSetting('Account');
      await laptop
        .list('Your devices')
        .getByRole('button', { name: /^Remove / })
        .last()
        .click();
      await expect(laptop.page.getByRole('checkbox', { name: /^Also replace/ })).toBeChecked();
      await keepShot(laptop, 'add-device-removal');
      await laptop.press('Remove with your paper key');
      await laptop.page.getByRole('textbox', { name: 'Paper key' }).fill(paperKey);
      await laptop.press('Confirm the change');
      await expect(laptop.list('Your devices').locator('> li')).toHaveCount(2);
      const passkeys = laptop.page.locator('[aria-labelledby=passkeys-title] li');
      await expect(passkeys).toHaveText([/added .* with the paper key/]);
    });
  },
);

/** Takes the focused choice at the end of a pairing. Resolves to the code. */
async function takePaperKey(owner: Person): Promise<string> {
  await expect(owner.button('Create a paper key')).toBeFocused();
  assert.deepEqual(await accessibilityFaults(owner.page), []);
  await keepShot(owner, 'add-device-second-way');
  await owner.page.keyboard.press('Enter');
  await owner.press('Show the code');
  const code = await owner.page.locator('.step .paper-code').textContent();
  await owner.press('I have it on paper');
  await owner.page.getByText('You have 2 ways back into your account').waitFor();
  await owner.press('Close');
  return code ?? '';
}

/** Only the owner confirms the digits: the scan proves which device is new. */
async function addByScan(owner: Person, newcomer: Person): Promise<void> {
  await newcomer.open(new URL(owner.page.url()).origin);
  await requestCode(newcomer);
  await owner.open(await scanQrCode(newcomer));
  await owner.press('Show the digits');
  await assertSameDigits(owner, newcomer);
  await confirmDigits(owner);
  await waitUntilAdded(owner, 3);
}

async function waitForDeviceNotices(person: Person): Promise<void> {
  await waitForNotice(person, 'Another of your devices is adding a new device');
  await waitForNotice(person, 'A browser was added to your account.');
}

/** Returns an unknown code for the same node. */
function otherCode(code: string): string {
  return `${code.slice(0, -1)}${code.endsWith('7') ? '8' : '7'}`;
}

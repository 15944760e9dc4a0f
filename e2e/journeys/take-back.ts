import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openProfile } from '../kit/browser/browser.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { Person } from '../kit/person.ts';
import { canary, searchCanaries } from '../kit/privacy/canary.ts';
import { expect, WAIT_MAX_MS, waitUntil } from '../kit/waiting.ts';

journey(
  'a second passkey, a removed device, a paper key, a locked browser, and a sign-out that leaves nothing on the disk',
  tags({ tier: 'ci', features: ['account', 'recovery'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const ben = await test.person('ben');
    const laptop = await test.person('laptop');
    await test.step('two people share a pool, and one has two devices', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Tide tables');
      await ben.joinAsNewcomer(await ada.invite());
      await ada.passkeys.copyTo(laptop.passkeys);
      await laptop.signIn(new URL(ada.page.url()).origin);
      await Promise.all([ada, ben, laptop].map((person) => person.isConnectedTo(2)));
    });
    await test.step('a second passkey is added on a security key', async () => {
      await openDevices(ada);
      await addSecurityKey(ada);
      assert.deepEqual(await accessibilityFaults(ada.page), []);
    });
    await test.step('a lost device is dropped by all others', async () => {
      await ada.page.evaluate(answerWithoutUser);
      await ada
        .list('Your devices')
        .getByRole('button', { name: /^Remove / })
        .click();
      await ada.press('Remove with your passkey');
      await ada.list('Your devices').waitFor();
      await laptop.page.getByText('This device was signed out of your account.').waitFor();
      await ben.list('Members').locator('[data-path=direct]').nth(2).waitFor({ state: 'detached' });
      await laptop.say('written by a thief');
      await ada.press('Close');
      await ada.say('the laptop is gone');
      await ben.reads('the laptop is gone');
      await expect(ben.list('Messages').getByText('written by a thief')).toHaveCount(0);
    });
    await test.step('a borrowed computer forgets everything at a reload', async () => {
      const borrowed = await test.person('borrowed computer');
      await ada.passkeys.copyTo(borrowed.passkeys);
      await borrowed.signIn(new URL('/borrowed', ada.page.url()).href);
      await borrowed.reads('the laptop is gone');
      await borrowed.say('from the library');
      await ben.reads('from the library');
      await borrowed.reload();
      await borrowed.button('Sign in with a passkey').waitFor();
      const stored = await borrowed.page.evaluate(async () => [
        localStorage.length,
        (await indexedDB.databases()).length,
      ]);
      assert.deepEqual(stored, [0, 0]);
    });
    await test.step('the paper key brings back who has lost every passkey', () =>
      comeBackByPaper(test, ada));
    await test.step('a locked browser stores nothing readable, and opens only with the passkey', () =>
      lockProfile(ada));
    await test.step('the passkey of a closed account is not offered any more', async () => {
      await openDevices(ben);
      await ben.press('Close my account');
      await ben.page.getByText('Nobody can undo this.').waitFor();
      await ben.press('Close my account');
      await ben.page.getByText('Everything that Rockpool stored').waitFor();
      assert.deepEqual(await ben.passkeys.credentials(), []);
    });
    await test.step('signing out leaves nothing in the files of the browser', () =>
      signOutFromProfile(ada));
  },
);

/** Some authenticators answer so when the prompt lists their passkey. */
function answerWithoutUser(): void {
  Object.defineProperty(AuthenticatorAssertionResponse.prototype, 'userHandle', { value: null });
}

/** Makes the next lock as b3f8dd52 made it of a secret in base64url. */
function lockWithEmptySecret(): void {
  const importKey = crypto.subtle.importKey.bind(crypto.subtle) as (
    ...args: unknown[]
  ) => Promise<CryptoKey>;
  crypto.subtle.importKey = (format: unknown, key: unknown, kind: unknown, ...rest: unknown[]) =>
    importKey(format, kind === 'HKDF' ? new Uint8Array(0) : key, kind, ...rest);
}

async function addSecurityKey(person: Person): Promise<void> {
  const unplug = await person.passkeys.plugInSecurityKey();
  await person.press('Add a passkey');
  await person.page.getByText('The new passkey is ready.').waitFor();
  await unplug();
  await person.press('Confirm');
  await person.page.getByRole('heading', { name: '2 passkeys' }).waitFor();
}

async function comeBackByPaper(test: ClusterTest, ada: Person): Promise<void> {
  await openDevices(ada);
  await ada.press('Create a paper key');
  await ada.press('Show the code');
  await ada.page.getByText('This code is shown only now.').waitFor();
  assert.deepEqual(await accessibilityFaults(ada.page), []);
  const code = await ada.page.getByRole('dialog').locator('.paper-code').textContent();
  const groups = (code ?? '').trim().split(/\s+/);
  await ada.press('I have it on paper');
  await ada.page.getByText('You have 3 ways back into your account').waitFor();
  await ada.press('Close');

  const later = await test.person('a new computer');
  const type = async (typed: string) => {
    await later.press('Use a paper key');
    await later.page.getByRole('textbox', { name: 'Paper key' }).fill(typed);
  };
  await later.open(new URL(ada.page.url()).origin);
  await type(groups.slice(1).join(' '));
  await later.press('Make a new passkey');
  await later.page.getByText('there are 24 of 28 letters and digits').waitFor();
  await later.press('Back');
  await type(groups.join(' ').toLowerCase());
  await later.press('Make a new passkey');
  await later.reads('the laptop is gone');
  assert.equal(later.passkeys.prompts, 2, 'to make the passkey, and for its opener');
  await ada.page.getByText('Somebody has used your paper key').waitFor();
  await ada.press('It was me');

  await openDevices(later);
  await later.press('Sign out');
  await later.press('Sign out and delete');
  await later.page.getByText('Everything that Rockpool stored').waitFor();
  await type(groups.join('-'));
  await later.press('Make a new passkey');
  await later.page.getByText('Your account has a passkey there already').waitFor();
  const { prompts } = later.passkeys;
  await later.press('Back');
  await later.press('Sign in with a passkey');
  await later.reads('the laptop is gone');
  assert.equal(later.passkeys.prompts, prompts + 1);

  const finder = await test.person('who found the paper');
  await finder.open(new URL(ada.page.url()).origin);
  await finder.press('Use a paper key');
  await finder.page.getByRole('textbox', { name: 'Paper key' }).fill(groups.join(''));
  await finder.press('Make a new passkey');
  await finder.reads('the laptop is gone');
  await ada.press('It was not me');
  await ada.press('Remove all with your passkey');
  await ada.page.getByRole('dialog', { name: 'Your paper key' }).waitFor();
  await ada.press('Close');
  await ada.button('It was not me').waitFor({ state: 'detached' });
  await finder.page.getByText('This device was signed out of your account.').waitFor();
  await later.say('still here');
  await ada.reads('still here');
}

async function lockProfile(owner: Person): Promise<void> {
  await inProfile('locked guest', async (guest, directory) => {
    await guest.joinAsNewcomer(await owner.invite());
    await guest.say('before the lock');
    await owner.reads('before the lock');
    await openDevices(guest);
    await guest.pressAdvanced('Lock this browser');
    assert.deepEqual(await accessibilityFaults(guest.page), []);
    await guest.press('Lock with your passkey');
    await guest.button('Unlock with your passkey').waitFor();
    assert.deepEqual(await accessibilityFaults(guest.page), []);
    await expect(guest.page).toHaveTitle('Rockpool');
    await expect(guest.page.getByText('Tide tables')).toHaveCount(0);

    await guest.press('Unlock with your passkey');
    await guest.reads('before the lock');
    // The browser's files may still hold what was written before.
    const secrets = [canary('message'), canary('name'), canary('draft')];
    const [message = '', name = '', draft = ''] = secrets;
    await guest.say(message);
    await owner.reads(message);
    await guest.rename(name);
    await guest.page.getByRole('textbox', { name: 'Message', exact: true }).fill(draft);
    const address = new URL(guest.page.url()).origin;
    await guest.open('about:blank');
    assert.deepEqual((await searchCanaries(secrets, directory, {})).finds, []);

    await guest.open(address);
    await guest.press('Unlock with your passkey');
    await guest.reads(message);
    await openDevices(guest);
    await guest.page.getByText('This browser is locked').waitFor();
    await guest.page.getByText('are still valid').waitFor({ state: 'detached' });
    await addSecurityKey(guest);
    await guest.page.getByText('Locks this browser. To remove it, turn the lock off').waitFor();
    await guest.button('Remove passkey 2').waitFor();
    await expect(guest.button('Remove passkey 1')).toHaveCount(0);
    await guest.press('Turn the lock off');
    await guest.press('Turn off with a passkey');
    await guest.reads(message);

    await openDevices(guest);
    await guest.pressAdvanced('Lock this browser');
    await guest.page.evaluate(lockWithEmptySecret);
    await guest.press('Lock with your passkey');
    await guest.page.getByText('This lock protects nothing').waitFor();
    await guest.press('Unlock with your passkey');
    await guest.reads(message);
    await guest.reload();
    await guest.press('Delete what is stored here');
    await guest.press('Delete everything here');
    await guest.page.getByText('Everything that Rockpool stored').waitFor();
  });
}

async function signOutFromProfile(owner: Person): Promise<void> {
  const secrets = [canary('message'), canary('name')];
  const [message = '', name = ''] = secrets;
  const afterwards = await inProfile(
    'guest',
    async (guest, directory) => {
      await guest.joinAsNewcomer(await owner.invite());
      await guest.messageField.fill(message);
      // The browser writes localStorage to the disk while people type, and at once when the page closes.
      const pool = guest.page.url();
      await guest.open('about:blank');
      const drafts = () =>
        searchCanaries(['rockpool-draft/'], join(directory, 'Default', 'Local Storage'), {});
      await waitUntil(
        'the draft is on the disk',
        WAIT_MAX_MS,
        async () => (await drafts()).finds.length > 0,
      );
      await guest.open(pool);
      await expect(guest.messageField).toHaveValue(message);
      await guest.press('Send');
      await owner.reads(message);
      await guest.rename(name);
      assert.ok((await searchCanaries(secrets, directory, {})).finds.length > 0, 'it was stored');
      await openDevices(guest);
      await guest.press('Sign out');
      await guest.press('Sign out and delete');
      await guest.page.getByText('Everything that Rockpool stored').waitFor();
      await guest.button('Sign in with a passkey').waitFor();
    },
    (directory) => searchCanaries(secrets, directory, {}),
  );
  assert.deepEqual(afterwards?.finds, []);
}

/** Opens a browser whose profile is on the disk, and calls `search` after it was closed. */
async function inProfile<T>(
  name: string,
  use: (person: Person, directory: string) => Promise<void>,
  search?: (directory: string) => Promise<T>,
): Promise<T | undefined> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-profile-'));
  try {
    const context = await openProfile(directory);
    try {
      const person = await Person.in(context, name);
      await use(person, directory);
    } finally {
      await context.close();
    }
    return await search?.(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function openDevices(person: Person): Promise<void> {
  await person.openSetting('Account');
  await person.list('Your devices').waitFor();
}

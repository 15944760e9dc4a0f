import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Route } from 'playwright-core';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { startChat } from '../kit/season/club.ts';
import { expect } from '../kit/waiting.ts';

const ROCKPOOL = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');
const SWITCH = { name: 'Bring my things back on a new device' };

journey.use({ usesHeadlessShell: false });

const SLOW_ANSWER_MS = 3_000;

const playButton = ({ page }: Person) =>
  page.locator('.voice-message .audio-player button').first();
const row = ({ page }: Person, name: string) => page.locator('.pool-rail-item', { hasText: name });

journey(
  'a passkey brings everything back to an empty browser while nobody is online',
  tags({ tier: 'ci', features: ['restore'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [
      await test.person('ada', { permissions: ['microphone'] }),
      await test.person('ben', PHONE),
    ];
    const traffic = await recordTraffic([ada, ben]);
    const { origin } = test.cluster;
    const leave = (person: Person) =>
      traffic.isQuiet(person).then(() => person.open('about:blank'));
    const signUp = async (person: Person, link: string, name: string) => {
      await person.open(link);
      await person.page.getByRole('textbox', { name: 'Your name' }).fill(name);
      await expect(
        person.page.getByRole('switch', { ...SWITCH, includeHidden: true }),
      ).toBeChecked();
    };

    await test.step('Ada declines at first, and Ben takes the default', async () => {
      await signUp(ada, await test.cluster.firstAdminLink(), 'Ada');
      await ada.page.getByRole('switch', SWITCH).uncheck();
      // The server says only after her first pool that it has a mailbox.
      const made = Promise.withResolvers<void>();
      await ada.page.route('**/mailbox', (route) => made.promise.then(() => route.continue()));
      await ada.press('Create account');
      await ada.page.getByRole('textbox', { name: 'Pool name' }).waitFor();
      await ada.createPool('Harbour');
      made.resolve();
      await expect(
        ada.page.getByRole('complementary').getByLabel('What the server keeps'),
      ).toHaveValue('delivery');
      await signUp(ben, await ada.invite(), 'Ben');
      await keepShot(ben, 'restore-sign-up');
      // He is quicker than the server's answer about its backups, and must get the default all the same.
      const late = (route: Route) => setTimeout(SLOW_ANSWER_MS).then(() => route.continue());
      await ben.page.route('**/mailbox', late, { times: 1 });
      await ben.page.reload();
      await ben.submitName('Ben');
      await ben.say('Count me in');
      await ada.reads('Count me in');
      await ben.messageField.fill('Shall I bring');
      await leave(ben);
    });
    await test.step('Ada takes the offer with one prompt, and writes to Ben and to herself', async () => {
      await ada.say('We sail at six');
      await keepShot(ada, 'restore-offer');
      await startChat(ada, 'Ben');
      await ada.press('Use my passkey');
      await ada.page.getByText(/^1 private chat has no backup/).waitFor();
      await keepShot(ada, 'restore-chats');
      await ada.press('Also back up my private chats');
      await ada.page
        .getByRole('dialog')
        .getByText(/^Your passkey brings back.*1 conversation,/)
        .waitFor();
      assert.equal(ada.passkeys.prompts, 2);
      assert.deepEqual(await accessibilityFaults(ada.page), []);
      await keepShot(ada, 'restore-dialog');
      await ada.page.keyboard.press('Escape');
      await row(ada, 'My devices').click();
      await ada.page.getByRole('heading', { name: 'My devices' }).first().waitFor();
      await ada.say('Buy rope');
      await ada.press('Record a voice message');
      await expect(ada.page.getByRole('timer')).not.toHaveText('0:00');
      await ada.press('Send the voice message');
      await expect(playButton(ada)).toBeEnabled();
      await leave(ada);
    });
    await test.step("Ben's empty phone has the names, the waiting mail and his draft", async () => {
      await ben.signInEmpty(origin);
      await ben.reads('We sail at six');
      await expect(ben.list('Messages')).toContainText('Ada');
      await expect(ben.messageField).toHaveValue('Shall I bring');
      await expect(ben.button('Stop waiting')).toHaveCount(0);
      assert.equal(ben.passkeys.prompts, 2);
      await keepShot(ben, 'restore-back');
      await ben.page.locator('.conversation-back button').click();
      await ben.openSetting();
      await ben.page.getByText(/^Your passkey brings back/).waitFor();
      await keepShot(ben, 'restore-settings');
      await ben.open('about:blank');
    });
    await test.step("Ada's empty browser has her notes, which no server could read", async () => {
      await ada.signInEmpty(origin);
      await row(ada, 'Harbour').waitFor();
      await row(ada, 'My devices').click();
      await ada.reads('Buy rope');
      await expect(playButton(ada)).toBeEnabled();
      await expect(ada.page.locator('[data-mark=here]')).toHaveCount(0);
      const sent = Buffer.concat(traffic.bodies);
      assert.deepEqual(
        ['Buy rope', 'Shall I bring', 'Harbour'].filter((it) => sent.includes(it)),
        [],
      );
    });
    await test.step('Ada adds a spare, and signs in with it at the limit of devices', () =>
      comeBackBySpare(test, ada));
  },
);

async function comeBackBySpare({ cluster }: ClusterTest, ada: Person): Promise<void> {
  await ada.openSetting('Account');
  const confirmsHere = await ada.passkeys.keepSecurityKey();
  await ada.press('Add a passkey');
  await ada.page.getByText('The new passkey is ready.').waitFor();
  await confirmsHere(true);
  await ada.press('Confirm');
  await expect(ada.page.getByText('Brings your things back on a new device')).toHaveCount(2);
  await keepShot(ada, 'restore-spare');
  await confirmsHere(false);
  await ada.passkeys.lose();
  const limit = ['accounts', 'settings', '--devices', '2', '--data', cluster.dataDirectory];
  await promisify(execFile)(process.execPath, [ROCKPOOL, ...limit]);
  await ada.signInEmpty(cluster.origin);
  await ada.button('Remove 1 device and sign in').waitFor();
  assert.deepEqual(await accessibilityFaults(ada.page), []);
  await keepShot(ada, 'restore-make-room');
  await ada.press('Remove 1 device and sign in');
  await row(ada, 'My devices').click();
  await ada.reads('Buy rope');
}

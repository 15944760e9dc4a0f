import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { journey, tags } from '../kit/journey.ts';
import { act, message, messageSays, offeredActions } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { inviteGroup } from '../kit/pools/membership.ts';
import { becomes, expect } from '../kit/waiting.ts';

// The headless shell has no microphone.
journey.use({ usesHeadlessShell: false });

journey(
  'private chats: one tap on a member, adding known people, and two people who start one at once',
  tags({ tier: 'ci', features: ['chats'] }),
  async ({ onCluster: test }) => {
    const [ada, ben, cam] = [
      await test.person('ada'),
      await test.person('ben', { ...PHONE, reducedMotion: 'reduce' }),
      await test.person('cam'),
    ];
    const check = async (person: Person, name: string) => {
      await keepShot(person, `chats-${name}`);
      assert.deepEqual(await accessibilityFaults(person.page), []);
      if (person === ben) assert.deepEqual(await touchFaults(person.page), []);
    };
    const isIn = (person: Person, name: string) =>
      person.page.getByRole('heading', { level: 1, name, exact: true }).waitFor();
    const listed = ({ page }: Person, name: string) =>
      page.locator('.pool-rail-list .pool-rail-name').getByText(name, { exact: true });
    let group = '';

    await test.step('three people are in a pool', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Harbour');
      group = ada.page.url();
      const invite = await inviteGroup(ada, 5);
      await ben.joinAsNewcomer(invite, 'Ben');
      await cam.joinAsNewcomer(invite, 'Cam');
      await ben.say('Who has the key?');
      await Promise.all([ada.reads('Who has the key?'), cam.reads('Who has the key?')]);
    });
    await test.step('Ada opens a chat by keyboard, and writes', async () => {
      await ben.press('All pools');
      await ada.button('Chat with Ben').press('Enter');
      await isIn(ada, 'Ben');
      await check(ada, 'empty');
      await ada.say('I have it');
      await messageSays(ada, 'I have it', /Delivered to Ben/);
      assert.doesNotMatch(await ada.list('Messages').ariaSnapshot(), /whisper|privately/i);
      await check(ada, 'starting');
    });
    await test.step('Ben finds the chat in his list, and answers', async () => {
      await ben.page.getByRole('button', { name: /Ada.*I have it 1/ }).waitFor();
      const harbour = ben.page.getByRole('button', { name: /Harbour/ });
      await expect(harbour).toHaveText(/(Who has the key\?|joined)$/);
      await check(ben, 'list');
      await ben.press('New chat');
      const person = ben.page.getByRole('dialog').getByRole('button', { name: /^Ada/ });
      await person.waitFor();
      await check(ben, 'new');
      await person.tap();
      await isIn(ben, 'Ada');
      await ben.reads('I have it');
      await ben.button('Call').waitFor();
      await ben.say('Bring it along');
      await act(ada, 'I have it', 'Reply');
      await ada.say('Both keys');
      await message(ben, 'Both keys').getByText('I have it').waitFor();
      const offered = await offeredActions(ada, 'Bring it along');
      assert.ok(offered.includes('Forward'));
      assert.doesNotMatch(offered.join(), /whisper|privately/i);
      await check(ben, 'phone');
      await check(ada, 'open');
    });
    await test.step('a call outlasts a reload, and ends for both when one hangs up', async () => {
      for (const { page } of [ada, ben]) await page.context().grantPermissions(['microphone']);
      const watched = await ada.page.evaluateHandle(watchSound);
      const sound = () => watched.evaluate((it) => it());
      await ada.call();
      await ben.press('Accept');
      await becomes(sound, { microphones: 1, chimes: 1 });
      ben.page.once('dialog', (question) => void question.accept());
      await ben.reload();
      await ada.page.getByText('Nobody else is here').waitFor();
      await ben.press('Join');
      await becomes(sound, { microphones: 1, chimes: 2 });
      await ben.page.getByText(/With .?Ada.? · \d+:\d\d/).waitFor();
      await ben.press('Hang up');
      await becomes(sound, { microphones: 0, chimes: 2 });
      await ada.button('Hang up').waitFor({ state: 'detached' });
      await ada
        .list('Messages')
        .getByText(/^Call · 0:\d\d$/)
        .waitFor();
      await ada.call();
      await expect(ada.list('People in the call')).toHaveText(/Ben$/);
      await ben.press('Decline');
      await ada.page.getByRole('main').getByText('Declined call').waitFor();
      await becomes(sound, { microphones: 0, chimes: 2 });
      await check(ada, 'calls');
    });
    await test.step('adding people starts a new pool, which they join without a link', async () => {
      await ada.press('Add people');
      const dialog = ada.page.getByRole('dialog', { name: 'New pool' });
      await dialog.getByText('This chat stays between the two of you').waitFor();
      await check(ada, 'add-people');
      await dialog.getByRole('textbox').fill('Keys');
      await dialog.getByRole('textbox').press('Enter');
      await isIn(ada, 'Keys');
      await ben.press('All pools');
      await listed(ben, 'Keys').click();
      await ben.page
        .getByText(/Ada.? has added you to this pool/)
        .first()
        .waitFor();
      await ben.page.getByText(/Ada.? online/).waitFor();
      await check(ben, 'added');
      await ada.page.locator('.conversation-invite').click();
      await ada.button('Withdraw').waitFor();
      await keepShot(ada, 'chats-invite');
      await ada.page
        .getByRole('dialog')
        .getByRole('button', { name: 'Add people you know' })
        .click();
      await ada.press('Add');
      await ada.button('Joined').waitFor();
      await ada.page.locator('.details-members').getByText('Cam').waitFor();
      await check(ada, 'add-known');
      await ada.page.keyboard.press('Escape');
      await listed(cam, 'Keys').waitFor();
    });
    await test.step('the pool shows nothing of it, to anybody', async () => {
      await ada.open(group);
      for (const person of [ada, cam]) {
        await person.reads('Who has the key?');
        assert.doesNotMatch(
          await person.page.getByRole('main').ariaSnapshot(),
          /have it|keys|privately|added you/,
        );
      }
    });
    await test.step('two who start at once get one chat, and keep their drafts', async () => {
      const pairs = [
        [ada, 'Cam'],
        [cam, 'Ada'],
      ] as const;
      for (const [person, other] of pairs) {
        await person.press(`Chat with ${other}`);
        await isIn(person, other);
      }
      await Promise.all(
        pairs.map(async ([person, other]) => {
          await person.say(`Hello ${other}`);
          await person.messageField.fill('not sent');
        }),
      );
      await becomes(async () => ada.page.url() === cam.page.url(), true);
      for (const [person, other] of pairs) {
        await person.button('Call').waitFor();
        for (const text of ['Hello Ada', 'Hello Cam']) await person.reads(text);
        await expect(listed(person, other)).toHaveCount(1);
        await expect(person.messageField).toHaveValue('not sent');
      }
      assert.equal(ada.page.url(), cam.page.url());
    });
    await test.step('a call needs no message before it', async () => {
      await cam.page.context().grantPermissions(['microphone']);
      await cam.open(group);
      await cam.press('Chat with Ben');
      await isIn(cam, 'Ben');
      await cam.call();
      await ben.press('Accept');
      await cam.page.getByText(/With .?Ben.? · \d+:\d\d/).waitFor();
      await ben.press('Hang up');
      await cam.button('Hang up').waitFor({ state: 'detached' });
    });
    await test.step('a member starts anew with the same people, who are asked', async () => {
      await cam.open(group);
      await cam.press('New pool with some of these people');
      await cam.page.getByRole('checkbox', { name: 'Everybody' }).check();
      await cam.page.getByRole('checkbox', { name: 'Ada' }).uncheck();
      await cam.page.getByRole('textbox', { name: 'Pool name' }).fill('Cove');
      await check(cam, 'anew');
      await cam.press('Create pool');
      await isIn(cam, 'Cove');
      await ben.press('All pools');
      await ben.page.getByRole('button', { name: /^Cam Asks you into a new pool$/ }).tap();
      await ben.page
        .getByRole('main')
        .getByText(/Cam.? has started “Cove”, is its owner/)
        .waitFor();
      await check(ben, 'asked');
      await ben.press('Join the new pool');
      await isIn(ben, 'Cove');
      await expect(ada.page.getByText('Asks you into a new pool')).toHaveCount(0);
    });
  },
);

/** Runs in a page. Returns a function that counts its open microphones, and the tones that it has played once. */
function watchSound() {
  const tracks: MediaStreamTrack[] = [];
  let chimes = 0;
  const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async (wish) => {
    const stream = await capture(wish);
    tracks.push(...stream.getAudioTracks());
    return stream;
  };
  const { start } = AudioBufferSourceNode.prototype;
  AudioBufferSourceNode.prototype.start = function (this: AudioBufferSourceNode) {
    if (!this.loop) chimes++;
    start.call(this);
  };
  return () => ({ microphones: tracks.filter((it) => it.readyState === 'live').length, chimes });
}

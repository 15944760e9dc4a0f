// The club comes together, and talks.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PHONE } from '../browser/touch-checks.ts';
import { showsPool } from '../browser/web-app.ts';
import {
  assertSameDigits,
  confirmDigits,
  enterCode,
  openAddDevice,
  requestCode,
  waitUntilAdded,
} from '../devices/device-pairing.ts';
import { attachPhotos } from '../files/photos.ts';
import { makeVideo } from '../files/videos.ts';
import { act, message } from '../messages/message-actions.ts';
import { options } from '../options.ts';
import {
  askPoll,
  CLUB,
  type Club,
  enter,
  hasLeft,
  rowOf,
  send,
  showMembers,
  startChat,
  toList,
  vote,
} from './club.ts';
import type { Update } from './phone.ts';
import { AWAY, expect, softly } from './visits.ts';

export const WELCOME = 'Welcome to the club';
export const PRIVATE = 'How was the surgery?';
const LAPTOP = "Dee's laptop";
/** About 40 words a minute, which is usual on a phone. */
const KEYSTROKE_MS = 300;
/** The last four only make up the number, and are left out of a shortened story. */
const AT_COMPUTERS = [
  'Eve',
  'Fay',
  'Gus',
  'Hal',
  ...(options.pairs ? [] : ['Ivy', 'Jon', 'Kim', 'Lou']),
];

export function said(author: string, text: string): Update {
  return { push: text, words: `${CLUB} | ${author}: ${text}` };
}

export async function joinOverThreeDays(club: Club): Promise<void> {
  const { ada, ben, cam, dee } = club;
  let link = '';
  await ada.use('Ada founds the club, writes a welcome and makes one link', async (it) => {
    await it.createAccount(await club.test.cluster.firstAdminLink(), 'Ada');
    await it.createPool(CLUB);
    await it.say(WELCOME);
    link = await it.invite();
    await ada.allowNotifications();
  });
  await club.passDays(1);
  await ben.use('Ben joins, and finds the welcome', async (it) => {
    await it.joinAsNewcomer(link, 'Ben');
    await ben.allowNotifications();
    await it.say('Hello from Ben');
    await it.reads(WELCOME);
  });
  await softly('Ada is told of Ben', () => ada.isPushed('Hello from Ben'));
  await club.passDays(1);
  const safari = await club.browserOf('Safari', PHONE);
  await safari.page.addInitScript(imitateIphone, false);
  await safari.open(link);
  await safari.press('Join in the app');
  await safari.button('Copy the link').waitFor();
  await safari.open(AWAY);
  await cam.person.page.addInitScript(imitateIphone, true);
  await cam.use('Cam carries the link into the installed app', async (it) => {
    await it.press('Join with a link');
    await it.page.getByRole('textbox', { name: 'Your invite' }).fill(link);
    await it.press('Open the invite');
    await it.page.getByRole('textbox', { name: 'Your name' }).fill('Cam');
    await it.press('Join with a new account');
    await cam.allowNotifications();
    await it.say('Hello from Cam');
    await it.reads(WELCOME);
    await softly('Cam sees what Ben wrote the day before', () => it.reads('Hello from Ben'));
  });
  await softly('Ada and Ben are told of Cam', () =>
    Promise.all([ada, ben].map((it) => it.isPushed('Hello from Cam'))),
  );
  await club.passDays(1);
  for (const name of AT_COMPUTERS) {
    await club.atComputer(name, `${name} joins`, async (it) => {
      await it.joinAsNewcomer(link, name);
      await it.reads(WELCOME);
    });
  }
  await dee.use('Dee joins, and adds her laptop', async (it) => {
    await it.joinAsNewcomer(link, 'Dee');
    await dee.allowNotifications();
    await it.reads(WELCOME);
    await club.atComputer(LAPTOP, 'the laptop has the club', async (laptop) => {
      await toList(it);
      await openAddDevice(it);
      await enterCode(it, await requestCode(laptop));
      await assertSameDigits(it, laptop);
      await Promise.all([it, laptop].map(confirmDigits));
      await waitUntilAdded(it, 2);
      await enter(laptop);
      await laptop.reads(WELCOME);
    });
    await enter(it);
    await send(it, 'Hello from Dee');
  });
  await ada.answer(said('Dee', 'Hello from Dee'), 'Ada finds everybody', async (it) => {
    for (const name of ['Dee', 'Cam', 'Ben']) await it.reads(`Hello from ${name}`);
    await showMembers(it);
    for (const name of AT_COMPUTERS) await expect(it.list('Members')).toContainText(name);
    await it.press('Close details');
  });
}

/** Runs in each page. Only the installed app has notifications, and neither has Background Sync. */
function imitateIphone(standalone: boolean): void {
  if (!isSecureContext) return;
  Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' });
  Object.defineProperty(navigator, 'standalone', { value: standalone });
  Reflect.deleteProperty(ServiceWorkerRegistration.prototype, 'sync');
  if (!standalone) Reflect.deleteProperty(window, 'Notification');
}

export async function talk(club: Club): Promise<void> {
  const { ada, ben, cam, dee } = club;
  const corrected = 'Training is at six. Sorry, five';
  await cam.use('Cam writes, and corrects it', async (it) => {
    await enter(it);
    await it.say('Training is at six');
    await act(it, 'Training is at six', 'Edit');
    await it.page.keyboard.type('. Sorry, five');
    await it.press('Save the edit');
    await hasLeft(it, corrected);
  });
  await softly('Ada and Dee are told the correction', () =>
    Promise.all([ada, dee].map((it) => it.isPushed(corrected))),
  );
  const video = await readFile(await makeVideo(join(club.directory, 'race.mp4'), 'aac'));
  await ben.answer(
    said('Cam', corrected),
    'Ben reads it, and sends photos and a video',
    async (it) => {
      await message(it, corrected).waitFor();
      await it.drop('race.mp4', 'video/mp4', video);
      await attachPhotos(it, { first: 1, count: 20, sidePixels: 800 });
      await it.press('Send');
      await hasLeft(it, 'race.mp4');
      await hasLeft(it, 'IMG_20.jpg');
    },
  );
  const photos = { push: 'photos', words: `${CLUB} | Ben: 20 photos` };
  await dee.answer(photos, 'Dee sees them, and answers by voice', async (it) => {
    await it.previews('IMG_20.jpg');
    await it.tile('race.mp4').waitFor();
    await it.press('Record a voice message');
    await expect(it.page.getByRole('timer')).not.toHaveText('0:00');
    await it.press('Send the voice message');
    await it.page.getByRole('article', { name: 'Voice message' }).waitFor();
  });
  const voice = { push: 'voice', words: `${CLUB} | Dee: Voice message` };
  await ada.answer(voice, 'Ada listens, and asks a poll', async (it) => {
    await it.press('Play the voice message');
    await it.page.locator('[data-played=true]').first().waitFor();
    await askPoll(it, 'Which day?', ['Saturday', 'Sunday']);
  });
  await dee.useAndKill('Dee writes in a tunnel, and her browser is killed', async (it) => {
    await it.page.context().setOffline(true);
    await it.say('I bring the cake');
    await it.reads('I bring the cake');
  });
  await dee.use('Dee opens the app again, and votes', async (it) => {
    await enter(it);
    await it.goToEnd();
    await it.reads('I bring the cake');
    await vote(it, 'Sunday');
    await hasLeft(it, 'I bring the cake');
  });
  await cam.answer(said('Dee', 'I bring the cake'), 'Cam finds all of it', async (it) => {
    await it.reads('I bring the cake');
    await expect(it.page.locator('.poll-option', { hasText: 'Sunday' })).toContainText('1 vote');
    await it.previews('IMG_20.jpg');
  });
}

export async function talkPrivately(club: Club): Promise<void> {
  const { ada, ben, cam, dee } = club;
  const from = (name: string, text: string) => ({ push: text, words: `${name} | ${text}` });
  await club.passDays(1);
  await ben.use('Ben writes to Cam', async (it) => {
    await startChat(it, 'Cam');
    await it.say(PRIVATE);
    // Whoever is told must find the chat, so Ben does not wait for the tick.
    await cam.isPushed(PRIVATE);
  });
  await cam.answer(from('Ben', PRIVATE), 'Cam answers in the chat', async (it) => {
    await showsPool(it, 'Ben');
    await it.reads(PRIVATE);
    await send(it, 'It went well');
  });
  await ben.answer(
    from('Cam', 'It went well'),
    'Ben calls, and the call ends for both',
    async (it) => {
      await showsPool(it, 'Cam');
      await it.reads('It went well');
      await it.call();
      const call = { push: 'ringing', words: 'Ben | Incoming call', button: 'Accept' };
      await cam.answer(call, 'Cam accepts, and hangs up', async (his) => {
        await his.page.getByText(/With .?Ben.? · \d+:\d\d/).waitFor();
        await his.press('Hang up');
      });
      await it.button('Hang up').waitFor({ state: 'detached' });
    },
  );
  await club.atComputer('Gus', 'Gus pesters Dee', async (it) => {
    await startChat(it, 'Dee');
    await send(it, 'Buy my boat');
  });
  await dee.answer(from('Gus', 'Buy my boat'), 'Dee blocks him', async (it) => {
    await showsPool(it, 'Gus');
    await it.reads('Buy my boat');
    await showMembers(it);
    await it.page
      .getByRole('button', { name: /^(Mute or block|Change the membership of) Gus/ })
      .click();
    await it.press('Block');
    await it.button('Unblock').or(it.button('Unblock Gus')).first().waitFor();
  });
  await club.atComputer('Gus', 'Gus goes on', async (it) => {
    await enter(it, 'Dee');
    await send(it, 'Half the price');
  });
  await ada.use('Ada has seen nothing of all that', async (it) => {
    await enter(it);
    await send(it, 'Boats out at ten');
    await expect(it.page.locator('body')).not.toContainText(/surgery|went well|my boat|privately/);
  });
  await softly('only those are told who should be', async () => {
    await dee.isPushed('Boats out at ten');
    expect(dee.pushed).not.toContain('Half the price');
    for (const other of [ada, dee])
      expect(other.pushed.join()).not.toMatch(/surgery|went well|ringing/);
  });
}

export async function useManyDevices(club: Club): Promise<void> {
  const { ada, cam, dee } = club;
  await club.passDays(1);
  await ada.use('Ada writes', async (it) => {
    await enter(it);
    await send(it, 'Who has the key?');
  });
  await dee.answer(said('Ada', 'Who has the key?'), 'Dee reads on the phone', async (it) => {
    await it.reads('Who has the key?');
    await expect(it.page.locator('.conversation-head')).not.toContainText('Updating');
    await it.messageField.pressSequentially('I think that', { delay: KEYSTROKE_MS });
  });
  await club.atComputer(LAPTOP, 'the laptop agrees, and gets 50 conversations', async (it) => {
    await softly('nothing is unread on the laptop, and the draft is there', async () => {
      await enter(it, 'My devices');
      await expect(rowOf(it, CLUB)).toContainText('I think that');
      await expect(rowOf(it, CLUB).locator('.pool-rail-unread')).toHaveCount(0);
      await expect(it.page.locator('body')).not.toContainText('Half the price');
    });
    for (let number = 1; number <= 48; number++) await it.createPool(`Crew ${number}`);
  });
  await ada.use('Ada sends large photos', async (it) => {
    await attachPhotos(it, { first: 31, count: 3, sidePixels: 1600 });
    await it.press('Send');
    await hasLeft(it, 'IMG_33.jpg');
  });
  const { page } = cam.person;
  const session = await page.context().newCDPSession(page);
  const { origin } = club;
  const { usage } = await session.send('Storage.getUsageAndQuota', { origin });
  await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: usage + 200_000 });
  const photos = { push: 'photos', words: `${CLUB} | Ada: 3 photos` };
  await cam.answer(photos, "Cam's full phone still reads and writes", async (it) => {
    await it.showsPicture('IMG_33.jpg');
    await send(it, 'The key is with me');
    await hasLeft(it, 'The key is with me');
    await session.send('Storage.overrideQuotaForOrigin', { origin });
  });
  await dee.answer(said('Cam', 'The key is with me'), 'Dee finds it among 50', async (it) => {
    await it.reads('The key is with me');
    await it.messageField.fill('');
    await toList(it);
    await rowOf(it, 'Crew 48').waitFor();
  });
}

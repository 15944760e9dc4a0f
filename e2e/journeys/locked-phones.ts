import assert from 'node:assert/strict';
import { join } from 'node:path';
import { decodePush } from '@rockpool/protocol/push';
import { PushServiceStub } from '@rockpool/protocol/testing';
import { openProfile } from '../kit/browser/browser.ts';
import { pageFreezer, processesOf, setVisibility } from '../kit/browser/processes.ts';
import { NotifiedBrowser } from '../kit/devices/notified-browser.ts';
import { attachPhotos } from '../kit/files/photos.ts';
import { type ClusterTest, journey, runOnServers, tags } from '../kit/journey.ts';
import { message } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { withdrawInvites } from '../kit/pools/membership.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';
import { becomes } from '../kit/waiting.ts';

const REMINDER = 'Rockpool | Your last message may not have been sent. Open Rockpool to send it.';

type Phone = Awaited<ReturnType<typeof openPhone>>;

journey(
  'phones are locked right after sending, also without a network, and the other phone rings',
  tags({ tier: 'ci', features: ['notifications', 'welcome'] }),
  async ({ directory, running }) => {
    const stub = running.adopt(await PushServiceStub.start(), (it) => it.close());
    const env = { ROCKPOOL_PUSH_SERVICES: stub.origin };
    const cluster = await RunningCluster.start({ nodes: 1, env });
    await runOnServers(cluster, async (test) => {
      const open = (name: string) => openPhone(test, stub, directory, name);
      const [ada, ben] = [await open('ada'), await open('ben')];
      await test.step('two phones are in a pool with a mailbox', () => meet(test, ada, ben));
      const club = ada.page.url();
      await whileStopped(test, ada, ben);
      await inBackground(test, ada, ben);
      await withReminders(test, ada, ben);
      await afterTap(test, ada, ben);
      await withNewcomers(test, ada, ben, club);
    });
  },
);

async function openPhone(test: ClusterTest, stub: PushServiceStub, parent: string, name: string) {
  const profile = await openProfile(join(parent, name));
  const browser = await NotifiedBrowser.attach(profile, test.cluster.origin, stub);
  const person = await Person.in(profile, name);
  test.defer(() => profile.close());
  const session = await profile.newCDPSession(person.page);
  await session.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  /** Waits until the push service has a push for this phone with this text, or one that rings. */
  const pushOf = async (text: string) => {
    const find = () =>
      stub.requests
        .filter(({ endpoint }) => endpoint === browser.subscription?.endpoint)
        .map(({ body }) => browser.subscription?.decrypt(body) ?? new Uint8Array())
        .find((it) => (decodePush(it)?.call?.state ?? decodePush(it)?.message.text) === text);
    await becomes(() => find() !== undefined, true);
    return find() ?? new Uint8Array();
  };
  return Object.assign(person, { profile, browser, pushOf });
}

async function meet(test: ClusterTest, ada: Phone, ben: Phone): Promise<void> {
  await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
  await ada.createPool('Club');
  await ben.joinAsNewcomer(await ada.invite(), 'Ben');
  await withdrawInvites(ada);
  const pool = ada.page.url();
  await ben.open('about:blank');
  await ada.say('Welcome');
  await ben.open(pool);
  for (const phone of [ada, ben]) {
    await phone.button('Turn on notifications').first().click();
    await isPushedTo(phone);
    // Playwright refuses every permission that it has not granted.
    await phone.profile.grantPermissions(['background-sync', 'microphone'], {
      origin: test.cluster.origin,
    });
  }
  // Ada has the subscription once she has a message that was written after it.
  await ben.say('When is training?');
  await ada.reads('When is training?');
}

async function whileStopped(test: ClusterTest, ada: Phone, ben: Phone): Promise<void> {
  await test.step('an answer and its correction reach a phone that still seems online', async () => {
    const [hers, his] = [await processesOf(ada), await processesOf(ben)];
    await setVisibility(ben, 'hidden');
    const push = await his.whileStopped(async () => {
      await ada.say('Training is at six');
      await ada.say('Sorry, at five');
      await message(ada, 'Sorry, at five').locator('[data-mark=left]').waitFor();
      return hers.whileStopped(() => ben.pushOf('Sorry, at five'));
    });
    await hers.whileStopped(async () => {
      await ben.browser.deliverBytes(push);
      await ben.browser.shows('Club | Ada: Sorry, at five');
      await setVisibility(ben, 'visible');
      await ben.reads('Training is at six');
      await ben.browser.shows();
    });
  });
}

async function inBackground(test: ClusterTest, ada: Phone, ben: Phone): Promise<void> {
  const pool = ben.page.url();
  const freeze = await pageFreezer(ada);
  const thaw =
    await test.step('the worker sends what a frozen page has written without a network', async () => {
      await ben.open('about:blank');
      await ada.profile.setOffline(true);
      await attachPhotos(ada, { first: 1, count: 1, sidePixels: 1600 });
      await ada.press('Send');
      await ada.previews('IMG_1.jpg');
      await ada.say('From the tunnel');
      await ada.reads('From the tunnel');
      await ada.browser.hidePages();
      await setVisibility(ada, 'hidden');
      await becomes(() => ada.browser.syncTags(), ['rockpool-unsent']);
      const goOn = await freeze();
      await ada.profile.setOffline(false);
      await ben.pushOf('From the tunnel');
      await becomes(() => ada.browser.syncTags(), []);
      await ben.open(pool);
      await ben.reads('From the tunnel');
      assert.ok(await ben.save('IMG_1.jpg'));
      return goOn;
    });
  await test.step('the page wakes up, and goes on', async () => {
    await thaw();
    await setVisibility(ada, 'visible');
    await message(ada, 'From the tunnel').locator('[data-mark=withAll]').waitFor();
    await ada.say('Out again');
    await ben.reads('Out again');
    await keepShot(ada, 'locked-phones-back');
  });
  await test.step('a call is declined while no page is open', async () => {
    await ben.open('about:blank');
    await ada.call();
    await ben.browser.deliverBytes(await ben.pushOf('ringing'));
    await ben.browser.shows('Club | Ada: Incoming call');
    await ben.browser.click('Decline');
    await ada.page
      .getByRole('status')
      .getByText(/Ben.* has declined/)
      .waitFor();
    await ada.press('Hang up');
  });
}

async function withReminders(test: ClusterTest, ada: Phone, ben: Phone): Promise<void> {
  await test.step('without Background Sync, the sender is reminded', async () => {
    await ada.page.evaluate(() =>
      Reflect.deleteProperty(ServiceWorkerRegistration.prototype, 'sync'),
    );
    await ada.profile.setOffline(true);
    await ada.say('Another tunnel');
    await setVisibility(ada, 'hidden');
    await ada.browser.shows(REMINDER);
    await ada.profile.setOffline(false);
    await ben.pushOf('Another tunnel');
    await ada.browser.shows();
  });
  await test.step('so is one whose photo is still being prepared', async () => {
    await setVisibility(ada, 'visible');
    const held = await ada.page.evaluateHandle(holdPhotos);
    await attachPhotos(ada, { first: 2, count: 1, sidePixels: 1600 });
    await ada.press('Send');
    await ada.list('Being sent').waitFor();
    await setVisibility(ada, 'hidden');
    await ada.browser.shows(REMINDER);
    await held.evaluate((goOn) => goOn());
    await ada.browser.shows();
  });
}

/** Runs in the page. No photo is decoded until the returned function is called. */
function holdPhotos(): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  const decode = createImageBitmap;
  Object.assign(window, {
    createImageBitmap: (...args: Parameters<typeof decode>) => promise.then(() => decode(...args)),
  });
  return resolve;
}

async function afterTap(test: ClusterTest, ada: Phone, ben: Phone): Promise<void> {
  const { origin } = test.cluster;
  await test.step('notifications stay on although a killed browser has lost localStorage', async () => {
    await setVisibility(ada, 'visible');
    await ada.page.evaluate(() => localStorage.clear());
    await ada.reload();
    await isPushedTo(ada);
  });
  await test.step('the notifications of a first private message and its answer open the chat, and not the club', async () => {
    await ada.press('Chat with Ben');
    const isInChat = () => ada.page.getByRole('heading', { level: 1, name: 'Ben' }).waitFor();
    await isInChat();
    await ada.say('How are you?');
    await message(ada, 'How are you?').locator('[data-mark=left]').waitFor();
    const chat = ada.page.url();
    await ada.open('about:blank');
    await ben.browser.deliverBytes(await ben.pushOf('How are you?'));
    await ben.browser.shows('Ada | How are you?');
    await ben.browser.click();
    await ben.open(origin);
    await ben.reads('How are you?');
    await ben.page.getByRole('heading', { level: 1, name: 'Ada' }).waitFor();
    await ben.say('Surgery on Monday');
    const push = await ada.pushOf('Surgery on Monday');
    await ada.browser.deliverBytes(push);
    await ada.browser.shows('Ben | Surgery on Monday');
    assert.equal(`${origin}/#/pools/${await ada.browser.shownPool()}`, chat);
    // Like iOS, this browser opens the app without the notification's address.
    await ada.browser.click();
    await ada.open(origin);
    await ada.page.waitForURL(`${chat}/messages/*`);
    // A locked browser's worker knows no chats, and opens the pool that the push names.
    assert.equal(`${origin}/#/pools/${decodePush(push)?.message.pool}`, chat);
    await isInChat();
    await ada.reads('Surgery on Monday');
    await keepShot(ada, 'locked-phones-chat');
  });
  await test.step('a push is shown although a page keeps the state of notifications locked', async () => {
    await ada.open(`${origin}/icon-192.png`);
    await ada.page.evaluate(lockNotificationState);
    await ada.browser.deliver('{}');
    await ada.browser.shows('Rockpool | ');
  });
}

async function withNewcomers(
  test: ClusterTest,
  ada: Phone,
  ben: Phone,
  club: string,
): Promise<void> {
  const link = await test.step('Ada makes a link for many, and puts her phone away', async () => {
    await ben.open('about:blank');
    await ada.open(club);
    await ada.reads('Another tunnel');
    const isLeft = ada.page.waitForResponse(
      (it) =>
        it.url().endsWith('/mailbox/put') &&
        !!it.request().postDataBuffer()?.includes('rockpool/welcome'),
    );
    await ada.press('Invite');
    await ada.page.getByText(/^For 100 people, until .* Whoever has the link/).waitFor();
    const made = await ada.page.getByRole('textbox', { name: 'Invite link' }).inputValue();
    await isLeft;
    await keepShot(ada, 'welcome-link');
    await ada.open('about:blank');
    return made;
  });
  await test.step('a newcomer finds names, messages and previews, and his greeting is pushed', async () => {
    const cam = await test.person('cam');
    await cam.joinAsNewcomer(link, 'Cam');
    await cam.reads('When is training?');
    await cam.list('Members').getByText('Ben').first().waitFor();
    await cam.showsPicture('IMG_1.jpg');
    await cam.say('Hello, I am new');
    await Promise.all([ada, ben].map((it) => it.pushOf('Hello, I am new')));
    await keepShot(cam, 'welcome-newcomer');
    assert.deepEqual(cam.complaints, []);
  });
}

/** Runs in the page. The transaction never ends. */
function lockNotificationState(): Promise<void> {
  return new Promise((resolve) => {
    const opening = indexedDB.open('rockpool-notifications');
    opening.onsuccess = () => {
      const store = opening.result.transaction('state', 'readwrite').objectStore('state');
      const read = () => store.count().addEventListener('success', () => resolve(void read()));
      read();
    };
  });
}

function isPushedTo({ page }: Phone): Promise<unknown> {
  return page.waitForFunction(() => localStorage.getItem('rockpool.notifications.push') === 'on');
}

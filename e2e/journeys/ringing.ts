import assert from 'node:assert/strict';
import { decodePush, encodePushWithRecords } from '@rockpool/protocol/push';
import { PushServiceStub } from '@rockpool/protocol/testing';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openProfile } from '../kit/browser/browser.ts';
import { anotherTab, choosePool } from '../kit/browser/web-app.ts';
import { NotifiedBrowser } from '../kit/devices/notified-browser.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { type ClusterTest, journey, runOnServers, tags } from '../kit/journey.ts';
import { useCounterCamera } from '../kit/live/counter-camera.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';
import { becomes, expect } from '../kit/waiting.ts';

interface Scene {
  readonly test: ClusterTest;
  readonly stub: PushServiceStub;
  readonly ada: Person;
  readonly ben: Person;
  readonly browser: NotifiedBrowser;
}

journey(
  'a call rings in one tab and in a closed browser, and is declined, missed and accepted',
  tags({ tier: 'ci', features: ['ringing'] }),
  async ({ directory, running }) => {
    const stub = running.adopt(await PushServiceStub.start(), (it) => it.close());
    const env = { ROCKPOOL_PUSH_SERVICES: stub.origin };
    const cluster = await RunningCluster.start({ nodes: 1, env });
    await runOnServers(cluster, (test) => run(test, stub, directory));
  },
);

async function run(test: ClusterTest, stub: PushServiceStub, directory: string): Promise<void> {
  // Private windows have no notifications.
  const profile = await openProfile(directory);
  await profile.addInitScript(countTones);
  const browser = await NotifiedBrowser.attach(profile, test.cluster.origin, stub);
  const ada = await test.person('ada', { viewport: { width: 1280, height: 800 } });
  const ben = await Person.in(profile, 'ben');
  test.defer(() => profile.close());
  await test.step('two people are in a pool, and one reads elsewhere', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await ada.rename('Ada');
    await ben.joinAsNewcomer(await ada.invite());
    await ben.rename('Ben');
    await ben.press('Turn on notifications');
    await ben.page.waitForFunction(
      () => localStorage.getItem('rockpool.notifications.push') === 'on',
    );
    // Ada has the subscription once she has a message that was written after it.
    await ben.say('Call me when the tide turns');
    await ada.reads('Call me when the tide turns');
    await choosePool(ben, 'My devices');
    for (const { page } of [ada, ben]) await useCounterCamera(page);
  });
  const scene = { test, stub, ada, ben, browser };
  await whileOpen(scene);
  await whileClosed(scene);
  await test.step('a call in another tab ends the one in this tab', async () => {
    for (const person of [ada, ben]) await person.press('Hang up');
    await ben.createPool('Attic');
    await ben.call();
    await ben.button('Hang up').waitFor();
    const tab = await anotherTab(ben, test.cluster.origin);
    await choosePool(tab, 'Harbour');
    await tab.call();
    await ben.button('Hang up').waitFor({ state: 'detached' });
    await tab.press('Hang up');
  });
  assert.deepEqual([...ada.complaints, ...ben.complaints], []);
}

const dialogOf = ({ page }: Person) => page.getByRole('dialog', { name: 'Incoming call' });

async function areConnected(ada: Person, ben: Person): Promise<void> {
  await ada.page.getByText(/With .?Ben.? · \d+:\d\d/).waitFor();
  await ben.page.getByText(/With .?Ada.? · \d+:\d\d/).waitFor();
}

/** Runs in each page. */
function countTones(): void {
  const playing = new Set<BaseAudioContext>();
  const { start } = AudioBufferSourceNode.prototype;
  AudioBufferSourceNode.prototype.start = function (this: AudioBufferSourceNode) {
    if (this.loop && this.buffer?.getChannelData(0).some((sample) => sample > 0.1))
      playing.add(this.context);
    start.call(this);
  };
  Object.assign(window, {
    tones: () => [...playing].filter((it) => it.state === 'running').length,
  });
}

function tonesOf({ page }: Person): Promise<number> {
  return page.evaluate(() => (window as unknown as { tones(): number }).tones());
}

async function whileOpen({ test, ada, ben, browser }: Scene): Promise<void> {
  await test.step('it rings over another pool, and is declined', async () => {
    await ada.call();
    await dialogOf(ben).getByText('is calling Harbour').waitFor();
    await ada.page.getByRole('status').getByText('Ringing…').waitFor();
    await becomes(() => tonesOf(ben), 1);
    await expect(ben.page).toHaveTitle(/Incoming call/);
    await looksRight(ben, 'dialog');
    await ben.press('Decline');
    await ada.page
      .getByRole('status')
      .getByText(/Ben.* has declined/)
      .waitFor();
    await becomes(() => tonesOf(ben), 0);
    await looksRight(ada, 'declined');
    await ada.press('Hang up');
  });
  await test.step('it rings in one tab, until the caller gives up', async () => {
    const tab = await anotherTab(ben, ben.page.url());
    await tab.messageField.waitFor();
    await ada.press('Call again');
    const dialogs = async () => (await dialogOf(ben).count()) + (await dialogOf(tab).count());
    for (const { page } of [ben, tab])
      await page.waitForFunction(() => document.title.includes('Incoming call'));
    await becomes(dialogs, 1);
    await tab.page.close();
    await dialogOf(ben).waitFor();
    await ada.press('Hang up');
    await dialogOf(ben).waitFor({ state: 'detached' });
    await browser.shows('Harbour | Ada: Missed call');
  });
  await test.step('the missed call is called back, and accepted', async () => {
    await choosePool(ben, 'Harbour');
    await ben.page.getByRole('main').getByText('Missed call', { exact: true }).waitFor();
    await looksRight(ben, 'missed');
    await ben.button('Call back').last().click();
    await ada.press('Accept');
    await areConnected(ada, ben);
    await becomes(() => tonesOf(ben), 0);
    await ada.press('Back to the messages');
    await ada.button('Enlarge the call').waitFor();
    await expect(ada.list('People in the call')).toHaveCount(0);
    await looksRight(ada, 'small');
    for (const person of [ada, ben]) await person.press('Hang up');
  });
  await test.step('a video call says so, and is accepted with the camera on', async () => {
    await ben.call('Start a video call');
    await ben.press('Start the call');
    await ada.page.getByRole('dialog', { name: 'Incoming video call' }).waitFor();
    await looksRight(ada, 'video');
    await ada.press('Accept with video');
    await ben.page.locator('.call-tile:not([data-look]) video').waitFor();
    for (const person of [ada, ben]) await person.press('Hang up');
  });
}

async function whileClosed({ test, stub, ada, ben, browser }: Scene): Promise<void> {
  const nextPush = async () =>
    browser.subscription?.decrypt((await stub.next()).body) ?? new Uint8Array();
  await test.step('a closed browser rings, and then shows a missed call', async () => {
    await ben.open('about:blank');
    await ada.list('Members').getByText('Offline').first().waitFor();
    // [RING-4] An open page has got a push too if it took over two seconds to confirm a call.
    stub.skipEarlier();
    await ada.call();
    const ringing = await nextPush();
    await browser.deliverBytes(ringing);
    await browser.shows('Harbour | Ada: Incoming call');
    await ada.press('Hang up');
    await browser.deliverBytes(await nextPush());
    await browser.shows('Harbour | Ada: Missed call');
  });
  await test.step('a push that comes late is a missed call; one in time can be accepted', async () => {
    await ada.call();
    const bytes = await nextPush();
    const push = decodePush(bytes);
    assert.ok(push?.call);
    await browser.deliverBytes(bytes);
    await browser.shows('Harbour | Ada: Incoming call');
    const late = encodePushWithRecords({
      ...push,
      call: { ...push.call, until: Date.now() - 5_000 },
    });
    await browser.deliverBytes(late ?? new Uint8Array());
    await browser.shows('Harbour | Ada: Missed call');
    await browser.deliverBytes(bytes);
    await browser.shows('Harbour | Ada: Incoming call');
    await browser.click('Accept');
    await ben.open(
      `${test.cluster.origin}/#/pools/${push.message.pool}/messages/${push.message.entry}`,
    );
    await areConnected(ada, ben);
    await useCounterCamera(ben.page);
    await browser.shows();
  });
}

async function looksRight(person: Person, name: string): Promise<void> {
  const { page } = person;
  for (const [width, colorScheme] of [
    [390, 'dark'],
    [1280, 'light'],
  ] as const) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    assert.deepEqual(await page.evaluate(findHorizontalScrolling), []);
    await keepShot(person, `ringing-${name}-${width}`);
  }
  assert.deepEqual(await accessibilityFaults(page), []);
}

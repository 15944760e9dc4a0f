import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { COMMAND_PATH } from '@rockpool/cli';
import { decodePush } from '@rockpool/protocol/push';
import { PushServiceStub } from '@rockpool/protocol/testing';
import { openProfile } from '../kit/browser/browser.ts';
import { setVisibility } from '../kit/browser/processes.ts';
import { anotherTab, choosePool, showsPool } from '../kit/browser/web-app.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { NotifiedBrowser } from '../kit/devices/notified-browser.ts';
import { type ClusterTest, journey, runOnServers, tags } from '../kit/journey.ts';
import { act } from '../kit/messages/message-actions.ts';
import { Person } from '../kit/person.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';
import { becomes, expect } from '../kit/waiting.ts';

/** A page sets this to `on` after it has written its subscription into the pool. */
const PUSH_STATE = 'rockpool.notifications.push';

interface Scene {
  readonly test: ClusterTest;
  readonly stub: PushServiceStub;
  readonly directory: string;
  readonly ada: Person;
  readonly ben: Person;
  readonly browser: NotifiedBrowser;
}

journey(
  'a person hears of messages while a tab is open, and by Web Push while none is',
  tags({ tier: 'ci', features: ['notifications', 'own-devices'] }),
  async ({ directory, running }) => {
    const stub = running.adopt(await PushServiceStub.start(), (it) => it.close());
    const env = { ROCKPOOL_PUSH_SERVICES: stub.origin };
    const cluster = await RunningCluster.start({ nodes: 1, env });
    await runOnServers(cluster, (test) => run(test, stub, directory));
  },
);

async function run(test: ClusterTest, stub: PushServiceStub, directory: string): Promise<void> {
  // Private windows have no notifications.
  const profile = await openProfile(join(directory, 'profile'));
  const browser = await NotifiedBrowser.attach(profile, test.cluster.origin, stub);
  const [ada, ben] = [await test.person('ada'), await Person.in(profile, 'ben')];
  test.defer(() => profile.close());
  const scene = { test, stub, directory, ada, ben, browser };
  await test.step('two people are in a pool, and one reads elsewhere', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await ada.rename('Ada');
    await ben.joinAsNewcomer(await ada.invite());
    await ben.rename('Ben');
    await ada.isConnectedTo(1);
    await choosePool(ben, 'My devices');
  });
  await whileOpen(scene);
  const agent = await AgentDevice.create();
  const pushed = await whileClosed(scene, agent).finally(() => agent.leave());
  await afterSenderHasGone(scene);
  const own = await AgentDevice.create();
  await fromOwnCommands(scene, own).finally(() => own.leave());
  await test.step('a test notification takes the way of a push', async () => {
    await inDialog(ben, async () => {
      await ben.press('Send a test notification');
      const { body } = await stub.next();
      await browser.deliverBytes(browser.subscription?.decrypt(body) ?? new Uint8Array());
      await ben.page.getByText('It has arrived').waitFor();
      await browser.shows('Rockpool | Notifications work.');
    });
  });
  await afterLosses(scene);
  await test.step('a pool is muted in its details', async () => {
    await choosePool(ben, 'Harbour');
    await ben.page.getByRole('combobox', { name: 'Notify me of' }).selectOption('none');
    await ben.page.getByRole('img', { name: 'Muted' }).waitFor();
    await chooseLevel(ben, 'Mentions');
    await browser.shows();
  });
  await whileDiscreet(scene, pushed);
  await test.step('signing out ends the subscription', async () => {
    await ben.openSetting('Account');
    await ben.press('Sign out');
    // A page renews its subscription on several occasions, and one of them may fall into the sign-out.
    await ben.page.evaluate(() => {
      const data = { type: 'subscriptionChanged' };
      const tell = () =>
        navigator.serviceWorker.dispatchEvent(new MessageEvent('message', { data }));
      setInterval(tell, 100);
    });
    await ben.press('Sign out and delete');
    await ben.button('Sign in with a passkey').waitFor();
    await becomes(() => browser.subscription, undefined);
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
  });
}

async function afterLosses({ test, stub, ada, ben, browser }: Scene): Promise<void> {
  await test.step('the next start replaces a subscription that its service has ended', async () => {
    const { endpoint = '' } = browser.subscription ?? {};
    stub.unsubscribe(endpoint);
    await inDialog(ben, async () => {
      await ben.press('Send a test notification');
      assert.equal((await stub.next()).status, 410);
    });
    await ben.reload();
    await becomes(() => (browser.subscription?.endpoint ?? endpoint) !== endpoint, true);
  });
  await test.step('an open page subscribes anew when the operator renews the keys', async () => {
    const { endpoint = '' } = browser.subscription ?? {};
    for (const person of [ada, ben]) expectRefusedTickets(person);
    const command = [COMMAND_PATH, 'renew-key', '--push', '--data', test.cluster.dataDirectory];
    await promisify(execFile)(process.execPath, command);
    await becomes(() => (browser.subscription?.endpoint ?? endpoint) !== endpoint, true);
  });
  await test.step('the next start offers notifications whose permission is lost', async () => {
    await ben.page.context().clearPermissions();
    await ben.reload();
    await ben.page.getByText('Notifications have stopped').waitFor();
    await ben.press('Turn on notifications');
    await inDialog(ben, () => ben.page.getByText('Also while Rockpool is closed').waitFor());
  });
}

/** The mailbox must refuse the tickets of a former key. A page then fetches new ones, but its browser logs each refusal. */
function expectRefusedTickets({ page, complaints }: Person): void {
  page.on('console', (message) => {
    const isOfMailbox = message.location().url.includes('/mailbox/');
    if (isOfMailbox && message.text().includes('status of 401')) complaints.pop();
  });
}

function hasTitle({ page }: Person, title: string): Promise<unknown> {
  return page.waitForFunction((it) => document.title === it, title);
}

async function inDialog(person: Person, change: () => Promise<unknown>): Promise<void> {
  await person.openSetting('Notifications');
  await change();
  await person.page.keyboard.press('Escape');
  await person.leavesDialog();
}

/** A message counts as read only after a moment on the screen. */
function hasReadAll({ page }: Person): Promise<void> {
  return page.getByRole('navigation').getByText('unread').waitFor({ state: 'detached' });
}

/** The service worker counts on from what a page has saved. A page that closes at once saves nothing. */
async function hasSavedCount({ page }: Person, count: number): Promise<void> {
  await page.evaluate(async (wanted) => {
    const resultOf = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve) =>
        request.addEventListener('success', () => resolve(request.result)),
      );
    const database = await resultOf(indexedDB.open('rockpool-notifications'));
    const read = () => resultOf(database.transaction('state').objectStore('state').get('state'));
    const endMs = performance.now() + 60_000;
    while ((await read()).unread !== wanted) {
      if (performance.now() > endMs) throw new Error('the count is not saved');
    }
    database.close();
  }, count);
}

async function chooseLevel(person: Person, label: string): Promise<void> {
  await choosePool(person, 'Harbour');
  await person.page.getByRole('combobox', { name: 'Notify me of' }).selectOption({ label });
  await hasReadAll(person);
  await choosePool(person, 'My devices');
}

async function whileOpen({ test, stub, directory, ada, ben, browser }: Scene): Promise<void> {
  await test.step('the permission is asked for only after a click', async () => {
    await ada.say('before');
    await hasTitle(ben, '(1) My devices · Rockpool');
    assert.equal(browser.timesAsked, 0);
    await ben.press('Turn on notifications');
    await inDialog(ben, () => ben.page.getByText('Also while Rockpool is closed').waitFor());
    assert.equal(browser.timesAsked, 1);
    await browser.shows();
  });
  await test.step('a pool has one notification, and the title and the icon count', async () => {
    await ada.say('low water at six');
    await browser.shows('Harbour | Ada: low water at six');
    await ada.say('bring the bucket');
    await browser.shows('Harbour | Ada: bring the bucket');
    await hasTitle(ben, '(3) My devices · Rockpool');
    await becomes(() => browser.badge, 3);
  });
  await test.step('a click opens the message', async () => {
    await browser.click();
    await showsPool(ben, 'Harbour');
    await ben.page.waitForURL(/\/messages\/\w{64}-\w{32}-\d+$/);
    await hasTitle(ben, 'Harbour · Rockpool');
    await browser.shows();
  });
  await test.step('a finished download is told on the page, or else by a notification', async () => {
    const send = async (name: string) => {
      await writeFile(join(directory, name), randomBytes(5_000_000));
      await ada.attach(join(directory, name));
    };
    await send('film.bin');
    await ben.page.getByRole('status').getByText('Download complete: film.bin').waitFor();
    await browser.shows();
    await setVisibility(ben, 'hidden');
    await send('map.bin');
    await browser.shows('Harbour | Ada sent map.bin', 'Harbour | Download complete: map.bin');
    await setVisibility(ben, 'visible');
    await browser.shows();
  });
  await test.step('a pool that another tab shows is not told', async () => {
    const tab = await anotherTab(ben, ben.page.url());
    await showsPool(tab, 'Harbour');
    await choosePool(ben, 'My devices');
    await ada.say('seen over there');
    await tab.reads('seen over there');
    await ben.page.getByRole('navigation').getByText('seen over there').waitFor();
    await hasReadAll(ben);
    await browser.shows();
    await tab.page.close();
  });
  await test.step('a notification goes when its message is deleted', async () => {
    await ada.say('<b>by mistake</b>');
    await browser.shows('Harbour | Ada: <b>by mistake</b>');
    await act(ada, 'by mistake', 'Delete');
    await ada.press('Delete for everybody');
    await browser.shows();
  });
  await test.step('with mentions only those are told, until they are read', async () => {
    await chooseLevel(ben, 'Mentions');
    await ada.say('@Ben, are you coming?');
    await ada.say('for everybody');
    await hasTitle(ben, '(2) My devices · Rockpool');
    await browser.shows('Harbour | Ada: @Ben, are you coming?');
    await choosePool(ben, 'Harbour');
    await hasTitle(ben, 'Harbour · Rockpool');
    await browser.shows();
    await hasSavedCount(ben, 0);
    assert.deepEqual(stub.requests, [], 'an open browser gets no push');
  });
}

/** Runs in the page. An empty page has no storage. */
function forgetPushState(key: string): void {
  if (location.protocol !== 'about:') localStorage.removeItem(key);
}

/** Returns the payload of a push. */
async function whileClosed(
  { test, stub, ada, ben, browser }: Scene,
  agent: AgentDevice,
): Promise<Uint8Array> {
  const { origin } = test.cluster;
  const pushed = await test.step('a closed browser gets a push that only it can read', async () => {
    await ben.open('about:blank');
    await ada.list('Members').getByText('Offline').first().waitFor();
    await ada.say('nothing for him');
    await ada.say('@Ben the tide is turning');
    const { status, body } = await stub.next();
    assert.equal(status, 201);
    assert.ok(!Buffer.from(body).includes('tide') && !test.cluster.output.includes('/send/'));
    const badge = await browser.watchWorkerBadge();
    const payload = browser.subscription?.decrypt(body) ?? new Uint8Array();
    await browser.deliverBytes(payload);
    await browser.shows('Harbour | Ada: @Ben the tide is turning');
    await becomes(badge, 1);
    return payload;
  });
  await test.step('an agent that was added later wakes it too', async () => {
    await agent.joinAccount(ada, 2);
    await ada.list('Members').locator('[data-path=direct]').nth(1).waitFor({ state: 'attached' });
    await ada.say('for the agent');
    await agent.waitForMessage('for the agent');
    await agent.sendMessage('@Ben from the desk', 'Harbour');
    const { body } = await stub.next();
    assert.match(Buffer.from(browser.subscription?.decrypt(body) ?? []).toString(), /the desk/);
  });
  await test.step('a stored push of version 1 is shown, and a malformed one is not', async () => {
    const firstForm = JSON.stringify({ v: 1, ...decodePush(pushed)?.message });
    await browser.deliver(firstForm);
    await browser.shows('Harbour | Ada: @Ben the tide is turning');
    await browser.deliver(firstForm.replace('"entry":"', '"entry":"?dialog=leave'));
    await browser.shows('Harbour | Ada: @Ben the tide is turning', 'Rockpool | New message');
  });
  await test.step('the next visit closes them, and keeps the subscription', async () => {
    const { subscription } = browser;
    await ben.open(origin);
    await ben.reads('@Ben the tide is turning');
    await browser.shows();
    await choosePool(ben, 'My devices');
    assert.equal(browser.subscription, subscription);
  });
  await test.step('a subscription that the browser ends is renewed by a page', async () => {
    await browser.expireSubscription(stub);
    await browser.isSubscribed();
    await ben.open('about:blank');
    await ada.list('Members').getByText('Offline').first().waitFor();
    await browser.expireSubscription(stub);
    await browser.shows('Rockpool | Open Rockpool once, so that it can go on notifying you.');
    await ben.page.addInitScript(forgetPushState, PUSH_STATE);
    await ben.open(origin);
    await browser.isSubscribed();
    await browser.shows();
    // Ada has the new subscription once she has a message that was written after it.
    await ben.page.waitForFunction((key) => localStorage.getItem(key) === 'on', PUSH_STATE);
    await choosePool(ben, 'Harbour');
    await ben.say('I am back');
    await ada.reads('I am back');
    await choosePool(ben, 'My devices');
  });
  // After a kill, Ada's page would need twenty seconds to notice that the agent has gone.
  await agent.stop();
  return pushed;
}

async function afterSenderHasGone({ test, stub, ada, ben, browser }: Scene): Promise<void> {
  const { origin } = test.cluster;
  const pushes =
    await test.step('a sender writes twice to a closed browser, and stops', async () => {
      await ada.say('while he is here');
      await ben.page.getByRole('navigation').getByText('while he is here').waitFor();
      await ben.open('about:blank');
      await ada.list('Members').locator('[data-path=direct]').nth(1).waitFor({ state: 'detached' });
      await ada.say(`too long for a push ${'…'.repeat(500)}`);
      for (const text of ['@Ben the key is under the mat', '@Ben and feed the cat']) {
        const handedOver = ada.page.waitForResponse((it) => it.url().endsWith('/n/1/notify'));
        await ada.say(text);
        await handedOver;
      }
      // The node still holds the second push, for the rest of ten seconds.
      await ada.open('about:blank');
      const bodies = [await stub.next(), await stub.next()];
      return bodies.map(({ body }) => browser.subscription?.decrypt(body) ?? new Uint8Array());
    });
  const [first = new Uint8Array(), second = first] = pushes;
  await test.step('the message is there after the tap, also without a network', async () => {
    await browser.deliverBytes(first);
    await browser.shows('Harbour | Ada: @Ben the key is under the mat');
    await browser.keepsPushes(1);
    const { pool, entry } = decodePush(first)?.message ?? {};
    await ben.page.context().setOffline(true);
    await ben.open(`${origin}/#/pools/${pool}/messages/${entry}`);
    await ben.reads('@Ben the key is under the mat');
    await browser.shows();
    await browser.keepsPushes(0);
    await expect(ben.page.getByText('This message is not on this device')).toHaveCount(0);
    await ben.page.context().setOffline(false);
  });
  await test.step('an open tab shows a pushed message, and the rest follows', async () => {
    await browser.deliverBytes(second);
    await ben.reads('@Ben and feed the cat');
    await ada.open(origin);
    await ben.page.getByText('too long for a push').waitFor();
    await hasReadAll(ben);
    const complaints = ben.complaints.splice(0);
    ben.complaints.push(...complaints.filter((it) => !it.includes('ERR_INTERNET_DISCONNECTED')));
    await browser.shows();
    await choosePool(ben, 'My devices');
  });
}

async function fromOwnCommands(
  { test, stub, ben, browser }: Scene,
  own: AgentDevice,
): Promise<void> {
  const { origin } = test.cluster;
  await test.step("a command notifies its person's open browser, and a copy does not", async () => {
    await choosePool(ben, 'Harbour');
    await own.joinAccount(ben, 2);
    await own.sendMessage('Backup is done', 'me');
    await browser.shows('My devices | Ben: Backup is done');
    const input = '  **not bold**\n\t# no heading\n';
    assert.equal((await own.agent.run(['copy'], { input })).code, 0);
    await hasTitle(ben, '(2) Harbour · Rockpool');
    await ben.page.locator('.pool-rail-newest').getByText('Copied text').waitFor();
    await browser.shows('My devices | Ben: Backup is done');
    await choosePool(ben, 'My devices');
    await ben.page.context().grantPermissions(['clipboard-read', 'clipboard-write'], { origin });
    await ben.page.locator('.copied-text').getByRole('button', { name: 'Copy' }).click();
    await ben.page.getByRole('status').getByText('Copied').waitFor();
    assert.equal(await ben.page.evaluate(() => navigator.clipboard.readText()), input);
    await hasReadAll(ben);
    await browser.shows();
  });
  await test.step('a command wakes the closed browser, which then has the text', async () => {
    await ben.open('about:blank');
    await own.sendMessage('Disk is full', 'me');
    const { body } = await stub.next();
    await own.stop();
    const payload = browser.subscription?.decrypt(body) ?? new Uint8Array();
    await browser.deliverBytes(payload);
    await browser.shows('My devices | Ben: Disk is full');
    const { pool, entry } = decodePush(payload)?.message ?? {};
    await ben.open(`${origin}/#/pools/${pool}/messages/${entry}`);
    await ben.reads('Disk is full');
    await browser.keepsPushes(0);
    await browser.shows();
  });
}

async function whileDiscreet(
  { test, ada, ben, browser }: Scene,
  pushed: Uint8Array,
): Promise<void> {
  await test.step('names and text can be left out', async () => {
    const choose = () => ben.page.getByRole('switch', { name: 'Show names' }).click();
    await inDialog(ben, choose);
    await ada.say('@Ben a secret');
    await browser.shows('Rockpool | New message');
    await inDialog(ben, choose);
    await chooseLevel(ben, 'All messages');
    await browser.shows();
  });
  await test.step('a locked browser shows neither, open or closed', async () => {
    await ben.openSetting('Account');
    await ben.pressAdvanced('Lock this browser');
    await ben.press('Lock with your passkey');
    await ben.button('Unlock with your passkey').waitFor();
    await browser.deliverBytes(pushed);
    await browser.shows('Rockpool | New message');
    await browser.keepsPushes(0);
    await ben.press('Unlock with your passkey');
    await choosePool(ben, 'Harbour');
    await browser.shows();
    await choosePool(ben, 'My devices');
    await ada.say('another secret');
    await browser.shows('Rockpool | New message');
    await hasTitle(ben, '(1) Rockpool');
    await chooseLevel(ben, 'All messages');
  });
  await test.step('quiet hours are quiet', async () => {
    const hour = (from: number) =>
      new Date(Date.now() + from * 3_600_000).toTimeString().slice(0, 5);
    await inDialog(ben, async () => {
      await ben.page.getByRole('switch', { name: 'Quiet hours' }).click();
      await ben.page.getByLabel('From', { exact: true }).fill(hour(-1));
      await ben.page.getByLabel('Until').fill(hour(1));
    });
    await ada.say('good night');
    await hasTitle(ben, '(1) Rockpool');
    await browser.shows();
  });
}

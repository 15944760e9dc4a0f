// What commands do in "My devices": messages that notify, and the clipboard.

import { MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { UpdateWatcher } from '../../src/features/notifications/updates.ts';
import type { TestClient } from '../../testing/index.ts';
import { fileOf, furtherDevice, reopen, stopAll, TestWorld, textsOf } from '../../testing/index.ts';
import { MOMENT_MS, ZONE } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const BY_COMMAND = { notifiesMe: true };

/** A person in no pool, with a subscribed phone and a computer. */
async function twoDevices(mailbox: 'up' | 'none' = 'none') {
  const world = new TestWorld();
  if (mailbox === 'up') world.cluster.mailbox.state = 'up';
  const pocket = world.device();
  const phone = pocket.open(world.adminFragment);
  await phone.succeeds(phone.rockpool.createAccount());
  const browser = createTestSubscription('https://push.example/send/ada');
  const { endpoint, key, auth } = browser;
  await phone.succeeds(phone.rockpool.setPushSubscription({ endpoint, key, auth, zone: ZONE }));
  const { client: desk, place: office } = await furtherDevice(pocket, 'desktop');
  const settle = () => world.time.pass(PUSH_PAUSE_MS + MOMENT_MS);
  await settle();
  const own = desk.view.ownPool?.id ?? '';
  const pushes = () =>
    world.cluster.notify.pushes.map((it) => decodePush(browser.decrypt(it.body)));
  const copy = (client: TestClient, text: string) =>
    client.succeeds(client.rockpool.copyText(own, text));
  const paste = (client: TestClient) => client.succeeds(client.rockpool.readClipboard(own));
  return { world, pocket, office, phone, desk, own, settle, pushes, copy, paste };
}

t.test('[PUSH-19] a closed phone is woken for commands, and for no note or copy', async (t) => {
  const { phone, desk, own, settle, pushes, copy } = await twoDevices();
  const { rockpool } = desk;
  await phone.stop();
  await settle();
  const { entryId = '' } = await desk.succeeds(rockpool.sendText(own, 'a note'));
  await desk.succeeds(rockpool.editText(own, entryId, 'an edited note'));
  await copy(desk, 'a password');
  await settle();
  t.same(pushes(), []);
  await desk.succeeds(rockpool.sendText(own, 'Disk is full', BY_COMMAND));
  await settle();
  await desk.succeeds(rockpool.offerFile(own, fileOf('df.txt', utf8('x')), BY_COMMAND));
  await settle();
  t.match(pushes(), [
    { message: { pool: own, poolName: 'My devices', text: 'Disk is full' } },
    { message: { kind: 'file', text: 'df.txt' } },
  ]);
  const carried = pushes().flatMap((it) => it?.records?.map(({ body = [] }) => body) ?? []);
  const bodies = Buffer.concat(carried.map((it) => Buffer.from(it))).toString();
  t.match(bodies, 'Disk is full');
  t.notMatch(bodies, 'a password');
  await desk.stop();
});

t.test('[PUSH-19] an open phone tells of commands only, and gets no push', async (t) => {
  const { world, phone, desk, own, settle, pushes, copy } = await twoDevices();
  const told: string[] = [];
  for (const [name, { rockpool }] of Object.entries({ phone, desk })) {
    const watcher = new UpdateWatcher();
    const look = () => {
      for (const { entry } of watcher.next(rockpool.view(), world.time.nowMs()).messages)
        told.push(`${name}: ${entry.kind === 'text' && entry.text}`);
    };
    look();
    rockpool.subscribe(look);
  }
  await settle();
  await desk.succeeds(desk.rockpool.sendText(own, 'Disk is full', BY_COMMAND));
  await settle();
  await desk.succeeds(desk.rockpool.sendText(own, 'a note'));
  await copy(desk, 'a password');
  await settle();
  t.same([told, pushes()], [['phone: Disk is full'], []]);
  await stopAll(phone, desk);
});

t.test('[OWN-14] a copy arrives exactly, and replaces the one before', async (t) => {
  const { phone, desk, own, settle, copy, paste } = await twoDevices();
  t.same(await paste(phone), {});
  const longest = 'x'.repeat(MESSAGE_TEXT_BYTES_MAX);
  for (const text of ['\n\t**a** \n\n', 'a\r\nb\r\n', '\ufeffmarked', longest, 'last']) {
    await copy(desk, text);
    await settle();
    t.ok((await paste(phone)).text === text, JSON.stringify(text.slice(0, 12)));
  }
  for (const text of [' \n', 'a\r\nb\n', 'a\rb', '\x1b[31mred', 'e\u0301'])
    t.equal(await desk.failureOf(desk.rockpool.copyText(own, text)), 'COPY_NOT_EXACT');
  t.equal(await desk.failureOf(desk.rockpool.copyText(own, `${longest}x`)), 'PROTOCOL_TOO_LARGE');
  t.same(textsOf(phone.view.ownPool), ['last']);
  const [, { entryId }] = await Promise.all([copy(phone, 'once'), copy(phone, 'twice')]);
  await settle();
  t.same(textsOf(desk.view.ownPool), ['twice']);
  await desk.succeeds(desk.rockpool.retract(own, entryId));
  await settle();
  t.same(await paste(phone), {}, 'no earlier copy comes back');
  await stopAll(phone, desk);
});

t.test('a text that begins with a byte order mark arrives, and so do later ones', async (t) => {
  const { phone, desk, own, settle } = await twoDevices();
  for (const text of ['\ufeffone', '\n\ufefftwo', 'three'])
    await desk.succeeds(desk.rockpool.sendText(own, text));
  await settle();
  t.same(textsOf(phone.view.ownPool), ['one', 'two', 'three']);
  await stopAll(phone, desk);
});

t.test('[OWN-14] of two copies that were made apart, the earlier is deleted', async (t) => {
  const { pocket, office, phone, desk, settle, copy, paste } = await twoDevices();
  await phone.stop();
  await copy(desk, 'earlier');
  await settle();
  await desk.stop();
  const alone = await reopen(pocket);
  await settle();
  t.same(await paste(alone), { doubt: 'unheard' });
  await copy(alone, 'later');
  const back = await reopen(office);
  await settle();
  for (const client of [alone, back]) t.same(textsOf(client.view.ownPool), ['later']);
  await stopAll(alone, back);
});

t.test(
  '[OWN-14] a device that has just started finds an old copy, or says that it is behind',
  async (t) => {
    const { world, pocket, phone, desk, own, settle, copy, paste } = await twoDevices('up');
    await desk.succeeds(desk.rockpool.setMailbox(own, true));
    await settle();
    await phone.stop();
    await copy(desk, 'old');
    for (let count = 0; count < 250; count++)
      await desk.succeeds(desk.rockpool.sendText(own, `${count}`));
    await settle();
    await desk.stop();
    const started = await reopen(pocket);
    const first = await paste(started);
    t.ok(first.text === 'old' || first.doubt === 'behind', JSON.stringify(first));
    await settle();
    t.same(await paste(started), { text: 'old' });
    await started.stop();
    world.cluster.stopAll();
    const offline = await reopen(pocket);
    t.same(await paste(offline), { text: 'old', doubt: 'behind' });
    await offline.stop();
  },
);

import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import type { Id } from '../../../src/index.ts';
import { STATUS_FILES_MAX } from '../../../src/mailbox/limits.ts';
import { namespacesOf } from '../../../src/mailbox/pool-namespaces.ts';
import { deliveryStatus } from '../../../src/pool/delivery/delivery-status.ts';
import { DAY_MS, joinApart, threeApart, visit } from '../../../testing/apart.ts';
import type { FakeMailbox } from '../../../testing/fake-mailbox.ts';
import { contentHash, hashOf, offer, transferOf } from '../../../testing/files.ts';
import { fileOf, type TestClient, type TestDevice } from '../../../testing/test-client.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const BLOCKS = 3;
const content = new Uint8Array(randomBytes((BLOCKS - 0.5) * BLOCK_BYTES));
const send = (it: TestClient) => offer(it, fileOf('crab.jpg', content, 'image/jpeg'));
const itemsIn = ({ disk }: FakeMailbox) =>
  disk.items.filter((it) => it.kind === 'file' && !it.isDeleted);
const blocksIn = (namespace: FakeMailbox) =>
  itemsIn(namespace).filter(({ from }) => from < BLOCKS).length;
/** In whole copies of the file. */
const uploadsTo = ({ requests }: FakeMailbox) =>
  Math.round(requests.reduce((sum, { body }) => sum + body.length, 0) / content.length);
const stateAt = (place: TestDevice, id: Id) => visit(place, (it) => transferOf(it, id)?.state);
const markOf = ({ pool }: TestClient, id: Id) => {
  const entry = pool.files.find((it) => it.id === id);
  return entry && deliveryStatus(entry, pool)?.state;
};

t.test('[BOX-24] [BKP-12] a photo is uploaded once, and comes unasked', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  const id = await visit(a, send);
  t.equal(await visit(a, (it) => markOf(it, id)), 'left');
  t.equal(await visit(b, (it) => contentHash(it, id)), hashOf(content));
  t.equal(await visit(a, (it) => markOf(it, id)), 'delivered');
  t.equal(await stateAt(c, id), 'complete');
  t.same([uploadsTo(mailbox), uploadsTo(mailbox.backup)], [0, 1]);
  t.same([itemsIn(mailbox).length, blocksIn(mailbox), blocksIn(mailbox.backup)], [1, 0, BLOCKS]);
  await visit(a, (it) => it.succeeds(it.rockpool.retract(it.pool.id, id)));
  t.same([itemsIn(mailbox), itemsIn(mailbox.backup)], [[], []], 'a deletion takes the pointer too');
});

t.test('[BOX-24] a sender who stops after two seconds has left the photo', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  mailbox.roundTripMs = 150;
  const sender = a.open();
  await world.time.pass(3_000);
  const id = await send(sender);
  await world.time.pass(100);
  t.same([markOf(sender, id), sender.pool.mailbox?.files[id]?.state], ['here', 'uploading']);
  await world.time.pass(1_900);
  t.equal(markOf(sender, id), 'left');
  await sender.stop();
  t.equal(await stateAt(b, id), 'complete');
  t.equal(uploadsTo(mailbox), 0);
});

t.test('[BOX-24] a whispered photo is uploaded once', async (t) => {
  const { mailbox, a, b, c, userB } = await threeApart();
  const whisper = (it: TestClient) =>
    it.succeeds(it.rockpool.offerFile(it.pool.id, fileOf('a', content), { whisperTo: userB }));
  const { entryId = '' } = await visit(a, whisper);
  t.equal(await stateAt(c, entryId), undefined);
  t.equal(await stateAt(b, entryId), 'complete');
  t.same([uploadsTo(mailbox), uploadsTo(mailbox.backup)], [0, 1]);
  t.ok(itemsIn(mailbox).every((it) => it.reader !== undefined));
});

for (const state of ['full', 'down', 'silent'] as const) {
  t.test(`[BOX-24] the mailbox takes the photo while the backup is ${state}`, async (t) => {
    const { world, mailbox, a, b } = await threeApart();
    const id = await visit(a, async (it) => {
      mailbox.backup.state = state;
      const id = await send(it);
      if (state === 'silent') await world.time.pass(20_000);
      return id;
    });
    t.equal(blocksIn(mailbox), BLOCKS);
    t.equal(await stateAt(b, id), 'complete');
  });
}

t.test('[BOX-24] a backup that is full or down later causes no second upload', async (t) => {
  const { mailbox, a } = await threeApart();
  const id = await visit(a, send);
  for (const state of ['full', 'down'] as const) {
    mailbox.backup.state = state;
    t.equal(await visit(a, (it) => markOf(it, id)), 'left');
  }
  t.equal(uploadsTo(mailbox), 0);
});

t.test('[BOX-24] a photo goes to the mailbox once its backup is turned off', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  const id = await visit(b, send);
  await visit(a, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, false)));
  t.equal(blocksIn(mailbox), BLOCKS);
  await visit(b);
  t.equal(blocksIn(mailbox), 2 * BLOCKS, 'its author trusts no copy of another account');
  t.equal(await stateAt(c, id), 'complete');
});

t.test('[BOX-25] a recipient who cannot read the backup gets the photo as mail', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const id = await visit(a, send);
  mailbox.backup.lie = (item) => (item.kind === 'file' ? [] : [item]);
  t.equal(await stateAt(b, id), 'waiting');
  await visit(a);
  t.equal(await stateAt(b, id), 'complete');
});

t.test('[BOX-25] [BKP-12] a newcomer gets recent photos unasked, and none again', async (t) => {
  const { world, mailbox, a } = await threeApart();
  const old = await visit(a, (it) => offer(it, fileOf('old.jpg', content.subarray(0, 100))));
  await world.time.pass(20 * DAY_MS);
  const recent = await visit(a, send);
  await world.time.pass(11 * DAY_MS);
  const { place } = await joinApart(world, await visit(a, (it) => it.inviteFragment()));
  for (const it of [a, place, a]) await visit(it);
  t.same([await stateAt(place, old), await stateAt(place, recent)], ['waiting', 'complete']);
  t.same([uploadsTo(mailbox), uploadsTo(mailbox.backup)], [0, 1]);
});

t.test('[BKP-21] a recipient who waits gets a photo as soon as the backup has it', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  const id = await visit(a, send);
  const [mail, backup] = [mailbox.disk, mailbox.backup.disk];
  for (const [namespace, disk] of [
    [mailbox, mail],
    [mailbox.backup, backup],
  ] as const)
    namespace.restore({ ...disk, items: disk.items.filter(({ kind }) => kind !== 'file') });
  const reader = b.open();
  await world.time.pass(2_000);
  t.equal(transferOf(reader, id)?.state, 'waiting');
  const looks = () => mailbox.backup.requests.filter(({ name }) => name === 'look').length;
  const before = looks();
  await world.time.pass(20 * 60_000);
  t.ok(looks() - before > 5 && looks() - before < 20, 'it asks less and less often');
  mailbox.backup.restore(backup);
  mailbox.restore({
    ...mailbox.disk,
    items: [...mailbox.disk.items, ...mail.items.filter(({ kind }) => kind === 'file')],
  });
  await world.time.pass(1_000);
  t.equal(transferOf(reader, id)?.state, 'complete', 'the pointer ends the pause');
  await reader.stop();
});

t.test('[BOX-24] a full mailbox does not hold up a photo that the backup has', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  mailbox.state = 'full';
  const id = await visit(a, async (it) => {
    const id = await send(it);
    await world.time.pass(3_000);
    t.same(it.pool.mailbox?.files[id], { state: 'left' });
    t.equal(markOf(it, id), 'here', 'the mailbox lacks the message itself');
    return id;
  });
  t.equal(await stateAt(b, id), 'complete');
  mailbox.state = 'up';
  t.equal(await visit(a, () => itemsIn(mailbox).length), 1, 'the pointer follows');
});

t.test('[BOX-24] whoever turns the backup off mails the photos that others lack', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  const id = await visit(b, send);
  await visit(a);
  t.equal(blocksIn(mailbox), 0);
  await visit(a, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, false)));
  t.equal(await stateAt(c, id), 'complete');
  await visit(b);
  t.equal(uploadsTo(mailbox), 1);
});

t.test('[BOX-24] a photo that the backup gets again wakes those who lack it', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const id = await visit(a, send);
  mailbox.backup.lose((it) => it.includes('file'));
  t.equal(await stateAt(b, id), 'waiting');
  const [before] = itemsIn(mailbox);
  await visit(a);
  t.equal(blocksIn(mailbox.backup), BLOCKS);
  t.notSame(itemsIn(mailbox), [before], 'the pointer is new');
  t.same([itemsIn(mailbox).length, await stateAt(b, id)], [1, 'complete']);
});

t.test('[BOX-17] a pass over the files lists the devices once', async (t) => {
  const { world, a } = await threeApart();
  await visit(a, async (it) => {
    for (let at = 0; at < 5; at++) await offer(it, fileOf('a.jpg', Uint8Array.of(at)));
    await world.time.pass(3_000);
    const { needs, fileUploader } = namespacesOf(it.openPool).mail.components;
    const calls = t.capture(needs, 'devices', needs.devices);
    await fileUploader.uploadSome();
    t.equal(calls().length, 1);
  });
});

async function sixOnline() {
  const { world, mailbox, a, b, c } = await threeApart();
  const helpers = [b];
  while (helpers.length < 5)
    helpers.push((await joinApart(world, await visit(a, (it) => it.inviteFragment()))).place);
  for (const place of [a, c]) await visit(place);
  mailbox.roundTripMs = 150;
  const online = [a, ...helpers].map((place) => place.open());
  await world.time.pass(10_000);
  return { world, mailbox, online, absent: c };
}

t.test('[BOX-26] one member uploads a photo whose sender has gone', async (t) => {
  const { world, mailbox, online, absent } = await sixOnline();
  const [sender, ...others] = online as [TestClient, ...TestClient[]];
  for (const namespace of [mailbox, mailbox.backup]) namespace.state = 'silent';
  const id = await send(sender);
  await world.time.pass(1_000);
  await sender.stop();
  for (const namespace of [mailbox, mailbox.backup]) namespace.state = 'up';
  const before = uploadsTo(mailbox.backup);
  await world.time.pass(180_000);
  t.same([blocksIn(mailbox.backup), uploadsTo(mailbox.backup) - before], [BLOCKS, 1]);
  for (const it of others) await it.stop();
  t.equal(await stateAt(absent, id), 'complete');
});

t.test('[BOX-26] one member mails a photo when the backup is turned off', async (t) => {
  const { world, mailbox, online, absent } = await sixOnline();
  const [owner, sender, ...others] = online as [TestClient, TestClient, ...TestClient[]];
  const id = await send(sender);
  await world.time.pass(20_000);
  await sender.stop();
  await owner.succeeds(owner.rockpool.setBackup(owner.pool.id, false));
  await world.time.pass(60_000);
  t.same([blocksIn(mailbox), uploadsTo(mailbox)], [BLOCKS, 1]);
  for (const it of [owner, ...others]) await it.stop();
  t.equal(await stateAt(absent, id), 'complete');
});

t.test('[BOX-17] [BOX-24] many files need few requests, and none goes twice', async (t) => {
  const count = STATUS_FILES_MAX + 20;
  const { world, mailbox, a, b, c } = await threeApart();
  const sum = (namespace: FakeMailbox, name: string) =>
    namespace.requests.filter((it) => it.name === name).length;
  await visit(a, async ({ rockpool, pool }) => {
    const offers = Array.from({ length: count }, (_, at) =>
      rockpool.offerFile(pool.id, fileOf(`${at}.jpg`, Uint8Array.of(at, at >> 8), 'image/jpeg')),
    );
    await world.time.settled(Promise.all(offers));
    await world.time.pass(30_000);
  });
  t.equal(itemsIn(mailbox).length, count);
  t.ok(sum(mailbox, 'put') < 60, 'pointers share requests');
  t.ok(sum(mailbox.backup, 'look') < 60, 'the backup is not listed for each file');
  for (const place of [b, c]) await visit(place, () => world.time.pass(30_000));
  await visit(a, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, false)));
  t.equal(itemsIn(mailbox).filter(({ from }) => from === 0).length, 0, 'all have all');
});

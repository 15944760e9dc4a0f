import { BLOCK_BYTES, toHex } from '@rockpool/protocol';
import t from 'tap';
import type { Id } from '../../../src/index.ts';
import { DAY_MS, threeApart, visit } from '../../../testing/apart.ts';
import { act } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { FakeLinks } from '../../../testing/fake-links.ts';
import type { FakeMailbox } from '../../../testing/fake-mailbox.ts';
import { contentHash, hashOf, offer, transferOf, untilComplete } from '../../../testing/files.ts';
import { furtherDevice } from '../../../testing/own-devices.ts';
import { fileOf, type TestClient, TestWorld, twoInAPool } from '../../../testing/test-client.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

const blocksIn = ({ disk }: FakeMailbox) => disk.items.filter(({ kind }) => kind === 'file');
const stateOf = ({ pool }: TestClient, id: Id) => pool.mailbox?.files[id];
const bytesOf = ({ requests }: FakeMailbox) =>
  requests.reduce((sum, { body }) => sum + body.length, 0);
const contentOf = (blocks: number) => new Uint8Array(randomBytes(Math.round(blocks * BLOCK_BYTES)));

t.test('[BOX-16] [BOX-17] a photo and its receipt travel while nobody meets', async (t) => {
  const { a, b } = await threeApart();
  const content = contentOf(2.5);
  const id = await visit(a, (client) => offer(client, fileOf('crab.jpg', content, 'image/jpeg')));
  await visit(a, (client) => {
    t.same(stateOf(client, id), { state: 'left' });
    t.match(transferOf(client, id), { isUnsent: true, delivery: { devices: 0 } });
  });
  t.equal(await visit(b, (client) => contentHash(client, id)), hashOf(content));
  await visit(a, (client) =>
    t.match(transferOf(client, id), { isUnsent: undefined, delivery: { devices: 1 } }),
  );
});

t.test('the view says which of the lacking files are in the mailbox', async (t) => {
  const { world, a, b } = await threeApart();
  await visit(b, (client) =>
    client.succeeds(client.rockpool.setFileSettings({ askAboveBytes: 0 })),
  );
  const left = await visit(a, (client) => offer(client, fileOf('left.bin', contentOf(1))));
  const reader = b.open();
  await reader.until('it is listed', () => reader.view.pools[0]?.mailbox?.listed !== undefined);
  t.same(reader.pool.mailbox?.listed, [left]);
  await reader.succeeds(reader.rockpool.fetchFile(reader.pool.id, left));
  await untilComplete(reader, left);
  await world.time.pass(1_000);
  t.equal(reader.pool.mailbox?.listed, undefined);
  await reader.stop();
});

t.test('[BOX-17] an upload and a download go on where they stopped', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  const content = contentOf(40);
  mailbox.roundTripMs = 100;
  const author = a.open();
  await world.time.pass(3_000);
  const before = bytesOf(mailbox);
  const id = await offer(author, fileOf('film.bin', content));
  await author.until('a part is there', () => blocksIn(mailbox).length >= 10);
  await world.time.pass(60);
  t.match(stateOf(author, id), { state: 'uploading', bytes: Number });
  await author.stop();
  t.ok(blocksIn(mailbox).length < 30);
  await visit(a);
  t.equal(blocksIn(mailbox).length, 40);
  t.ok(bytesOf(mailbox) - before < 1.05 * content.length, 'no block is sent twice');

  const read: number[] = [];
  mailbox.lie = (item) => {
    if (item.kind === 'file') read.push(item.from);
    return [item];
  };
  const reader = b.open();
  await reader.until('it is offered', () => transferOf(reader, id) !== undefined);
  await reader.succeeds(reader.rockpool.fetchFile(reader.pool.id, id));
  await reader.until('a part is here', () => read.length > 12);
  await reader.stop();
  t.ok(read.length < 40);
  t.equal(await visit(b, (client) => contentHash(client, id)), hashOf(content));
  t.equal(read.filter((block) => block === 0).length, 1, 'what had come is not fetched again');
});

t.test(
  '[BOX-17] a file stays direct while its recipient is here, or if it is too large',
  async (t) => {
    const world = new TestWorld();
    const { mailbox } = world.cluster;
    Object.assign(mailbox, { state: 'up', fileBytesMax: 2 * BLOCK_BYTES });
    const { a, b } = await twoInAPool(world);
    await act(a, (rockpool, poolId) => rockpool.setMailbox(poolId, true));
    await untilComplete(b, await offer(a, fileOf('direct', contentOf(1))));
    await b.stop();
    const id = await offer(a, fileOf('large', contentOf(3)));
    await world.time.pass(30_000);
    t.same(blocksIn(mailbox), []);
    t.same(stateOf(a, id), { state: 'tooLarge' });
    await a.stop();
  },
);

t.test('[BOX-16] only the recipient learns of a whispered file', async (t) => {
  const { world, mailbox, a, b, c, userB } = await threeApart();
  const content = contentOf(0.1);
  const whisper = ({ rockpool, pool }: TestClient) =>
    world.time.settled(
      rockpool.offerFile(pool.id, fileOf('secret', content), { whisperTo: userB }),
    );
  await visit(a, whisper);
  t.same(
    blocksIn(mailbox).map(({ reader }) => reader && toHex(reader)),
    [userB],
  );
  t.same(await visit(c, ({ files }) => files), []);
  t.equal(
    await visit(b, (client) => contentHash(client, client.files[0]?.id ?? '')),
    hashOf(content),
  );
});

t.test('[BOX-17] a new phone gets an old photo from whoever has it', async (t) => {
  const { world, mailbox, a, b, c } = await threeApart();
  const content = contentOf(1.5);
  const id = await visit(a, (client) => offer(client, fileOf('crab.jpg', content)));
  await visit(c);
  world.time.jump(31 * DAY_MS);
  t.same(blocksIn(mailbox), []);
  const { place: phone, client } = await furtherDevice(b, 'phone');
  await world.time.pass(3_000);
  await client.stop();
  for (const place of [c, phone, c]) await visit(place);
  t.equal(await visit(phone, (again) => contentHash(again, id)), hashOf(content));
});

t.test(
  '[BOX-13] a deleted file leaves the mailbox, also if it was deleted without a network',
  async (t) => {
    const { mailbox, a, b } = await threeApart();
    const id = await visit(a, (client) => offer(client, fileOf('mistake', contentOf(1))));
    mailbox.state = 'down';
    await visit(a, (client) => act(client, (rockpool, poolId) => rockpool.retract(poolId, id)));
    mailbox.state = 'up';
    t.equal(blocksIn(mailbox).length, 1);
    await visit(a);
    t.same(blocksIn(mailbox), []);
    t.same(await visit(b, ({ files }) => files), []);
  },
);

t.test('a changed block is refused, named, and uploaded again', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const content = contentOf(3);
  const id = await visit(a, (client) => offer(client, fileOf('crab.jpg', content)));
  const flipped = (data: Uint8Array) => data.map((byte, at) => (at === 99 ? byte ^ 1 : byte));
  const items = mailbox.disk.items.map((it) =>
    it.kind === 'file' && it.from === 1 ? { ...it, data: flipped(it.data) } : it,
  );
  mailbox.restore({ ...mailbox.disk, items });
  await visit(b, (client) => {
    t.equal(client.pool.mailbox?.error, 'faulty');
    t.match(transferOf(client, id), { state: 'waiting', bytesHeld: 2 * BLOCK_BYTES });
  });
  await visit(a);
  t.equal(await visit(b, (client) => contentHash(client, id)), hashOf(content));
});

t.test('an evicted file goes again only when somebody wants it', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const first = await visit(a, (client) => offer(client, fileOf('first', contentOf(1))));
  const [evicted] = blocksIn(mailbox);
  await visit(a, (client) => offer(client, fileOf('second', contentOf(1))));
  mailbox.restore({ ...mailbox.disk, items: mailbox.disk.items.filter((it) => it !== evicted) });
  await visit(a);
  t.same(await visit(a, (client) => stateOf(client, first)), { state: 'noRoom' });
  t.equal(blocksIn(mailbox).length, 1);
  for (const place of [b, a]) await visit(place);
  t.match(await visit(b, (client) => transferOf(client, first)), { state: 'complete' });
});

t.test(
  'a download that the disk refuses fails, and goes on when it is asked for again',
  async (t) => {
    const { world, mailbox, a, b } = await threeApart();
    const id = await visit(a, (client) => offer(client, fileOf('crab.jpg', contentOf(3))));
    const write = b.blobs.write.bind(b.blobs);
    b.blobs.write = () => Promise.reject(new DOMException('full', 'QuotaExceededError'));
    await visit(b, async (client) => {
      t.match(transferOf(client, id), { state: 'failed', failure: 'STORE_FULL' });
      const before = mailbox.requests.length;
      await world.time.pass(20_000);
      t.ok(mailbox.requests.length - before < 5);
      b.blobs.write = write;
      await client.succeeds(client.rockpool.fetchFile(client.pool.id, id));
      await untilComplete(client, id);
    });
  },
);

/** Files of 128 blocks in all are in the box, and are fetched while their author is online with this upload. */
async function fetchedBeside(
  blocksPerSecond: number,
  state: FakeMailbox['state'] = 'up',
  files = 1,
) {
  const { world, mailbox, a, b } = await threeApart();
  await visit(b, (it) => it.succeeds(it.rockpool.setFileSettings({ askAboveBytes: 0 })));
  const contents = Array.from({ length: files }, (_, at) => contentOf(128 / files).slice(at));
  const ids = await visit(a, (client) =>
    Array.fromAsync(contents, (content) => offer(client, fileOf('film.bin', content))),
  );
  const links = new FakeLinks();
  world.peers.links = links;
  const [author, reader] = [a.open(), b.open()];
  links.uploadRates.set(author.tab, blocksPerSecond * BLOCK_BYTES);
  await world.time.pass(5_000);
  let fromNamespace = 0;
  Object.assign(mailbox, { state, roundTripMs: 500 });
  mailbox.lie = (item) => {
    if (item.kind === 'file') fromNamespace++;
    return [item];
  };
  const startMs = world.time.nowMs();
  for (const id of ids.toReversed())
    await reader.succeeds(reader.rockpool.fetchFile(reader.pool.id, id));
  for (const id of ids) await untilComplete(reader, id);
  const seconds = (world.time.nowMs() - startMs) / 1000;
  const fromPeer = Math.floor((links.bytesSentBy.get(author.tab) ?? 0) / BLOCK_BYTES);
  const hashes = await Array.fromAsync(ids, (id) => contentHash(reader, id));
  const isIntact = hashes.join() === contents.map(hashOf).join();
  await Promise.all([author.stop(), reader.stop()]);
  return { seconds, fromBox: fromNamespace, fromPeer, isIntact };
}

t.test('[BOX-17] the box and a slow device share a file, and few blocks come twice', async (t) => {
  const { seconds, fromBox: fromNamespace, fromPeer, isIntact } = await fetchedBeside(4);
  t.ok(isIntact);
  t.ok(seconds < 8, `${seconds} s of virtual time, where the device alone needs 32`);
  t.ok(
    fromPeer >= 16 && fromNamespace + fromPeer <= 140,
    `${fromNamespace} and ${fromPeer} blocks`,
  );
});

t.test('[BOX-17] the box and a slow device share many small files', async (t) => {
  const { fromBox: fromNamespace, fromPeer, isIntact } = await fetchedBeside(6, 'up', 64);
  t.ok(
    isIntact && fromNamespace >= 64 && fromNamespace + fromPeer <= 140,
    `${fromNamespace} and ${fromPeer} blocks`,
  );
});

t.test('[BOX-17] the box is left alone while a device sends fast', async (t) => {
  t.has(await fetchedBeside(12), { fromBox: 0, fromPeer: 128, isIntact: true });
});

t.test('a box that does not answer does not hold up a slow device', async (t) => {
  const { seconds, isIntact } = await fetchedBeside(4, 'silent');
  t.ok(isIntact && seconds < 33, `${seconds} s of virtual time`);
});

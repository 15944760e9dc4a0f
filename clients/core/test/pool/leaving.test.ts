// What stays on a person's devices of a pool that they are out of.

import t from 'tap';
import { logKeys, poolPrefixes, rowKeys } from '../../src/base/store/row-keys.ts';
import { createRockpool, type StorePort, unsentIn } from '../../src/index.ts';
import { threeApart, visit } from '../../testing/apart.ts';
import { takeAllForJoiningOnRequest } from '../../testing/chats.ts';
import { act, say, storedText, userOf } from '../../testing/conversation.ts';
import { contentHash, hashOf, offer, untilComplete } from '../../testing/files.ts';
import { furtherDevice, reopen, stopAll, textsOf } from '../../testing/own-devices.ts';
import { fileOf, TestClient, type TestDevice, twoInAPool } from '../../testing/test-client.ts';

const CONTENT = new Uint8Array(300_000).fill(7);
const WORDS = /secret|Harbour/;

const leave = (client: TestClient, poolId = client.pool.id) =>
  client.succeeds(client.rockpool.endMembership(poolId, userOf(client)));

async function joinAgain(owner: TestClient, client: TestClient): Promise<void> {
  await client.succeeds(client.rockpool.acceptInvite(await owner.inviteFragment()));
  await client.world.time.pass(20_000);
}

/** `b` has texts, an edit, a whisper, two files and a draft, also on a second device. */
async function withHistory() {
  const two = await twoInAPool();
  const { world, a, b, placeB } = two;
  const { client: phone, place: placePhone } = await furtherDevice(placeB);
  await world.time.pass(5_000);
  const first = await say(a, 'secret one');
  await act(a, (it, pool) => it.editText(pool, first, 'secret edit'));
  await say(b, 'secret two');
  await say(a, 'secret whisper', { whisperTo: userOf(b) });
  const fileId = await offer(a, fileOf('secret.txt', CONTENT));
  const whispered = fileOf('secret.bin', new Uint8Array(9));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, whispered, { whisperTo: userOf(b) }));
  for (const client of [b, phone]) await untilComplete(client, fileId);
  await b.succeeds(b.rockpool.search({ words: 'secret' }));
  await act(b, (it, pool) => it.shareDraft(pool, 'secret draft', first));
  await world.time.pass(5_000);
  return { ...two, phone, placePhone, fileId, poolId: a.pool.id };
}

/** An empty room writes the ids of its own logs, what it knows of the time, and that nothing is unread. */
async function remainsOf({ store, blobs }: TestDevice, poolId: string) {
  const keys = (await store.list('')).map(([key]) => key);
  const isOfPool = (key: string) => key.includes(poolId) || /^(file|fileUse|hashes)\//.test(key);
  const rows = keys.filter(
    (key) => isOfPool(key) && !/^(chain|shared|log2?|keeping|unreadRuns)\//.test(key),
  );
  return [(await storedText(store)).match(WORDS)?.[0], await blobs.names(), rows];
}
const NOTHING = [undefined, [], []];

t.test('[CLI-32] leaving erases the pool on each device, also on one that was away', async (t) => {
  const { world, a, b, phone, placeB, placePhone, poolId } = await withHistory();
  await phone.stop();
  await act(b, (it, pool) => it.ignore(pool, userOf(a), 'blocked'));
  await leave(b);
  await world.time.pass(5_000);
  t.same(await remainsOf(placeB, poolId), NOTHING);
  t.same([b.view.me?.leftPoolIds, b.rockpool.transfers()], [[poolId], []]);
  t.ok(b.openPool.ignored.isBlocked(userOf(a)), 'the block stays');
  await b.stop();
  await visit(placePhone);
  t.same(await remainsOf(placePhone, poolId), NOTHING);
  t.same(a.texts, ['secret edit', 'secret two', 'secret whisper']);
  await stopAll(a);
});

t.test('[CLI-32] somebody who is removed keeps what they have', async (t) => {
  const { world, a, b, phone, placeB } = await withHistory();
  await act(a, (it, pool) => it.endMembership(pool, userOf(b)));
  await world.time.pass(2 * 3_600_000);
  t.match(await storedText(placeB.store), /secret one/);
  t.same([(await placeB.blobs.names()).length, b.view.me?.leftPoolIds], [2, undefined]);
  await stopAll(a, b, phone);
});

for (const history of ['all', 'sinceJoining'] as const) {
  t.test(`joining again brings the erased messages back, with history ${history}`, async (t) => {
    const { world, a, b, phone, fileId, placeB, poolId } = await withHistory();
    await act(a, (it, pool) => it.setRules(pool, { history }));
    await leave(b);
    await world.time.pass(5_000);
    t.same(await remainsOf(placeB, poolId), NOTHING);
    await joinAgain(a, b);
    await say(b, 'back');
    await say(phone, 'me too');
    for (const { texts, pool } of [a, b, phone]) {
      t.same(texts, ['secret edit', 'secret two', 'secret whisper', 'back', 'me too']);
      t.same([pool.name, pool.missing, pool.unconfirmed], ['Harbour', undefined, undefined]);
    }
    t.equal(await contentHash(b, fileId), hashOf(CONTENT));
    await stopAll(a, b, phone);
  });
}

t.test('a file stays if it is in another pool too', async (t) => {
  const { world, a, b, phone, placeB, fileId, poolId } = await withHistory();
  await b.succeeds(b.rockpool.forward(poolId, [fileId], b.ownPool.id));
  await leave(b);
  await world.time.pass(5_000);
  const [copy] = b.ownPool.files;
  const opened = await b.succeeds(b.rockpool.openFile(b.ownPool.id, copy?.id ?? ''));
  t.same([opened.size, (await placeB.blobs.names()).length], [CONTENT.length, 1]);
  await stopAll(a, b, phone);
});

t.test('[CLI-32] erasing goes on, whichever write the page has stopped at', async (t) => {
  const { world, a, b, phone, placeB, poolId } = await withHistory();
  await leave(b);
  await stopAll(a, b, phone);
  const afterWrites: TestDevice[] = [];
  const platform = placeB.platform();
  const write: StorePort['write'] = async (rows) => {
    await placeB.store.write(rows);
    const copy = placeB.copy();
    afterWrites.push(copy);
    for (const name of await placeB.blobs.names())
      await copy.blobs.write(name, 0, await placeB.blobs.read(name, 0, Infinity));
  };
  const store = { get: platform.store.get, list: platform.store.list, write };
  const watched = new TestClient(world, createRockpool({ ...platform, store }), {});
  await world.time.pass(5_000);
  await watched.stop();
  const marks = await Promise.all(afterWrites.map(({ store }) => store.list('erasing/')));
  t.ok(marks.flat().length > 5, 'it has taken several writes');
  for (const place of afterWrites) {
    await visit(place, ({ view }) => t.same(view.notices, []));
    t.same(await remainsOf(place, poolId), NOTHING);
  }
});

t.test('each row that is named after a pool is erased with it', async (t) => {
  const pool = new Uint8Array(32).fill(1);
  const ofPool = Object.values(rowKeys).filter((it) => /^\(pool\b/.test(`${it}`));
  const ofLogs = [logKeys(pool, 'first'), logKeys(pool, 'second')].flatMap(Object.values);
  const keys = [...ofPool, ...ofLogs].map((it) => (it.call ? it(pool, pool, 0) : it));
  const isErased = (key: string) => poolPrefixes(pool, false).some((it) => key.startsWith(it));
  t.same(
    keys.filter((key) => !isErased(key)),
    [rowKeys.erasing(pool)],
  );
});

t.test('a log of several pages is erased', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const { id } = b.pool;
  const texts = Array.from({ length: 1_100 }, (_, at) => b.rockpool.sendText(id, `secret ${at}`));
  await a.stop();
  await world.time.settled(Promise.all(texts));
  await leave(b);
  await world.time.pass(5_000);
  t.same(await remainsOf(placeB, id), NOTHING);
  await stopAll(b);
});

t.test('leaving erases what the device knew of the mailbox', async (t) => {
  const { a, b, userC } = await threeApart();
  await visit(b, (it) => it.sendText('secret'));
  await visit(a, (it) => it.sendText('secret too'));
  const poolId = await visit(a, async (it) => {
    const owner = it.pool.members.find(({ isMe, userId }) => !isMe && userId !== userC);
    await act(it, (rockpool, pool) => rockpool.setRole(pool, owner?.userId ?? '', 'owner'));
    await a.store.write([[`mailboxListed/${it.pool.id}/${userC}`, new Uint8Array(1)]]);
    const { id } = it.pool;
    await leave(it);
    return id;
  });
  t.same(await remainsOf(a, poolId), NOTHING);
});

t.test(
  '[CLI-32] the whispers of a chat stay until they are copied, and nothing else',
  async (t) => {
    takeAllForJoiningOnRequest(t);
    const { world, a, b, phone, placeA, placeB, poolId } = await withHistory();
    await phone.stop();
    const chat = await a.succeeds(a.rockpool.startChat(poolId, userOf(b)));
    await a.succeeds(a.rockpool.sendText(chat.poolId, 'Hello'));
    await a.succeeds(a.rockpool.offerFile(chat.poolId, fileOf('map.txt', new Uint8Array(5))));
    await world.time.pass(3_000);
    await b.succeeds(b.rockpool.startChat(poolId, userOf(a)));
    await world.time.pass(10_000);
    await a.stop();
    await leave(b, poolId);
    await world.time.pass(5_000);
    const isWhole = async ({ pool, rockpool }: TestClient) => {
      const file = await b.succeeds(rockpool.openFile(pool.id, pool.files[0]?.id ?? ''));
      t.same([textsOf(pool), pool.files.length, file.size], [['Hello'], 1, 5]);
      t.equal((await placeB.blobs.names()).length, 1);
    };
    await isWhole(b);
    t.notMatch(await storedText(placeB.store), WORDS);
    t.equal(b.engine.openPools.get(poolId)?.entries.privateTexts().length, 2, 'with the invite');
    const back = await reopen(placeA);
    await world.time.pass(2 * 3_600_000);
    await isWhole(b);
    t.same(await placeB.store.list(`record2/${poolId}`), []);
    await stopAll(back, b);
  },
);

t.test('joining again while whispers are kept brings the rest back', async (t) => {
  takeAllForJoiningOnRequest(t);
  const { world, a, b, phone, placeA, poolId } = await withHistory();
  await phone.stop();
  const chat = await a.succeeds(a.rockpool.startChat(poolId, userOf(b)));
  await a.succeeds(a.rockpool.sendText(chat.poolId, 'Hello'));
  await world.time.pass(3_000);
  await b.succeeds(b.rockpool.startChat(poolId, userOf(a)));
  const { link } = await a.succeeds(a.rockpool.invite(poolId));
  await a.stop();
  await leave(b, poolId);
  await world.time.pass(5_000);
  await b.succeeds(b.rockpool.acceptInvite(link.slice(link.indexOf('#') + 1)));
  const back = await reopen(placeA);
  await world.time.pass(60_000);
  const pool = b.view.pools.find(({ id }) => id === poolId);
  t.same(textsOf(pool), ['secret edit', 'secret two', 'secret whisper']);
  await stopAll(back, b);
});

t.test('a deletion that waits in the mailbox is sent', async (t) => {
  const { world, mailbox, a, b, c } = await threeApart();
  const sent = await visit(a, (it) => it.succeeds(it.rockpool.sendText(it.pool.id, 'regretted')));
  await visit(b);
  await visit(a, async (it) => {
    mailbox.state = 'down';
    await it.succeeds(it.rockpool.retract(it.pool.id, sent.entryId ?? ''));
    t.ok(unsentIn([it.pool], 'person').hasDeletions);
    mailbox.state = 'up';
    await world.time.pass(300_000);
    t.notOk(unsentIn([it.pool], 'person').hasDeletions);
  });
  for (const place of [b, c, a]) await visit(place);
  await world.time.pass(40 * 86_400_000);
  await visit(a, (it) =>
    t.notOk(unsentIn([it.pool], 'person').hasDeletions, 'also once it has expired there'),
  );
});

t.test(
  '[CLI-32] a device whose sign-in had expired erases the pool after the next one',
  async (t) => {
    const { world, a, b, phone, placePhone } = await withHistory();
    await phone.stop();
    await leave(b);
    await stopAll(a, b);
    world.time.jump(95 * 86_400_000);
    await visit(placePhone, async (it) => {
      t.match(await storedText(placePhone.store), /secret one/);
      await it.succeeds(it.rockpool.signIn());
      await world.time.pass(30_000);
      t.notMatch(await storedText(placePhone.store), WORDS);
      t.same(await placePhone.blobs.names(), []);
    });
  },
);

import { toBase64url } from '@rockpool/protocol';
import { decodeFileLink } from '@rockpool/protocol/file-link';
import t from 'tap';
import { LinkKey } from '../../../src/features/file-links/link-key.ts';
import {
  createRockpool,
  type FileLinkOptions,
  openFileLink,
  type TransferLimitPort,
} from '../../../src/index.ts';
import { act, restart, storedText, userOf } from '../../../testing/conversation.ts';
import { hashOf, offer, untilComplete } from '../../../testing/files.ts';
import { fileOf, stopAll, TestClient, TestWorld, twoInAPool } from '../../../testing/index.ts';
import { furtherDevice, reopen } from '../../../testing/own-devices.ts';
import { randomBytes, useRealCryptography } from '../../../testing/test-seed.ts';

useRealCryptography(t);

const HOUR_MS = 3_600_000;
const CONTENT = randomBytes(12_000_000);

async function linked(options: Partial<FileLinkOptions> = {}, content = CONTENT) {
  const two = await twoInAPool();
  const { world, a, b } = two;
  await b.stop();
  const entryId = await offer(a, fileOf('Film.mp4', content, 'video/mp4'));
  const all = { lifeMs: HOUR_MS, isOnce: false, ...options };
  const { id, link } = await a.succeeds(a.rockpool.createFileLink(a.pool.id, entryId, all));
  const fragment = link.slice(link.indexOf('#') + 1);
  const open = (typed = fragment) => openFileLink(world.device().platform(), typed);
  return { ...two, entryId, id, fragment, open };
}

t.test('[LINK-1] a visitor gets the file, and nodes see neither name nor key', async (t) => {
  const { world, a, placeA, fragment, open } = await linked();
  const again = await restart(a, placeA);
  const file = await again.succeeds(open(`${fragment}).`));
  t.match(file, { name: 'Film.mp4', size: CONTENT.length, mediaType: 'video/mp4' });
  t.equal(hashOf(await world.time.settled(file.read(0, file.size))), hashOf(CONTENT));
  await file.finish();
  await world.time.pass(1_000);
  t.match(await again.succeeds(again.rockpool.fileLinks()), [{ downloads: 1 }]);
  const link = decodeFileLink(fragment);
  const seen = Buffer.concat(world.cluster.seen);
  t.ok(link.ok && !seen.includes(Buffer.from(link.value.key)));
  t.notOk(seen.includes('Film.mp4') || seen.includes('fingerprint'));
  await again.stop();
});

t.test('[LINK-1] a signal opens only with its key, and only for the other side', async (t) => {
  const platform = new TestWorld().device().platform();
  const key = new LinkKey(platform, randomBytes(32));
  const signal = { type: 'refusal', connection: new Uint8Array(16), reason: 'gone' } as const;
  const body = await key.encrypt('device', signal);
  t.same(await key.open('device', body), signal);
  t.equal(await key.open('visitor', body), undefined);
  t.equal(await new LinkKey(platform, randomBytes(32)).open('device', body), undefined);
  t.equal(await key.open('device', new Uint8Array(1)), undefined);
});

t.test('[LINK-3] a link for one download ends with it, but not by being opened', async (t) => {
  const { world, a, open } = await linked({ isOnce: true });
  await a.succeeds(open());
  const file = await a.succeeds(open());
  await world.time.settled(file.read(0, 10));
  t.equal(await a.failureOf(open()), 'FILE_LINK_BUSY');
  world.peers.closeAll();
  const content = await world.time.settled(file.read(0, file.size));
  t.equal(hashOf(content), hashOf(CONTENT), 'a broken connection is replaced');
  await file.finish();
  await world.time.pass(1_000);
  t.same(await a.succeeds(a.rockpool.fileLinks()), []);
  t.equal(await a.failureOf(open()), 'FILE_LINK_SILENT');
  await a.stop();
});

t.test(
  'a visitor knows within seconds that the sender has left, and goes on if it returns',
  async (t) => {
    const { world, a, placeA, open } = await linked();
    const file = await a.succeeds(open());
    await world.time.settled(file.read(0, 10));
    await world.time.pass(10_000);
    t.notOk(file.isStalled(), 'nothing is read');
    await a.stop();
    const reading = file.read(0, file.size);
    await world.time.pass(4_000);
    t.ok(file.isStalled());
    const again = await restart(a, placeA);
    t.equal(hashOf(await world.time.settled(reading)), hashOf(CONTENT));
    t.notOk(file.isStalled());
    await again.stop();
  },
);

t.test('[LINK-3] revoking a link ends its running download', async (t) => {
  const { world, a, id, open } = await linked();
  const file = await a.succeeds(open());
  await world.time.settled(file.read(0, 10));
  await a.succeeds(a.rockpool.revokeFileLink(id));
  const refused = t.rejects(file.read(0, file.size), /no more/);
  await world.time.pass(60_000);
  await refused;
  t.equal(await a.failureOf(a.rockpool.revokeFileLink(id)), 'FILE_LINK_UNKNOWN');
  await a.stop();
});

t.test('[LINK-3] a link ends with its time and with its file', async (t) => {
  const { world, a, entryId, fragment, open } = await linked({ lifeMs: 60_000 }, randomBytes(9));
  t.equal(await a.failureOf(open(fragment.slice(0, -9))), 'FILE_LINK_BROKEN');
  t.equal(await a.failureOf(open(`file=${toBase64url(randomBytes(70))}`)), 'FILE_LINK_BROKEN');
  const tooLong = { lifeMs: 31 * 24 * HOUR_MS, isOnce: false };
  const refused = a.rockpool.createFileLink(a.pool.id, entryId, tooLong);
  t.equal(await a.failureOf(refused), 'FILE_LINK_LIFE');
  await a.succeeds(a.rockpool.retract(a.pool.id, entryId));
  t.equal(await a.failureOf(open()), 'FILE_LINK_GONE');
  await world.time.pass(60_000);
  t.equal(await a.failureOf(open()), 'FILE_LINK_SILENT');
  await a.stop();
});

t.test('the file of a valid link is not deleted to make room', async (t) => {
  const { a, b } = await twoInAPool();
  const entryId = await offer(a, fileOf('a', randomBytes(1000)));
  await untilComplete(b, entryId);
  const options = { lifeMs: HOUR_MS, isOnce: true };
  const { id } = await b.succeeds(b.rockpool.createFileLink(b.pool.id, entryId, options));
  t.same(await b.succeeds(b.rockpool.freeUp(1)), { freedBytes: 0 });
  await b.succeeds(b.rockpool.revokeFileLink(id));
  t.same(await b.succeeds(b.rockpool.freeUp(1)), { freedBytes: 1000 });
  await stopAll(a, b);
});

const linksOf = (client: TestClient) => client.succeeds(client.rockpool.fileLinks());

/** A link of the laptop `a`, and a phone that has met it. */
async function withPhone(options: Partial<FileLinkOptions> = {}) {
  const made = await linked(options, randomBytes(9));
  const { client: phone, place: phonePlace } = await furtherDevice(made.placeA);
  await made.world.time.pass(5_000);
  return { ...made, phone, phonePlace };
}

t.test(
  '[LINK-4] another device lists a link, and revokes it while its maker is away',
  async (t) => {
    const { world, a, placeA, phone, id, open } = await withPhone();
    const [link] = await linksOf(a);
    t.same(await linksOf(phone), [{ ...link, deviceId: a.view.me?.deviceId }]);
    await a.stop();
    const backup = placeA.store.copy();
    await phone.succeeds(phone.rockpool.revokeFileLink(id));
    t.match(await linksOf(phone), [{ id, isRevoked: true }], 'it is not said to have ended');
    for (const store of [placeA.store, backup]) {
      placeA.store = store;
      const laptop = await reopen(placeA);
      await world.time.pass(5_000);
      t.equal(await laptop.failureOf(open()), 'FILE_LINK_SILENT');
      t.same([await linksOf(laptop), await linksOf(phone)], [[], []]);
      await laptop.stop();
    }
    await phone.stop();
  },
);

t.test('[LINK-4] no list and no store keeps a link whose message is gone', async (t) => {
  for (const end of ['deleted', 'expired']) {
    const { world, a, placeA, phone, phonePlace, entryId } = await withPhone({
      lifeMs: 99 * HOUR_MS,
    });
    if (end === 'deleted') await act(phone, (rockpool, pool) => rockpool.retract(pool, entryId));
    else await act(a, (rockpool, pool) => rockpool.setRules(pool, { keptDays: 1 }));
    world.time.jump(30 * HOUR_MS);
    await world.time.pass(60_000);
    for (const { store } of [placeA, phonePlace]) t.notMatch(await storedText(store), /Film/, end);
    t.same([await linksOf(a), await linksOf(phone)], [[], []], end);
    await stopAll(a, phone);
  }
});

t.test(
  '[LINK-4] a link outlasts the time limit of another device, but not its own device',
  async (t) => {
    const { world, a, phone, id } = await withPhone({ lifeMs: 99 * HOUR_MS });
    await act(phone, (rockpool, pool) => rockpool.setKeptDaysHere(pool, 1));
    world.time.jump(30 * HOUR_MS);
    await world.time.pass(60_000);
    t.same(phone.pool.files, []);
    t.match([await linksOf(phone), await linksOf(a)], [[{ id }], [{ id }]]);
    const laptopId = a.view.me?.deviceId ?? '';
    await a.stop();
    await phone.succeeds(phone.rockpool.shutOutDevice(laptopId));
    t.same(await linksOf(phone), []);
    await phone.stop();
  },
);

t.test('[LINK-4] a link ends with the copy of its file, and with the membership', async (t) => {
  const { a, b } = await twoInAPool();
  const entryIds = [
    await offer(a, fileOf('a', randomBytes(9))),
    await offer(a, fileOf('b', randomBytes(9))),
  ];
  for (const entryId of entryIds) {
    await untilComplete(b, entryId);
    await b.succeeds(
      b.rockpool.createFileLink(b.pool.id, entryId, { lifeMs: HOUR_MS, isOnce: true }),
    );
  }
  await act(b, (rockpool, pool) => rockpool.deleteFileHere(pool, entryIds[0] ?? ''));
  t.same(
    (await linksOf(b)).map(({ name }) => name),
    ['b'],
  );
  await act(b, (rockpool, pool) => rockpool.endMembership(pool, userOf(b)));
  t.same(await linksOf(b), []);
  await stopAll(a, b);
});

t.test('what a link sends obeys the limits of the device', async (t) => {
  const content = CONTENT.subarray(0, 1_000_000);
  const { world, a, placeA, open } = await linked({}, content);
  await a.stop();
  const BYTES_PER_MS = 100;
  const transferLimits: TransferLimitPort = {
    isPaused: false,
    consume: () => true,
    acquire: (_, bytes) =>
      new Promise((resolve) => world.time.after(bytes / BYTES_PER_MS, resolve)),
    watch: () => () => {},
  };
  const tab = {};
  const rockpool = createRockpool({ ...placeA.platform('', tab), transferLimits });
  const limited = new TestClient(world, rockpool, tab);
  await limited.until('it is online', () => limited.view.server.status === 'online');
  const file = await limited.succeeds(open());
  const startMs = world.time.nowMs();
  t.equal(hashOf(await world.time.settled(file.read(0, file.size))), hashOf(content));
  t.equal(Math.round((world.time.nowMs() - startMs) / 1_000), 10, 'seconds for 1 MB at 100 kB/s');
  await limited.stop();
});

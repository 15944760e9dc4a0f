// Devices that never meet, and so learn of no copy but that in the backup.

import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { DAY_MS, threeApart, visit } from '../../../testing/apart.ts';
import { contentHash, hashOf, offer, untilComplete } from '../../../testing/files.ts';
import { fileOf, type TestClient, type TestDevice } from '../../../testing/test-client.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const SIZE = 1000;
const limit = (cacheBytes: number) => (it: TestClient) =>
  it.succeeds(it.rockpool.setFileSettings({ cacheBytes }));
const held = ({ files }: TestClient) =>
  files.filter(({ transfer }) => transfer.state === 'complete').map(({ name }) => name);
const settled = (place: TestDevice, cacheBytes?: number) =>
  visit(place, async (it) => {
    if (cacheBytes) await limit(cacheBytes)(it);
    await it.world.time.pass(60_000);
    const asked = await it.succeeds(it.rockpool.lastCopies());
    return { held: held(it), asked: asked.length, isFull: it.view.me?.isStorageFull === true };
  });
const send =
  (names: string, size = SIZE) =>
  async (it: TestClient) => {
    for (const name of names) await offer(it, fileOf(name, new Uint8Array(randomBytes(size))));
  };

t.test(
  '[FILE-21] a full phone makes room and goes on fetching, and the sender keeps all',
  async (t) => {
    const { a, c } = await threeApart();
    for (const place of [a, c]) await visit(place, limit(2 * SIZE));
    for (const names of ['abc', 'def', 'ghi']) {
      await visit(a, send(names));
      await settled(c);
    }
    t.same(await settled(c), { held: ['h', 'i'], asked: 0, isFull: false });
    t.same((await settled(a)).held, [...'abcdefghi']);
  },
);

t.test('[FILE-21] a sender whose sign-in has expired still keeps what it has sent', async (t) => {
  const { world, a, c } = await threeApart();
  await visit(a, send('abc'));
  for (const place of [c, a]) await visit(place);
  await world.time.pass(91 * DAY_MS);
  await visit(a, (it) => it.succeeds(it.rockpool.signIn()));
  t.same((await settled(a, SIZE)).held, [...'abc']);
});

t.test('[FILE-21] nobody is asked about a received file, and it comes back', async (t) => {
  const { a, c } = await threeApart();
  const content = new Uint8Array(randomBytes(16.5 * BLOCK_BYTES));
  const id = await visit(a, (it) => offer(it, fileOf('film', content)));
  await visit(a, send('b'));
  await visit(c, async (it) => {
    const { rockpool, pool } = it;
    t.match(await it.succeeds(rockpool.storage()), {
      files: 2,
      onlyHereFiles: 0,
      onlyMineFiles: 0,
      lastCopyBytes: 0,
    });
    await it.succeeds(rockpool.deleteFileHere(pool.id, id, { keepsLastCopy: true }));
    t.same(await it.succeeds(rockpool.freeUp(SIZE)), { freedBytes: SIZE });
    await it.succeeds(rockpool.fetchFile(pool.id, id));
    await untilComplete(it, id);
    t.equal(await contentHash(it, id), hashOf(content));
  });
});

t.test('[FILE-21] a file stays if the backup lists it and gives out junk or nothing', async (t) => {
  const { mailbox, a, c } = await threeApart();
  await visit(a, send('ab', 1.5 * BLOCK_BYTES));
  await visit(c);
  for (const given of [[], [new Uint8Array(600)]]) {
    mailbox.backup.lie = (it) =>
      it.kind === 'file' && it.from === 1 ? given.map((data) => ({ ...it, data })) : [it];
    t.same(await settled(c, BLOCK_BYTES), { held: ['a', 'b'], asked: 2, isFull: true });
  }
  mailbox.backup.lie = (it) => [it];
  t.same(await settled(c), { held: [], asked: 0, isFull: false });
});

t.test('[FILE-21] a device that reads junk back uploads the file again', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  const id = await visit(a, (it) => offer(it, fileOf('a', new Uint8Array(randomBytes(SIZE)))));
  await visit(c);
  for (const { kind, data } of mailbox.backup.disk.items) if (kind === 'file') data.fill(0);
  t.same((await settled(c, SIZE / 2)).held, []);
  await visit(b, (it) => untilComplete(it, id));
});

t.test('[FILE-21] a backup that is down or turned off counts for nothing', async (t) => {
  const { mailbox, a, c } = await threeApart();
  await visit(a, send('ab'));
  await visit(c);
  mailbox.backup.state = 'down';
  t.same(await settled(c, SIZE), { held: ['a', 'b'], asked: 2, isFull: false });
  mailbox.backup.state = 'up';
  await visit(a, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, false)));
  t.same(await settled(c), { held: ['a', 'b'], asked: 2, isFull: false });
});

t.test('[FILE-21] the backup of a sleeping pool counts too', async (t) => {
  const { world, a, c } = await threeApart();
  c.poolsSleep = true;
  await visit(a, send('abc'));
  await visit(c, async (it) => {
    await world.time.pass(120_000);
    t.notOk(it.engine.openPools.has(it.pool.id), 'the pool sleeps');
    await limit(SIZE)(it);
    await world.time.pass(60_000);
    t.match(await it.succeeds(it.rockpool.storage()), { files: 1, onlyHereFiles: 0 });
  });
});

t.test('[BKP-18] the last member is warned of the files that end with the pool', async (t) => {
  const { a, b, c, userB } = await threeApart();
  await visit(b, send('a'));
  await visit(a);
  await visit(c, (it) =>
    it.succeeds(it.rockpool.endMembership(it.pool.id, it.view.me?.userId ?? '')),
  );
  await visit(a, async (it) => {
    t.match(await it.succeeds(it.rockpool.storage()), { files: 1, onlyMineFiles: 0 });
    await it.succeeds(it.rockpool.endMembership(it.pool.id, userB));
    t.match(await it.succeeds(it.rockpool.storage()), { files: 1, onlyMineFiles: 1 });
  });
});

import t from 'tap';
import type { Id } from '../../../src/index.ts';
import { SETTLED_FILES_MIN } from '../../../src/mailbox/backup/limits.ts';
import { DAY_MS, visit } from '../../../testing/apart.ts';
import { contentHash, hashOf, offer, transferOf } from '../../../testing/files.ts';
import { poolWithOldFiles } from '../../../testing/old-files.ts';
import { fileOf, type TestClient, TestWorld } from '../../../testing/test-client.ts';

const COUNT = SETTLED_FILES_MIN + 8;

const world = new TestWorld();
const { backup } = world.cluster.mailbox;
const owner = Object.assign(world.device(), { entriesShown: 20 });
const { member, firstId, first } = await poolWithOldFiles(owner, COUNT);

const setBackup = (isOn: boolean) =>
  visit(owner, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, isOn)));
const readIds = () => visit(owner, ({ pool }) => pool.files.map(({ id }) => id));
const meet = () => visit(owner, () => visit(member));
const fetched = (id: Id) => (it: TestClient) => it.succeeds(it.rockpool.fetchFile(it.pool.id, id));

t.test('[FILE-26] a file that only the backup had is unsent again without it', async (t) => {
  t.same(await readIds(), []);
  await visit(member);
  await setBackup(false);
  t.same(await readIds(), [firstId]);
});

t.test('[FILE-26] a status that wants a settled file has only its offer read', async (t) => {
  await meet();
  await visit(owner);
  t.same(await readIds(), [], 'the member has the file now');
  await visit(member, async (it) => {
    await it.succeeds(it.rockpool.deleteFileHere(it.pool.id, firstId));
  });
  await world.time.pass(31 * DAY_MS);
  await visit(member, fetched(firstId));
  t.equal(await visit(member, (it) => transferOf(it, firstId)?.state), 'waiting');
  await visit(owner, ({ pool }) => t.equal(pool.hasOlderFiles, true));
  t.equal(await visit(member, (it) => contentHash(it, firstId)), hashOf(first));
});

t.test(
  '[FILE-26] a backup that is turned on gets the files that were settled without it',
  async (t) => {
    const content = Uint8Array.of(1, 2, 3);
    const id = await visit(owner, (it) => offer(it, fileOf('later.jpg', content, 'image/jpeg')));
    await meet();
    await visit(owner, async (it) => {
      for (let at = 0; at < 60; at++) await it.succeeds(it.rockpool.sendText(it.pool.id, `${at}`));
    });
    await world.time.pass(31 * DAY_MS);
    await visit(owner);
    t.notOk((await readIds()).includes(id));
    const backedUp = () => backup.disk.items.filter((it) => it.kind === 'file' && !it.isDeleted);
    t.equal(backedUp().length, 0, 'the server has erased it');
    await setBackup(true);
    await visit(owner);
    t.equal(backedUp().length, 2);
  },
);

// Pools with more files than one frame lists, and files with more blocks than one hash page.

import { createHash } from 'node:crypto';
import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { fileOf, type TestClient, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const FILES = 600;
const contentOf = (index: number) => createHash('sha512').update(`${index}`).digest();
const completeFiles = (client: TestClient) =>
  client.files.filter(({ transfer }) => transfer.state === 'complete').length;

/** Number of files whose content matches their name. */
async function right(client: TestClient): Promise<number> {
  let count = 0;
  for (const entry of client.files) {
    const file = await client.succeeds(client.rockpool.openFile(client.pool.id, entry.id));
    const content = await client.world.time.settled(file.read(0, file.size));
    if (Buffer.compare(content, contentOf(Number(entry.name))) === 0) count++;
  }
  return count;
}

t.test(
  'every file of a large pool is served and can be opened after all devices restarted',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    for (let index = 0; index < FILES; index++) {
      await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf(`${index}`, contentOf(index))));
      // Close the receiver while most files are missing.
      if (index === FILES / 3) await b.stop();
    }
    const fragment = await a.inviteFragment();
    await a.stop();
    const author = placeA.open();
    await author.until('it is open', () => author.files.length === FILES);
    t.equal(completeFiles(author), FILES, 'all are shown as complete at once');
    t.equal(await right(author), FILES);
    const receiver = placeB.open();
    await receiver.until('the rest came', () => completeFiles(receiver) === FILES);
    t.equal(await right(receiver), FILES);
    await author.stop();
    await receiver.stop();
    const reopened = placeB.open();
    const later = world.device().open(fragment);
    await later.succeeds(later.rockpool.createAccount());
    await later.until('all came', () => completeFiles(later) === FILES);
    t.equal(await right(later), FILES, 'from a device that only received them');
    await reopened.stop();
    await later.stop();
  },
);

t.test('several large files are downloaded from one device at the same time', async (t) => {
  const { a, b } = await twoInAPool();
  for (let index = 0; index < 4; index++) {
    const content = randomBytes(BLOCK_BYTES * 90);
    await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf(`${index}`, content)));
  }
  await b.until('all came', () => completeFiles(b) === 4);
  t.equal(completeFiles(b), 4);
  await a.stop();
  await b.stop();
});

t.test('files of a connected device are queued while others are received', async (t) => {
  const { world, a, b } = await twoInAPool();
  const states = () =>
    b.files.map(({ transfer }) => (transfer.queued ? 'queued' : transfer.state)).sort();
  // Without blocks, the first downloads do not end.
  world.peers.tamper = (label, frame) => (label === 'bulk' ? undefined : frame);
  for (let index = 0; index < 6; index++) {
    const content = randomBytes(BLOCK_BYTES * 30);
    await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf(`${index}`, content)));
  }
  await b.until('some are received', () => states().includes('receiving'));
  t.same(states(), [...Array(3).fill('queued'), ...Array(3).fill('receiving')]);
  await a.stop();
  await b.until('the sender is gone', () => !states().includes('receiving'));
  t.same(states(), Array(6).fill('waiting'), 'no connected device has them');
  await b.stop();
});

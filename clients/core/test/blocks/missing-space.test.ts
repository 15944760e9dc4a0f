import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { act } from '../../testing/conversation.ts';
import { offer, transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

t.test('[FILE-18] both sides know that a file does not come for lack of room', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  placeB.blobs.spaceBytes = 1_000_000;
  const id = await offer(a, fileOf('a', randomBytes(1000)));
  const other = await offer(a, fileOf('b', randomBytes(1000)));
  await world.time.pass(2_000);
  t.match(transferOf(b, id), { onRequest: true, lacksSpace: true });
  t.same(transferOf(a, id)?.withoutSpace, [b.view.me?.name]);
  await act(b, (rockpool, pool) => rockpool.fetchFile(pool, id));
  await untilComplete(b, id);
  await world.time.pass(1_000);
  t.same([transferOf(b, id)?.lacksSpace, transferOf(a, id)?.withoutSpace], [undefined, undefined]);
  t.ok(transferOf(a, other)?.withoutSpace);
  await b.stop();
  await a.until('the device has left', () => transferOf(a, other)?.withoutSpace === undefined);
  await a.stop();
});

t.test('[FILE-18] a file that needs a request anyway says nothing of the room', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  placeB.blobs.spaceBytes = 1_000_000;
  await act(b, (rockpool) => rockpool.setFileSettings({ askAboveBytes: 0 }));
  const id = await offer(a, fileOf('a', randomBytes(1000)));
  await world.time.pass(2_000);
  t.same([transferOf(b, id)?.lacksSpace, transferOf(a, id)?.withoutSpace], [undefined, undefined]);
  await stopAll(a, b);
});

t.test('[FILE-18] a download that a full disk stops is told, and is not freed', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const write = placeB.blobs.write.bind(placeB.blobs);
  placeB.blobs.write = async (name, offset, data) => {
    if (offset > 0) throw new DOMException('full', 'QuotaExceededError');
    return write(name, offset, data);
  };
  const id = await offer(a, fileOf('a', randomBytes(3 * BLOCK_BYTES)));
  await world.time.pass(2_000);
  t.match(transferOf(b, id), { state: 'failed', lacksSpace: true, bytesHeld: BLOCK_BYTES });
  t.same(transferOf(a, id)?.withoutSpace, [b.view.me?.name]);
  t.same(await b.succeeds(b.rockpool.freeUp(2e9)), { freedBytes: 0 });
  await act(b, (rockpool, pool) => rockpool.pauseFile(pool, id));
  t.same(await b.succeeds(b.rockpool.freeUp(2e9)), { freedBytes: 0 }, 'nor when it is paused');
  placeB.blobs.write = write;
  await act(b, (rockpool, pool) => rockpool.fetchFile(pool, id));
  await untilComplete(b, id);
  t.equal(transferOf(a, id)?.withoutSpace, undefined);
  await stopAll(a, b);
});

import t from 'tap';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const ALL = Number.MAX_SAFE_INTEGER;

t.test('sent files are freed only on request, and only if another device has them', async (t) => {
  const { world, a, b } = await twoInAPool();
  const send = async (from: TestClient, name: string) => {
    const file = fileOf(name, randomBytes(10_000));
    const { entryId } = await from.succeeds(from.rockpool.offerFile(from.pool.id, file));
    await world.time.pass(20_000);
    return entryId;
  };
  const left = () => a.files.flatMap((it) => (it.transfer.state === 'complete' ? it.name : []));
  await send(a, 'received by Ben');
  await b.succeeds(b.rockpool.deleteFileHere(b.pool.id, await send(a, 'deleted by Ben')));
  await world.time.pass(20_000);
  await b.stop();
  await send(a, 'waiting');
  await a.succeeds(a.rockpool.freeUp(ALL));
  t.equal(left().length, 3);
  t.same(await a.succeeds(a.rockpool.freeUp(ALL, undefined, true)), { freedBytes: 10_000 });
  await world.time.pass(1_000);
  t.same(left(), ['deleted by Ben', 'waiting']);
  await stopAll(a);
});

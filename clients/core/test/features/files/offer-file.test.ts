import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { fileOf, twoInAPool } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';
import { addDeviceTo, withAccount } from '../../../testing/two-devices.ts';

t.test('a file that changes while it is read is not offered, and the error says why', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const whole = fileOf('log.txt', new Uint8Array(randomBytes(BLOCK_BYTES * 6)));
  const changing = {
    'became shorter': { ...whole, size: whole.size + 10 },
    'went away': { ...whole, read: async () => Promise.reject(new Error('NotReadableError')) },
    'was written in place': { ...whole, isUnchanged: async () => false },
  };
  for (const [name, source] of Object.entries(changing)) {
    t.equal(await a.failureOf(a.rockpool.offerFile(a.pool.id, source)), 'FILE_CHANGED', name);
  }
  t.same(await placeA.blobs.names(), [], 'nothing of it stays');
  t.same(a.files, []);
  const same = { ...whole, isUnchanged: async () => true };
  await a.succeeds(a.rockpool.offerFile(a.pool.id, same));
  t.equal(a.files.length, 1);
  await a.stop();
  await b.stop();
});

t.test('with `once`, the same file is offered only once, also after a restart', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const content = new Uint8Array(randomBytes(BLOCK_BYTES * 2));
  const offer = (client: typeof a, name: string, once: boolean) => {
    return client.succeeds(
      client.rockpool.offerFile(client.pool.id, fileOf(name, content), { once }),
    );
  };
  const first = await offer(a, 'film.mkv', true);
  t.notOk(first.isEarlier);
  await a.stop();
  const again = placeA.open();
  await world.time.until('opened', () => again.files.length === 1);
  t.same(await offer(again, 'film.mkv', true), { ...first, isEarlier: true });
  t.equal((await placeA.blobs.names()).length, 1, 'its content is kept once');
  await offer(again, 'other name.mkv', true);
  await offer(again, 'film.mkv', false);
  t.equal(again.files.length, 3);
  await world.time.until('told', () => b.files.length === 3);
  await offer(b, 'film.mkv', true);
  t.equal(b.files.length, 4, 'the offer of somebody else is none of this device');
  await again.stop();
  await b.stop();
});

t.test('a file counts as delivered once a device of another person has it', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await b.stop();
  const second = await addDeviceTo({ world, a }, placeA.world.device().open());
  const content = new Uint8Array(randomBytes(BLOCK_BYTES * 2 + 5));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('film.mkv', content)));
  await world.time.until('the own device has it', () => a.files[0]?.transfer.completeOn === 2);
  t.same(a.files[0]?.transfer.delivery, { devices: 0, bytes: 0 });
  await second.stop();
  await a.stop();
});

t.test("if nobody else is in the pool, the person's own devices count as recipients", async (t) => {
  const { world, a, n } = await withAccount();
  const second = await addDeviceTo({ world, a }, n);
  const content = new Uint8Array(randomBytes(BLOCK_BYTES * 2 + 5));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('film.mkv', content)));
  await world.time.until('it is there', () => a.files[0]?.transfer.delivery.devices === 1);
  t.equal(a.files[0]?.transfer.delivery.bytes, content.length);
  await second.stop();
  await a.stop();
});

// What leaving or signing out would lose.

import { fileOf, stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { unsentIn } from '../src/features/devices/unsent.ts';

t.test('a file is unsent while others have only its card', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 1 }));
  await a.sendText('here it comes');
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('film.mkv', new Uint8Array(999))));
  await world.time.pass(5_000);
  t.equal(a.files[0]?.heldByOthers, 1);
  t.match(unsentIn([a.pool]), { texts: 0, files: [{ name: 'film.mkv' }] });
  await b.succeeds(b.rockpool.fetchFile(b.pool.id, b.files[0]?.id ?? ''));
  await world.time.pass(5_000);
  t.same(unsentIn([a.pool]), { texts: 0, files: [] });
  await stopAll(a, b);
});

t.test('notes and files in My devices count while there is no other device', async (t) => {
  const { a, b } = await twoInAPool();
  const { id } = a.ownPool;
  await a.succeeds(a.rockpool.sendText(id, 'door code'));
  await a.succeeds(a.rockpool.offerFile(id, fileOf('ticket.pdf', new Uint8Array(9))));
  t.match(unsentIn([a.ownPool]), { texts: 1, files: [{ name: 'ticket.pdf' }] });
  await stopAll(a, b);
});

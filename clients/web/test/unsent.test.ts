// What leaving or signing out would lose.

import { unsentIn } from '@rockpool/client-core';
import { fileOf, furtherDevice, reopen, stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';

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
  t.same(unsentIn([a.pool]), { texts: 0, files: [], hasDeletions: false });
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

t.test('who leaves a pool loses what only their own devices have', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await a.sendText('all have this');
  await world.time.pass(5_000);
  await b.stop();
  const { client: phone } = await furtherDevice(placeA);
  await a.sendText('only mine have this');
  await world.time.pass(30_000);
  const lost = (without: 'device' | 'person') => unsentIn([a.pool], without).texts;
  t.same([lost('device'), lost('person')], [0, 1]);
  await stopAll(a, phone);
});

t.test('a message that has reached a member through another one is not unsent', async (t) => {
  const { a, b } = await twoInAPool();
  await b.stop();
  await a.sendText('passed on');
  await a.world.time.pass(1_000);
  const logs = Object.keys(a.pool.delivery?.[0]?.lengths ?? {});
  const lengths = Object.fromEntries(logs.map((log) => [log, 99]));
  const reported = (more: object) => [
    { ...a.pool, delivery: [{ id: '', name: '', waiting: 0, lengths, ...more }] },
  ];
  t.equal(unsentIn(reported({})).texts, 0);
  t.equal(
    unsentIn(reported({ hiddenBeforeMs: Number.MAX_SAFE_INTEGER })).texts,
    1,
    'a newcomer has no copy',
  );
  await a.stop();
});

t.test('a deletion is unsent until somebody else has it, however old its message is', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const { entryId = '' } = await a.succeeds(a.rockpool.sendText(a.pool.id, 'regretted'));
  for (let count = 0; count < 30; count++) await a.sendText('later');
  await world.time.pass(5_000);
  await b.stop();
  await a.succeeds(a.rockpool.retract(a.pool.id, entryId));
  await a.stop();
  placeA.entriesShown = 5;
  const again = await reopen(placeA);
  const lost = async () => {
    await world.time.pass(30_000);
    return (['device', 'person'] as const).map((it) => unsentIn([again.pool], it).hasDeletions);
  };
  t.same(await lost(), [true, true]);
  const { client: phone } = await furtherDevice(placeA);
  t.same(await lost(), [false, true]);
  const back = await reopen(placeB);
  t.same(await lost(), [false, false]);
  await stopAll(again, phone, back);
});

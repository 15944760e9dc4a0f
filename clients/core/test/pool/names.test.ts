import fc from 'fast-check';
import t from 'tap';
import { type Rename, Renames } from '../../src/pool/members/renames.ts';
import { fileOf, twoInAPool } from '../../testing/index.ts';

t.test(
  'a name that is empty or too long is refused with its own error, not shortened',
  async (t) => {
    const { a, b } = await twoInAPool();
    const { id } = a.pool;
    const before = a.view.me?.name;
    const long = 'Клуб любителей книг и настольных игр нашего двора на Садовой';
    t.equal(await a.failureOf(a.rockpool.renamePool(id, long)), 'NAME_TOO_LONG');
    t.equal(await a.failureOf(a.rockpool.createPool(long)), 'NAME_TOO_LONG');
    t.equal(await a.failureOf(a.rockpool.renameMe('👨‍👩‍👧‍👦'.repeat(3), 0)), 'NAME_TOO_LONG');
    for (const empty of ['', ' \u200b ']) {
      t.equal(await a.failureOf(a.rockpool.renameMe(empty, 0)), 'NAME_EMPTY');
      t.equal(await a.failureOf(a.rockpool.renamePool(id, empty)), 'NAME_EMPTY');
    }
    t.same([a.view.pools.length, a.pool.name, a.view.me?.name], [1, 'Harbour', before]);
    await a.succeeds(a.rockpool.renameMe('👨‍👩‍👧‍👦'.repeat(2), 0));
    t.equal(a.view.me?.name, '👨‍👩‍👧‍👦'.repeat(2));
    await a.stop();
    await b.stop();
  },
);

t.test('a conversation shows name changes, also after a long history is read', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const before = a.view.me?.name;
  const changes = () =>
    b.pool.entries.flatMap((entry) =>
      entry.kind === 'renamed' ? [[entry.nameBefore, entry.name, entry.mine]] : [],
    );
  t.same(changes(), [], 'the name of a join is no change');
  await a.succeeds(a.rockpool.renameMe('Ada', 7));
  await a.succeeds(a.rockpool.renameMe('Ada', 8));
  for (let i = 0; i < 1_200; i++) void a.rockpool.sendText(a.pool.id, `${i}`);
  await a.sendText('last');
  await a.succeeds(a.rockpool.renameMe('Countess', 8));
  const expected = [
    [before, 'Ada', false],
    ['Ada', 'Countess', false],
  ];
  await world.time.until('told', () => changes().length === 2 && b.texts.length === 1_201);
  t.same(changes(), expected);
  t.equal(b.pool.unread, 1_201, 'they are no messages');
  await b.stop();
  const again = placeB.open();
  await world.time.until('read', () => again.texts.length === 1_201);
  await world.time.pass(1_000);
  const read = again.pool.entries.filter(({ kind }) => kind === 'renamed');
  t.match(read, [
    { nameBefore: before, name: 'Ada' },
    { nameBefore: 'Ada', name: 'Countess' },
  ]);
  await again.stop();
  await a.stop();
});

t.test('a new name is shown wherever an entry names the person', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const { id } = a.pool;
  await a.succeeds(a.rockpool.renameMe('Ada', 7));
  await a.succeeds(a.rockpool.setRole(id, b.view.me?.userId ?? '', 'owner'));
  for (let i = 0; i < 1_200; i++) void a.rockpool.sendText(id, `${i}`);
  await a.succeeds(a.rockpool.offerFile(id, fileOf('tides.txt', new Uint8Array(9))));
  await b.until('it came', () => b.files[0]?.transfer.state === 'complete');
  await world.time.pass(60_000);
  await a.succeeds(a.rockpool.renameMe('Countess', 7));
  await b.until('told', () => b.files[0]?.author.name === 'Countess');
  t.same(b.files[0]?.transfer.sources, ['Countess']);
  await b.stop();
  // Without the index, the name is read after the entries, with the oldest records.
  for (const key of placeB.store.rows.keys()) {
    if (/^(mark|indexed)\//.test(key)) placeB.store.rows.delete(key);
  }
  const again = placeB.open();
  await again.until('read', () => again.texts.length === 1_200);
  const [file] = again.files;
  t.same([file?.author.name, file?.transfer.sources], ['Countess', ['Countess']]);
  const change = again.pool.entries.find(({ kind }) => kind === 'membership');
  t.match(change, { change: 'owner', by: { name: 'Countess', isMe: false } });
  await again.stop();
  await a.stop();
});

t.test('name changes do not depend on the order in which records arrive', (t) => {
  const key = (ms: number) => ({ ms, counter: 0, device: 'd', seq: ms });
  const names = fc.array(fc.constantFrom('Ada', 'Ben', 'Cleo'), { minLength: 1, maxLength: 12 });
  const shuffled = names.chain((list) =>
    fc.tuple(
      fc.constant(list),
      fc.shuffledSubarray([...list.keys()], { minLength: list.length, maxLength: list.length }),
      fc.subarray([...list.keys()]),
    ),
  );
  fc.assert(
    fc.property(shuffled, ([list, order, removed]) => {
      const renames = new Renames();
      const shown = new Map<number, string>();
      const show = (changes: readonly Rename[]) => {
        for (const { record, nameBefore } of changes) {
          if (nameBefore === undefined) shown.delete(record.key.ms);
          else shown.set(record.key.ms, `${nameBefore} > ${record.name}`);
        }
      };
      for (const at of order) {
        show(renames.add({ id: `${at}`, user: 'u', key: key(at), name: list[at] ?? '' }));
      }
      for (const at of removed) {
        shown.delete(at);
        show(renames.remove('u', key(at)));
      }
      const left = [...list.keys()].filter((at) => !removed.includes(at));
      const expected = left.flatMap((at, i) => {
        const before = list[left[i - 1] ?? -1];
        return before === undefined || before === list[at] ? [] : [[at, `${before} > ${list[at]}`]];
      });
      t.same(
        [...shown].sort(([a], [b]) => a - b),
        expected,
      );
    }),
  );
  t.end();
});

t.test('a new name counts although a pool that the person has left has the old one', async (t) => {
  const { b } = await twoInAPool();
  await b.succeeds(b.rockpool.renameMe('Bela', 10));
  await b.succeeds(b.rockpool.endMembership(b.pool.id, b.view.me!.userId));
  await b.succeeds(b.rockpool.renameMe('Bea', 10));
  t.equal(b.view.me?.name, 'Bea');
  await b.succeeds(b.rockpool.createPool('Dunes'));
  t.equal(b.pool.members[0]?.name, 'Bea');
});

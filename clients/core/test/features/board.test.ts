// The whiteboard's records and frames. To the engine, updates are any bytes.

import { encodeCbor } from '@rockpool/protocol';
import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import { readBoardFrame } from '@rockpool/protocol/live';
import fc from 'fast-check';
import t from 'tap';
import { neighboursOf } from '../../src/features/board/board.ts';
import { BoardFeed, type BoardSource } from '../../src/features/board/board-feed.ts';
import { BOARD_RECORDS_MAX } from '../../src/features/board/limits.ts';
import type { BoardEnd, BoardEvents, BoardUpdate, BoardViewer } from '../../src/index.ts';
import { Drops, DueDrops } from '../../src/mailbox/drops.ts';
import { DUE_DROPS_MAX } from '../../src/mailbox/limits.ts';
import type { UploadDeps } from '../../src/mailbox/upload-records.ts';
import { EXPIRY_CHECK_MS } from '../../src/pool/limits.ts';
import { threeApart, visit } from '../../testing/apart.ts';
import { act, join, restart, say, threeInAPool, userOf } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';

function listener() {
  const seen = {
    updates: [] as BoardUpdate[],
    viewers: [] as readonly BoardViewer[],
    isCut: undefined as boolean | undefined,
    end: undefined as BoardEnd | undefined,
    /** The first byte of each update, by order. */
    bytes: () => seen.updates.toSorted((a, b) => a.order - b.order).map(({ update }) => update[0]),
  };
  const events: BoardEvents = {
    onUpdates: (updates) => seen.updates.push(...updates),
    onRead: (isCut) => Object.assign(seen, { isCut }),
    onViewers: (viewers) => Object.assign(seen, { viewers }),
    onClosed: (end) => Object.assign(seen, { end }),
  };
  return { seen, events };
}

async function open(client: TestClient) {
  const { seen, events } = listener();
  const board = await client.succeeds(client.rockpool.openBoard(client.pool.id, events));
  await client.world.time.pass(1_000);
  return Object.assign(seen, board);
}

const draw = (client: TestClient, ...bytes: number[]) =>
  act(client, (it, pool) =>
    it.changeBoard(
      pool,
      bytes.map((byte) => Uint8Array.of(byte)),
    ),
  );

t.test('[BOARD-3] what two draw apart merges in one order, and is no message', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const { unread, entries } = b.pool;
  const live = await open(b);
  await draw(a, 1, 2);
  t.same([live.bytes(), live.isCut], [[1, 2], false]);
  t.same([b.pool.unread, b.pool.entries.length], [unread, entries.length]);
  await b.stop();
  await draw(a, 3);
  await a.stop();
  const laterB = await restart(b, placeB);
  await draw(laterB, 4);
  const laterA = await restart(a, placeA);
  await world.time.pass(3_000);
  const [atA, atB] = [await open(laterA), await open(laterB)];
  t.same(atA.bytes(), [1, 2, 3, 4]);
  const seenFromB = atA.updates.map((it) => ({ ...it, isMine: !it.isMine }));
  t.same(new Set(seenFromB), new Set(atB.updates));
  await stopAll(laterA, laterB);
});

t.test('[BOARD-5] viewers see the newest pointer and preview, which are not stored', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const [atA, atB] = [await open(a), await open(b)];
  t.same(c.pool.boardUserIds?.toSorted(), [userOf(a), userOf(b)].sort());
  const preview = Uint8Array.of(7);
  for (let x = 0; x >= -50; x--) await atA.show({ pointer: [x, 20], preview });
  await world.time.pass(500);
  t.match(atB.viewers, [{ userId: userOf(a), pointer: [-50, 20], preview }]);
  const late = await open(c);
  t.same(late.viewers, atB.viewers);
  t.same(late.updates, []);
  await atA.show({ pointer: [Number.NaN, 1e9], preview: new Uint8Array(100_000) });
  await world.time.pass(500);
  t.same(atB.viewers, []);
  await atA.close();
  await world.time.pass(1_000);
  t.same(c.pool.boardUserIds, [userOf(b)]);
  t.equal(await atA.show({}), false);
  await stopAll(a, b, c);
});

t.test('a board whose tab is gone is closed', async (t) => {
  const { world, a, b } = await twoInAPool();
  let isGone = false;
  const onViewers = () => (isGone ? Promise.reject(new Error('gone')) : undefined);
  await a.succeeds(a.rockpool.openBoard(a.pool.id, { ...listener().events, onViewers }));
  await world.time.pass(1_000);
  t.same(b.pool.boardUserIds, [userOf(a)]);
  isGone = true;
  await world.time.pass(6_000);
  t.equal(b.pool.boardUserIds, undefined);
  await stopAll(a, b);
});

t.test(
  '[BOARD-2] drawings of blocked people and of those who may not write do not count',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    await draw(b, 1);
    await draw(a, 2);
    const before = await open(a);
    await act(a, (it, pool) => it.setRules(pool, { writers: 'owners' }));
    t.equal(before.end, 'outdated');
    const [atA, atB] = [await open(a), await open(b)];
    const update = Uint8Array.of(3);
    t.equal(await b.failureOf(b.rockpool.changeBoard(b.pool.id, [update])), 'POOL_OWNERS_WRITE');
    await world.time.settled(b.openPool.writeSecond('board', { v: 1, update }));
    await atB.show({ pointer: [1, 1], preview: update });
    await world.time.pass(1_000);
    t.same(atA.bytes(), [1, 2]);
    t.same(
      atA.viewers.map(({ preview }) => preview),
      [undefined],
    );
    await act(a, (it, pool) => it.ignore(pool, userOf(b), 'blocked'));
    t.equal(atA.end, 'outdated');
    const after = await open(a);
    t.same([after.bytes(), after.viewers, a.pool.boardUserIds], [[2], [], undefined]);
    await stopAll(a, b);
  },
);

t.test('[BOARD-2] drawings are hidden from newcomers and expire like messages', async (t) => {
  const { world, a, b } = await twoInAPool();
  await draw(a, 1);
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining', keptDays: 1 }));
  const c = await join(a, world.device());
  await world.time.pass(2_000);
  await draw(a, 2);
  t.same((await open(c)).bytes(), [2]);
  await stopAll(b, c);
  const before = await open(a);
  await world.time.pass(24 * 3600 * 1000 + EXPIRY_CHECK_MS);
  await draw(a, 3);
  t.same([before.end, (await open(a)).bytes()], ['outdated', [3]]);
  await stopAll(a);
});

t.test('an update of 100 MB is refused, and so is too much in one day', async (t) => {
  const { a, b } = await twoInAPool();
  await b.stop();
  const change = (count: number, bytes: number) =>
    a.rockpool.changeBoard(a.pool.id, Array(count).fill(new Uint8Array(bytes)));
  t.equal(await a.failureOf(change(1, 100_000_000)), 'BOARD_UPDATE');
  t.equal(await a.failureOf(change(1, 0)), 'BOARD_UPDATE');
  await a.succeeds(change(5, BOARD_UPDATE_BYTES_MAX));
  t.equal(await a.failureOf(change(172, BOARD_UPDATE_BYTES_MAX)), 'BOARD_DAILY_LIMIT');
  t.equal((await open(a)).updates.length, 5);
  await stopAll(a);
});

t.test('a start reads few records of the board, and finds the notes between them', async (t) => {
  // Mailbox and backup read the names and rules several times, which this count cannot tell from drawings.
  withoutDefaults(t);
  const { a, b, placeA } = await twoInAPool();
  await b.stop();
  const entry = await say(a, 'before');
  await draw(a, ...Array(300).fill(1));
  await act(a, (it, pool) => it.editText(pool, entry, 'edited'));
  await draw(a, ...Array(300).fill(2));
  let rows = 0;
  const { store } = placeA;
  const list = store.list.bind(store);
  store.list = async (prefix) => {
    const found = await list(prefix);
    // Without the call that finds the end of each log, for which real stores have a cheaper one.
    if (prefix.split('/').length > 4 && !prefix.includes('mark')) rows += found.length;
    return found;
  };
  const again = await restart(a, placeA);
  t.match(again.pool.entries.at(-1), { text: 'edited' });
  t.ok(rows < 100, `${rows} rows`);
  t.equal((await open(again)).updates.length, 600);
  t.ok(rows >= 590, `${rows} rows`);
  await stopAll(again);
});

t.test('of too many records, the newest are read', async (t) => {
  const { seen, events } = listener();
  const update = Uint8Array.of(1);
  const source: BoardSource = {
    async *read() {
      for (let from = 0; ; from -= 100) {
        yield Array.from({ length: 100 }, (_, at) => ({ id: `${from - at}`, order: 0, update }));
      }
    },
    watch: () => () => {},
    onMembersChanged: () => {},
  };
  const isCut = await new Promise(
    (onRead) => new BoardFeed(source, { ...events, onRead }, () => {}),
  );
  t.same([isCut, seen.updates.length], [true, BOARD_RECORDS_MAX]);
});

t.test('[BOARD-4] viewers want each other, and eight at most', async (t) => {
  for (const count of [2, 9, 40]) {
    const ids = Array.from({ length: count }, (_, at) => `${100 + at}`);
    const wantedBy = (id: string) =>
      neighboursOf(
        id,
        ids.filter((it) => it !== id),
      );
    t.same(new Set(ids.map((id) => wantedBy(id).length)), new Set([Math.min(8, count - 1)]));
    t.ok(ids.every((id) => wantedBy(id).every((other) => wantedBy(other).includes(id))));
  }
});

t.test(
  '[BOARD-5] a frame comes back as it was written, and random bytes never throw',
  async (t) => {
    const frame = { type: 'show', pointer: [1, 2_000_000], preview: Uint8Array.of(1) };
    t.same(readBoardFrame(encodeCbor(frame)), { ok: true, value: frame });
    t.notOk(readBoardFrame(encodeCbor({ ...frame, pointer: [1, 2_000_001] })).ok);
    const reads = fc.property(fc.uint8Array(), (bytes) => 'ok' in readBoardFrame(bytes));
    t.doesNotThrow(() => fc.assert(reads));
  },
);

t.test('[BOARD-6] an author or an owner retracts updates, and open boards stay open', async (t) => {
  const { world, a, b } = await twoInAPool();
  await draw(a, 1);
  await draw(b, 2, 3, 4);
  const [atA, atB] = [await open(a), await open(b)];
  const idsOf = (...bytes: number[]) =>
    atA.updates.filter(({ update }) => bytes.includes(update[0] ?? 0)).map(({ id }) => id);
  await world.time.settled(atB.retract([...idsOf(1, 2), await say(b, 'no update')]));
  await world.time.settled(atA.retract(idsOf(3)));
  await world.time.pass(1_000);
  t.same(
    [(await open(a)).bytes(), (await open(b)).bytes()],
    [
      [1, 4],
      [1, 4],
    ],
  );
  t.same([atA.end, atB.end, a.texts], [undefined, undefined, ['no update']]);
  await stopAll(a, b);
});

t.test('[BOARD-6] a retracted update leaves the mailbox and the backup', async (t) => {
  const { world, mailbox, a } = await threeApart();
  const large = new Uint8Array(40_000);
  const holders = () =>
    [mailbox, mailbox.backup].map(({ disk }) =>
      disk.items.some(({ data, isDeleted }) => !isDeleted && data.length > large.length),
    );
  await visit(a, (it) => act(it, (engine, pool) => engine.changeBoard(pool, [large])));
  t.same(holders(), [true, true]);
  await visit(a, async (it) => {
    const board = await open(it);
    await world.time.settled(board.retract(board.updates.map(({ id }) => id)));
    await world.time.pass(60_000);
  });
  t.same(holders(), [false, false]);
});

t.test(
  '[BOARD-6] clearing a large board cleans the whole backup, but drops no other mail',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    await draw(a, 1);
    const drawn = await a.openPool.record((await open(a)).updates[0]?.id ?? '');
    const [retraction] = await world.time.settled(a.openPool.logs.writer.retract(drawn!));
    const lists = [
      new Drops({ openPool: a.openPool } as unknown as UploadDeps),
      new DueDrops(a.openPool),
    ];
    for (let count = 0; count <= DUE_DROPS_MAX; count++)
      for (const list of lists) list.onRecord(retraction!);
    t.same(
      lists.map(({ due }) => due[0]?.what),
      ['retracted', 'all'],
    );
    await stopAll(a, b);
  },
);

import {
  BLOCK_BYTES,
  type Bytes,
  bodySchemas,
  encodeInviteLink,
  FILE_NAME_BYTES_MAX,
  LOGICAL_COUNTER_MAX,
  merkleTree,
  type NodeState,
  poolRef,
  toCleanLine,
  utf8,
} from '@rockpool/protocol';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import fc from 'fast-check';
import t from 'tap';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { cleanFileName, cleanLines } from '../../src/base/text/clean-text.ts';
import { Bitfield } from '../../src/blocks/files/bitfield.ts';
import { PAGE_LEAVES } from '../../src/blocks/files/hash-page.ts';
import { HashPages } from '../../src/blocks/files/hash-pages.ts';
import { HashTree } from '../../src/blocks/files/hash-tree.ts';
import { pickBlock, pickEndgame } from '../../src/blocks/files/pick-block.ts';
import { previewInvite } from '../../src/features/sign-in/preview-invite.ts';
import { arrivalView, readArrival } from '../../src/identity/arrival.ts';
import { applyNodeList, markNodeStopped, nodeViews } from '../../src/net/session/node-status.ts';
import { laterTime, tickClock } from '../../src/records/logs/hybrid-clock.ts';
import { compareKeys, Timeline, type TimelineKey } from '../../src/records/timeline.ts';
import type { TextEntry } from '../../src/view/entries.ts';
import { MemoryStore, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

t.test('rows put while a batch is written go into one next batch, in order', async (t) => {
  const store = new MemoryStore();
  const batches: number[] = [];
  const writer = new RowWriter({
    ...store,
    get: (key) => store.get(key),
    list: (prefix) => store.list(prefix),
    write: async (rows) => {
      batches.push(rows.length);
      await store.write(rows);
    },
  });
  const first = writer.put('a', Uint8Array.of(1));
  await Promise.resolve();
  await Promise.resolve();
  const later = [writer.put('a', Uint8Array.of(2)), writer.put('b', Uint8Array.of(3))];
  await Promise.all([first, ...later]);
  t.equal(
    batches.reduce((sum, rows) => sum + rows),
    3,
  );
  t.ok(batches.length <= 2);
  t.same([...store.rows.get('a')!], [2]);
});

t.test('hybrid time only moves forward, and past every time seen', (t) => {
  const time = fc.record({ ms: fc.nat(5_000), counter: fc.nat(LOGICAL_COUNTER_MAX) });
  fc.assert(
    fc.property(time, time, fc.nat(5_000), (own, seen, nowMs) => {
      const last = laterTime(own, seen);
      const next = tickClock(last, nowMs);
      const after = (a: typeof own, b: typeof own) =>
        a.ms > b.ms || (a.ms === b.ms && a.counter > b.counter);
      return after(next, own) && after(next, seen) && next.counter <= LOGICAL_COUNTER_MAX;
    }),
  );
  t.end();
});

t.test('[CLI-10] entries have the same order, whatever order they arrived in', (t) => {
  const key = fc.record({
    ms: fc.nat(5),
    counter: fc.nat(2),
    device: fc.constantFrom('a', 'b'),
    seq: fc.nat(50),
  });
  const entryOf = (id: string) =>
    ({ kind: 'text', id, text: id, timeMs: 0, mine: false, heldByOthers: 0 }) as TextEntry;
  fc.assert(
    fc.property(
      fc.uniqueArray(key, { selector: (k: TimelineKey) => JSON.stringify(k) }),
      (keys) => {
        const timeline = new Timeline();
        for (const each of keys) timeline.insert(each, entryOf(JSON.stringify(each)));
        const sorted = [...keys].sort(compareKeys).map((each) => JSON.stringify(each));
        const same = timeline.newest(1_000).every((entry, i) => entry.id === sorted[i]);
        const snapshot = timeline.newest(1_000);
        return same && snapshot === timeline.newest(1_000);
      },
    ),
  );
  const timeline = new Timeline();
  timeline.insert({ ms: 1, counter: 0, device: 'a', seq: 0 }, entryOf('x'));
  const before = timeline.newest(1_000);
  t.equal(
    timeline.update('x', (entry) => entry),
    false,
  );
  t.equal(timeline.newest(1_000), before, 'nothing changed, nothing new');
  t.equal(
    timeline.update('none', (entry) => entry),
    false,
  );
  timeline.remove('x');
  timeline.remove('x');
  t.same(timeline.newest(1_000), []);
  t.end();
});

t.test('a hash tree proves every added block, across pages and after a restart', async (t) => {
  for (const count of [1, 2, 3, 7, 40, PAGE_LEAVES, PAGE_LEAVES * 2 + 1, 130_000]) {
    const random = new Uint8Array(randomBytes(count * 32));
    const leaves = Array.from({ length: count }, (_, i) => random.subarray(i * 32, i * 32 + 32));
    const known = merkleTree(leaves);
    const store = new MemoryStore();
    const whole = new HashTree(new HashPages(store), 'aa', count);
    const roots: Bytes[] = [];
    for (let page = 0; page * PAGE_LEAVES < count; page++) {
      const part = leaves.slice(page * PAGE_LEAVES, (page + 1) * PAGE_LEAVES);
      roots.push(await whole.fillPage(page, new Uint8Array(Buffer.concat(part))));
    }
    t.same(await whole.fillTop(new Uint8Array(Buffer.concat(roots))), known.root, `${count}`);
    const partial = new HashTree(new HashPages(store), 'bb', count);
    if (count > 1) t.equal(await partial.proof(0), undefined, 'it has learned nothing');
    const picked = [0, 1, count >> 1, count - 2, count - 1].filter((i) => i >= 0 && i < count);
    for (const index of picked) {
      t.same(await whole.proof(index), known.proof(index));
      await partial.addProof(index, leaves[index]!, known.proof(index));
      await partial.save(new RowWriter(store));
      const again = new HashTree(new HashPages(store), 'bb', count);
      t.same(await again.proof(index), known.proof(index));
    }
  }
});

t.test('a bitfield counts its bits, and merges pages', (t) => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 300 }), fc.array(fc.nat(320)), (length, indexes) => {
      const field = new Bitfield(length);
      for (const index of indexes) field.set(index);
      const copy = new Bitfield(length);
      for (let at = 0; at < field.bits.length; at += 4) {
        copy.merge(at * 8, field.bits.slice(at, at + 4));
      }
      const wanted = new Set(indexes.filter((index) => index < length));
      return copy.count === wanted.size && [...wanted].every((index) => copy.has(index));
    }),
  );
  const full = new Bitfield(9, Uint8Array.of(255, 255));
  t.equal(full.count, 9, 'bits beyond the end do not count');
  t.ok(full.full);
  t.end();
});

t.test('the rarest block is requested first, and twice only near the end', (t) => {
  const source = new Bitfield(6);
  source.fill();
  const inFlight = new Map<number, number>();
  const state = {
    stored: new Bitfield(6),
    inFlight,
    sourcesOf: (block: number) => [3, 3, 2, 1, 3, 3][block] ?? 0,
    fullSources: 1,
    start: 0,
  };
  const none = () => false;
  const allUnderway = (copies: number) => {
    for (let block = 0; block < 6; block++) inFlight.set(block, copies);
  };
  t.equal(pickBlock(state, source, none), 3);
  state.stored.set(3);
  t.equal(pickBlock(state, source, none), 2);
  t.equal(
    pickBlock(state, source, (block) => block === 2),
    0,
  );
  allUnderway(1);
  t.equal(pickBlock(state, source, none), undefined);
  t.equal(pickEndgame(state, source, none), 2);
  allUnderway(2);
  t.equal(pickEndgame(state, source, none), undefined);
  t.equal(pickBlock({ ...state, inFlight: new Map() }, new Bitfield(6), none), undefined);
  t.end();
});

t.test('any typed text becomes valid content of a record', (t) => {
  const anything = fc.string({ unit: 'binary', maxLength: 300 });
  fc.assert(
    fc.property(anything, (typed) => {
      const text = bodySchemas.text({ v: 1, text: cleanLines(typed) });
      const file = cleanFileName(typed, FILE_NAME_BYTES_MAX);
      return (
        text === undefined && toCleanLine(file) !== '' && utf8(file).length <= FILE_NAME_BYTES_MAX
      );
    }),
  );
  t.equal(cleanLines('a\r\nb\tc\u202e'), 'a\nb\tc');
  t.equal(cleanLines(' \n\n  if (a)\n\tb();\n \n'), '  if (a)\n\tb();', 'indentation stays');
  t.equal(cleanLines(' \n\t '), '');
  t.match(cleanFileName(`${'long '.repeat(80)}.tar.gz`, 255), /\.gz$/);
  t.equal(cleanFileName('\u0000', 255), 'file');
  t.equal(cleanFileName(' a  b\u3000c\n.txt', 255), 'a  b\u3000c .txt', 'spaces stay');
  const family = '👨‍👩‍👧‍👦';
  t.equal(cleanFileName(`${family.repeat(3)}.png`, 60), `${family.repeat(2)}.png`);
  t.end();
});

t.test('parsing a fragment never throws', (t) => {
  fc.assert(
    fc.property(fc.string({ maxLength: 500 }), (text) => readArrival(text).kind !== undefined),
  );
  t.equal(readArrival('').kind, 'none');
  t.equal(readArrival('admin=short').kind, 'broken');
  t.equal(readArrival(`admin=${'ab'.repeat(32)}`).kind, 'firstAdmin');
  const pool = poolRef(randomBytes(32));
  const [realm, priv, pub] = [randomBytes(32), randomBytes(32), randomBytes(65)];
  const secret = readArrival(encodeInviteLink({ v: 1, realm, pool, priv, pub }));
  t.equal(arrivalView(secret).kind, 'invite');
  t.notOk(JSON.stringify(arrivalView(secret)).includes(priv.toString('hex')), 'no secret is shown');
  t.end();
});

t.test('a chain that does not match the invite is not joined', (t) => {
  const owner = createTestPerson();
  const pool = createTestPool(owner);
  const invite = pool.invite(owner);
  pool.append(invite.envelope, owner);
  const link = {
    v: 1 as const,
    realm: randomBytes(32),
    pool: pool.ref,
    priv: randomBytes(32),
    pub: invite.key.point,
  };
  const nowMs = Date.now();
  const good = previewInvite(pool.links, link, undefined, nowMs);
  t.match(good, { ok: true, value: { isMember: false } });
  t.match(previewInvite(pool.links, link, owner.ref, nowMs), {
    ok: true,
    value: { isMember: true },
  });
  const other = createTestPool(owner);
  const cases = [
    [previewInvite(other.links, link, undefined, nowMs), 'CHAIN_FOREIGN'],
    [previewInvite([], link, undefined, nowMs), 'CHAIN_UNKNOWN'],
    [previewInvite(pool.links.slice(1), link, undefined, nowMs), 'CHAIN_FOREIGN'],
    [previewInvite(pool.links.slice(0, 1), link, undefined, nowMs), 'CHAIN_EXPIRED'],
    [previewInvite(pool.links, link, undefined, nowMs + 8 * 24 * 3_600_000), 'CHAIN_EXPIRED'],
  ] as const;
  for (const [verdict, code] of cases) t.match(verdict, { ok: false, code });
  t.end();
});

t.test('a node whose socket broke counts as stopped until the node list is up to date', (t) => {
  const states = (up: 0 | 1): readonly NodeState[] => [
    { id: new Uint8Array(16), name: '1', up: 1 },
    { id: new Uint8Array(16), name: '2', up },
  ];
  const start = applyNodeList([], states(1), 0);
  t.same([start.stopped, start.restarted], [[], []]);
  const broke = markNodeStopped(start.statuses, '2', 100);
  t.same(broke.stopped, ['2']);
  const lagging = applyNodeList(broke.statuses, states(1), 1_000);
  t.same([lagging.stopped, lagging.restarted], [[], []], 'an old list is not believed');
  const told = applyNodeList(lagging.statuses, states(0), 3_000);
  t.same(told.stopped, [], 'it is said once');
  const back = applyNodeList(told.statuses, states(1), 9_000);
  t.same(back.restarted, ['2']);
  t.equal(nodeViews(back.statuses, 10_000)[1]?.justBack, true);
  t.equal(nodeViews(back.statuses, 60_000)[1]?.justBack, false);
  t.same(markNodeStopped(back.statuses, '9', 0).stopped, []);
  t.end();
});

t.test('a view replaces only the parts that changed', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('one');
  await world.time.until('told', () => b.texts.length === 1);
  await world.time.pass(60_000);
  const before = b.view;
  const [poolBefore] = before.pools;
  const calls: number[] = [];
  const unsubscribe = b.rockpool.subscribe(() => calls.push(1));
  await world.time.pass(60_000);
  t.equal(b.view, before, 'nothing happened, so it is the same view');
  t.equal(calls.length, 0);
  for (let i = 0; i < 20; i++) await a.sendText(`more ${i}`);
  await world.time.until('told', () => b.texts.length === 21);
  t.not(b.view, before);
  t.equal(b.pool.members, poolBefore?.members, 'the members stay as they were');
  t.equal(b.pool.entries[1], poolBefore?.entries[1], 'so does an old entry');
  unsubscribe();
  const count = calls.length;
  await a.sendText('last');
  await world.time.pass(5_000);
  t.equal(calls.length, count);
  t.equal(BLOCK_BYTES, 262_144);
  await a.stop();
  await b.stop();
});

// The search over everything on a device, and the jump to a date.

import t from 'tap';
import type { SearchQuery } from '../src/index.ts';
import { act, restart, say, userOf } from '../testing/conversation.ts';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../testing/index.ts';

async function found(client: TestClient, query: SearchQuery): Promise<readonly string[]> {
  const { hits, progress } = await client.succeeds(client.rockpool.search(query));
  if (progress < 1) throw new Error('a short history is searched at once');
  return hits.map(({ entry }) => (entry.kind === 'text' ? entry.text : entry.name));
}

t.test('finds what messages say now, by words, person, kind and time', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const coffee = await say(a, 'Café in der Straße?');
  const typo = await say(a, 'the harbor');
  await act(a, (it, pool) => it.editText(pool, typo, 'the lighthouse'));
  const middleMs = world.time.nowMs();
  await say(b, 'CAFE is closed', { replyTo: coffee });
  await say(a, 'a secret cafe', { whisperTo: userOf(b) });
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('cafe.pdf', Uint8Array.of(1))));
  for (let count = 0; count < 40; count++) await a.sendText(`filler ${count}`);
  await world.time.pass(1_000);
  await b.succeeds(b.rockpool.sendText(b.ownPool.id, 'my own cafe'));
  placeB.entriesShown = 5;
  const again = await restart(b, placeB);
  const inPool = ['cafe.pdf', 'a secret cafe', 'CAFE is closed', 'Café in der Straße?'];
  const poolId = again.pool.id;
  t.same(await found(again, { words: 'cafe' }), ['my own cafe', ...inPool]);
  t.same(await found(again, { words: 'café', poolId }), inPool);
  t.same(await found(again, { words: ' strasse  caf' }), ['Café in der Straße?']);
  t.same(await found(again, { words: 'harbor' }), []);
  t.same(await found(again, { words: 'the light', beforeMs: middleMs }), ['the lighthouse']);
  t.same(await found(again, { poolId, userId: userOf(again) }), ['CAFE is closed']);
  t.same(await found(again, { kind: 'file' }), ['cafe.pdf']);
  t.same(await found(again, { words: 'cafe', poolId, sinceMs: middleMs }), inPool.slice(0, 3));
  const { hits } = await again.succeeds(again.rockpool.search({ words: 'closed' }));
  t.equal(hits[0]?.entry.replyTo?.text, 'Café in der Straße?');
  const page = await again.succeeds(again.rockpool.search({ words: 'filler', limit: 2 }));
  t.match(page, {
    hasMore: true,
    hits: [{ entry: { text: 'filler 39' } }, { entry: { text: 'filler 38' } }],
  });

  await act(a, (it, pool) => it.retract(pool, coffee));
  await say(a, 'another Straße');
  t.same(await found(again, { words: 'strasse' }), ['another Straße']);
  await act(again, (it, pool) => it.ignore(pool, userOf(a), 'blocked'));
  t.same(await found(again, { words: 'cafe', poolId }), ['CAFE is closed']);
  await stopAll(a, again);
});

t.test('the view grows back to a date', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await say(a, 'before');
  const timeMs = world.time.nowMs();
  const first = await say(a, 'on that day');
  for (let count = 0; count < 40; count++) await a.sendText(`filler ${count}`);
  placeB.entriesShown = 5;
  const again = await restart(b, placeB);
  const from = (ms: number) =>
    again.succeeds(again.rockpool.showFrom(again.pool.id, { timeMs: ms }));
  t.same(await from(world.time.nowMs()), {});
  t.same(await from(timeMs), { entryId: first });
  t.same(again.texts, a.texts);
  t.same(await from(-1e12), { entryId: again.pool.entries[0]?.id });
  t.same(await again.succeeds(again.rockpool.showFrom(again.pool.id, { entryId: 'a-b-1' })), {});
  await stopAll(a, again);
});

// The search over everything on a device, and the jump to a date.

import { encodeCbor } from '@rockpool/protocol';
import t, { type Test } from 'tap';
import { ENTRIES_PER_JUMP } from '../../src/features/search/limits.ts';
import type { Entry, SearchQuery } from '../../src/index.ts';
import { RECORDS_PER_SUMMARY } from '../../src/records/limits.ts';
import { act, restart, say, storedText, userOf } from '../../testing/conversation.ts';
import { countReads } from '../../testing/count-reads.ts';
import {
  fileOf,
  stopAll,
  type TestClient,
  type TestDevice,
  TestWorld,
  twoInAPool,
  writtenConversation,
} from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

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

/** A device with 1,000 messages by one person, `#0.` to `#999.`, of which its view has 50. */
async function longHistory(t: Test) {
  useRealCryptography(t);
  const world = new TestWorld();
  const place = world.device();
  const first = place.open(world.adminFragment);
  await first.createAccount();
  await first.createPool('Harbour');
  const models = (await place.store.list(`record/${first.pool.id}/`)).map(([, row]) => row);
  await first.stop();
  await place.store.write([...writtenConversation(models.slice(0, 1), 1_000)]);
  const whole = await restart(first, place);
  const all = whole.pool.entries;
  place.entriesShown = 50;
  return { place, all, client: await restart(whole, place) };
}

const summaryKeys = async ({ store }: TestDevice) =>
  (await store.list('summary')).map(([key]) => key);
const withoutOrigin = (entries: readonly Entry[] = []) =>
  entries.map(({ wasStored: _, ...rest }) => rest);

t.test('the first search reads summaries, and finds old messages with their notes', async (t) => {
  const { place, all, client } = await longHistory(t);
  const reads = countReads(place.store);
  t.match(await found(client, { words: '#0.' }), { length: 1, 0: /#0\.$/ });
  t.ok(reads.count < 200, `only the last pages are read as records: ${reads.count}`);
  const { hits } = await client.succeeds(client.rockpool.search({ limit: 2_000 }));
  t.same(
    withoutOrigin(hits.map(({ entry }) => entry).reverse()),
    withoutOrigin(all.filter(({ kind }) => kind === 'text')),
  );
  await client.stop();
});

t.test('a store without summaries gets them at a start, or from a search', async (t) => {
  const { place, client } = await longHistory(t);
  const summaries = await place.store.list('summary');
  const remove = () => place.store.write(summaries.map(([key]) => [key, undefined]));
  await remove();
  t.match(await found(client, { words: '#0.' }), { length: 1 });
  t.same(await place.store.list('summary'), summaries);
  await remove();
  const lengths = await place.store.list('indexed');
  await place.store.write(lengths.map(([key]) => [key, encodeCbor({ v: 5, length: 1_000 })]));
  const again = await restart(client, place);
  t.same(await place.store.list('summary'), summaries);
  await again.stop();
});

t.test('a retraction leaves no copy of its text in a summary', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const secret = await say(a, 'the secret');
  for (let count = 0; count < RECORDS_PER_SUMMARY; count++) await a.sendText(`filler ${count}`);
  await say(a, 'the end');
  for (const place of [placeA, placeB]) t.equal((await summaryKeys(place)).length, 1);
  await act(a, (it, pool) => it.retract(pool, secret));
  t.same(await found(b, { words: 'filler 37' }), ['filler 37']);
  t.equal((await summaryKeys(placeB)).length, 1, 'the search has written it again');
  for (const { store } of [placeA, placeB]) t.notMatch(await storedText(store), 'the secret');
  await stopAll(a, b);
});

t.test('a jump reads only the messages around its place, and more on both sides', async (t) => {
  const { place, all, client } = await longHistory(t);
  const from = async (timeMs = Number.NaN) => {
    const { entryId } = await client.succeeds(client.rockpool.showFrom(client.pool.id, { timeMs }));
    await client.world.time.pass(1_000);
    return entryId;
  };
  const newest = client.pool.entries;
  const reads = countReads(place.store);
  t.equal(await from((all[400]?.timeMs ?? 0) - 1), all[400]?.id);
  t.ok(reads.count < 700, `of about 1,280 records, ${reads.count} are read`);
  t.same(withoutOrigin(client.pool.earlier?.entries), withoutOrigin(all.slice(299, 500)));
  t.same(client.pool.entries, newest);
  while (client.pool.earlier?.olderMs !== undefined) await from(client.pool.earlier.olderMs);
  while (client.pool.earlier?.newerMs !== undefined) await from(client.pool.earlier.newerMs);
  const listed = [...(client.pool.earlier?.entries ?? []), ...client.pool.entries];
  t.same(withoutOrigin(listed), withoutOrigin(all));
  t.equal(await from(-1e12), all[0]?.id);
  t.equal(await from(client.world.time.nowMs()), undefined);
  const unknown = client.rockpool.showFrom(client.pool.id, { entryId: 'a-b-1' });
  t.same(await client.succeeds(unknown), {});
  await client.stop();
});

t.test('entries at the place of a jump change, and leave the memory at the next', async (t) => {
  const { all, client } = await longHistory(t);
  const jumpTo = (entryId: string) =>
    client.succeeds(client.rockpool.showFrom(client.pool.id, { entryId }));
  const [entryId = '', next = '', far = ''] = [10, 11, 600].map((at) => all[at]?.id);
  t.same(await jumpTo(entryId), { entryId });
  await act(client, (it, pool) => it.editText(pool, entryId, 'corrected'));
  await act(client, (it, pool) => it.retract(pool, next));
  for (let count = 0; count < 20; count++) await client.sendText(`filler ${count}`);
  t.match(client.pool.earlier?.entries.slice(10, 12), [
    { text: 'corrected' },
    { kind: 'retracted' },
  ]);
  t.same(await jumpTo(far), { entryId: far });
  t.equal(client.pool.earlier?.entries.length, 2 * ENTRIES_PER_JUMP + 1);
  t.equal(client.openPool.entry(all[50]?.id ?? ''), undefined);
  await client.stop();
});

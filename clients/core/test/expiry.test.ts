// What is shown and found while a long history is being deleted.

import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { RECORDS_PER_READ } from '../src/limits.ts';
import { act, openWithSlowWrites, restart, say, storedText } from '../testing/conversation.ts';
import { TestWorld, writtenPool } from '../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;
const ROW_MS = 10;
const MESSAGES = 1_500;

t.test(
  '[CON-5] expired messages vanish from view and search before they are deleted',
  async (t) => {
    const world = new TestWorld();
    const pool = writtenPool(world, [createTestPerson({ nowMs: world.time.nowMs() })]);
    const place = world.device();
    const first = place.open(pool.invites[0]);
    await first.succeeds(first.rockpool.createAccount());
    await first.stop();
    await place.store.write([...pool.messages(MESSAGES)]);
    await world.time.pass(2 * DAY_MS);
    const second = await restart(first, place);
    await say(second, 'message of yesterday');
    await second.stop();
    await world.time.pass(2 * DAY_MS);
    const client = await openWithSlowWrites(place, ROW_MS);
    await say(client, 'message of today');
    const { store } = place;
    t.equal(client.texts.length, MESSAGES + 2);
    await act(client, (it, id) => it.setKeptDaysHere(id, 3));
    t.same(client.texts.slice(0, 3), ['message of yesterday', 'message of today']);
    await client.succeeds(client.rockpool.setKeptDaysHere(client.pool.id, 1));
    t.same(client.texts, ['message of today'], 'also while an earlier deletion is running');
    const startMs = world.time.nowMs();
    const found = await client.succeeds(client.rockpool.search({ words: 'message' }));
    t.match(found, {
      hits: { length: 1, 0: { entry: { text: 'message of today' } } },
      progress: 1,
    });
    const tookMs = world.time.nowMs() - startMs;
    t.ok(
      tookMs <= 2 * (RECORDS_PER_READ + 1) * ROW_MS,
      `the reads of index and hits each wait for one page and its summary: ${tookMs} ms`,
    );
    t.ok(
      (await storedText(store)).includes(`message ${MESSAGES - 1}`),
      'the deletion is still running',
    );
    await world.time.pass(120_000);
    t.notOk(/message (\d|of yesterday)/.test(await storedText(store)));
    await client.stop();
  },
);

// What was sent leaves exactly once, wherever the page stops.

import { stopAll, type TestClient, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { type Outbox, SendQueue } from '../src/shell/composer/outbox.ts';
import { unsentTexts } from '../src/shell/composer/unsent-texts.ts';
import { newStorage } from './send-kit.ts';

interface Facts {
  readonly poolId: string;
  readonly other: string;
  readonly first: string;
  readonly note: { readonly poolId: string; readonly entryIds: readonly string[] };
}

const pageOf = ({ rockpool }: TestClient, id: string) =>
  new SendQueue(rockpool, undefined, unsentTexts('me', id));
const textsOf = ({ pool }: TestClient) => pool.entries.filter((it) => it.kind === 'text');
const toAll = ({ poolId }: Pick<Facts, 'poolId'>) => ({ poolId, whisperTo: undefined });
const poll = { question: 'When?', options: ['Now', 'Later'] };

const WAYS: Record<string, [send: (outbox: Outbox, facts: Facts) => unknown, whole: object]> = {
  text: [(outbox, to) => outbox.sendText(toAll(to), { text: 'hi' }), { text: 'hi' }],
  reply: [
    (outbox, to) =>
      outbox.sendText(
        { ...toAll(to), replyTo: to.first },
        { text: 'hi' },
        { mentions: [to.other] },
      ),
    { replyTo: { text: 'first' }, mentions: { length: 1 } },
  ],
  whisper: [
    (outbox, { poolId, other }) => outbox.sendText({ poolId, whisperTo: other }, { text: 'hi' }),
    { text: 'hi', whisperTo: { userId: String } },
  ],
  poll: [
    (outbox, to) => outbox.sendText(toAll(to), { text: '', newPoll: poll }),
    { poll: { question: 'When?' } },
  ],
  'whispered forward': [
    (outbox, { poolId, other, note }) =>
      outbox.sendText({ poolId, whisperTo: other }, { text: '', forward: note }),
    { text: 'a note', whisperTo: { userId: String } },
  ],
};

for (const [way, [send, whole]] of Object.entries(WAYS)) {
  t.test(`a ${way} arrives once and whole, at whichever write its page ends`, async (t) => {
    const { world, a: first, b, placeA } = await twoInAPool();
    t.capture(console, 'warn');
    const { store } = placeA;
    const write = store.write.bind(store);
    let a = first;
    const [poolId, ownId] = [a.pool.id, a.view.ownPool?.id ?? ''];
    const say = async (id: string, text: string) =>
      (await a.succeeds(a.rockpool.sendText(id, text))).entryId ?? '';
    const facts = {
      ...{ poolId, other: b.view.me?.userId ?? '', first: await say(poolId, 'first') },
      note: { poolId: ownId, entryIds: [await say(ownId, 'a note')] },
    };
    for (const stored of [0, 1, 2]) {
      const storage = newStorage();
      await world.time.pass(60_000);
      let writes = 0;
      store.write = (...batch) =>
        writes++ < stored ? write(...batch) : Promise.reject(new Error('ended'));
      void send(pageOf(a, 'ended').outbox(), facts);
      // A killed browser may lose the last changes of its localStorage.
      const left = [...storage.keys()].map((key) => [key, storage.getItem(key) ?? ''] as const);
      await world.time.pass(1_000);
      // Stopping writes too, and so fails.
      await Promise.allSettled([a.stop()]);
      store.write = write;
      const again = newStorage();
      for (const [key, value] of left) again.setItem(key, value);
      a = placeA.open();
      await a.until('it has started', () => a.view.pools[0] !== undefined);
      const next = pageOf(a, 'next');
      await world.time.settled(next.resume(async () => {}));
      await world.time.pass(60_000);
      t.same(next.items.get(), []);
      t.same(
        [...again.keys()].filter((key) => key.includes('unsent')),
        [],
      );
      for (const client of [a, b]) {
        t.equal(textsOf(client).length, stored + 2, `once after ${stored} batches`);
        t.match(textsOf(client).at(-1), whole);
      }
    }
    await stopAll(a, b);
  });
}

t.test(
  'the next page keeps the order, lists what had failed, and reads notes of 0.5.0',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const poolId = a.pool.id;
    const { entryId: edits = '' } = await a.succeeds(a.rockpool.sendText(poolId, 'tpyo'));
    await a.succeeds(a.rockpool.sendText(poolId, 'stored'));
    const storage = newStorage();
    const error = { code: 'STORE_FULL', message: 'Full.', remedy: 'Free some.' } as const;
    const never = () => new Promise<never>(() => {});
    const outboxOf = (id: string, engine: object) =>
      new SendQueue({ ...a.rockpool, ...engine }, undefined, unsentTexts('me', id)).outbox();
    await outboxOf('full', { sendText: async () => ({ ok: false, error }) }).sendText(
      toAll({ poolId }),
      { text: 'failed' },
    );
    const stalled = outboxOf('stalled', { sendText: never, editText: never });
    for (const content of [
      { text: 'yes' },
      { text: 'yes' },
      { text: 'typo', edits },
      { text: 'no' },
    ])
      void stalled.sendText(toAll({ poolId }), content);
    const released = ['stored', 'unstored'].map((text, id) => ({
      id,
      kind: 'text',
      poolId,
      text,
      options: {},
      afterMs: 0,
    }));
    storage.setItem('rockpool-unsent/me/released', JSON.stringify(released));
    const next = pageOf(a, 'next');
    await world.time.settled(next.resume(async () => {}));
    await world.time.pass(5_000);
    t.same(
      textsOf(b).map(({ text }) => text),
      ['typo', 'stored', 'yes', 'yes', 'no', 'unstored'],
    );
    t.match(next.items.get(), { length: 1, 0: { text: 'failed', error } });
    await stopAll(a, b);
  },
);

t.test('an edit that the next page repeats does not undo a later one', async (t) => {
  const { world, a, b } = await twoInAPool();
  const poolId = a.pool.id;
  const { entryId: edits = '' } = await a.succeeds(a.rockpool.sendText(poolId, 'at 7'));
  newStorage();
  const editText: typeof a.rockpool.editText = (...args) =>
    a.rockpool.editText(...args).then(() => new Promise(() => {}));
  void new SendQueue({ ...a.rockpool, editText }, undefined, unsentTexts('me', 'ended'))
    .outbox()
    .sendText(toAll({ poolId }), { text: 'at 8', edits });
  await b.until('the edit has arrived', () => textsOf(b)[0]?.text === 'at 8');
  await a.succeeds(a.rockpool.editText(poolId, edits, 'at 9'));
  await world.time.settled(pageOf(a, 'next').resume(async () => {}));
  await world.time.pass(5_000);
  t.equal(textsOf(b)[0]?.text, 'at 9');
  await stopAll(a, b);
});

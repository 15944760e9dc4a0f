import t from 'tap';
import { SEND_IDS_MAX, SentMessages } from '../../src/pool/sent-messages.ts';
import { MemoryStore, stopAll, twoInAPool } from '../../testing/index.ts';

t.test('a repeat that comes while its message is written gets the same entry', async (t) => {
  const { a, b } = await twoInAPool();
  const send = () => a.rockpool.sendText(a.pool.id, 'once', { sendId: 'id' });
  const [first, second] = [send(), send()];
  t.same(await a.succeeds(first), await a.succeeds(second));
  t.equal(a.pool.entries.filter(({ kind }) => kind === 'text').length, 1);
  await stopAll(a, b);
});

t.test('only the newest ids stay, and one whose batch has failed is not among them', async (t) => {
  const store = new MemoryStore();
  const send = (sent: SentMessages, id: string) =>
    sent.once(id, (rowsOf) => store.write(rowsOf?.(`entry ${id}`) ?? []).then(() => `entry ${id}`));
  const first = new SentMessages(store);
  for (let id = SEND_IDS_MAX; id > 0; id--) await send(first, `${id}`);
  const next = new SentMessages(store);
  await t.rejects(next.once('failed', () => Promise.reject(new Error('full'))));
  await send(next, 'newest');
  const last = new SentMessages(store);
  t.same(
    await Promise.all(
      [SEND_IDS_MAX, SEND_IDS_MAX - 1, 'newest', 'failed'].map((id) => last.find(`${id}`)),
    ),
    [undefined, `entry ${SEND_IDS_MAX - 1}`, 'entry newest', undefined],
  );
  t.equal(store.rows.size, SEND_IDS_MAX);
});

import t from 'tap';
import { liveYear } from '../src/heavy/lived-year.ts';
import { Traffic } from '../src/heavy/quiet.ts';

t.test('files of the page and the renewal of an expired wait are no requests', async (t) => {
  const traffic = new Traffic();
  for (const path of ['/assets/index.js', '/mailbox', '/mailbox/look']) traffic.onHttp(path, 0);
  for (const ms of [0, 300, 25_300, 50_300]) traffic.onHttp('/mailbox/wait', ms);
  t.same(traffic.requests, { 'mailbox.info': 1, 'mailbox.look': 1, 'mailbox.wait': 2 });
});

t.test('both devices have the written messages', async (t) => {
  await using running = new AsyncDisposableStack();
  const size = { pools: 1, chats: 1, messages: 250 };
  const { first, second, lastPool } = await liveYear(running, t.testdir(), size, () => {});
  for (const { store } of [first, second]) {
    const rows = await store.list(`record/${lastPool}/`);
    const written = rows.filter(([, row]) => /[a-zé*`] #\d+\./.test(Buffer.from(row).toString()));
    t.equal(written.length, 200);
    t.equal(new Set(written.map(([key]) => key.split('/')[2])).size, 5, 'five authors');
  }
});

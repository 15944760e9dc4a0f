import t from 'tap';
import {
  type DatabaseConnection,
  reconnectingDatabase,
} from '../src/platform/adapters/database.ts';

class Connection {
  closed = false;
  close(): void {
    this.closed = true;
  }
}

/** Connections that a test closes as a browser would, and the number of opened ones. */
function fakeBrowser() {
  const opened: Connection[] = [];
  const database = reconnectingDatabase(async () => {
    const connection = new Connection();
    opened.push(connection);
    return connection as unknown as DatabaseConnection;
  });
  const use = (value: string, endsAs = 'InvalidStateError') =>
    database.run(async (open) => {
      if ((open as unknown as Connection).closed) throw new DOMException('closing', endsAs);
      return value;
    });
  return { database, opened, use };
}

t.test(
  'a connection that the browser closed is opened again, whatever error it reports',
  async (t) => {
    for (const name of ['InvalidStateError', 'AbortError', 'UnknownError']) {
      const { opened, use } = fakeBrowser();
      t.equal(await use('before'), 'before');
      opened[0]?.close();
      t.equal(await use('after', name), 'after');
      t.equal(opened.length, 2, name);
    }
  },
);

t.test('pending work continues on one new connection', async (t) => {
  const { opened, use } = fakeBrowser();
  await use('before');
  opened[0]?.close();
  t.same(await Promise.all(['a', 'b', 'c'].map((value) => use(value))), ['a', 'b', 'c']);
  t.equal(opened.length, 2);
});

t.test('work that fails for another reason is not repeated', async (t) => {
  const { database } = fakeBrowser();
  for (const cause of [new Error('taken over'), new DOMException('full', 'QuotaExceededError')]) {
    let runs = 0;
    const work = async () => {
      runs++;
      throw cause;
    };
    await t.rejects(database.run(work), cause);
    t.equal(runs, 1);
  }
});

t.test('if opening fails, the next call tries again', async (t) => {
  let refusals = 3;
  const database = reconnectingDatabase(async () => {
    if (refusals-- > 0) throw new DOMException('Connection lost', 'UnknownError');
    return new Connection() as unknown as DatabaseConnection;
  });
  await t.rejects(
    database.run(async () => 1),
    { name: 'UnknownError' },
  );
  t.equal(await database.run(async () => 2), 2);
});

t.test('a closed database is not opened again', async (t) => {
  const { database, opened, use } = fakeBrowser();
  await use('before');
  await database.close();
  await t.rejects(use('after'));
  t.equal(opened.length, 1);
});

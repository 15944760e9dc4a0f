// Two devices with the desktop's adapters and a real node.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { DirectSocket, Platform } from '@rockpool/client-core';
import { fileOf } from '@rockpool/client-core/testing';
import t from 'tap';
import { TestNode } from '../testing/test-node.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const SIZE = 4 * 2 ** 20;

t.setTimeout(120_000);
t.test('two agents open a TLS connection, and the next file goes through it', async (t) => {
  const dir = shortDirectory(t);
  const node = await TestNode.start(dir);
  const people: TestPerson[] = [];
  t.teardown(async () => {
    await stopForGood(people);
    await node.stop();
  });
  let written = 0;
  /** Counts what is written to direct connections. */
  const watch = ({ direct }: Platform) => {
    if (direct === undefined) throw new Error('the platform has no direct port');
    const { listen, dial } = direct;
    const counted = (use: (socket: DirectSocket) => void) => (socket: DirectSocket) => {
      const write = socket.write.bind(socket);
      socket.write = (data) => {
        written += data.length;
        write(data);
      };
      use(socket);
    };
    direct.listen = (expected, use) => listen(expected, counted(use));
    direct.dial = (target, use) => dial(target, counted(use));
  };
  const a = await TestPerson.create(join(dir, 'a'), node.origin, await node.adminFragment(), watch);
  people.push(a);
  await a.rockpool.createPool('Harbour');
  const b = await TestPerson.create(join(dir, 'b'), node.origin, await a.invite(), watch);
  people.push(b);

  // The first files may be complete before the connection is open.
  for (let count = 1; count <= 10 && written < SIZE; count++) {
    const content = randomBytes(SIZE);
    written = 0;
    await a.rockpool.offerFile(a.poolId, fileOf(`${count}.bin`, content));
    const { pools } = await b.until('the file is complete', ({ pools }) => {
      return pools[0]?.files[count - 1]?.transfer.state === 'complete';
    });
    const opened = await b.rockpool.openFile(b.poolId, pools[0]?.files[count - 1]?.id ?? '');
    t.ok(opened.ok && content.equals(await opened.value.read(0, SIZE)));
  }
  t.ok(written >= SIZE, `${written} bytes went over TLS`);
});

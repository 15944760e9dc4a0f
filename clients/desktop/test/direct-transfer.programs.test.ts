// Two devices with the desktop's adapters and a real node.
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DirectSocket, Platform } from '@rockpool/client-core';
import { fileOf } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TestNode } from '../testing/test-node.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const SIZE = 4 * 2 ** 20;

function isWebrtcRunning(): boolean {
  const nameOf = (thread: string) => readFileSync(`/proc/self/task/${thread}/comm`, 'utf8');
  return readdirSync('/proc/self/task').some((thread) => nameOf(thread).startsWith('SCTP'));
}

t.test('two agents move to TLS, stop WebRTC, and start it again for a third', async (t) => {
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
    direct.listen = (key, use) => listen(key, counted(use));
    direct.dial = (target, use) => dial(target, counted(use));
  };
  const a = await TestPerson.create(join(dir, 'a'), node.origin, await node.adminFragment(), watch);
  people.push(a);
  await a.rockpool.createPool('Harbour');
  const b = await TestPerson.create(join(dir, 'b'), node.origin, await a.invite(), watch);
  people.push(b);
  await until(() => written !== 0);
  t.ok(isWebrtcRunning());
  await until(() => !isWebrtcRunning());

  const content = randomBytes(SIZE);
  const receive = async (person: TestPerson) => {
    const { pools } = await person.until('the file is complete', ({ pools }) => {
      return pools[0]?.files[0]?.transfer.state === 'complete';
    });
    const opened = await person.rockpool.openFile(person.poolId, pools[0]?.files[0]?.id ?? '');
    t.ok(opened.ok && content.equals(await opened.value.read(0, SIZE)));
  };
  await a.rockpool.offerFile(a.poolId, fileOf('film.bin', content));
  await receive(b);
  t.ok(written >= SIZE, `${written} bytes went over TLS`);
  t.notOk(isWebrtcRunning());

  const c = await TestPerson.create(join(dir, 'c'), node.origin, await a.invite());
  people.push(c);
  await receive(c);
});

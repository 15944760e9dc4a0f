// After a failure thousands of clients return at once. One that gave up waiting would lose its place in the node's queue.

import { encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import {
  HEARTBEAT_MS,
  HEARTBEAT_SILENCE_MS,
  HELLO_TIMEOUT_MS,
  REQUEST_TIMEOUT_MS,
} from '../../src/net/limits.ts';
import { twoInAPool } from '../../testing/test-client.ts';

/** A device starts again. The node answers its `auth` late, and everything else only if `isAlive`. */
async function returnToCrowdedNode(waitMs: number, isAlive: boolean) {
  const { world, placeB, b } = await twoInAPool();
  const { time, cluster } = world;
  await b.stop();
  const before = new Set(cluster.sockets);
  const opened = new Set<object>();
  cluster.tamper = (frame, socket) => {
    if (before.has(socket)) return frame;
    opened.add(socket);
    if (frame.type === 'hello' || (isAlive && frame.type !== 'ok')) return frame;
    if (isAlive) time.after(waitMs, () => socket.pushBytes(encodeCbor(frame)));
    return undefined;
  };
  const client = placeB.open();
  await time.pass(waitMs + 1_000);
  return { sockets: opened.size, status: client.view.server.status };
}

t.test('[GW-25] a device waits for its turn at a node that answers its heartbeats', async (t) => {
  t.same(await returnToCrowdedNode(4 * REQUEST_TIMEOUT_MS, true), { sockets: 1, status: 'online' });
});

t.test('[GW-25] a device leaves a node that falls silent while it waits', async (t) => {
  const { sockets } = await returnToCrowdedNode(HEARTBEAT_MS + HEARTBEAT_SILENCE_MS, false);
  t.equal(sockets, 2);
});

t.test('a device connects although each socket first waits for a dead address', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  const { time, cluster } = world;
  await b.stop();
  cluster.tamper = (frame, socket) => {
    if (frame.type !== 'hello') return frame;
    time.after(HELLO_TIMEOUT_MS + 1_000, () => socket.pushBytes(encodeCbor(frame)));
    return undefined;
  };
  const client = placeB.open();
  await time.pass(40_000);
  t.equal(client.view.server.status, 'online');
  t.ok(a.pool.members.every(({ online }) => online));
});

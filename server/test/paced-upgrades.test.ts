import { Server } from 'node:http';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { turnUntil } from '@rockpool/system/testing';
import t from 'tap';
import { PacedQueue, TIME_SLICE_MS } from '../src/limits/paced-queue.ts';
import { pacedUpgrades } from '../src/ws/paced-upgrades.ts';

/** Each upgrade takes a whole part. */
function arriveTogether(count: number) {
  let nowMs = 0;
  const server = new Server();
  const upgraded: number[] = [];
  pacedUpgrades(server, new PacedQueue(() => nowMs)).on('upgrade', ({ url }) => {
    nowMs += TIME_SLICE_MS.min;
    upgraded.push(Number(url));
  });
  const sockets = Array.from({ length: count }, () => new PassThrough());
  for (const [at, socket] of sockets.entries()) server.emit('upgrade', { url: `${at}` }, socket);
  return { sockets, upgraded };
}

t.test(
  '[GW-25] upgrades that arrive together are handled in order, in several turns',
  async (t) => {
    const { upgraded } = arriveTogether(4);
    await nextTurn();
    t.same(upgraded, [0, 1]);
    await turnUntil(() => upgraded.length >= 4);
    t.same(upgraded, [0, 1, 2, 3]);
  },
);

t.test('a connection that fails while it waits is not upgraded', async (t) => {
  const { sockets, upgraded } = arriveTogether(4);
  sockets[2]?.emit('error', new Error('reset by the client'));
  await turnUntil(() => upgraded.includes(3));
  t.same(upgraded, [0, 1, 3]);
});

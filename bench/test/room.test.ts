// A delayed connection costs what a distant one does, and the module for browsers stays small.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { gzipSync } from 'node:zlib';
import t from 'tap';
import { bundleRoom } from '../../clients/web/plugins/room-module.ts';
import { carryDelayed } from '../src/room/delayed-connection.ts';
import { LOOPBACK } from '../src/signal/loopback.ts';

const DELAY_MS = 40;
/** Node's timers count whole milliseconds, and may fire that much early. */
const EARLY_MS = 5;

async function portOf(server: Server): Promise<number> {
  t.teardown(() => void server.close());
  await once(server.listen(0, LOOPBACK), 'listening');
  return (server.address() as AddressInfo).port;
}

t.test('the first answer takes two round trips, and the next one', async (t) => {
  const echo = await portOf(createServer((socket) => socket.pipe(socket)));
  const proxy = await portOf(createServer((socket) => carryDelayed(socket, echo, DELAY_MS)));
  let startMs = performance.now();
  const client = connect(proxy, LOOPBACK);
  for (const roundTrips of [2, 1]) {
    client.write(`${roundTrips}`);
    t.equal(String(await once(client, 'data')), `${roundTrips}`);
    t.ok(performance.now() - startMs >= roundTrips * 2 * DELAY_MS - EARLY_MS);
    startMs = performance.now();
  }
  await once(client.end(), 'close');
});

t.test('the module has at most 35 KB with gzip', async (t) => {
  const { length } = gzipSync(await bundleRoom([]));
  t.ok(length <= 35_000, `${length} bytes`);
});

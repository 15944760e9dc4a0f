// Further sockets between two programs whose connection has moved to TLS.
import { mock } from 'node:test';
import { BLOCK_BYTES, encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { EXTRA_IDLE_MS, EXTRA_OPEN_TIMEOUT_MS } from '../../src/net/mesh/extra/limits.ts';
import { STREAM_KIND, streamHeader } from '../../src/net/mesh/extra/stream-frames.ts';
import { contentHash, hashOf, offer, untilComplete } from '../../testing/files.ts';
import { fileOf, type TestClient } from '../../testing/test-client.ts';
import { randomBytes } from '../../testing/test-seed.ts';
import { connectionOf, twoPrograms } from '../../testing/two-programs.ts';

const CONTENT = new Uint8Array(randomBytes(40 * BLOCK_BYTES));
const countOf = (client: TestClient) => connectionOf(client).extra?.preferred?.length;

async function moved(options: Parameters<typeof twoPrograms>[0] = {}) {
  const two = await twoPrograms({ delayMs: 50, ...options });
  const { time, direct } = two.world;
  await time.pass(3_000);
  const first = new Set(direct.sockets);
  return {
    ...two,
    /** Both ends of each further socket. */
    further: () => [...direct.sockets].filter((it) => !first.has(it)),
    open: async (client = two.b) => {
      connectionOf(client).extra?.open();
      await time.pass(1_000);
    },
    transfer: async () => {
      const id = await offer(two.a, fileOf('film', CONTENT));
      await untilComplete(two.b, id);
      return contentHash(two.b, id);
    },
  };
}

for (const hidden of [undefined, 0, 1]) {
  t.test(
    `[EXT-11] a long path gets seven more sockets (unreachable: ${hidden ?? 'none'})`,
    async (t) => {
      const { world, a, b, further, open, stop } = await moved({ hidden });
      for (const client of [a, b]) {
        await open(client);
        t.same(
          [countOf(a), countOf(b), further().length, world.direct.listeners.size],
          [8, 8, 14, 0],
        );
        await world.time.pass(EXTRA_IDLE_MS);
        t.same([countOf(a), further().length], [1, 0], 'idle ones are closed');
      }
      await open();
      await stop();
      t.equal(world.direct.sockets.size, 0);
    },
  );
}

t.test('[EXT-11] each socket carries blocks, and a file outlasts their loss', async (t) => {
  const { world, further, open, transfer, stop } = await moved();
  await open();
  const writes = further().map((socket) => mock.method(socket, 'write').mock);
  const carrying = () =>
    writes.filter(({ calls }) => calls.some((it) => it.arguments[0].length > 10_000)).length;
  world.direct.onCarried = () => {
    if (carrying() === 7) for (const socket of further()) socket.close();
  };
  t.same([await transfer(), carrying(), further().length], [hashOf(CONTENT), 7, 0]);
  await stop();
});

t.test('a short path gets no further socket', async (t) => {
  const { further, transfer, stop } = await moved({ delayMs: 5 });
  t.same([await transfer(), further()], [hashOf(CONTENT), []]);
  await stop();
});

t.test('a file comes from an agent that ignores the signal', async (t) => {
  const { world, a, further, transfer, stop } = await moved();
  Object.assign(connectionOf(a).extra ?? {}, { onSignals() {} });
  t.same([await transfer(), further(), world.direct.listeners.size], [hashOf(CONTENT), [], 1]);
  await world.time.pass(EXTRA_OPEN_TIMEOUT_MS);
  t.equal(world.direct.listeners.size, 0);
  await stop();
});

t.test('[EXT-11] an intercepted socket is not used, and more signals dial no more', async (t) => {
  const { world, a, b, further, open, stop } = await moved();
  world.direct.isIntercepted = true;
  await open();
  t.same([countOf(a), countOf(b), further()], [1, 1, []]);
  const before = world.direct.dialled.length;
  const signal = encodeCbor({ type: 'sockets', port: 1, key: randomBytes(32) });
  connectionOf(b).send({ type: 'extra', signals: [signal, signal] });
  await world.time.pass(1_000);
  t.equal(world.direct.dialled.length, before);
  await stop();
});

t.test('[EXT-11] a socket on which a frame comes slowly is neither silent nor idle', async (t) => {
  const { world, further, open, stop } = await moved();
  await open();
  const [slow] = further();
  const write = slow?.write.bind(slow);
  // Its pings wait behind the frame.
  Object.assign(slow ?? {}, { write() {} });
  write?.(streamHeader(STREAM_KIND.frame, 1_000));
  for (let ms = 0; ms < 2 * EXTRA_IDLE_MS; ms += 2_000) {
    write?.(Uint8Array.of(0));
    await world.time.pass(2_000);
  }
  t.equal(further().length, 2);
  await stop();
});

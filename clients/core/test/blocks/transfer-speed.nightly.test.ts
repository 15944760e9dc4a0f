// How long transfers take in virtual time, over fake links with rates and delays.
import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { SOURCE_SILENCE_MS } from '../../src/blocks/limits.ts';
import { FakeLinks } from '../../testing/fake-links.ts';
import { contentHash, hashOf, offer, transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, type TestClient, TestWorld } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';
import { connectionOf, twoPrograms } from '../../testing/two-programs.ts';

const CONTENT = randomBytes(96 * BLOCK_BYTES - 1_000);
const MBIT = 125_000;

/** Resolves to the seconds until all receivers have the content. */
async function send(from: TestClient, receivers: readonly TestClient[], content = CONTENT) {
  const startedMs = from.world.time.nowMs();
  const id = await offer(from, fileOf('film.mp4', content));
  for (const receiver of receivers) await untilComplete(receiver, id);
  return { id, seconds: (from.world.time.nowMs() - startedMs) / 1000 };
}

async function pool(size: number) {
  const world = new TestWorld();
  const links = new FakeLinks();
  links.delayMs = 10;
  world.peers.links = links;
  const first = world.device().open(world.adminFragment);
  await first.succeeds(first.rockpool.createAccount());
  await first.succeeds(first.rockpool.createPool('Harbour'));
  const others: TestClient[] = [];
  const join = async () => {
    const client = world.device().open(await first.inviteFragment());
    await client.succeeds(client.rockpool.createAccount());
    others.push(client);
    return client;
  };
  for (let i = 1; i < size; i++) await join();
  await world.time.pass(2_000);
  return { world, links, first, others, join };
}

t.test('two programs move a large file over their direct connection', async (t) => {
  const { world, links, a, b, stop } = await twoPrograms({ delayMs: 1 });
  links.connectionRate = 100 * MBIT;
  const { id } = await send(a, [b]);
  t.equal(await contentHash(b, id), hashOf(CONTENT));
  t.ok(world.direct.bytesCarried > 0.8 * CONTENT.length, `${world.direct.bytesCarried} bytes`);
  await stop();
});

t.test('a small file opens no extra connection', async (t) => {
  const { world, a, b, stop } = await twoPrograms({ direct: [true, false], delayMs: 50 });
  await send(a, [b], CONTENT.subarray(0, 3 * BLOCK_BYTES));
  t.same([world.direct.listenCount, world.peers.connections.size], [0, 2]);
  await stop();
});

t.test(
  '[EXT-10] a transfer goes on over a new connection when the direct one breaks',
  async (t) => {
    for (const [way, secondsMax] of [
      ['closed', 2],
      ['silent', SOURCE_SILENCE_MS / 1000],
    ] as const) {
      const { world, links, a, b, stop } = await twoPrograms({ delayMs: 1 });
      const { direct } = world;
      links.connectionRate = 200 * MBIT;
      direct.onCarried = () => {
        if (direct.bytesCarried < CONTENT.length / 3) return;
        direct.onCarried = () => {};
        if (way === 'closed') direct.closeAll();
        direct.isSilent = true;
      };
      const { id, seconds } = await send(a, [b]);
      t.ok(direct.bytesCarried >= CONTENT.length / 3 && direct.bytesCarried < CONTENT.length / 2);
      t.ok(seconds < secondsMax, `${way}: ${seconds} s`);
      t.equal(await contentHash(b, id), hashOf(CONTENT));
      await stop();
    }
  },
);

t.test('[EXT-10] a socket that was in use is not replaced when it falls idle', async (t) => {
  const { world, a, b, stop } = await twoPrograms({ delayMs: 1 });
  const first = connectionOf(a);
  await send(a, [b], CONTENT.subarray(0, 20 * BLOCK_BYTES));
  await world.time.pass(60_000);
  t.same([first.closed, world.direct.sockets.size], [false, 4]);
  await stop();
});

t.test('[EXT-6] parallel connections add their rates on a long path', async (t) => {
  const { links, a, b, stop } = await twoPrograms({ direct: [false, false], delayMs: 50 });
  links.connectionRate = MBIT;
  const { id, seconds } = await send(a, [b]);
  const factor = CONTENT.length / MBIT / seconds;
  t.ok(factor > 3.5, `${factor} times one connection`);
  t.equal(await contentHash(b, id), hashOf(CONTENT));
  await stop();
});

t.test('[FILE-14] eight receivers of one slow source take little longer than one', async (t) => {
  const { links, first, others } = await pool(9);
  links.uploadRates.set(first.tab, 20 * MBIT);
  for (const { tab } of others) links.uploadRates.set(tab, 200 * MBIT);
  const { seconds } = await send(first, others);
  const factor = seconds / (CONTENT.length / (20 * MBIT));
  t.ok(factor < 1.2, `${factor} times the time of one`);
  const sent = [...links.bytesSentBy.values()].reduce((sum, bytes) => sum + bytes);
  t.ok(sent < 1.25 * others.length * CONTENT.length, `${sent / CONTENT.length} copies were sent`);
  await stopAll(first, ...others);
});

t.test('a slow source does not hold back a download that has a fast one', async (t) => {
  const { world, links, first, others, join } = await pool(2);
  const { id } = await send(first, others);
  links.bytesSentBy.clear();
  links.uploadRates.set(first.tab, MBIT);
  links.uploadRates.set(others[0]?.tab ?? {}, 100 * MBIT);
  const late = await join();
  await late.until('it begins', () => (transferOf(late, id)?.bytesHeld ?? 0) > 0);
  const startedMs = world.time.nowMs();
  await untilComplete(late, id);
  const seconds = (world.time.nowMs() - startedMs) / 1000;
  t.ok(seconds < (1.1 * CONTENT.length) / (100 * MBIT), `${seconds} s`);
  t.ok((links.bytesSentBy.get(first.tab) ?? 0) <= 3 * BLOCK_BYTES);
  await stopAll(first, ...others);
});

import t from 'tap';
import { Bitfield } from '../../src/blocks/files/bitfield.ts';
import { Download } from '../../src/blocks/files/download.ts';
import {
  STRIKE_PAUSE_MS,
  STRIKES_KEPT_MS,
  SUSPENSION_FIRST_MS,
  SUSPENSIONS_KEPT_MS,
} from '../../src/net/limits.ts';
import { Credibility } from '../../src/net/mesh/credibility.ts';
import { Scores } from '../../src/net/mesh/scores.ts';
import { type Reach, Spares } from '../../src/net/mesh/spares.ts';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { offer, transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, reopen, stopAll, twoInAPool } from '../../testing/index.ts';
import { MemoryStore } from '../../testing/memory-store.ts';
import { changeSent, connectionTo, pathTo } from '../../testing/relayed-pair.ts';
import { randomBytes } from '../../testing/test-seed.ts';
import { VirtualTime } from '../../testing/virtual-time.ts';

t.test('[MESH-7] three broken promises begin a rest, and each further one is longer', async (t) => {
  const time = new VirtualTime();
  const score = new Scores(time, () => {}).of('device');
  const strike = async (times: number, pauseMs = STRIKE_PAUSE_MS) => {
    for (let i = 0; i < times; i++) {
      await time.pass(pauseMs);
      score.strike('neighbour');
    }
  };
  const restMs = async () => {
    const startMs = time.nowMs();
    await time.until('the rest ends', () => !score.rests('neighbour'));
    return time.nowMs() - startMs;
  };
  await strike(5, 0);
  t.equal(score.penalty('neighbour'), 1, 'requests that fail together count once');
  await strike(4, STRIKES_KEPT_MS);
  t.equal(score.penalty('neighbour'), 1, 'old strikes are forgotten');
  await strike(2);
  t.same([score.rests('neighbour'), score.rests('source')], [true, false]);
  t.equal(await restMs(), SUSPENSION_FIRST_MS);
  await strike(3);
  t.equal(await restMs(), 2 * SUSPENSION_FIRST_MS);
  await time.pass(SUSPENSIONS_KEPT_MS);
  t.equal(score.penalty('neighbour'), 0);
});

t.test('[MESH-7] a source that was silent rests, and is asked again afterwards', async (t) => {
  const { world, a, b } = await twoInAPool();
  const requests: number[] = [];
  changeSent(b, {
    control: (frame) => {
      if (frame.type !== 'request') return frame;
      requests.push(world.time.nowMs());
      return undefined;
    },
  });
  const entryId = await offer(a, fileOf('a.bin', new Uint8Array(randomBytes(1000))));
  const { score } = connectionTo(b, a);
  await b.until('it rests', () => score.rests('source'));
  t.equal(requests.length, 3);
  changeSent(b, {});
  await world.time.pass(SUSPENSION_FIRST_MS - 1_000);
  t.not(transferOf(b, entryId)?.state, 'complete');
  await untilComplete(b, entryId);

  changeSent(b, { control: (frame) => (frame.type === 'request' ? undefined : frame) });
  const second = await offer(a, fileOf('b.bin', new Uint8Array(randomBytes(1000))));
  await b.until('it rests again', () => score.rests('source'));
  changeSent(b, {});
  await b.succeeds(b.rockpool.fetchFile(b.pool.id, second));
  await world.time.pass(1_000);
  t.equal(transferOf(b, second)?.state, 'complete', 'or at once, if the person retries');
  await stopAll(a, b);
});

t.test(
  '[MESH-12] a silent source is named and doubted after a restart, until it sends again',
  async (t) => {
    const { world, placeB, a, b: before } = await twoInAPool();
    const requests: number[] = [];
    const dropRequests = (client: typeof a) =>
      changeSent(client, {
        control: (frame) =>
          frame.type === 'request' ? void requests.push(world.time.nowMs()) : frame,
      });
    dropRequests(before);
    await offer(a, fileOf('a.bin', new Uint8Array(randomBytes(1000))));
    await before.until('it has asked twice', () => requests.length === 2);
    t.notOk(pathTo(before, a)?.isSilent, 'one failure means nothing');
    await before.until('it is named', () => pathTo(before, a)?.isSilent === true);
    await before.stop();

    const b = await reopen(placeB);
    dropRequests(b);
    await b.until('it is still named', () => pathTo(b, a)?.isSilent === true);
    await world.time.pass(1_000);
    requests.length = 0;
    const large = await offer(a, fileOf('b.bin', new Uint8Array(randomBytes(2_000_000))));
    await world.time.pass(2_000);
    t.equal(requests.length, 1, 'it can hold up only one block');
    t.notOk(pathTo(a, b)?.isSilent, 'nobody else knows');

    changeSent(b, {});
    await untilComplete(b, large);
    for (let count = 0; count < 6; count++) {
      await world.time.pass(STRIKE_PAUSE_MS);
      await untilComplete(b, await offer(a, fileOf('c.bin', new Uint8Array(randomBytes(1000)))));
    }
    t.notOk(pathTo(b, a)?.isSilent);
    await stopAll(a, b);
  },
);

t.test('[MESH-12] of two sources, the more credible one is asked first', async (t) => {
  for (const credibilities of [
    [0.3, 0.6],
    [0.6, 0.3],
  ]) {
    const asked: unknown[] = [];
    const file = { size: 1, blocks: 1, stored: new Bitfield(1) };
    const download = new Download(file as never, 0, {
      platform: { clock: new VirtualTime() } as never,
      request: (peer) => asked.push(peer.score?.credibility?.()),
      cancel() {},
    });
    for (const value of credibilities) {
      const peer = { bulkOpen: true, score: { credibility: () => value, rests: () => false } };
      download.addBlocksOf(peer as never, true, 0, new Uint8Array());
    }
    download.pump();
    t.same(asked, [0.6, 0.3], 'the other one is asked only because it is the last block');
  }
});

t.test('[MESH-12] counts fade, and years of service hide no silence for long', async (t) => {
  const time = new VirtualTime();
  const platform = { clock: time, store: new MemoryStore() };
  const credibility = new Credibility(platform, { putUnawaited() {} });
  const [device, other] = ['01'.repeat(32), '02'.repeat(32)];
  for (let count = 0; count < 1_000; count++) {
    time.jump(STRIKE_PAUSE_MS);
    credibility.keep(device);
  }
  t.ok(credibility.of(device) > credibility.of(other));
  for (let count = 0; count < 15; count++) credibility.break(device);
  t.ok(credibility.isSilent(device) && credibility.of(device) < credibility.of(other));
  time.jump(21 * 86_400_000);
  t.notOk(credibility.isSilent(device));
  credibility.stop();
});

t.test('[MESH-7] a neighbour that rests is left alone, unless it is the only one', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const { score } = connectionTo(a, b);
  for (let i = 0; i < 3; i++) {
    await world.time.pass(STRIKE_PAUSE_MS);
    score.strike('neighbour');
  }
  await world.time.pass(10_000);
  t.equal(pathTo(a, b)?.path, 'indirect');
  await say(b, 'through the third');
  t.same(a.texts, ['through the third']);
  await c.stop();
  await a.until('connected again', () => pathTo(a, b)?.path === 'direct', 10_000);
  t.ok(score.rests('neighbour'));
  await stopAll(a, b);
});

t.test('[MESH-2] spare neighbours are tried until three devices are reached', async (t) => {
  const reach = new Map<string, Reach>();
  const spares = new Spares();
  const others = [...'abcdefghijklmnop'];
  const choose = () =>
    spares
      .choose(
        [...'1234'],
        (id) => reach.get(id) ?? 'trying',
        () => others,
      )
      .join('');
  const set = (ids: string, to: Reach) => [...ids].map((id) => reach.set(id, to));
  t.equal(choose(), '', 'none while the neighbours may be reached');
  set('1', 'direct');
  set('234', 'failed');
  t.equal(choose(), 'abcd');
  set('abd', 'failed');
  set('c', 'direct');
  t.equal(choose(), 'cef');
  set('ef', 'direct');
  t.equal(choose(), 'ce');
  set('23', 'direct');
  t.equal(choose(), '');
});

// The agent's requests about files, with a simulated network and a virtual clock.

import { randomBytes } from 'node:crypto';
import { fileOf, TestWorld } from '@rockpool/client-core/testing';
import t, { type Test } from 'tap';
import type { AgentProgress, RequestMessage } from '../src/agent/control-messages.ts';
import { LostOriginals } from '../src/features/files/lost-originals.ts';
import { MissingSpaceReport } from '../src/features/files/service.ts';
import { encodeOriginal } from '../src/platform/originals/original.ts';
import { handlerOf } from './kit/request-handler.ts';

async function benWithRequests(t: Test) {
  const world = new TestWorld();
  const adaPlace = world.device();
  const ada = adaPlace.open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount());
  await ada.succeeds(ada.rockpool.createPool('Harbour'));
  const place = world.device();
  const ben = place.open(await ada.inviteFragment());
  await ben.succeeds(ben.rockpool.createAccount());
  await world.time.until('connected', () => ada.connectedDevices + ben.connectedDevices === 2);
  t.teardown(() => Promise.all([ada.stop(), ben.stop()]));
  const handle = await handlerOf(ben.rockpool, place, world.time);
  const progress: AgentProgress[] = [];
  const caller = { gone: new AbortController().signal, sendProgress: progress.push.bind(progress) };
  /** `content` is what the command offers. */
  const ask = async (request: RequestMessage, content: Uint8Array = new Uint8Array(0)) => {
    const read = async (offset: number, length: number) => content.slice(offset, offset + length);
    const answer = await world.time.settled(handle(request, { ...caller, read }));
    return 'value' in answer ? answer.value : answer.slice;
  };
  return { world, ada, adaPlace, ben, place, ask, progress, pool: ben.pool.id };
}

t.test(
  '`--once` lets a new agent catch up, and gives up a file that nobody online has',
  async (t) => {
    const { world, ada, ben, ask, progress } = await benWithRequests(t);
    const once = { op: 'next', wait: false, isOnce: true } as const;
    const secondsOf = async () => {
      const startMs = world.time.nowMs();
      t.equal(await ask(once), null);
      return Math.round((world.time.nowMs() - startMs) / 1000);
    };
    t.same([await secondsOf(), await secondsOf()], [8, 0]);
    await ask({ op: 'cache', askAboveBytes: 0 });
    await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('away', randomBytes(10))));
    await world.time.until('offered', () => ben.files.length === 1);
    await ada.stop();
    await world.time.until('Ada is away', () => ben.connectedDevices === 0);
    t.equal(await secondsOf(), 2);
    t.match(progress.at(-1), { name: 'away', isUnavailable: true });
  },
);

t.test('a paused download is listed, and `receive` leaves it alone', async (t) => {
  const { world, ada, ben, ask, pool } = await benWithRequests(t);
  await ask({ op: 'cache', askAboveBytes: 0 });
  await ada.succeeds(ada.rockpool.offerFile(pool, fileOf('film', randomBytes(900_000))));
  await world.time.until('offered', () => ben.files.length === 1);
  const file = { pool, entry: ben.files[0]?.id ?? '' };
  await ask({ op: 'slice', ...file, offset: 0, length: 1, isEarly: true });
  await ask({ op: 'changeFile', action: 'pause', ...file });
  t.match(await ask({ op: 'findFile', choice: 'film' }), { state: 'paused' });
  t.equal(await ask({ op: 'next', wait: false }), null);
});

t.test('an original that the agent cannot find is not offered', async (t) => {
  const { ben, ask, pool } = await benWithRequests(t);
  // Another file than the one that the command opened has this path.
  const record = encodeOriginal({ path: Buffer.from(import.meta.filename), size: 1, stamp: '1' });
  const offer = { pool, name: 'a', mediaType: '', isInPlace: true, recordBytes: record.length };
  t.equal(await ask({ op: 'offerOriginal', ...offer }, record), null);
  t.same(ben.files, []);
});

t.test('a pipe is refused if the disk is almost full, and leaves nothing', async (t) => {
  const { ben, place, ask, pool } = await benWithRequests(t);
  place.blobs.spaceBytes = 1_000_000;
  const offer = ask({ op: 'offerPipe', pool, name: 'a', mediaType: '' }, randomBytes(2_000_000));
  await t.rejects(offer, { code: 'AGENT_DISK_FULL' });
  t.same([ben.files, await place.blobs.names()], [[], []]);
});

t.test('`send` learns who lacks room, and that agent reports it once', async (t) => {
  const { world, ada, ben, ask, progress, pool, adaPlace } = await benWithRequests(t);
  adaPlace.blobs.spaceBytes = 1_000_000;
  const { entryId } = await ben.succeeds(ben.rockpool.offerFile(pool, fileOf('a', randomBytes(9))));
  const report = new MissingSpaceReport();
  const reported: string[] = [];
  ada.rockpool.subscribe(() => {
    reported.push(...report.update(ada.view).map(({ entry }) => entry.name));
  });
  world.time.after(3_000, () => void ada.rockpool.fetchFile(pool, entryId));
  await ask({ op: 'delivery', pool, entries: [entryId] });
  t.ok(progress.some(({ withoutSpace }) => withoutSpace?.[0] === ada.view.me?.name));
  t.same(reported, ['a']);
});

t.test('a lost original is reported once, also after a restart', async (t) => {
  const { world, ben, place, pool } = await benWithRequests(t);
  await ben.succeeds(ben.rockpool.offerFile(pool, fileOf('a', randomBytes(10))));
  await world.time.until('offered', () => ben.files.length === 1);
  const viewWith = (mark: object) => {
    const files = ben.files.map((it) => ({ ...it, transfer: { ...it.transfer, ...mark } }));
    return { ...ben.view, pools: [{ ...ben.pool, files }] };
  };
  const [lost, back] = [{ isOriginalLost: true }, { isOriginal: true }];
  const report = await LostOriginals.load(place.store);
  const counts = [lost, lost, back, lost].map((mark) => report.update(viewWith(mark)).length);
  t.same(counts, [1, 0, 0, 1]);
  await world.time.pass(100);
  t.same((await LostOriginals.load(place.store)).update(viewWith(lost)), []);
});

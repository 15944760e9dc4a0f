import type { ClientView } from '@rockpool/client-core';
import { poolWithOldFiles, type TestClient, TestWorld } from '@rockpool/client-core/testing';
import t from 'tap';
import { EntryReport } from '../src/agent/report-entries.ts';
import { findFile, listFiles } from '../src/features/files/list-files.ts';
import { nextFile } from '../src/features/files/next-file.ts';
import { SavedFiles } from '../src/features/files/saved-files.ts';

const COUNT = 140;

const world = new TestWorld();
const owner = world.device();
const { member, firstId } = await poolWithOldFiles(owner, COUNT);
const { signal: gone } = new AbortController();
member.entriesShown = 20;

async function running<T>(steps?: (agent: TestClient) => Promise<T>) {
  const agent = member.open();
  await world.time.pass(20_000);
  const result = await steps?.(agent);
  await agent.stop();
  return result;
}

// The member accepts the prepared records only before a signed one.
const sender = owner.open();
await world.time.pass(3_000);
await sender.succeeds(sender.rockpool.sendText(sender.pool.id, 'signed'));
await running();
await sender.stop();
await running(async (it) => {
  await it.succeeds(it.rockpool.readOlderFiles(it.pool.id));
  await it.succeeds(it.rockpool.fetchFile(it.pool.id, firstId));
  await world.time.pass(20_000);
});
await running();

t.test('[FILE-26] commands list and find the files that an agent has not read', async (t) => {
  await running(async ({ rockpool, pool }) => {
    t.same([pool.files.length, pool.hasOlderFiles], [0, true]);
    t.equal((await world.time.settled(listFiles(rockpool, gone))).length, COUNT);
  });
  const choice = 'first.jpg';
  const found = await running((it) => world.time.settled(findFile(it.rockpool, gone, { choice })));
  t.match(found, { entry: firstId, state: 'here' });
});

t.test('[FILE-26] `receive` saves an old file that no command has saved', async (t) => {
  const saved = await SavedFiles.load(member.store);
  const fixed = { saved, blobs: member.blobs, clock: world.time, startedMs: 0, wait: false };
  const caller = { gone } as Parameters<typeof nextFile>[0]['caller'];
  const next = await running(({ rockpool }) =>
    world.time.settled(nextFile({ ...fixed, rockpool, caller, onProgress() {} })),
  );
  t.match(next, { entry: firstId });
});

t.test('[FILE-27] a stored file whose row is read late is not reported as received', async (t) => {
  await running(async (it) => {
    await world.time.settled(listFiles(it.rockpool, gone));
    const read = it.rockpool.view();
    const files = it.pool.files.map((file) => ({
      ...file,
      transfer: { ...file.transfer, state: 'waiting', isLoading: true } as const,
    }));
    const loading: ClientView = { ...read, pools: [{ ...it.pool, files }] };
    const report = new EntryReport(0, []);
    t.same([...report.update(loading), ...report.update(read)], []);
  });
});

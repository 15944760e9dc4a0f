// Files whose blob is also a saved file of the person.

import { randomBytes } from 'node:crypto';
import t, { type Test } from 'tap';
import { fileOf, reopen, TestWorld } from '../testing/index.ts';

const source = fileOf('film', randomBytes(1000));

/** Ben has Ada's file, and has saved it as a hard link. */
async function afterSaving(t: Test) {
  const world = new TestWorld();
  const [adaPlace, place] = [world.device(), world.device()];
  const ada = adaPlace.open(world.adminFragment);
  await ada.succeeds(ada.rockpool.createAccount());
  const { poolId } = await ada.succeeds(ada.rockpool.createPool('Harbour'));
  const ben = place.open(await ada.inviteFragment());
  await ben.succeeds(ben.rockpool.createAccount());
  const { entryId } = await ada.succeeds(ada.rockpool.offerFile(poolId, source));
  await world.time.until('delivered', () => ada.files[0]?.transfer.holders?.length === 1);
  const open = (client = ben, isToHardLink = true) =>
    client.succeeds(client.rockpool.openFile(poolId, entryId, { isToHardLink }));
  const { blobName = '' } = await open();
  t.teardown(() => Promise.all([ada.stop(), ben.stop()]));
  const edit = () => place.blobs.edited.add(blobName);
  const isReplaced = () =>
    world.time.until('replaced', () => {
      const transfer = ben.files[0]?.transfer;
      return transfer?.state === 'complete' && !transfer.isHardLinked;
    });
  await world.time.until('shown', () => ben.files[0]?.transfer.isHardLinked === true);
  return { world, ada, adaPlace, ben, place, poolId, entryId, open, edit, isReplaced };
}

t.test('only a received file is linked, and nobody gets its blob after that', async (t) => {
  const { ada, ben, open } = await afterSaving(t);
  for (const opened of [await open(ada), await open(ben), await open(ben, false)])
    t.equal(opened.blobName, undefined);
});

t.test('a device that asks for an edited file is not told that it is here', async (t) => {
  const { world, ada, adaPlace, place, edit } = await afterSaving(t);
  await ada.stop();
  edit();
  const again = await reopen(adaPlace);
  await world.time.pass(30_000);
  t.same([again.files[0]?.transfer.holders ?? [], await place.blobs.names()], [[], []]);
  await again.stop();
});

t.test('an edit is noticed at the next start, and the file then waits for a request', async (t) => {
  const { world, ben, place, edit } = await afterSaving(t);
  await ben.stop();
  edit();
  const again = await reopen(place);
  await world.time.pass(30_000);
  t.match(again.files[0]?.transfer, { onRequest: true, bytesHeld: 0 });
  await again.stop();
});

t.test('an edited file comes again with a new offer', async (t) => {
  const { world, ada, poolId, edit, isReplaced } = await afterSaving(t);
  await world.time.pass(1_000);
  edit();
  await ada.succeeds(ada.rockpool.offerFile(poolId, source));
  await t.resolves(isReplaced());
});

t.test('an edited file that is kept comes again', async (t) => {
  const { ben, poolId, entryId, edit, isReplaced } = await afterSaving(t);
  await ben.succeeds(ben.rockpool.keepFile(poolId, entryId, true));
  edit();
  await ben.world.time.settled(ben.rockpool.openFile(poolId, entryId));
  await isReplaced();
  t.equal(ben.files[0]?.transfer.isKept, true);
});

t.test('a copy that is offered replaces the hard link', async (t) => {
  const { ben, poolId, isReplaced } = await afterSaving(t);
  await ben.succeeds(ben.rockpool.offerFile(poolId, source));
  await t.resolves(isReplaced());
});

t.test('an edit before the delivery shows as a lost original', async (t) => {
  const { world, ada, ben, poolId, entryId, edit } = await afterSaving(t);
  await ada.stop();
  const original = { content: await source.read(0, source.size) };
  const inPlace = { ...fileOf('film', Buffer.from(original.content)), original };
  await ben.succeeds(ben.rockpool.offerFile(poolId, inPlace));
  edit();
  t.equal(await ben.failureOf(ben.rockpool.openFile(poolId, entryId)), 'FILE_ORIGINAL_LOST');
  await world.time.until('lost', () => ben.files[1]?.transfer.isOriginalLost === true);
});

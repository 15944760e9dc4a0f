// Released and current devices in one pool, while the current ones use every kind of link and record that those of
// level 1 do not know.
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import type { ClientView, SendOptions } from '@rockpool/client-core';
import { type ClusterTest, report } from '../journey.ts';
import type { Person } from '../person.ts';
import { changeMember, inviteGroup, withdrawInvites } from '../pools/membership.ts';
import { eventually } from '../waiting.ts';
import { Device, unwrap } from './device.ts';
import type { Household } from './household.ts';
import type { MixedCluster } from './mixed-cluster.ts';
import type { Program } from './program.ts';
import { SecondDevice } from './second-device.ts';

const LONG_NAME = `Ada ${'of the long name '.repeat(6)}`.trim();
/** A pair whose first attempts have failed connects up to DIRECT_RETRY_MAX_MS later, and tells the others. */
const SETTLE_MAX_MS = 90_000;
const POLL_MS = 250;
const QUIET_MS = 30_000;
/** An agent signals itself this often. */
const OWN_SIGNAL_EVERY_MS = 30_000;

export interface MixedPool {
  readonly name: string;
  /** The released devices know no second logs, and so no edits or whispers. */
  readonly isLevel1: boolean;
  /** They can show everything. */
  readonly isLevel3: boolean;
  /** With a released page and agent. Made the pool. */
  readonly ada: Household;
  /** With a current page and agent. */
  readonly eva: Household;
  /** Ben and Dora have released devices, Cam and Eli current ones. */
  readonly ben: Device;
  readonly cam: Device;
  readonly dora: Device;
  readonly eli: Device;
}

/**
 * Dora is away meanwhile. At most eight devices are online at a time, which form a full mesh: in a larger pool, released
 * devices may be the only connection between current ones, and they do not pass on what is new.
 */
export async function useNewKinds(
  test: ClusterTest<MixedCluster>,
  current: Program,
  pool: MixedPool,
): Promise<void> {
  const { ada, eva, dora, eli } = pool;
  const tablet = await SecondDevice.pair(ada.person, 3, current, test.cluster);
  // A released device that is away would never learn of the new one, and ask for its messages again and again.
  await dora.until('the new device is known', ({ pools }) =>
    pools.some(({ members }) => members.some(({ devices }) => devices.length === 3)),
  );
  await dora.close();
  try {
    await test.step('owners change roles, invites and members', async () => {
      await tablet.makeOwner(eva.shownName);
      await changeMember(eva.person, 'cam', 'Make an owner');
      await changeMember(eva.person, 'cam', 'Take back the owner’s rights');
      const link = await inviteGroup(eva.person, 5);
      await tablet.close();
      for (const name of ['fay', 'gus']) {
        const guest = await Device.join(link, name, current, test.cluster);
        await eva.person.list('Members').getByText(name, { exact: true }).waitFor();
        await guest.close();
      }
      await withdrawInvites(eva.person);
      await changeMember(eva.person, 'gus', 'Remove from this pool');
      await tablet.open();
      await tablet.connectedTo(1);
    });
    await test.step('a member leaves and joins again', async () => {
      await eli.leavePool();
      await eli.joinAnother(await eva.person.invite());
    });
    await test.step('a current device writes records of new kinds, and signs itself out', async () => {
      await tablet.say('written by mistake');
      await Promise.all([ada, eva].map(({ person }) => person.reads('written by mistake')));
      await tablet.retract('written by mistake');
      await tablet.takeLongName(LONG_NAME);
      await tablet.writeUnknownKind();
      await shows(eva.person, `${LONG_NAME} wrote something that this version cannot show`);
      await eva.person
        .list('Messages')
        .getByText('written by mistake')
        .waitFor({ state: 'detached' });
      await tablet.signOut();
    });
  } finally {
    await tablet.close();
  }
}

/** Everybody who was in the pool before still receives everything, once. */
export async function assertAllArrives({ name, ada, eva, ...devices }: MixedPool): Promise<void> {
  await eva.sendTo([ada], name, 'after the changes');
  await ada.sendTo([eva], name, 'after the changes');
  const { ben, cam, dora, eli } = devices;
  // Devices of level 1 cannot know who joined after the first link of a new kind.
  await eli.say('eli is back');
  await Promise.all([cam.reads(['eli is back']), eva.person.reads('eli is back')]);
  // She was away during the changes.
  await dora.open();
  await dora.connectedTo(1);
  const texts = [ben, cam, dora].map((device) => `${device.name} is still here`);
  await Promise.all([ben, cam, dora].map((device, at) => device.say(texts[at] ?? '')));
  const earlier = [ada, eva].flatMap((household) =>
    ['page', 'agent'].map((from) => `from ${household.name}'s ${from}, after the changes`),
  );
  await Promise.all([
    ...[ben, cam, dora, eli].map((device) => device.reads([...earlier, ...texts])),
    ...[ada, eva].flatMap(({ person }) => texts.map((text) => person.reads(text))),
  ]);
  for (const device of [ben, cam, dora, eli]) {
    const shown = device.pool.entries.flatMap((entry) => (entry.kind === 'text' ? entry.text : []));
    assert.equal(new Set(shown).size, shown.length, `${device.name} shows a message twice`);
  }
  for (const { person } of [ada, eva]) {
    for (const text of texts) {
      const count = await person.list('Messages').getByText(text, { exact: true }).count();
      assert.equal(count, 1, `${person.name}'s page shows "${text}" ${count} times`);
    }
  }
}

/** Current devices say which others need an update or cannot show everything, and raise no false alarm. */
export async function assertOlderAreNamed({
  eva,
  cam,
  eli,
  isLevel1,
  isLevel3,
}: MixedPool): Promise<void> {
  await eva.person.press('Connection details');
  const note = eva.person.list('Members').getByText('older version').first();
  await note.waitFor({ state: isLevel3 ? 'detached' : 'visible' });
  for (const device of [cam, eli]) {
    // A device learns the level of another when they connect.
    await device.until('dora is connected', () =>
      device.pool.members.some(
        ({ name, devices }) => name === 'dora' && devices[0]?.path === 'direct',
      ),
    );
    const { alarm, members } = device.pool;
    assert.equal(alarm, undefined, `${device.name}: ${alarm?.message}`);
    const released = members.filter(({ devices }) => devices.some(({ lacks }) => lacks));
    assert.deepEqual(
      released.map(({ name }) => name).sort(),
      isLevel3 ? [] : [LONG_NAME, 'ben', 'dora'],
    );
    const older = members.filter(({ devices }) => devices.some(({ isOlder }) => isOlder));
    assert.deepEqual(
      older.map(({ name }) => name).sort(),
      isLevel1 ? [LONG_NAME, 'ben', 'dora'] : [],
      device.name,
    );
  }
}

/** Only the pings remain that keep connections open, and the signal with which an agent looks for a copy (OWN-11). */
export async function assertQuiet({ ben, cam, dora, eli }: MixedPool): Promise<void> {
  const devices = [ben, cam, dora, eli];
  const startedMs = performance.now();
  for (const { traffic } of devices) traffic.reset();
  let sinceMs = startedMs;
  while (performance.now() - sinceMs < QUIET_MS) {
    await setTimeout(POLL_MS);
    const busy = devices.find(({ traffic }) => Object.keys(traffic.frames).length > 0);
    if (busy === undefined) continue;
    sinceMs = performance.now();
    if (sinceMs - startedMs > SETTLE_MAX_MS) assert.deepEqual(busy.traffic.frames, {}, busy.name);
    report(
      `after ${Math.round(sinceMs - startedMs)} ms, ${busy.name}: ${Object.keys(busy.traffic.frames).join(', ')}`,
    );
    for (const { traffic } of devices) traffic.reset();
  }
  for (const { name, traffic } of devices) {
    await eventually(() => assert.ok(traffic.pings > 0, `${name} has no connection`));
    // Each signal counts as sent and as received. A busy machine may have watched for longer than QUIET_MS.
    const signalsMax = 2 * Math.ceil((performance.now() - sinceMs) / OWN_SIGNAL_EVERY_MS);
    assert.ok(traffic.ownSignals <= signalsMax, `${name}: ${traffic.ownSignals} own signals`);
  }
}

/** In a pool that shows newcomers nothing earlier, a released device still shows every later text and file that it can read. */
export async function converseWithReleased(pool: MixedPool): Promise<void> {
  const { cam, dora, isLevel1 } = pool;
  const { rockpool } = cam;
  const { poolId } = unwrap(await rockpool.createPool('Notes'));
  const say = async (text: string, options?: SendOptions) =>
    unwrap(await rockpool.sendText(poolId, text, options)).entryId ?? '';
  await say('before she joined');
  unwrap(await rockpool.setRules(poolId, { history: 'sinceJoining', keptDays: 30 }));
  await dora.joinAnother(unwrap(await rockpool.invite(poolId)).link);
  await dora.say('a question');
  const poolIn = ({ pools }: ClientView) => pools.find(({ id }) => id === poolId);
  const questionIn = (view: ClientView) =>
    poolIn(view)?.entries.find((entry) => entry.kind === 'text' && !entry.mine);
  const question = questionIn(await cam.until('her question', (view) => !!questionIn(view)));
  assert.ok(question);
  const answer = await say('an **answer**, @dora', { replyTo: question.id });
  unwrap(await rockpool.editText(poolId, answer, 'a better answer'));
  unwrap(await rockpool.react(poolId, question.id, '👍', true));
  unwrap(await rockpool.markEntry(poolId, answer, 'pin', true));
  await say('a whisper', { whisperTo: question.author.userId });
  const sendPhoto = async (name: string, index: number, options?: SendOptions) => {
    const file = { name, size: 1, mediaType: 'image/jpeg', read: async () => Uint8Array.of(index) };
    const preview = { width: 4, height: 3, image: new Uint8Array(2_000).fill(0x80) };
    const album = { id: '0123456789abcdef', index, count: 2, captionId: answer };
    unwrap(await rockpool.offerFile(poolId, file, { preview, album, ...options }));
  };
  await sendPhoto('first.jpg', 0);
  await sendPhoto('second.jpg', 1);
  await sendPhoto('whispered.jpg', 0, { whisperTo: question.author.userId });
  await say('the end');
  const answers = isLevel1 ? ['an **answer**, @dora'] : ['a better answer', 'a whisper'];
  await dora.reads([...answers, 'the end']);
  const shown = dora.pool.entries.flatMap((entry) => (entry.kind === 'text' ? entry.text : []));
  assert.deepEqual(shown, ['a question', ...answers, 'the end']);
  const photos = ['first.jpg', 'second.jpg', ...(isLevel1 ? [] : ['whispered.jpg'])];
  const names = () => dora.pool.entries.flatMap((it) => (it.kind === 'file' ? it.name : []));
  await dora.until('an album is single files', () => names().length === photos.length);
  assert.deepEqual(names(), photos);
  assert.ok(dora.pool.entries.every(({ kind }) => kind !== 'unreadable'));
  await planWithReleased(pool, poolId);
}

/** Every release reads an event and a place, and one that has polls answers the event. */
async function planWithReleased({ cam, dora, isLevel3 }: MixedPool, poolId: string): Promise<void> {
  // The page's tests of events and places demand these same texts.
  const question = '📅 Sailing · 2099-03-28 19:00 (Europe/Berlin) · Pier 3';
  const place = '📍 https://www.openstreetmap.org/?mlat=-33.85678&mlon=151.21530&zoom=17 (±12 m)';
  const options = ['✅ Yes', '❔ Maybe', '❌ No'];
  const { entryId } = unwrap(await cam.rockpool.createPoll(poolId, { question, options }));
  unwrap(await cam.rockpool.sendText(poolId, place));
  await dora.reads([`${question}\n1. ✅ Yes\n2. ❔ Maybe\n3. ❌ No`, place]);
  // Polls came with the last release of level 2.
  if (!isLevel3 && !('vote' in dora.rockpool)) return;
  const pollIn = ({ pools }: ClientView) => {
    const entry = pools.find(({ id }) => id === poolId)?.entries.find(({ id }) => id === entryId);
    return entry?.kind === 'text' ? entry.poll : undefined;
  };
  await dora.until('the event is a poll', (view) => pollIn(view) !== undefined);
  unwrap(await dora.rockpool.vote(poolId, entryId, [1]));
  await cam.until('she may come', (view) => pollIn(view)?.options[1]?.voters.length === 1);
}

async function shows({ page }: Person, words: string): Promise<void> {
  await page.getByText(words).first().waitFor();
}

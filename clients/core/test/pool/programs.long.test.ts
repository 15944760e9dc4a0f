// Today's engine beside those of the last two releases.

import { readFileSync } from 'node:fs';
import t from 'tap';
import { deliveryMark, type Id } from '../../src/index.ts';
import { ABILITIES } from '../../src/view/pool.ts';
import { DAY_MS } from '../../testing/apart.ts';
import { act, messageAt, say, userOf } from '../../testing/conversation.ts';
import { fileOf, stopAll, TestClient, type TestDevice, TestWorld } from '../../testing/index.ts';
import { engineOf, loadRelease } from '../../testing/month/engines.ts';
import type { Version } from '../../testing/month/steps.ts';

const manifest = readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8');
const { version } = JSON.parse(manifest) as { version: string };
await loadRelease('0.2.0');
await loadRelease('0.3.0');

async function open(place: TestDevice, release: Version, fragment = ''): Promise<TestClient> {
  const tab = {};
  place.deviceName = 'Laptop';
  const client = new TestClient(place.world, engineOf(release)(place.platform(fragment, tab)), tab);
  await place.world.time.pass(5_000);
  return client;
}

/** An owner with today's engine, and one member for each of these. The mailbox is on, and all are connected. */
async function poolWith(...releases: readonly Version[]) {
  const world = new TestWorld();
  world.cluster.mailbox.state = 'up';
  const place = world.device();
  const owner = await open(place, 'today', world.adminFragment);
  await owner.succeeds(owner.rockpool.createAccount());
  await owner.succeeds(owner.rockpool.createPool('Club'));
  await act(owner, (it, id) => it.setMailbox(id, true));
  const members = [];
  for (const release of releases) {
    const place = world.device();
    const client = await open(place, release, await owner.inviteFragment());
    await client.succeeds(client.rockpool.createAccount());
    await world.time.pass(40_000);
    members.push({ place, client, id: userOf(client) });
  }
  return { world, place, owner, members };
}

function programOf({ pool }: TestClient, user: Id) {
  const devices = pool.members.find(({ userId }) => userId === user)?.devices ?? [];
  return devices.map(({ version, lacks }) => ({ version, lacks }));
}

t.test('[REC-17] a device knows who must update for what, also while they are away', async (t) => {
  const { world, place, owner, members } = await poolWith('0.2.0', '0.3.0', 'today');
  await stopAll(owner, ...members.map(({ client }) => client));
  const again = await open(place, 'today');
  t.same(
    members.flatMap(({ id }) => programOf(again, id)),
    [
      { version: undefined, lacks: ABILITIES },
      { version: undefined, lacks: ABILITIES.filter((it) => it !== 'mailbox') },
      { version, lacks: undefined },
    ],
  );
  for (const { place, id } of members) {
    const updated = await open(place, 'today');
    await world.time.pass(10_000);
    await updated.stop();
    t.same(programOf(again, id), [{ version, lacks: undefined }]);
  }
  await again.stop();
});

t.test(
  '[REC-17] a message is not left in the mailbox for a device that cannot fetch it',
  async (t) => {
    const { world, owner, members } = await poolWith('0.2.0', '0.3.0');
    const [old, newer] = members;
    if (old === undefined || newer === undefined) throw new Error('a member is missing');
    await stopAll(old.client, newer.client);
    const id = await say(owner, 'at six');
    await world.time.pass(30_000);
    const mark = () => deliveryMark(messageAt(owner, id), owner.pool);
    t.hasStrict(mark(), { state: 'left', awaited: [old.id, newer.id], outdated: [old.id] });
    const back = await open(newer.place, '0.3.0');
    await world.time.pass(30_000);
    t.hasStrict(mark(), { state: 'delivered', awaited: [old.id], isLeft: false });
    await stopAll(owner, back);
  },
);

t.test('[FILE-21] nobody relies on the copies of devices that have not updated', async (t) => {
  const { world, owner, members } = await poolWith('0.2.0', '0.3.0');
  for (const [byte, { client }] of members.entries())
    await client.succeeds(
      client.rockpool.offerFile(client.pool.id, fileOf('a', Uint8Array.of(byte))),
    );
  await world.time.pass(10_000);
  const storage = () => owner.succeeds(owner.rockpool.storage());
  t.match(await storage(), { bytes: 2, freeableBytes: 0, onlyHereFiles: 0 });
  await stopAll(...members.map(({ client }) => client));
  const updated = [];
  for (const { place } of members) updated.push(await open(place, 'today'));
  await world.time.pass(10_000);
  t.match(await storage(), { freeableBytes: 2 });
  await stopAll(owner, ...updated);
});

t.test('[REC-17] a device names its program once, and again under new keys', async (t) => {
  const { world, owner, members } = await poolWith('today');
  const [member] = members;
  if (member === undefined) throw new Error('the member is missing');
  const rowsOf = async ({ store }: TestDevice) => (await store.list('record2/')).length;
  await member.client.stop();
  const before = await rowsOf(member.place);
  await (await open(member.place, 'today')).stop();
  t.ok(before > 0);
  t.equal(await rowsOf(member.place), before);
  world.time.jump(61 * DAY_MS);
  await (await open(member.place, 'today')).stop();
  const renewed = await open(member.place, 'today');
  await world.time.pass(60_000);
  t.not(renewed.view.me?.deviceId, member.client.view.me?.deviceId);
  t.same(programOf(owner, member.id), [{ version, lacks: undefined }]);
  await stopAll(owner, renewed);
});

t.test('[CON-8] a grant does not deliver a whisper to a device that cannot read it', async (t) => {
  const { world, owner, members } = await poolWith('0.2.0');
  const [member] = members;
  if (member === undefined) throw new Error('the member is missing');
  await member.client.stop();
  const sending = owner.rockpool.sendText(owner.pool.id, 'psst', { whisperTo: member.id });
  const { entryId = '' } = await owner.succeeds(sending);
  const place = world.device(member.place.authenticator);
  const old = await open(place, '0.2.0');
  await old.succeeds(old.rockpool.signIn());
  await world.time.pass(60_000);
  t.same([old.texts, messageAt(owner, entryId).heldByOthers], [[], 0]);
  await old.stop();
  const updated = await open(place, 'today');
  await world.time.pass(60_000);
  t.same([updated.texts, messageAt(owner, entryId).heldByOthers], [['psst'], 1]);
  await stopAll(owner, updated);
});

t.test(
  '[REC-17] a device that connects with an earlier release again is not relied on',
  async (t) => {
    const { world, owner, members } = await poolWith('today');
    const [member] = members;
    if (member === undefined) throw new Error('the member is missing');
    const { client, place, id } = member;
    await client.succeeds(client.rockpool.offerFile(client.pool.id, fileOf('a', Uint8Array.of(1))));
    const known = async () => {
      await world.time.pass(10_000);
      const { freeableBytes } = await owner.succeeds(owner.rockpool.storage());
      return [programOf(owner, id), freeableBytes];
    };
    const updated = [[{ version, lacks: undefined }], 1];
    t.same(await known(), updated);
    await client.stop();
    await (await open(place, '0.3.0')).stop();
    t.same(await known(), [
      [{ version: undefined, lacks: ['removals', 'keepers', 'notifications', 'chats'] }],
      0,
    ]);
    await (await open(place, 'today')).stop();
    t.same(await known(), updated);
    await owner.stop();
  },
);

t.test('[WEL-1] 0.3.0 joins by a link with a welcome, and finds no fault in the box', async (t) => {
  const { world, place, owner } = await poolWith();
  await say(owner, 'Welcome');
  const { namedLink = '' } = await owner.succeeds(owner.rockpool.invite(owner.pool.id, 100));
  await world.time.pass(2_000);
  await owner.stop();
  const join = async (release: Version) => {
    const client = await open(world.device(), release, new URL(namedLink).hash.slice(1));
    await client.succeeds(client.rockpool.createAccount());
    await world.time.pass(5_000);
    return client;
  };
  const old = await join('0.3.0');
  const back = await open(place, 'today');
  await say(old, 'From 0.3.0');
  await world.time.pass(40_000);
  t.same([old.pool.mailbox?.trouble, old.pool.mailbox?.waitsForKey], [undefined, undefined]);
  await stopAll(old, back);
  const next = await join('today');
  t.same(next.texts, ['Welcome', 'From 0.3.0'], 'an owner has added its message');
  await next.stop();
});

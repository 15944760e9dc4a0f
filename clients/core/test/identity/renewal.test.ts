// Keys are renewed only where the servers accept no extension yet, and by a backup from before a renewal.

import t from 'tap';
import type { OwnDeviceView } from '../../src/index.ts';
import { fileOf, type TestClient, twoInAPool } from '../../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;

async function twoAtClusterVersion3() {
  const two = await twoInAPool();
  two.world.cluster.accountsClusterVersion = 3;
  return two;
}

function hasOtherKeys({ view }: TestClient, former: OwnDeviceView | undefined): boolean {
  return view.me !== undefined && view.me.deviceId !== former?.deviceId;
}

t.test('[CLI-49] below level 4 a device renews its keys from day 60 on', async (t) => {
  const { world, placeA, placeB, a, b } = await twoAtClusterVersion3();
  await a.sendText('before');
  await b.until('it came', () => b.texts.length === 1);
  const [former] = a.view.me?.devices ?? [];
  await b.stop();
  await a.stop();
  await world.time.pass(59 * DAY_MS);
  const early = placeA.open();
  await early.until('it is online', () => early.view.server.status === 'online');
  await world.time.pass(60_000);
  t.equal(early.view.me?.deviceId, former?.deviceId, 'not on day 59');
  await early.stop();

  await world.time.pass(DAY_MS);
  const prompts = placeA.authenticator.prompts;
  const again = placeA.open();
  await again.until('it has new keys', () => hasOtherKeys(again, former));
  t.equal(placeA.authenticator.prompts, prompts);
  const other = placeB.open();
  await again.sendText('after');
  await other.until('both are read', () => other.texts.length === 2);
  await other.sendText('an answer');
  await again.until('the answer came', () => again.texts.length === 3);
  t.same(again.texts, ['before', 'after', 'an answer']);
  const member = other.pool.members.find(({ isMe }) => !isMe);
  t.equal(member?.devices.length, 1, 'others see one device');
  t.ok((again.view.me?.devices[0]?.expiryMs ?? 0) > world.time.nowMs() + 88 * DAY_MS);

  await again.stop();
  await other.stop();
  await world.time.pass(31 * DAY_MS);
  const later = placeA.open();
  await later.until('it is online', () => later.view.server.status === 'online');
  t.equal(later.view.stage, 'signedIn', 'long after the first keys expired');
  t.same(later.texts, ['before', 'after', 'an answer']);
  await later.stop();
});

t.test('a device that runs for months renews itself, and goes on at once', async (t) => {
  const { world, a, b } = await twoAtClusterVersion3();
  const [former] = a.view.me?.devices ?? [];
  await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('tides.txt', new Uint8Array(9))));
  const completeOn = () => b.files[0]?.transfer.completeOn;
  await b.until('both have it', () => completeOn() === 2);
  const seen = new Set<number>();
  a.rockpool.subscribe(() => seen.add(a.view.pools.length));
  world.time.jump(61 * DAY_MS);
  await a.until('it has new keys', () => hasOtherKeys(a, former), DAY_MS);
  await a.sendText('hello');
  await b.until('it came', () => b.texts.length === 1, DAY_MS);
  t.same([...seen], [1], 'the pool never disappeared');
  await world.time.pass(60_000);
  t.equal(completeOn(), 2, 'a device with new keys is no further one');
  await a.stop();
  await b.stop();
});

t.test('after a renewal, a message that no other device has counts as such', async (t) => {
  const { world, placeB, a, b } = await twoAtClusterVersion3();
  const held = () => a.pool.entries.flatMap((e) => (e.kind === 'text' ? [e.heldByOthers] : []));
  await a.sendText('both have it');
  await a.until('told', () => held()[0] === 1);
  await b.stop();
  await a.sendText('only here');
  const [former] = a.view.me?.devices ?? [];
  world.time.jump(61 * DAY_MS);
  await a.until('it has new keys', () => hasOtherKeys(a, former), DAY_MS);
  t.same(held(), [1, 0]);

  const again = placeB.open();
  const [own] = again.view.me?.devices ?? [];
  await again.until('it has new keys too', () => hasOtherKeys(again, own), DAY_MS);
  await a.until('told', () => held()[1] === 1);
  t.same(held(), [1, 1], 'one other device, whatever its keys');
  await again.stop();
  const [second] = a.view.me?.devices ?? [];
  world.time.jump(61 * DAY_MS);
  await a.until('it has new keys again', () => hasOtherKeys(a, second), DAY_MS);
  world.time.jump(31 * DAY_MS);
  await a.sendText('later');
  t.same(held(), [0, 0, 0], 'the other device has expired');
  await a.stop();
});

t.test(
  'if the answer to the renewal is lost, the same keys are used at the next try',
  async (t) => {
    const { world, placeA, a, b } = await twoAtClusterVersion3();
    await a.stop();
    await b.stop();
    await world.time.pass(61 * DAY_MS);
    let isCut = false;
    world.cluster.tamper = (frame) => {
      isCut ||= frame.type === 'ok' && frame.head !== undefined;
      return isCut ? undefined : frame;
    };
    const cut = placeA.open();
    await world.time.pass(120_000);
    await cut.stop();
    world.cluster.tamper = (frame) => frame;
    const again = placeA.open();
    const [former] = cut.view.me?.devices ?? [];
    await again.until('it has new keys', () => hasOtherKeys(again, former));
    t.equal(again.view.me?.devices.length, 1, 'the former keys are no device of their own');
    const [user] = [...world.cluster.users.values()];
    t.equal(user?.states.at(-1)?.devices.length, 2, 'only one pair of keys was added');
    await again.stop();
  },
);

t.test(
  'a device that reaches no server is warned from day 75 on, and signed out on day 90',
  async (t) => {
    const { world, a, b } = await twoAtClusterVersion3();
    await b.stop();
    world.cluster.stopAll();
    world.time.jump(74 * DAY_MS);
    await world.time.pass(DAY_MS / 2);
    t.equal(a.view.me?.signInWarning, undefined);
    world.time.jump(DAY_MS);
    await world.time.pass(DAY_MS / 2);
    t.match(a.view.me?.signInWarning, /could not renew its sign-in, which ends on \d{4}-\d\d-\d\d/);
    world.time.jump(15 * DAY_MS);
    await world.time.pass(DAY_MS / 2);
    t.equal(a.view.stage, 'signedOut');
    t.ok((a.view.signInEndedMs ?? 0) < world.time.nowMs());
    await a.stop();
  },
);

t.test('what a device wrote with its former keys still waits for an absent member', async (t) => {
  const { world, a, b } = await twoAtClusterVersion3();
  const [former] = a.view.me?.devices ?? [];
  await b.stop();
  await a.sendText('nobody has this');
  world.time.jump(61 * DAY_MS);
  await a.until('it has new keys', () => hasOtherKeys(a, former));
  await a.sendText('nor this');
  t.match(a.pool.delivery, [{ waiting: 2 }]);
  await a.stop();
});

t.test('[REC-10] a backup from before a renewal gets back what was written since', async (t) => {
  const { world, placeA, a, b } = await twoAtClusterVersion3();
  const [former] = a.view.me?.devices ?? [];
  await world.time.pass(3_000);
  const backup = placeA.copy();
  await a.sendText('after the backup');
  world.time.jump(61 * DAY_MS);
  await a.until('it has new keys', () => hasOtherKeys(a, former));
  await world.time.pass(60_000);
  await a.stop();
  world.cluster.accountsClusterVersion = 4;
  world.peers.isBlocked = true;
  const restored = backup.open();
  await restored.until('it has new keys too', () => hasOtherKeys(restored, former));
  world.peers.isBlocked = false;
  await world.time.pass(120_000);
  t.same([restored.texts, b.texts], [['after the backup'], ['after the backup']]);
  await restored.stop();
  await b.stop();
});

import { replayUser, toHex, USER_DEVICES_MAX } from '@rockpool/protocol';
import { createTestPerson, type TestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { MEMBERS_READ_MAX } from '../../src/engine/limits.ts';
import { wasKnownToWriter } from '../../src/features/whispers/whisper-readers.ts';
import { accountHistory } from '../../src/identity/chains/account-history.ts';
import type { UserChain } from '../../src/identity/chains/stored-chain.ts';
import { DAY_MS, threeApart, visit } from '../../testing/apart.ts';
import { userOf } from '../../testing/conversation.ts';
import { type TestClient, type TestDevice, TestWorld, twoInAPool } from '../../testing/index.ts';
import { borrowedComputer, furtherDevice, stopAll } from '../../testing/own-devices.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';
import { signInAs } from '../../testing/written-members.ts';
import { writtenPool } from '../../testing/written-pool.ts';

const HOUR_MS = 3_600_000;

function remainingDays({ view, world }: TestClient): number {
  const expiryMs = view.me?.devices.find(({ isThis }) => isThis)?.expiryMs ?? 0;
  return Math.round((expiryMs - world.time.nowMs()) / DAY_MS);
}

const idOf = ({ view }: TestClient) => view.me?.deviceId;
const stageOf = ({ view }: TestClient) => view.stage;

/** Ada's device is closed, and has been used on the day of her sign-in only. */
async function ada() {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  const [deviceId, userId] = [idOf(a), userOf(a)];
  await stopAll(a, b);
  const links = () => world.cluster.users.get(userId)?.links.length;
  return { world, time: world.time, place: placeA, placeB, deviceId, userId, links };
}

t.test(
  'a club that is silent for eleven months opens its phones and writes, with no prompt',
  async (t) => {
    const { world, a, b, c, userB } = await threeApart();
    const phones = [a, b, c];
    for (const phone of phones) phone.poolsSleep = true;
    const inPool = <T>(phone: TestDevice, steps: (client: TestClient) => T | Promise<T>) =>
      visit(phone, async (client) => {
        client.rockpool.setActivePool(client.pool.id);
        await world.time.pass(3_000);
        return steps(client);
      });
    world.time.jump(DAY_MS);
    await inPool(a, (it) => it.sendText('see you next season'));
    for (const phone of [b, c]) await inPool(phone, () => {});
    const prompts = phones.map(({ authenticator }) => authenticator.prompts);

    world.time.jump(335 * DAY_MS);
    await inPool(a, async (it) => {
      await it.sendText('are we on?');
      await it.succeeds(it.rockpool.sendText(it.pool.id, 'psst', { whisperTo: userB }));
    });
    await inPool(b, (it) => it.sendText('yes'));
    await inPool(c, (it) => it.sendText('me too'));
    const [before, after] = [
      ['see you next season', 'are we on?'],
      ['yes', 'me too'],
    ];
    t.same(await inPool(a, (it) => it.texts), [...before, 'psst', ...after]);
    t.same(await inPool(b, (it) => it.texts), [...before, 'psst', ...after]);
    t.same(await inPool(c, (it) => it.texts), [...before, ...after]);
    t.same(
      phones.map(({ authenticator }) => authenticator.prompts),
      prompts,
    );
  },
);

t.test('[CLI-49] a device extends its sign-in on a later day, and then once a year', async (t) => {
  const { time, place, deviceId, links } = await ada();
  const before = links() ?? 0;
  time.jump(7 * HOUR_MS);
  t.equal(await visit(place, remainingDays), 90, 'not on the first day');
  time.jump(2 * HOUR_MS);
  t.equal(await visit(place, remainingDays), 730);
  time.jump(359 * DAY_MS);
  t.equal(await visit(place, remainingDays), 371, 'its last visit without an extension');
  time.jump(366 * DAY_MS);
  t.same(
    await visit(place, (it) => [remainingDays(it), idOf(it)]),
    [730, deviceId],
    'a leap year later',
  );
  t.equal(links(), before + 2);
  time.jump(731 * DAY_MS);
  const { stage, signInEndedMs = 0 } = await visit(place, ({ view }) => view);
  t.same([stage, Math.round((time.nowMs() - signInEndedMs) / DAY_MS)], ['signedOut', 1]);
});

t.test('[CLI-49] a device that was used on one day expires after 90 days', async (t) => {
  const { time, place } = await ada();
  time.jump(90 * DAY_MS);
  t.equal(await visit(place, stageOf), 'signedOut');
});

t.test('[CLI-49] devices that keep running extend, but not a borrowed computer', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const borrowed = world.device(placeA.authenticator).open();
  await borrowed.succeeds(borrowed.rockpool.signIn(23 * HOUR_MS));
  const kinds: string[] = [];
  world.cluster.refuses = (frame) => void kinds.push(frame.type);
  for (const jumpMs of [13 * HOUR_MS, 400 * DAY_MS]) {
    world.time.jump(jumpMs);
    await world.time.pass(60_000);
    t.same([remainingDays(a), remainingDays(b)], [730, 730]);
  }
  t.equal(stageOf(borrowed), 'signedOut');
  t.equal(kinds.filter((it) => it === 'statement').length, 4);
  await a.sendText('still here');
  await b.until('it came', () => b.texts.length === 1);
  await stopAll(a, b, borrowed);
});

t.test('[CLI-49] a store that lacks its extension is not signed out', async (t) => {
  const { time, place, deviceId, links } = await ada();
  const backup = place.copy();
  time.jump(DAY_MS);
  await visit(place);
  const before = links();
  time.jump(200 * DAY_MS);
  t.same(await visit(backup, (it) => [remainingDays(it), idOf(it)]), [530, deviceId]);
  t.equal(links(), before);
});

t.test('[CLI-49] a device that has renewed its keys extends the newest ones', async (t) => {
  const { world, time, place, deviceId } = await ada();
  world.cluster.accountsClusterVersion = 3;
  time.jump(61 * DAY_MS);
  const renewedId = await visit(place, async (it) => {
    await it.until('it has new keys', () => idOf(it) !== deviceId);
    return idOf(it);
  });
  world.cluster.accountsClusterVersion = 4;
  time.jump(DAY_MS);
  t.equal(await visit(place, remainingDays), 730);
  time.jump(365 * DAY_MS);
  t.same(await visit(place, ({ view }) => view.me?.devices.map((it) => it.deviceId)), [renewedId]);
});

t.test('[CLI-49] keys that replace extended ones are extended at once', async (t) => {
  const { time, place, deviceId } = await ada();
  time.jump(DAY_MS);
  await visit(place);
  place.kind = 'anchor';
  const after = await visit(place, async (it) => {
    await time.pass(10_000);
    return [idOf(it) === deviceId, remainingDays(it)];
  });
  t.same(after, [false, 730]);
});

t.test('a member who has missed an extension connects to that device', async (t) => {
  const { time, place, placeB } = await ada();
  time.jump(DAY_MS);
  await visit(placeB);
  await visit(place);
  time.jump(200 * DAY_MS);
  const [a, b] = [place.open(), placeB.open()];
  await time.pass(5_000);
  await b.sendText('hello');
  await a.until('it came', () => a.texts.length === 1);
  t.equal(b.connectedDevices, 1);
  await stopAll(a, b);
});

t.test(
  '[CLI-50] in a large pool a device learns of the extensions that it has missed',
  async (t) => {
    useRealCryptography(t);
    const world = new TestWorld();
    const nowMs = world.time.nowMs();
    const [owner, lurker] = [createTestPerson({ nowMs }), createTestPerson({ nowMs })];
    const others = Array.from({ length: MEMBERS_READ_MAX }, () => createTestPerson({ nowMs }));
    const [reader, place] = [createTestPerson({ nowMs }), world.device()];
    writtenPool(world, [owner, lurker, reader, ...others]);
    await signInAs(place, world.cluster.realm, reader);
    world.time.jump(DAY_MS);
    await visit(place);
    t.ok(world.cluster.appendUser(lurker.extend(nowMs + 700 * DAY_MS)).ok);
    world.time.jump(100 * DAY_MS);
    const isActive = ({ openPool }: TestClient) =>
      [owner, lurker].map(({ device }) => openPool.device(toHex(device.id)) !== undefined);
    t.same(await visit(place, isActive), [false, true]);
  },
);

function chainOf({ ref, links: chainEntries }: TestPerson): UserChain {
  const replayed = replayUser(chainEntries);
  if (!replayed.ok) throw new Error(replayed.detail);
  return { ref, entries: [...chainEntries], states: [...replayed.value.states] };
}

t.test(
  '[CON-8] a whisper has no slot for keys whose extension its writer had missed',
  async (t) => {
    const person = createTestPerson({ nowMs: 0 });
    person.append(person.extend(700 * DAY_MS));
    const hasSlot = (seq: number) =>
      wasKnownToWriter(chainOf(person), toHex(person.device.id), { seq, timeMs: 100 * DAY_MS });
    t.same([hasSlot(0), hasSlot(1)], [false, true]);
  },
);

t.test('[USR-25] former keys that extend themselves are a device of their own', async (t) => {
  const person = createTestPerson({ nowMs: 0 });
  const nowMs = 61 * DAY_MS;
  person.append(person.deviceAdd({ by: person.device, nowMs }).envelope, nowMs);
  t.equal(accountHistory(chainOf(person)).renewed.size, 1);
  person.append(person.extend(700 * DAY_MS), nowMs);
  t.equal(accountHistory(chainOf(person)).renewed.size, 0);
});

t.test('[CON-6] an extended device keeps its slot when 32 more have signed in', async (t) => {
  const { time, place, placeB, userId } = await ada();
  time.jump(DAY_MS);
  await visit(place);
  await visit(placeB);
  for (let count = 1; count < USER_DEVICES_MAX; count++) {
    await (await borrowedComputer(place)).stop();
    time.jump(2 * HOUR_MS);
  }
  const last = await furtherDevice(place);
  await last.client.stop();
  for (const [at, reader] of [place, last.place].entries()) {
    const [b, a] = [placeB.open(), reader.open()];
    await time.pass(5_000);
    await b.succeeds(b.rockpool.sendText(b.pool.id, `psst ${at}`, { whisperTo: userId }));
    await time.pass(1_000);
    t.equal(a.texts.at(-1), `psst ${at}`);
    await stopAll(a, b);
  }
});

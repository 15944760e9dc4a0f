// A device whose keys somebody may have copied gets new ones, and the former ones end.

import { toHex } from '@rockpool/protocol';
import t from 'tap';
import type { ActionResult } from '../../src/base/result.ts';
import { Engine } from '../../src/engine/engine.ts';
import { renewDevice } from '../../src/identity/renew-device.ts';
import { rockpoolOf } from '../../src/rockpool.ts';
import { fileOf, TestClient, type TestDevice, twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

/** Opens a tab in which the keys that the device has now count as exposed. */
function openExposed(place: TestDevice, exposed: string): TestClient {
  const tab = {};
  const platform = place.platform('', tab);
  const isExposed = async (name: string) => name === exposed;
  const engine = new Engine({ ...platform, keys: { ...keysOf(platform), isExposed } });
  return new TestClient(place.world, rockpoolOf(engine), tab, engine);
}

function keysOf({ keys }: ReturnType<TestDevice['platform']>) {
  return {
    create: (name: string) => keys.create(name),
    load: (name: string) => keys.load(name),
    remove: (name: string) => keys.remove(name),
    sign: (name: string, message: Uint8Array) => keys.sign(name, message),
    open: (name: string, encrypted: Uint8Array, info: Uint8Array) =>
      keys.open(name, encrypted, info),
  };
}

t.test('exposed keys are replaced at once, and nobody accepts them afterwards', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  await a.sendText('before');
  await b.until('it came', () => b.texts.length === 1);
  const former = a.view.me?.deviceId ?? '';
  const keys = a.engine.account()?.keys ?? '';
  const prompts = placeA.authenticator.prompts;
  await a.stop();
  const again = openExposed(placeA, keys);
  const formerEntry = () =>
    [...world.cluster.users.values()]
      .flatMap(({ states }) => states.at(-1)?.devices ?? [])
      .find(({ id }) => toHex(id) === former);
  await again.until('the former keys have ended', () => formerEntry()?.ended !== undefined);
  t.not(again.view.me?.deviceId, former);
  await again.until('one device is listed', () => again.view.me?.devices.length === 1);
  t.equal(placeA.authenticator.prompts, prompts, 'without a prompt');
  await again.until('they are connected', () => again.connectedDevices === 1);
  await again.sendText('after');
  await b.until('it came', () => b.texts.length === 2);
  t.same(b.texts, ['before', 'after']);
  const member = b.pool.members.find(({ isMe }) => !isMe);
  t.equal(member?.devices.length, 1);
  await world.time.pass(1_000);
  t.equal(await placeA.platform().keys.load(keys), undefined, 'they are deleted');
  await again.stop();
  await b.stop();
});

t.test('names and files that are written while the keys change reach the others', async (t) => {
  const { placeA, a, b } = await twoInAPool();
  const keys = a.engine.account()?.keys ?? '';
  await a.stop();
  const again = openExposed(placeA, keys);
  const { engine, rockpool } = again;
  const reading = Promise.withResolvers<void>();
  const slowFile = { ...fileOf('map.txt', new Uint8Array(9)) };
  slowFile.read = () => reading.promise.then(() => new Uint8Array(9));
  const replaceDevice = engine.replaceDevice.bind(engine);
  const actions: Promise<ActionResult<unknown>>[] = [];
  engine.replaceDevice = async (account) => {
    actions.push(rockpool.offerFile(b.pool.id, slowFile));
    await new Promise<void>((resolve) => engine.platform.clock.after(1, resolve));
    const replaced = replaceDevice(account);
    actions.push(rockpool.renameMe('Ada', 1));
    await replaced.then(reading.resolve);
  };
  await again.until('the keys change', () => actions.length === 2);
  for (const action of actions) await again.succeeds(action);
  await again.world.time.pass(10_000);
  t.equal(again.view.me?.name, 'Ada');
  t.same(
    b.files.map(({ name, author }) => [name, author.name]),
    [['map.txt', 'Ada']],
  );
});

t.test('messages arrive after new keys although the pools opened slowly', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { engine, openPool } = a;
  const close = openPool.close.bind(openPool);
  openPool.close = () => close().then(() => new Promise((done) => world.time.after(5_000, done)));
  const renewed = await world.time.settled(renewDevice(engine, engine.account()!));
  if (renewed === 'offline' || !renewed.ok) throw new Error('the keys were not renewed');
  await world.time.settled(engine.replaceDevice(renewed.value));
  await b.sendText('after');
  await world.time.pass(30_000);
  t.same(a.texts, ['after']);
  await a.stop();
  await b.stop();
});

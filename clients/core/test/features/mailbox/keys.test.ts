// Which keys a device opens, chooses, makes and grants. tools/mutants/ checks that each condition is needed here.

import {
  type Bytes,
  concatBytes,
  encodeCbor,
  refuse,
  signInput,
  taggedHash,
  utf8,
} from '@rockpool/protocol';
import t from 'tap';
import { Cipher } from '../../../src/mailbox/cipher.ts';
import type { KeyStatement } from '../../../src/mailbox/forms.ts';
import { FOR_ALL } from '../../../src/mailbox/key-rules.ts';
import { KEYS_PER_ACCOUNT_MAX } from '../../../src/mailbox/limits.ts';
import { NotNow } from '../../../src/mailbox/task.ts';
import { DAY_MS } from '../../../testing/apart.ts';
import { act, join, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { borrowedComputer, furtherDevice, reopen, stopAll } from '../../../testing/own-devices.ts';
import { pretend } from '../../../testing/pretend.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../../testing/test-client.ts';
import { randomBytes } from '../../../testing/test-seed.ts';
import { LocalNamespace, statementOf } from './kit.ts';

// These tests run the mailbox's parts step by step, which the engine's own must not do beside them.
withoutDefaults(t);

const LATER = new NotNow('later');
const bytes = (length: number) => new Uint8Array(randomBytes(length));

interface Forgery extends Partial<KeyStatement> {
  readonly signer?: TestClient;
  readonly granted?: Bytes;
  readonly listedAs?: Bytes;
}

/** Puts a key of `maker` with a grant for `reader` into the box, as the protocol says it, apart from `forgery`. */
async function putKey(
  namespace: LocalNamespace,
  maker: TestClient,
  reader: TestClient,
  forgery: Forgery = {},
) {
  const secret = bytes(32);
  const { signer = maker, granted = secret, listedAs, ...more } = forgery;
  const hash = taggedHash('mailboxsecret', secret);
  const statement = encodeCbor(statementOf(maker.openPool, { secret: hash, ...more }));
  const id = taggedHash('mailboxkey', statement).slice(0, 16);
  const { self, members, deviceId, deps } = reader.openPool;
  const info = concatBytes(utf8('rockpool/mailbox-grant/v1\0'), id, self.device);
  const [sig, encrypted] = await maker.world.time.settled(
    Promise.all([
      signer.engine.sign(signInput('mailboxkey', statement)),
      deps.platform.crypto.encrypt(members.device(deviceId)?.ecdh ?? id, granted, info),
    ]),
  );
  const data = encodeCbor({
    v: 1,
    statement,
    sig,
    grants: [[self.device.slice(0, 16), encrypted]],
  });
  const [name, account] = [concatBytes(listedAs ?? id, self.device), maker.openPool.self.user[1]];
  namespace.items.push({ account, kind: 'key', name, from: 0, to: 1, lifeMs: 1, data });
  return { id };
}

/** `b` is online, and hears nothing unless it asks a node. The others are closed. `lost` is a second device of `a`. */
async function withDeafDevice() {
  const { world, a, b, c, placeA } = await threeInAPool();
  const { client: phone, place: placePhone } = await furtherDevice(placeA);
  await world.time.pass(5_000);
  const ids = { lost: phone.openPool.deviceId, userC: userOf(c), deviceC: c.openPool.deviceId };
  await stopAll(a, c, phone);
  const pushes = ['changed', 'signal', 'online', 'onlineChanged'];
  world.cluster.tamper = (frame) => (pushes.includes(frame.type) ? undefined : frame);
  const owner = await reopen(placeA);
  await world.time.pass(60_000);
  const namespace = new LocalNamespace();
  return { world, a: owner, b, namespace, parts: namespace.partsOf(b), placePhone, ...ids };
}

t.test('[BOX-6] a key counts only as a full device of this pool has signed it', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const cafe = await borrowedComputer(placeA);
  const opens = async (forgery: Forgery, maker = a) => {
    const namespace = new LocalNamespace();
    const { id } = await putKey(namespace, maker, b, forgery);
    const parts = namespace.partsOf(b);
    await parts.read();
    return parts.keys.of(id) !== undefined;
  };
  const nowMs = Math.floor(world.time.nowMs());
  t.ok(await opens({}));
  t.notOk(await opens({}, cafe), 'a borrowed computer');
  const forgeries: Record<string, Forgery> = {
    'another pool': { pool: bytes(32) },
    'another account': { user: b.openPool.self.user },
    'an unknown device': { device: bytes(32) },
    'another signer': { signer: b },
    'another secret': { granted: bytes(32) },
    'from the future': { ms: nowMs + DAY_MS },
    'too old': { ms: nowMs - 62 * DAY_MS },
  };
  for (const [what, forgery] of Object.entries(forgeries)) t.notOk(await opens(forgery), what);
  await stopAll(a, b, cafe);
});

t.test("[BOX-8] the grants of one key do not count as another's", async (t) => {
  const { a, b } = await twoInAPool();
  const namespace = new LocalNamespace();
  const key = await putKey(namespace, a, a);
  await putKey(namespace, b, b, { listedAs: key.id });
  const parts = namespace.partsOf(a);
  await parts.read();
  t.same((await parts.done(parts.keys.forEncryption(FOR_ALL))).id, key.id);
  const other = namespace.partsOf(b);
  await other.read();
  t.ok(other.keys.of(key.id));
  await stopAll(a, b);
});

t.test('[BOX-6] only the newest keys of an account count', async (t) => {
  const { world, a, b } = await twoInAPool();
  const [namespace, keys] = [new LocalNamespace(), [] as { id: Bytes }[]];
  for (let age = 0; age <= KEYS_PER_ACCOUNT_MAX; age++)
    keys.push(await putKey(namespace, a, b, { ms: Math.floor(world.time.nowMs()) - age }));
  const parts = namespace.partsOf(b);
  await parts.read();
  t.same(
    keys.filter(({ id }) => !parts.keys.of(id)),
    keys.slice(-1),
  );
  await stopAll(a, b);
});

t.test('[BOX-7] a device seals nothing while it may lack a removal', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const { keys, state, done } = new LocalNamespace().partsOf(b);
  const key = await done(keys.forEncryption(FOR_ALL));
  const refuses = async (why: string) => {
    await t.rejects(done(keys.forEncryption(FOR_ALL)), LATER, why);
    t.throws(() => keys.checkEncryption([key]), LATER, why);
  };
  state.mayEncrypt = false;
  await refuses('it has not read the chains');
  state.mayEncrypt = true;
  const undo = pretend(b.openPool, 'isSendingPaused', true);
  await refuses('a chain has forked');
  undo();
  keys.checkEncryption([key]);
  world.cluster.keepOut(b.tab);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  await refuses('only a device has shown the removal');
  await stopAll(a, b, c);
});

t.test('[BOX-7] a key is replaced after 30 days, and after an ending', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const namespace = new LocalNamespace();
  const old = await putKey(namespace, a, b, { ms: Math.floor(world.time.nowMs()) - 31 * DAY_MS });
  const { keys, done, read } = namespace.partsOf(b);
  await read();
  const key = await done(keys.forEncryption(FOR_ALL));
  t.notSame(key.id, old.id);
  t.equal(await done(keys.forEncryption(FOR_ALL)), key);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  t.throws(() => keys.checkEncryption([key]), LATER);
  t.not(await done(keys.forEncryption(FOR_ALL)), key);
  await stopAll(a, b, c);
});

t.test('[BOX-9] a key reaches no late member who must not read what it seals', async (t) => {
  const { world, a, b } = await twoInAPool();
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const namespace = new LocalNamespace();
  const { keys, done } = namespace.partsOf(a);
  const earlier = await done(keys.forEncryption(FOR_ALL));
  const c = await join(a, world.device());
  await world.time.pass(5_000);
  const wide = await done(keys.forEncryption(FOR_ALL));
  const anew = namespace.partsOf(b);
  const narrow = await anew.done(anew.keys.forEncryption(a.openPool.head[0]));
  t.same(
    [earlier, narrow, wide].map((key) => namespace.hasWrappedKey(key, c.openPool.deviceId)),
    [false, false, true],
  );
  await stopAll(a, b, c);
});

t.test('[BOX-6] a device reads all chains anew before it makes a key', async (t) => {
  const { a, b, namespace, parts, lost, userC, deviceC } = await withDeafDevice();
  await act(a, (it) => it.shutOutDevice(lost));
  await act(a, (it, pool) => it.endMembership(pool, userC));
  t.ok(b.openPool.device(lost) && b.openPool.device(deviceC), 'it has not heard');
  const key = await parts.done(parts.keys.forEncryption(FOR_ALL));
  t.same(
    [namespace.hasWrappedKey(key, lost), namespace.hasWrappedKey(key, deviceC)],
    [false, false],
  );
  t.same(
    [key.statement.head, key.statement.endings],
    [a.openPool.head, statementOf(a.openPool).endings],
  );
  await stopAll(a, b);
});

t.test("[BOX-6] also for an ending that the pool's chain does not mention", async (t) => {
  const { world, a, b, parts, placePhone, lost } = await withDeafDevice();
  const phone = await reopen(placePhone);
  await world.time.pass(5_000);
  await phone.succeeds(phone.rockpool.signOut());
  t.ok(b.openPool.device(lost), 'it has not heard');
  const { statement } = await parts.done(parts.keys.forEncryption(FOR_ALL));
  t.equal(statement.endings.length, 2, 'the entry of PER-8, and the ending');
  await stopAll(a, b, phone);
});

t.test('[BOX-6] it makes none while it cannot read them', async (t) => {
  const { a, b } = await twoInAPool();
  for (const result of ['offline', refuse('CLUSTER_UNAVAILABLE', 'no leader')]) {
    const { keys, done } = new LocalNamespace().partsOf(b);
    const undo = pretend(b.engine.chains, 'refreshUser', async () => result);
    await t.rejects(done(keys.forEncryption(FOR_ALL)), LATER);
    undo();
  }
  await stopAll(a, b);
});

t.test('[BOX-7] a device that is not online in the pool reads its chain each time', async (t) => {
  const { world, a, b, parts, userC } = await withDeafDevice();
  const key = await parts.done(parts.keys.forEncryption(FOR_ALL));
  await act(a, (it, pool) => it.endMembership(pool, userC));
  await world.time.pass(11_000);
  pretend(b.engine, 'connectedPool', () => undefined);
  t.not(await parts.done(parts.keys.forEncryption(FOR_ALL)), key);
  await stopAll(a, b);
});

t.test("[BOX-7] another's key makes a device read the chain whose ending it names", async (t) => {
  const { world, a, b, namespace, parts, lost } = await withDeafDevice();
  await parts.done(parts.keys.forEncryption(FOR_ALL));
  await act(a, (it) => it.shutOutDevice(lost));
  await world.time.pass(11_000);
  const newer = await putKey(namespace, a, b);
  await parts.read();
  t.ok(b.openPool.device(lost), 'it has not heard');
  t.same((await parts.done(parts.keys.forEncryption(FOR_ALL))).id, newer.id);
  await stopAll(a, b);
});

t.test("[BOX-8] a device reads the recipients' chains before it grants", async (t) => {
  const { a, b, namespace, parts, lost, deviceC } = await withDeafDevice();
  const key = await putKey(namespace, b, b);
  await act(a, (it) => it.shutOutDevice(lost));
  await parts.read();
  await parts.done(parts.keys.forEncryption(FOR_ALL));
  t.same(
    [namespace.hasWrappedKey(key, lost), namespace.hasWrappedKey(key, deviceC)],
    [false, true],
  );
  await stopAll(a, b);
});

t.test('[BOX-8] a grant is not sent if something has changed while it was sealed', async (t) => {
  const { a, b } = await twoInAPool();
  const { crypto } = b.engine.platform;
  const { encrypt } = crypto;
  for (const change of ['a pause', 'an ending']) {
    const namespace = new LocalNamespace();
    const { keys, state, done } = namespace.partsOf(b);
    t.capture(crypto, 'encrypt', (...args: Parameters<typeof encrypt>) => {
      if (change === 'a pause') state.mayEncrypt = false;
      else pretend(b.openPool, 'device', () => undefined);
      return encrypt(...args);
    });
    await t.rejects(done(keys.forEncryption(FOR_ALL)), LATER, change);
    t.same(namespace.items, []);
  }
  await stopAll(a, b);
});

t.test('[BOX-10] an item opens only in its stream and its range', async (t) => {
  const world = new TestWorld();
  const cipher = new Cipher(world.device().platform(), bytes(16), bytes(32));
  const place = { kind: 'records', name: bytes(20), from: 1, to: 2 } as const;
  const encrypted = await world.time.settled(cipher.encrypt(place, [utf8('text')]));
  const places = [place, { ...place, name: bytes(20) }, { ...place, from: 0 }];
  const opened = await world.time.settled(
    Promise.all(places.map((it) => cipher.open(it, encrypted))),
  );
  t.same(opened, [utf8('text'), undefined, undefined]);
});

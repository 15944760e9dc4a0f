// Whose statuses, settings and streams count, and what a device uploads or drops. tools/mutants/ checks each condition.

import { encodeCbor, signInput, toHex } from '@rockpool/protocol';
import t from 'tap';
import { ClosableScope } from '../../../src/base/scope.ts';
import type { Status } from '../../../src/mailbox/forms.ts';
import { FOR_ALL } from '../../../src/mailbox/key-rules.ts';
import type { Reader } from '../../../src/mailbox/mail/reader.ts';
import { Writer } from '../../../src/mailbox/mail/writer.ts';
import { tagOf } from '../../../src/mailbox/statuses.ts';
import { NotNow } from '../../../src/mailbox/task.ts';
import { act, join, say, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { offer, untilComplete } from '../../../testing/files.ts';
import { borrowedComputer, furtherDevice, stopAll } from '../../../testing/own-devices.ts';
import { pretend } from '../../../testing/pretend.ts';
import { fileOf, type TestClient, TestWorld, twoInAPool } from '../../../testing/test-client.ts';
import { LocalNamespace } from './kit.ts';

// These tests run the mailbox's parts step by step, which the engine's own must not do beside them.
withoutDefaults(t);

type Parts = ReturnType<LocalNamespace['partsOf']>;

const LATER = new NotNow('later');
const NO_UPDATES = { failed: [], has: [], wants: [], contradicting: [], hasGap: false };
const FILE = fileOf('map.txt', new Uint8Array(9));
const latin1 = (bytes?: Uint8Array) => Buffer.from(bytes ?? []).toString('latin1');

async function upload({
  openPool,
  recordUploader,
  fileUploader,
  read,
  done,
}: Parts): Promise<void> {
  await read();
  const logKeys = [...openPool.logs.logs()].map(({ key }) => key);
  while (await done(recordUploader.uploadSome((key) => logKeys.includes(key))));
  while ((await done(fileUploader.uploadSome())) === 'uploaded');
}

/** All that these parts can open of the items of a kind. */
async function opened(
  namespace: LocalNamespace,
  parts: Parts,
  kind: 'records' | 'file',
): Promise<string[]> {
  await parts.read();
  const opening = namespace
    .ofKind(kind)
    .map((it) => parts.keys.of(it.name)?.cipher.open(it, it.data));
  return (await parts.done(Promise.all(opening))).flatMap((plain) => (plain ? latin1(plain) : []));
}

interface Forgery extends Partial<Status> {
  readonly signer?: TestClient;
  readonly uploader?: TestClient;
}

/** Puts a status of `author` into the box, as the protocol says it, apart from `forgery`. */
async function putStatus(namespace: LocalNamespace, author: TestClient, forgery: Forgery = {}) {
  const { signer = author, uploader = author, ...more } = forgery;
  const { keys, namespace: own, read, done } = namespace.partsOf(uploader);
  const { ref, self } = author.openPool;
  const { hasGap: _, ...update } = NO_UPDATES;
  const status = encodeCbor({ v: 1, pool: ref[1], ms: 5, logs: [], ...update, ...more });
  const place = { kind: 'status', name: self.device, from: 0, to: 1 } as const;
  await read();
  const key = await done(keys.forEncryption(FOR_ALL));
  const sig = await done(signer.engine.sign(signInput('mailboxstatus', status)));
  const encrypted = [key.id, await done(key.cipher.encrypt(place, [encodeCbor([status, sig])]))];
  await done(
    own.put([{ ...place, lifeMs: 1, data: encodeCbor({ v: 1, lacks: [], sealed: encrypted }) }]),
  );
}

async function readStatuses({ read, done, statuses }: Parts) {
  await read();
  await done(statuses.read());
  return statuses.all;
}

t.test('[BOX-15] a status counts only as its device has signed it for this pool', async (t) => {
  const { a, b, c } = await threeInAPool();
  const timeRead = async (...forgeries: Forgery[]) => {
    const namespace = new LocalNamespace();
    const parts = namespace.partsOf(a);
    for (const forgery of forgeries) {
      await putStatus(namespace, b, forgery);
      await readStatuses(parts);
    }
    return parts.statuses.all.get(b.openPool.deviceId)?.ms;
  };
  t.equal(await timeRead({}), 5);
  t.equal(await timeRead({}, { ms: 4 }), 5, 'an earlier one');
  for (const forgery of [{ signer: c }, { uploader: c }, { pool: new Uint8Array(32) }])
    t.equal(await timeRead(forgery), undefined, Object.keys(forgery).join());
  await stopAll(a, b, c);
});

t.test('[BOX-15] the status of a device that is out is no receipt', async (t) => {
  const { world, a, b, c, placeB } = await threeInAPool();
  const { client: phone } = await furtherDevice(placeB);
  await say(a, 'first');
  await world.time.pass(5_000);
  const [namespace, [logKey = '']] = [new LocalNamespace(), a.openPool.logs.ownKeys];
  const devices = [b, c, phone].map(({ openPool }) => openPool.deviceId);
  const { length = 0, head = new Uint8Array() } = a.openPool.logs.log(logKey) ?? {};
  for (const client of [b, c, phone])
    await putStatus(namespace, client, {
      logs: [[tagOf(logKey), length, head.slice(0, 8), length]],
    });
  await phone.succeeds(phone.rockpool.signOut());
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  const parts = namespace.partsOf(a);
  t.equal((await readStatuses(parts)).size, 3);
  const counted = t.capture(a.openPool.entries.copies, 'onLengths');
  await parts.done(parts.statuses.count());
  t.same(
    counted().map(({ args }) => args[0]),
    devices.slice(0, 1),
  );
  await stopAll(a, b, c, phone);
});

t.test('[BOX-7] nothing is sent if the device has paused since it chose the key', async (t) => {
  const { a, b } = await twoInAPool();
  await b.stop();
  await offer(a, FILE);
  const steps = {
    records: (it: Parts) =>
      it.recordUploader.uploadSome((key) => key === a.openPool.logs.ownKeys[0]),
    file: (it: Parts) => it.fileUploader.uploadSome(),
    status: (it: Parts) => it.statuses.write(NO_UPDATES, { isOn: true, lacksProof: false }),
  };
  await a.world.time.pass(60_000);
  for (const [kind, step] of Object.entries(steps)) {
    const namespace = new LocalNamespace();
    const parts = namespace.partsOf(a);
    const key = await parts.done(parts.keys.forEncryption(FOR_ALL));
    pretend(parts.keys, 'forEncryption', async () => key);
    parts.state.mayEncrypt = false;
    await t.rejects(parts.done<unknown>(step(parts)), LATER, kind);
    t.same(namespace.items, namespace.ofKind('key'), kind);
  }
  await stopAll(a);
});

t.test('[BOX-5] only an owner turns the mailbox on, and tells the box', async (t) => {
  const { world, a, b } = await twoInAPool();
  const namespace = new LocalNamespace();
  const [ofOwner, ofMember] = [namespace.partsOf(a), namespace.partsOf(b)];
  t.equal(await b.failureOf(b.rockpool.setMailbox(b.pool.id, true)), 'POOL_OWNERS_ONLY');
  await ofMember.done(ofMember.switch.set(true));
  await world.time.pass(5_000);
  t.same([ofOwner.switch.isOn, ofMember.switch.isOn], [false, false]);
  await act(a, (it, pool) => it.setMailbox(pool, true));
  await ofMember.done(ofMember.switch.write());
  t.same([ofMember.switch.isOn, namespace.switches.length], [true, 0]);
  await ofOwner.done(ofOwner.switch.write());
  t.equal(namespace.switches.length, 1);
  pretend(b.openPool.authors, 'isUnconfirmed', () => true);
  t.notOk(ofMember.switch.isOn, '[REC-15] while the setting is unconfirmed');
  await stopAll(a, b);
});

t.test('[BOX-5] [BOX-7] a device uploads only with the switch and the chains', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.stop();
  await offer(a, FILE);
  await world.time.pass(60_000);
  const kindsUploaded = async (isOn: boolean, hasReadChains: boolean) => {
    const namespace = new LocalNamespace();
    const parts = namespace.partsOf(a);
    pretend(parts.switch, 'isOn', isOn);
    parts.service.hasReadChains = hasReadChains;
    const scope = new ClosableScope(a.engine.platform);
    const { restore } = t.intercept(a.openPool, 'scope', { value: scope });
    const writer = new Writer(parts, { isUsable: true, stage: 'fetched' } as Reader);
    restore();
    for (const task of Object.values(writer.tasks)) await parts.done(task.run());
    await scope.close();
    return [...new Set(namespace.items.map(({ kind }) => kind))].sort();
  };
  t.same(await kindsUploaded(true, true), ['file', 'key', 'records', 'status']);
  t.same([await kindsUploaded(false, true), await kindsUploaded(true, false)], [[], []]);
  await stopAll(a);
});

t.test('[BOX-1] a borrowed computer is offered no mailbox', async (t) => {
  const world = new TestWorld();
  world.cluster.mailbox.state = 'up';
  const { a, b, placeB } = await twoInAPool(world);
  const cafe = await borrowedComputer(placeB);
  t.same([b.view.me?.mailbox !== undefined, cafe.view.me?.mailbox], [true, undefined]);
  await stopAll(a, b, cafe);
});

t.test("[BOX-13] only the owner who has deleted drops another's items", async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await c.stop();
  const ofMember = [await say(b, 'one'), await say(b, 'two')] as const;
  const namespace = new LocalNamespace();
  await upload(namespace.partsOf(b));
  // The same items once more, as if the owner had uploaded them too.
  const account = a.openPool.self.user[1];
  namespace.items.push(...namespace.ofKind('records').map((it) => ({ ...it, account })));
  const all = [a, b].map((client) => namespace.partsOf(client));
  /** For each of the two, the accounts whose items it drops after this deletion. */
  const dropsAfter = async ({ openPool }: TestClient, entryId: string) => {
    const message = await world.time.settled(openPool.record(entryId));
    const written = message ? await world.time.settled(openPool.logs.writer.retract(message)) : [];
    openPool.peers.sync.onWritten(written.map(({ logKey }) => logKey));
    await world.time.pass(1_000);
    const accounts = [];
    for (const { read, drops, done } of all) {
      await read();
      for (const record of written) drops.onRecord(record);
      await done(drops.carryOut());
      accounts.push([...new Set(namespace.dropped.splice(0).map((it) => toHex(it.account)))]);
    }
    return accounts;
  };
  t.same(await dropsAfter(b, ofMember[0]), [[userOf(a)], [userOf(b)]]);
  t.same(await dropsAfter(a, ofMember[1]), [[userOf(b), userOf(a)], [userOf(b)]]);
  await stopAll(a, b);
});

t.test('[BOX-9] a late member opens no earlier text, edit or file', async (t) => {
  const { world, a, b } = await twoInAPool();
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  await b.stop();
  const id = await say(a, 'hidden text');
  await offer(a, FILE);
  await world.time.pass(1_000);
  const c = await join(a, world.device());
  await world.time.pass(60_000);
  await act(a, (it, pool) => it.editText(pool, id, 'hidden edit'));
  await say(a, 'for all');
  const namespace = new LocalNamespace();
  await upload(namespace.partsOf(a));
  const found = async (client: TestClient) => {
    const parts = namespace.partsOf(client);
    const texts = (await opened(namespace, parts, 'records')).join().match(/hidden \w{4}|for all/g);
    return [texts?.sort(), (await opened(namespace, parts, 'file')).length];
  };
  t.same(await found(a), [['for all', 'hidden edit', 'hidden text'], 1]);
  t.same(await found(c), [['for all'], 0]);
  await stopAll(a, c);
});

t.test('[BOX-9] somebody who has joined again seals nothing of their first time', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  await a.stop();
  await say(b, 'of the first time');
  await offer(b, FILE);
  await world.time.pass(60_000);
  const namespace = new LocalNamespace();
  const parts = namespace.partsOf(b);
  const { rules } = parts.keys;
  pretend(rules, 'hasLateMembers', true);
  pretend(rules, 'beforeFor', () => 1);
  pretend(rules, 'admits', (user: string, before: number) => user !== userOf(b) || before > 1);
  const chosen = t.capture(parts.keys, 'forEncryption', parts.keys.forEncryption);
  await upload(parts);
  t.same(new Set(chosen().map(({ args }) => args[0])), new Set([FOR_ALL]));
  t.same(namespace.ofKind('file'), []);
  t.notMatch((await opened(namespace, parts, 'records')).join(), 'of the first time');
  await stopAll(b, c);
});

t.test("[BOX-12] an author does not rely on another account's copies", async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await c.stop();
  await untilComplete(b, await offer(a, FILE));
  await world.time.pass(60_000);
  const namespace = new LocalNamespace();
  await upload(namespace.partsOf(a));
  const [own, other] = [a, b].map(({ openPool }) => openPool.self.user[1]);
  const kinds = ['records', 'file'];
  for (const item of namespace.items.filter(({ kind }) => kinds.includes(kind)))
    Object.assign(item, { account: other });
  const before = namespace.items.length;
  await upload(namespace.partsOf(a));
  const again = namespace.items.slice(before).filter(({ account }) => account === own);
  t.same([...new Set(again.map(({ kind }) => kind))], kinds);
  await stopAll(a, b);
});

t.test("[BOX-16] the pool's key alone tells nothing of a whispered file", async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const whisperTo = userOf(b);
  await b.stop();
  const sent = await a.succeeds(a.rockpool.offerFile(a.pool.id, FILE, { whisperTo }));
  await world.time.pass(60_000);
  const namespace = new LocalNamespace();
  const parts = namespace.partsOf(a);
  await upload(parts);
  t.same(
    namespace.ofKind('file').map(({ reader }) => reader && toHex(reader)),
    [whisperTo],
  );
  t.same(await opened(namespace, namespace.partsOf(c), 'file'), []);
  const [{ tag } = {}] = parts.offers.all();
  t.ok(tag);
  t.notSame(tag, tagOf(sent.entryId));
  await stopAll(a, c);
});

t.test('[BOX-20] a listing proves only the streams that have not changed since', async (t) => {
  const { a, b, c } = await threeInAPool();
  await c.stop();
  const [namespace, [logKey]] = [new LocalNamespace(), b.openPool.logs.ownKeys];
  const [parts, ofAuthor] = [namespace.partsOf(a), namespace.partsOf(b)];
  const leave = async (text: string) => {
    await say(b, text);
    await upload(ofAuthor);
    await parts.read();
  };
  pretend(a.openPool.review, 'openEndOf', (key: string) =>
    key === logKey ? { count: 0 } : undefined,
  );
  pretend(a.openPool.review, 'readFrom', async () => {});
  const proven = t.capture(a.openPool.review, 'keepProven');
  const provenLength = async () => {
    await parts.done(parts.removals.review());
    return proven().at(-1)?.args[1][0]?.[1];
  };
  await leave('listed');
  parts.removals.saveListing(userOf(b));
  await a.world.time.pass(1_000);
  t.equal(await provenLength(), b.openPool.logs.log(logKey ?? '')?.length);
  await leave('afterwards');
  t.equal(await provenLength(), 0);
  await stopAll(a, b);
});

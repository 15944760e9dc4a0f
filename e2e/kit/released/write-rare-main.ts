// Writes DIRECTORY/rare.json.br with the code of CHECKOUT: its engine over its fakes, and single modules.

import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import type * as Testing from '@rockpool/client-core/testing';
import { encodeCbor, toHex, type WireRecord } from '@rockpool/protocol';
import { folderIdOf } from '@rockpool/protocol/live';
import type * as Steps from '../../../clients/core/testing/conversation.ts';
import type * as Losses from '../../../clients/core/testing/losses/club.ts';
import { keptDevice, load, session, to } from './kept-device.ts';
import { restoredDirectory } from './rare-directory.ts';
import * as rare from './rare-forms.ts';
import { keptOldFiles } from './write-old-files.ts';
import { keptOwnPool } from './write-own-pool.ts';
import { keptSeries } from './write-series.ts';
import { silencedDevice } from './write-settings.ts';

const { TestWorld, fileOf, furtherDevice, reopen, stopAll }: typeof Testing = await load(
  'clients/core/testing/index',
);
const world = new TestWorld();
const { time, cluster } = world;
const devices = {} as rare.RareForms['devices'];

const [ada, ben, cem] = [keptDevice(world.device()), keptDevice(world.device()), world.device()];
const owner = ada.open(world.adminFragment);
await owner.succeeds(owner.rockpool.createAccount());
const { poolId } = await owner.succeeds(owner.rockpool.createPool('Harbour'));
const whisperTo = owner.view.me?.userId ?? '';
for (const [name, device] of Object.entries({ Ben: ben, Cem: cem })) {
  const member = device.open(await owner.inviteFragment());
  await member.succeeds(member.rockpool.createAccount());
  await member.succeeds(member.rockpool.renameMe(name, 10));
  await time.pass(5_000);
  await member.stop();
}
const original = { ...fileOf('original', rare.ORIGINAL), original: { content: rare.ORIGINAL } };
await owner.succeeds(owner.rockpool.offerFile(poolId, original));
await owner.stop();

// A report: Cem's device is set back, and gives Ada and Ben different records for one place.
const earlier = cem.store.copy();
await session([cem, ada], (c) => c.sendText('one thing'));
cem.store = earlier;
await session([cem, ben], (c) => c.sendText('another').then(() => c.sendText('and more')));
await session([ada, ben]);

// A download that ends after one block, and a whisper to keys that Ada renews before it arrives.
await session([ben], (b) =>
  b.succeeds(b.rockpool.offerFile(poolId, fileOf('download', rare.DOWNLOAD))),
);
ada.blobs.bytesMax = rare.DOWNLOAD.length - 1;
await session([ada, ben]);
await session([ben], (b) => b.succeeds(b.rockpool.sendText(poolId, 'psst', { whisperTo })));
devices.ben = await ben.keep();

// Ada gets none of this, because Ben stays away from now on.
await session([ben], async (b) => {
  const ofAda = b.files.find(({ name }) => name === 'original')?.id ?? '';
  await b.succeeds(b.rockpool.forward(poolId, [ofAda], poolId));
  const options = { preview: rare.PREVIEW, album: rare.ALBUM };
  await b.succeeds(
    b.rockpool.offerFile(poolId, fileOf('photo', Uint8Array.of(1), 'image/jpeg'), options),
  );
  const media = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  await b.succeeds(b.rockpool.joinCall(poolId, media, { onState() {}, onSignal() {} }));
  await b.succeeds(b.rockpool.ring(poolId));
  const cove = await b.succeeds(b.rockpool.createPool('Cove'));
  await b.succeeds(b.rockpool.setListPlace(poolId, 'pinned'));
  await b.succeeds(b.rockpool.setListPlace(cove.poolId, 'archived'));
});
devices.everyday = await ben.keep();
devices.silenced = await silencedDevice();
devices.commanded = await keptOwnPool();

/** Runs Ada's device, and keeps it as if it had lost power right after writing this row. */
async function interrupt(row: string, as: keyof typeof devices) {
  const write = ada.store.write.bind(ada.store);
  ada.store.write = async (rows) => {
    await write(rows);
    if (!devices[as] && rows.some(([key]) => key === row)) devices[as] = await ada.keep();
  };
  await session([ada]);
}
// Only below level 4 does a device renew its keys.
cluster.accountsClusterVersion = 3;
time.jump(61 * 86_400_000);
await interrupt('renewal', 'renewing');
devices.renewed = await ada.keep();
cluster.accountsClusterVersion = 4;
// A device that becomes always-on replaces its keys, and ends the former ones.
ada.kind = 'anchor';
await interrupt('account', 'replacing');

await (await load('clients/desktop/src/agent/joins-unasked')).joinsUnasked(ada.store, false);
rare.fakeNearbyNetwork();
const { OwnReceiver } = await load('clients/desktop/src/features/nearby/own-receiver');
await session([ada], async (a) => {
  for (const { userId, name, isMe } of a.pool.members) {
    if (!isMe)
      await a.succeeds(a.rockpool.ignore(poolId, userId, name === 'Ben' ? 'muted' : 'blocked'));
  }
  await a.succeeds(a.rockpool.setQuietHours(rare.QUIET_HOURS));
  await new OwnReceiver(ada.platform(), a.rockpool).answer({ op: 'nearby', directory: '/srv/in' });
  // Two histories: the cluster loses a chain entry, and Ada's other device writes another in its place.
  const other = await furtherDevice(ada);
  await time.pass(5_000);
  await other.client.stop();
  await a.inviteFragment();
  await time.pass(1_000);
  cluster.pools.get(poolId)?.links.pop();
  cluster.pools.get(poolId)?.states.pop();
  await session([other.place], (again) => again.inviteFragment());
  await a.succeeds(a.rockpool.hideAddress(true));
});
devices.last = await ada.keep();
await session([ben]);
devices.extended = await ben.keep();

// The two histories have stopped that pool, so the rest happens in a second cluster.
const second = new TestWorld();
const later = {} as NonNullable<rare.RareForms['later']>;
const [ann, bob] = [keptDevice(second.device()), keptDevice(second.device())];
const {
  act,
  say,
  openWithSlowWrites,
  userOf,
  join: joinPool,
}: typeof Steps = await load('clients/core/testing/conversation');
const founder = ann.open(second.adminFragment);
await founder.succeeds(founder.rockpool.createAccount());
await founder.succeeds(founder.rockpool.createPool('Reef'));
await founder.openPool.write('profile', { v: 1, name: rare.LONG_NAME, hue: 0 });
const invite = await founder.succeeds(founder.rockpool.invite(founder.pool.id));
await founder.stop();
const invited = bob.open(new URL(invite.namedLink ?? '').hash.slice(1));
await invited.succeeds(invited.rockpool.createAccount('Bob'));
await invited.stop();
later.invited = await bob.keep();

await session([ann, bob], async (a, b) => {
  const poll = { question: 'Which day?', options: ['Monday', 'Friday'] };
  const { entryId } = await a.succeeds(a.rockpool.createPoll(a.pool.id, poll));
  const hello = await say(a, 'hello', { mentions: [userOf(b)] });
  await act(b, (it, pool) => it.vote(pool, entryId, [1]));
  await act(a, (it, pool) => it.closePoll(pool, entryId));
  await act(a, (it, pool) => it.markEntry(pool, hello, 'confirm', true));
  await say(a, 'psst', { whisperTo: userOf(b) });
  // A full page of each log gets a summary.
  for (let count = 0; count < 100; count++) {
    const wave = await say(a, `wave ${count}`);
    await act(a, (it, pool) => it.react(pool, wave, '👍', true));
  }
  ann.clockAheadMs = 3_600_000;
  await say(a, 'early', { replyTo: hello });
  ann.clockAheadMs = 0;
  await b.succeeds(b.rockpool.search({ words: 'wave' }));
});
second.time.jump(2 * 3_600_000);

// A new device waits for its first sync, receives the wrapped key of the whisper, and closes its logs.
const tablet = keptDevice(second.device(bob.authenticator));
const fresh = tablet.open();
await fresh.succeeds(fresh.rockpool.signIn());
await second.time.pass(5_000);
await fresh.stop();
later.fresh = await tablet.keep();
await session([tablet, ann, bob], async (c) => {
  await say(c, 'from the tablet');
  await c.succeeds(c.rockpool.signOut());
});

// Two rulings: Ann removes a member whose last message only Bob has.
for (const keeps of [true, false]) {
  const guest = second.device();
  let userId = '';
  await session([ann], async (a) => {
    const client = await joinPool(a, guest);
    userId = userOf(client);
    await say(client, 'confirmed');
    await second.time.pass(5_000);
    await client.stop();
  });
  await session([guest, bob], (c) => say(c, keeps ? 'kept' : 'disowned'));
  await session([ann], (a) => act(a, (it, pool) => it.endMembership(pool, userId)));
  await session([ann, bob], (a) =>
    act(a, (it, pool) => it.decideUnconfirmed(pool, a.pool.unconfirmed?.[0]?.id ?? '', keeps)),
  );
}
later.ruled = await bob.keep();

// Bob hears of a removal from Ann alone.
await session([ann, bob], async (a, b) => {
  const guest = await joinPool(a, second.device());
  await second.time.pass(5_000);
  second.cluster.keepOut(b.tab);
  await act(a, (it, pool) => it.endMembership(pool, userOf(guest)));
  await guest.stop();
});
later.suspended = await bob.keep();
await session([ann, bob]);

// Bob gets a header without its body, and a record beyond a gap, in both logs.
const wires: WireRecord[] = [];
await session([ann], async (a) => {
  for (const text of ['awaited', 'in the gap', 'beyond']) {
    const entryId = await say(a, text);
    await act(a, (it, pool) => it.react(pool, entryId, '👍', true));
  }
  const { logs } = a.openPool;
  for (const key of logs.ownKeys) {
    const [awaited, , beyond] = (await logs.reader.read(key, 0, Infinity)).slice(-3);
    assert.ok(awaited && beyond);
    wires.push({ record: awaited.wire.record }, beyond.wire);
  }
});
await session([bob], (b) => second.time.settled(b.openPool.peers.sync.receive(wires)));
later.behind = await bob.keep();

// Bob has missed so much that he shows the newest message before he has stored the others.
await session([ann], async (a) => {
  for (let count = 0; count < 300; count++) await say(a, `ripple ${count}`);
});
const slow = await openWithSlowWrites(bob, 20);
const ahead = await reopen(ann);
await slow.until('the length is saved', () => bob.store.rows.has(`known/${slow.pool.id}`));
later.catchingUp = await bob.keep();
await second.time.pass(120_000);
await second.time.settled(stopAll(slow, ahead));

// Ann uploads two messages to the mailbox, and deletes one while the mailbox is down.
second.cluster.mailbox.state = 'up';
await session([ann], async (a) => {
  await act(a, (it, pool) => it.setMailbox(pool, true));
  await say(a, 'left');
  const regretted = await say(a, 'regretted');
  await second.time.pass(60_000);
  second.cluster.mailbox.state = 'down';
  await act(a, (it, pool) => it.retract(pool, regretted));
});
later.mailing = await ann.keep();

// Ann's page ends before it has offered a file.
await session([ann], async (a) => {
  const { KeptFiles } = await load('clients/web/src/shell/composer/kept-files');
  rare.fakeLocalStorage({});
  const kept = new KeptFiles(a.rockpool, 'ended');
  const sentMs = second.time.nowMs();
  const file = new File(['tide'], 'unsent.txt', { type: 'text/plain' });
  const unsent = { poolId: a.pool.id, key: kept.newKey(sentMs), sentMs, file };
  await second.time.settled(kept.keep([unsent]));
  await a.succeeds(a.rockpool.sendText(a.view.ownPool?.id ?? '', 'once', { sendId: rare.SEND_ID }));
});
later.sending = await ann.keep();

await session([Object.assign(ann, { poolsSleep: true })]);
later.sleeping = await ann.keep();
ann.poolsSleep = false;

// Bob's device is set back, and moves what it has written since to a new log.
const backup = bob.store.copy();
await session([bob, ann], (b) => say(b, 'forgotten'));
bob.store = backup;
await session([bob], (b) => say(b, 'moved'));
await session([ann, bob], async (a, b) => {
  const reef = a.pool.id;
  const chat = await a.succeeds(a.rockpool.startChat(reef, userOf(b)));
  await a.succeeds(a.rockpool.sendText(chat.poolId, 'just us?'));
  await second.time.pass(5_000);
  await b.succeeds(b.rockpool.startChat(reef, userOf(a)));
  await second.time.pass(5_000);
  await b.succeeds(b.rockpool.sendText(chat.poolId, 'just us'));
});
const ofAgent = (path: string) => load(`clients/desktop/src/features/${path}`);
(await (await ofAgent('files/lost-originals')).LostOriginals.load(bob.store)).update(
  rare.VIEW_WITH_LOSS,
);
const rows = new (await ofAgent('shared-folders/rows')).Rows(bob.store, 'folder');
new (await ofAgent('shared-folders/former-versions')).FormerVersions(rows).store(
  'ignored',
  rare.IGNORED,
);
await rows.write(async () => {});
later.talked = await bob.keep();

// A call of half a minute, in a third cluster.
async function called() {
  const third = new TestWorld();
  const caller = keptDevice(third.device());
  const a = caller.open(third.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  const { poolId } = await a.succeeds(a.rockpool.createPool('Bay'));
  const b = third.device().open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  await third.time.pass(5_000);
  const voice = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  const join = (it: Testing.TestClient) =>
    it.succeeds(it.rockpool.joinCall(poolId, voice, { onState() {}, onSignal() {} }));
  const call = await join(a);
  await third.time.pass(1_000);
  await a.succeeds(a.rockpool.ring(poolId));
  await third.time.pass(1_000);
  await join(b);
  await third.time.pass(30_000);
  call.leave();
  await third.time.pass(5_000);
  await stopAll(a, b);
  return caller.keep();
}
later.called = await called();

// Bob keeps more of Ann's files than he has space for.
await session([ann, bob], async (a, b) => {
  const reef = a.view.pools.find((it) => !it.chat)?.id ?? '';
  for (const byte of [1, 2, 3])
    await a.succeeds(a.rockpool.offerFile(reef, fileOf(`kept ${byte}`, Uint8Array.of(byte))));
  await second.time.pass(5_000);
  await b.succeeds(b.rockpool.setFileSettings({ cacheBytes: 1 }));
});
later.keeping = await bob.keep();

// Ann's new phone has no mailbox key when it removes a member, and has not heard everybody when it holds a lost device's logs.
second.cluster.mailbox.state = 'up';
const [visitor, lost] = [second.device(), second.device(ann.authenticator)];
const phone = keptDevice(second.device(ann.authenticator));
const ids = { visitor: '', lost: '' };
await session([ann], async (a) => {
  const reef = a.view.pools.find((it) => !it.chat)?.id ?? '';
  const { link } = await a.succeeds(a.rockpool.invite(reef));
  const guest = visitor.open(new URL(link).hash.slice(1));
  await guest.succeeds(guest.rockpool.createAccount());
  const old = lost.open();
  await old.succeeds(old.rockpool.signIn());
  await second.time.pass(60_000);
  await old.succeeds(old.rockpool.sendText(reef, 'from the lost phone'));
  await second.time.pass(60_000);
  Object.assign(ids, { visitor: userOf(guest), lost: old.view.me?.deviceId });
  await stopAll(guest, old);
});
await session([visitor], (c) => say(c, 'listed'));
const replacing = phone.open();
await replacing.succeeds(replacing.rockpool.signIn());
await second.time.pass(60_000);
const reefId = replacing.view.pools.find(({ members }) => members.length === 3)?.id ?? '';
await replacing.succeeds(replacing.rockpool.endMembership(reefId, ids.visitor));
await replacing.succeeds(replacing.rockpool.shutOutDevice(ids.lost));
await replacing.stop();
second.cluster.mailbox.state = 'down';
await session([phone, ann]);
later.removing = await phone.keep();

// Bob leaves, and his device loses power when it has begun to erase the pool.
const writeOfBob = bob.store.write.bind(bob.store);
bob.store.write = async (rows) => {
  await writeOfBob(rows);
  if (rows.some(([key, row]) => key === `erasing/${reefId}` && row))
    later.erasing = await bob.keep();
};
await session([bob], (b) => b.succeeds(b.rockpool.endMembership(reefId, userOf(b))));

// A newcomer keeps the key of the link, because the mailbox with its welcome is down.
const newcomer = keptDevice(second.device());
await session([ann], async (a) => {
  const { link } = await a.succeeds(a.rockpool.invite(reefId));
  const joining = newcomer.open(new URL(link).hash.slice(1));
  await joining.succeeds(joining.rockpool.createAccount());
  await joining.stop();
});
later.welcomed = await newcomer.keep();

// A person with a key of their own has whispered in a pool with a mailbox.
const { Club }: typeof Losses = await load('clients/core/testing/losses/club');
const club = new Club();
const [eve, fay] = [keptDevice(club.world.device()), club.device()];
await club.found({ Eve: eve, Fay: fay });
const toFay = { whisperTo: await club.visit(fay, userOf) };
await club.visit(eve, (e) => e.succeeds(e.rockpool.sendText(club.poolId, 'psst', toFay)));
later.restorable = await eve.keep();

// Fay's computer has a shared folder. Eve's browser has added a file, which waits in a bundle, and another one was
// downloaded.
await club.visit(fay, async ({ openPool }) => {
  const copy = { number: 1, ms: 1, writes: 1 } as const;
  await openPool.writeSecond('folder', { v: 1, definition: rare.FOLDER, copy });
  const folder = folderIdOf(openPool.ref[1], rare.FOLDER);
  await openPool.writeSecond('folderKept', { v: 1, folder, on: 1 });
  await openPool.writeSecond('parcelTaken', {
    v: 1,
    of: folder,
    copy: 1,
    files: 0,
    bytes: 0,
    misses: 0,
  });
});
await club.visit(eve, async (e) => {
  const [folder, file] = [
    e.pool.onDemandFolders?.[0]?.id ?? '',
    fileOf('waiting', Uint8Array.of(7)),
  ];
  await e.succeeds(e.rockpool.addToFolder(club.poolId, folder, '', file));
});
const folderRows = new (await ofAgent('shared-folders/rows')).Rows(eve.store, 'folder');
new (await ofAgent('shared-folders/bundles/owed')).Owed(folderRows).begin(1, ['batch']);
await folderRows.write(async () => {});
later.guest = await eve.keep();

// Fay's computer reports that the backup has all of another folder.
await club.visit(fay, async ({ openPool }) => {
  const [definition, copy] = [rare.REPORTED_FOLDER, { number: 1, ms: 1, writes: 1 } as const];
  await openPool.writeSecond('folderBackup', { v: 1, definition, on: 1 });
  await openPool.writeSecond('folder', { v: 1, definition, copy, backedUp: 1 });
});

// Eve has started a folder in the backup. A computer stores the same head of its bundle, under another key.
await club.visit(eve, async (e) => {
  await e.succeeds(e.rockpool.setBackup(club.poolId, true));
  const folder = await e.succeeds(e.rockpool.startFolder(club.poolId, 'Saved'));
  await e.succeeds(
    e.rockpool.addToFolder(club.poolId, folder, '', fileOf('kept', Uint8Array.of(8))),
  );
  await club.world.time.pass(10_000);
  for (const _ of [1, 2, 3]) e.engine.credibility.break('07'.repeat(32));
});
const { HEAD_ROWS } = await ofAgent('shared-folders/bundles/backup');
for (const [key, head] of await eve.store.list('folderBatch/')) {
  if (!key.includes('.heads/')) continue;
  folderRows.put(HEAD_ROWS + key.split('.heads/')[1], head);
  // A real upload that is under way would have megabytes.
  const [name, secret] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  folderRows.put(
    `${HEAD_ROWS}begun`,
    encodeCbor({ v: 1, name, secret, head, size: head.length + 1 }),
  );
}
await folderRows.write(async () => {});
const { Ledger } = await ofAgent('shared-folders/ledger');
const indexRows = new (await ofAgent('shared-folders/rows')).Rows(eve.store, 'indexed');
const ledger = await Ledger.load(indexRows, { number: 1, trackChange: () => {} }, 0);
ledger.addBatch(Uint8Array.of(1), rare.INDEXED_FILES, { madeMs: 1 });
for (const file of rare.INDEXED_FILES.slice(1))
  ledger.hold(file.path, { ...file, stamp: 'stamp', hasExecuteBit: false });
await ledger.save(async () => {});
const { AccessEnds } = await ofAgent('paid-access/access-ends');
await (await AccessEnds.load(eve.store)).set({ pool: 'pool', invite: 'invite', untilMs: 7 });
later.backedUp = await eve.keep();

// Ida has one branch of a restored device, and Hal removes that device with the other. Then Hal's desktop app is restored, too.
const fourth = new TestWorld();
const [hal, ida, jon] = [fourth.device(), keptDevice(fourth.device()), fourth.device()];
const host = hal.open(fourth.adminFragment);
await host.succeeds(host.rockpool.createAccount());
await host.succeeds(host.rockpool.createPool('Inlet'));
const [member, forking] = [await joinPool(host, ida), await joinPool(host, jon)];
await fourth.time.pass(5_000);
const [jonId, beforeFork] = [userOf(forking), await say(forking, 'before the fork')];
await act(forking, (it, pool) => it.react(pool, beforeFork, '👍', true));
await stopAll(host, member, forking);
const unforked = jon.store.copy();
await session([jon, ida], (j) => act(j, (it, pool) => it.react(pool, beforeFork, '👎', true)));
jon.store = unforked;
await session([jon, hal], (j) => act(j, (it, pool) => it.react(pool, beforeFork, '🎉', true)));
await session([hal], (h) => act(h, (it, pool) => it.endMembership(pool, jonId)));
await (await load('clients/core/src/index')).prepareRestoredStore(hal.store);
// Hal also erases one of two shapes.
await session([hal, ida], async (h) => {
  const erased = await h.openPool.writeSecond('board', { v: 1, update: Uint8Array.of(1) });
  await h.openPool.writeSecond('board', { v: 1, update: Uint8Array.of(2) });
  await fourth.time.pass(5_000);
  await h.openPool.retract(erased);
});
later.forked = await ida.keep();

// Max reads a welcome, and learns that Lou's account is deleted.
const shore = new Club();
const [kim, lou, max] = [shore.device(), shore.device(), keptDevice(shore.world.device())];
await shore.found({ Kim: kim, Lou: lou });
const louId = await shore.visit(lou, userOf);
const greeted = max.open(await shore.visit(kim, (k) => k.inviteFragment()));
await greeted.succeeds(greeted.rockpool.createAccount('Max', true));
await shore.world.time.pass(10_000);
shore.world.cluster.deleteAccount(louId);
await shore.world.time.pass(10_000);
await greeted.stop();
later.newcomer = await max.keep();

// Gil's page ends between the two chain entries of an account with only a paper key.
const gil = keptDevice(new TestWorld().device());
const page = gil.open(gil.world.adminFragment);
await gil.world.time.pass(1_000);
gil.world.cluster.refuses = ({ type }) => (type === 'statement' ? { code: 'INTERNAL' } : undefined);
const paper = await page.succeeds(page.rockpool.createPaperKey());
await page.failureOf(page.rockpool.createPaperAccount(paper, 'Gil'));
await page.stop();
later.unfinished = await gil.keep();

const restored = await restoredDirectory();

const localStorage = {};
rare.fakeLocalStorage(localStorage);
const media = new (await load('clients/web/src/features/calls/own-media')).OwnMedia();
// In b3f8dd52 a call has no separate capture.
for (const choice of Object.entries(rare.CALL_DEVICES)) (media.capture ?? media).choose(...choice);
media.setPushToTalk(true);
(await load('clients/web/src/platform/language/choice')).chooseLanguage('de');

const directory = fs.mkdtempSync(join(tmpdir(), 'rockpool-rare-'));
process.on('exit', () => fs.rmSync(directory, { recursive: true }));
process.chdir(directory);
const keyring: rare.HexByName = {};
await (await load('clients/desktop/src/platform/adapters/master-key')).openMasterKey('master-key', {
  keyring: {
    write: (name: string, key: Uint8Array) => Object.assign(keyring, { [name]: toHex(key) }),
    read: (name: string) => Buffer.from(keyring[name] ?? '', 'hex'),
  },
});
(await load('server/src/launcher/launcher-file')).writeLauncherFile('.', {
  version: 1,
  nodes: rare.NODES,
});
const { phoneCertificate } = await load('server/src/launcher/phone-certificate');
await phoneCertificate('.', rare.PHONE_ADDRESS, time.nowMs());
const { serviceCommand } = await load('cli/src/service/service-command');
for (const [line, env] of Object.entries({
  'install node': { ROCKPOOL_HOST: 'pool.example' },
  'install agent --always-on --disk-limit 5GB': {},
})) {
  const context = { args: line.split(' '), env, terminal: { out() {}, error: assert.fail } };
  await serviceCommand(() => rare.fakeMachine(directory)).run(context);
}

fs.mkdirSync('store');
(await load('clients/desktop/src/platform/adapters/store-marker')).advanceMarker('store');

fs.mkdirSync('sent');
fs.writeFileSync('sent/Grüße', rare.ORIGINAL);
const { size, mtimeNs, ctimeNs } = fs.statSync('sent/Grüße', { bigint: true });
const { originalSource } = await load('clients/desktop/testing/original-source');
const { listFolder } = await load('clients/desktop/src/platform/sending/list-folder');
const originals = new (
  await load('clients/desktop/src/platform/adapters/in-place-originals')
).InPlaceOriginals('.');
await originals.add('file', (await originalSource(resolve('sent/Grüße'))).original);
await originals.add(
  'folder',
  (await listFolder({ path: 'sent', location: Buffer.from(resolve('sent')) })).original,
);

const disk = new (await load('server/test/mailbox/sim/memory-disk')).MemoryDisk();
const replica = await (await load('server/src/mailbox/standby/replica')).Replica.open(disk);
replica.listener = () => {};
await replica.begin(7);
await replica.trackErasure(rare.ERASED_OBJECT, time.nowMs());
const { Drops } = await load('server/src/mailbox/drops');
await disk.rows.write(
  new Drops().record(rare.DROPPED.pool, rare.DROPPED, rare.DROPPED.order, time.nowMs()),
);
const blocks = new (await load('server/src/mailbox/block-files')).BlockFiles('blocks');
await blocks.list();
await blocks.write([{ id: 1, data: rare.ORIGINAL }]);
const { RESTORED_PUSH_KEYS_KEY } = await load('server/src/directory/keys');
const { restoredPushKeysRow } = await load('server/src/directory/push-key-row');
const pushKeys = restoredPushKeysRow.encode(rare.RESTORED_PUSH_KEYS);
const standbyRows = Object.fromEntries(
  [...disk.stored.rows].map(([key, row]) => [key, toHex(row)]),
);

const paths = fs.globSync('**').filter((path) => fs.statSync(path).isFile());
const forms: rare.RareForms = {
  devices: { ...devices, series: await keptSeries(), oldFiles: await keptOldFiles() },
  later,
  directory: restored,
  standby: { timeMs: time.nowMs(), rows: standbyRows },
  restoredRows: { [toHex(RESTORED_PUSH_KEYS_KEY)]: toHex(pushKeys) },
  files: Object.fromEntries(paths.map((path) => [path, fs.readFileSync(path, 'hex')])),
  keyring,
  localStorage,
  originalStats: [size, mtimeNs, ctimeNs].map(String),
};
fs.mkdirSync(to, { recursive: true });
fs.writeFileSync(join(to, rare.RARE_FILE), brotliCompressSync(JSON.stringify(forms)), {
  flag: 'wx',
});

// Writes DIRECTORY/rare.json.br with the code of CHECKOUT: its engine over its fakes, and single modules.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { mock } from 'node:test';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import type * as Testing from '@rockpool/client-core/testing';
import { toHex } from '@rockpool/protocol';
import * as rare from './rare-forms.ts';

const [checkout, to] = process.argv.slice(2).map((path) => resolve(path));
assert.ok(checkout && to, 'Usage: write-rare-main.ts CHECKOUT DIRECTORY');
const load = (path: string) => import(pathToFileURL(join(checkout, `${path}.ts`)).href);
const { TestWorld, fileOf, furtherDevice, reopen, stopAll }: typeof Testing = await load(
  'clients/core/testing/index',
);
const world = new TestWorld();
const { time, cluster } = world;
const devices = {} as rare.RareForms['devices'];
// The engine makes keys that cannot be exported.
const generate = crypto.subtle.generateKey.bind(crypto.subtle);
mock.method(crypto.subtle, 'generateKey', (kind: EcKeyGenParams, _: boolean, uses: KeyUsage[]) =>
  generate(kind, true, uses),
);

function keptCluster(): rare.KeptDevice['cluster'] {
  const [users = [], pools = []] = [cluster.users, cluster.pools].map((chains) =>
    [...chains.values()]
      .flatMap(({ links }) => links)
      .map((link) => ({ ...link, envelope: toHex(link.envelope) })),
  );
  return { realm: toHex(cluster.realm), id: toHex(cluster.id), nowMs: time.nowMs(), users, pools };
}

/** A device whose `keep` adds all that it stores to the sample. */
function keptDevice() {
  const device = world.device();
  const [puts, links] = [mock.method(device.keys, 'put'), mock.method(device.blobs, 'link')];
  const keep = async (as: keyof typeof devices) => {
    const linked = links.mock.calls.map((call) => call.arguments[0]);
    const kept: rare.KeptDevice = {
      cluster: keptCluster(),
      kind: device.kind,
      rows: {},
      blobs: {},
      keys: {},
      linked,
    };
    for (const [key, row] of device.store.rows) kept.rows[key] = toHex(row);
    for (const name of await device.blobs.names()) {
      if (!linked.includes(name))
        kept.blobs[name] = toHex(await device.blobs.read(name, 0, Infinity));
    }
    for (const [name] of puts.mock.calls.map((call) => call.arguments)) {
      const pair = await device.keys.get(name);
      if (pair) kept.keys[name] = await crypto.subtle.exportKey('jwk', pair.privateKey);
    }
    devices[as] = kept;
  };
  return Object.assign(device, { keep });
}

/** Runs these devices, and only these, for `use` and a minute before and after it. */
async function session(
  online: readonly Testing.TestDevice[],
  use: (first: Testing.TestClient) => Promise<unknown> = async () => {},
) {
  const clients = [];
  for (const device of online) clients.push(await reopen(device));
  assert.ok(clients[0]);
  await time.pass(60_000);
  await use(clients[0]);
  await time.pass(60_000);
  await stopAll(...clients);
}

const [ada, ben, cem] = [keptDevice(), keptDevice(), world.device()];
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
await ben.keep('ben');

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
await ben.keep('everyday');

/** Runs Ada's device, and keeps it as if it had lost power right after writing this row. */
async function interrupt(row: string, as: keyof typeof devices) {
  const write = ada.store.write.bind(ada.store);
  ada.store.write = async (rows) => {
    await write(rows);
    if (!devices[as] && rows.some(([key]) => key === row)) await ada.keep(as);
  };
  await session([ada]);
}
time.jump(61 * 86_400_000);
await interrupt('renewal', 'renewing');
await ada.keep('renewed');
// A device that becomes always-on replaces its keys, and ends the former ones.
ada.kind = 'anchor';
await interrupt('account', 'replacing');

rare.fakeNearbyNetwork();
const { OwnReceiver } = await load('clients/desktop/src/features/nearby/own-receiver');
await session([ada], async (a) => {
  for (const { userId, name, isMe } of a.pool.members) {
    if (!isMe)
      await a.succeeds(a.rockpool.ignore(poolId, userId, name === 'Ben' ? 'muted' : 'blocked'));
  }
  await a.succeeds(a.rockpool.setQuietHours(rare.QUIET_HOURS));
  await new OwnReceiver(ada.platform(), a.rockpool).answer({ op: 'nearby', directory: '/srv/in' });
  // Two histories: the cluster loses a link, and Ada's other device writes another in its place.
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
await ada.keep('last');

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
await (await (await load('cluster/src/node/level-hold')).LevelHold.read('.')).set(true);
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

const paths = fs.globSync('**').filter((path) => fs.statSync(path).isFile());
const forms: rare.RareForms = {
  devices,
  files: Object.fromEntries(paths.map((path) => [path, fs.readFileSync(path, 'hex')])),
  keyring,
  localStorage,
  originalStats: [size, mtimeNs, ctimeNs].map(String),
};
fs.writeFileSync(join(to, rare.RARE_FILE), brotliCompressSync(JSON.stringify(forms)), {
  flag: 'wx',
});

// Thieves and servers that try to have something sealed to a key of theirs.

import {
  concatBytes,
  encodeCbor,
  type Head,
  signInput,
  taggedHash,
  toHex,
  utf8,
} from '@rockpool/protocol';
import t from 'tap';
import type { KeyPair } from '../../../src/base/ports.ts';
import { rowSchema } from '../../../src/features/restore/forms.ts';
import type { Account } from '../../../src/identity/account.ts';
import { type Opener, wrapOpener } from '../../../src/identity/person/opener.ts';
import { pointId } from '../../../src/identity/person/person-keys.ts';
import { decoded, statementSchema, wrappedKeysSchema } from '../../../src/mailbox/forms.ts';
import { DAY_MS } from '../../../testing/apart.ts';
import { act, say, userOf } from '../../../testing/conversation.ts';
import { addPaperKey, Club, replacePasskey } from '../../../testing/losses/club.ts';
import type { TestClient, TestDevice } from '../../../testing/test-client.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

async function withTwoDevices() {
  const club = new Club();
  const [ada, ben] = [club.device(), club.device()];
  await club.found({ Ada: ada, Ben: ben });
  const stolen = club.device(ben.authenticator);
  const [stolenId, benId] = await club.visit(
    stolen,
    (it) => [it.view.me?.deviceId ?? '', userOf(it)] as const,
  );
  await club.visit(ada, (client) => say(client, 'before-removal'));
  const remove = () => club.visit(ben, (it) => it.succeeds(it.rockpool.shutOutDevice(stolenId)));
  const writeLater = () =>
    club.visit(ada, async (client) => {
      await say(client, 'after-removal');
      await say(client, 'after-removal, whispered', { whisperTo: benId });
    });
  return { club, ada, ben, benId, stolen, remove, writeLater };
}
const found = (opened: string) =>
  ['before-removal', 'after-removal'].filter((it) => opened.includes(it));
const draft = (text: string) => (client: TestClient) =>
  act(client, (it, pool) => it.shareDraft(pool, text));

t.test("[PER-2] a server that shows a person's former key gets nothing sealed to it", async (t) => {
  const { club, ben, stolen, remove, writeLater } = await withTwoDevices();
  const before = club.mailbox.backup.disk;
  await remove();
  club.mailbox.backup.restore(before);
  await writeLater();
  await club.visit(ben, draft('after-removal'));
  t.same(found(club.encrypted.openedWith(club.encrypted.lootOf(stolen))), ['before-removal']);
});

t.test('[PER-1] a removed passkey opens nothing that is written afterwards', async (t) => {
  const { club, ben, writeLater } = await withTwoDevices();
  const passkeySecrets = await club.visit(ben, (it) => replacePasskey(it, ben.authenticator));
  await writeLater();
  await club.visit(ben, draft('after-removal'));
  t.same(found(club.encrypted.openedWith({ passkeySecrets })), ['before-removal']);
  t.equal((await club.visit(club.device(ben.authenticator), ({ texts }) => texts)).length, 3);
});

/** Gives the device's ring two openers of the thief's: one without a proof, and one with that of another opener. */
async function plantOpeners(place: TestDevice, userId: string) {
  const key = `personKeys/${userId}`;
  const row = decoded(place.store.rows.get(key), rowSchema);
  const { credential = new Uint8Array(), assertion } =
    row?.openers.findLast((it) => it.assertion) ?? {};
  if (row === undefined || assertion === undefined) throw new Error('no opener has an assertion');
  const pair = await place.platform().crypto.createInviteKey();
  const opener = wrapOpener(pair, { credential, secret: pair.priv });
  await place.store.write([
    [key, encodeCbor({ ...row, openers: [opener, { ...opener, assertion }] })],
  ]);
  return pair.pub;
}

t.test('[PER-6] an opener that a stolen device has planted does not outlast it', async (t) => {
  const { club, ben, benId, stolen, remove, writeLater } = await withTwoDevices();
  await stolen.store.write([[`personKeys/${benId}`, undefined]]);
  club.mailbox.backup.state = 'down';
  await club.visit(stolen, (it) => it.failureOf(it.rockpool.setRestorable(true)));
  club.mailbox.backup.state = 'up';
  const point = await plantOpeners(stolen, benId);
  await club.visit(stolen);
  await remove();
  await writeLater();
  await club.visit(ben, draft('after-removal'));
  t.same(found(club.encrypted.openedWith({ points: [point] })), ['before-removal']);
});

t.test('[PER-10] values of a removed device, and changed ones, do not count', async (t) => {
  const { club, ben, stolen, remove } = await withTwoDevices();
  const { backup } = club.mailbox;
  const clean = backup.disk;
  await club.visit(stolen, draft('planted'));
  const planted = backup.disk;
  backup.lie = (item) => [{ ...item, data: item.data.with(20, ~(item.data[20] ?? 0)) }];
  t.equal(await club.visit(ben, ({ pool }) => pool.draft), undefined);
  backup.lie = (item) => [item];
  backup.restore(clean);
  await remove();
  backup.restore(planted);
  t.equal(await club.visit(ben, ({ pool }) => pool.draft), undefined);
});

t.test('[PER-8] the endings of a key name an id that no member has', async (t) => {
  const { club } = await withTwoDevices();
  const items = club.mailbox.disk.items.filter(({ kind }) => kind === 'key');
  const statements = items.flatMap(
    ({ data }) => decoded(decoded(data, wrappedKeysSchema)?.statement, statementSchema) ?? [],
  );
  t.same(
    new Set(statements.map(({ endings }) => endings.map(([id]) => toHex(id)).join())),
    new Set(['00'.repeat(32)]),
  );
});

/** Puts a ring as a removed device can, while its ticket lasts or with the server's help. */
async function plantKeyring(
  club: Club,
  thief: TestDevice,
  signer: Account,
  head: Head,
  older: readonly KeyPair[],
  holder: Pick<Opener, 'point'> | Opener,
) {
  const { crypto, keys } = thief.platform();
  const [pair, user] = [await crypto.createInviteKey(), signer.user[1]];
  const info = concatBytes(utf8('rockpool/person-ring/v1\0'), user);
  const slots = [[pointId(holder.point), await crypto.encrypt(holder.point, pair.priv, info)]];
  const keyring = encodeCbor({
    v: 1,
    slots,
    older: await crypto.encrypt(pair.pub, encodeCbor(older), info),
    openers: 'wrapped' in holder ? [holder] : [],
  });
  const statement = encodeCbor({
    v: 1,
    user,
    device: signer.device,
    head,
    point: pair.pub,
    since: 0,
    ring: taggedHash('person', keyring),
  });
  const signed = encodeCbor([
    statement,
    await keys.sign(signer.keys, signInput('personkey', statement)),
  ]);
  const stream = {
    kind: 'person',
    name: pair.pub,
    pool: toHex(user),
    account: user,
    endMs: Infinity,
    version: 0,
  } as const;
  const { disk } = club.mailbox.backup;
  const items = [signed, keyring].map((data, from) => ({ ...stream, from, to: from + 1, data }));
  club.mailbox.backup.restore({ ...disk, items: [...items, ...disk.items] });
  return pair;
}

t.test(
  '[PER-2] [PER-4] a removed device plants no key with its expired id, and no private half',
  async (t) => {
    useRealCryptography(t);
    const { club, ben, benId, stolen, writeLater } = await withTwoDevices();
    const expired = await club.visit(stolen, ({ openPool }) => openPool.self);
    club.world.time.jump(100 * DAY_MS);
    const id = await club.visit(stolen, ({ openPool }) => openPool.deviceId);
    await club.visit(ben, (it) => it.succeeds(it.rockpool.shutOutDevice(id)));
    const { head, pub, ecdh } = await club.visit(ben, ({ engine, openPool }) => ({
      head: engine.openPools.get(openPool.userId)?.head as Head,
      pub: openPool.personKeys.own?.point as Uint8Array,
      ecdh: openPool.device(openPool.deviceId)?.ecdh as Uint8Array,
    }));
    const { priv } = await stolen.platform().crypto.createInviteKey();
    const planted = await plantKeyring(club, stolen, expired, head, [{ pub, priv }], {
      point: ecdh,
    });
    await writeLater();
    await club.visit(ben, draft('after-removal'));
    // An empty device reads this one before the true ring.
    const [opener] =
      decoded(stolen.store.rows.get(`personKeys/${benId}`), rowSchema)?.openers ?? [];
    await plantKeyring(club, stolen, expired, head, [{ pub, priv }], opener as Opener);
    const loot = club.encrypted.lootOf(stolen);
    const opened = club.encrypted.openedWith({
      ...loot,
      bytes: [...(loot.bytes ?? []), priv, planted.priv],
    });
    t.same(found(opened), ['before-removal']);
    t.equal(
      await club.visit(club.device(ben.authenticator), ({ pool }) => pool.draft),
      'after-removal',
    );
  },
);

t.test('[PER-4] half a ring is made whole again', async (t) => {
  const { club, ben } = await withTwoDevices();
  await club.visit(ben, draft('Mine'));
  const { disk } = club.mailbox.backup;
  club.mailbox.backup.restore({
    ...disk,
    items: disk.items.filter((it) => it.kind !== 'person' || it.from === 0),
  });
  await club.visit(ben);
  t.equal(await club.visit(club.device(ben.authenticator), ({ pool }) => pool.draft), 'Mine');
});

t.test('[PER-4] a damaged ring and damaged values are put again within a day', async (t) => {
  const { club, ben } = await withTwoDevices();
  await club.visit(ben, draft('Mine'));
  const { disk } = club.mailbox.backup;
  const items = disk.items.map((it) =>
    ['person', 'values'].includes(it.kind) ? { ...it, data: it.data.toReversed() } : it,
  );
  club.mailbox.backup.restore({ ...disk, items });
  club.world.time.jump(DAY_MS);
  await club.visit(ben);
  t.equal(await club.visit(club.device(ben.authenticator), ({ pool }) => pool.draft), 'Mine');
});

t.test('[PER-12] a new device needs one grant, however many keys the backup has had', async (t) => {
  const club = new Club();
  const [ada, ben] = [club.device(), club.device()];
  await club.found({ Ada: ada, Ben: ben }, { hasBackup: true, isRestorable: false });
  const texts = ['one', 'two', 'three', 'four'];
  for (const text of texts)
    await club.visit(ada, (it) => addPaperKey(it).then(() => say(it, text)));
  club.world.time.jump(31 * DAY_MS);
  await club.visit(ada, (client) => act(client, (it, pool) => it.setMailbox(pool, false)));
  const wrappedKeys = () => club.mailbox.backup.disk.items.filter(({ kind }) => kind === 'key');
  const before = wrappedKeys().length;
  t.equal(new Set(wrappedKeys().map(({ name }) => toHex(name.subarray(0, 16)))).size >= 4, true);
  const phone = club.device(ben.authenticator);
  for (const place of [phone, ada]) await club.visit(place);
  t.same(await club.visit(phone, (it) => it.texts), texts);
  const byAda = wrappedKeys()
    .slice(before)
    .filter(({ account }) => toHex(account) === toHex(wrappedKeys()[0]?.account ?? account));
  t.equal(byAda.length, 1);
});

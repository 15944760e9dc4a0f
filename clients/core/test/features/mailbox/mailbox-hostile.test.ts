// What a mailbox, or somebody with a copy of its disk, can and cannot do.

import { type Bytes, concatBytes, encodeCbor, toHex, utf8 } from '@rockpool/protocol';
import t from 'tap';
import { Cipher, paddedLength } from '../../../src/mailbox/cipher.ts';
import { decoded, wrappedKeysSchema } from '../../../src/mailbox/forms.ts';
import {
  isUploaded,
  joinApart,
  textsAt,
  threeApart,
  visit,
  waitingFor,
} from '../../../testing/apart.ts';
import { act, say } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import type { FakeMailbox, StoredItem } from '../../../testing/fake-mailbox.ts';
import { offer, untilComplete } from '../../../testing/files.ts';
import { furtherDevice } from '../../../testing/own-devices.ts';
import { fileOf, type TestDevice, TestWorld, twoInAPool } from '../../../testing/test-client.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

useRealCryptography(t);

const latin1 = (all: readonly Bytes[]) =>
  all.map((it) => Buffer.from(it).toString('latin1')).join();
const wrappedKeyInfo = (keyId: Bytes, device: Bytes) =>
  concatBytes(utf8('rockpool/mailbox-grant/v1\0'), keyId, device);
const wrappedKeysIn = (items: readonly StoredItem[]) =>
  items.flatMap((item) => {
    const read = item.kind === 'key' ? decoded(item.data, wrappedKeysSchema) : undefined;
    return read === undefined ? [] : [{ item, keyId: item.name.slice(0, 16), ...read }];
  });

/** Returns a function that opens all that this device's private keys can open in a copy of the mailbox's disk. */
async function thiefWith(
  place: TestDevice,
): Promise<(items: readonly StoredItem[]) => Promise<string>> {
  const account = await visit(place, ({ engine }) => engine.account());
  if (account === undefined) throw new Error('this device has no account');
  const platform = place.platform();
  return async (items) => {
    const ciphers: Cipher[] = [];
    for (const { keyId, grants: wrappedKeys } of wrappedKeysIn(items)) {
      for (const [, encrypted] of wrappedKeys) {
        const secret = await platform.keys.open(
          account.keys,
          encrypted,
          wrappedKeyInfo(keyId, account.device),
        );
        if (secret !== undefined) ciphers.push(new Cipher(platform, keyId, secret));
      }
    }
    const opened = await Promise.all(
      ciphers.flatMap((cipher) => items.map((item) => cipher.open(item, item.data))),
    );
    return latin1(opened.filter((plain) => plain !== undefined));
  };
}

function changeRecords(
  mailbox: FakeMailbox,
  change: (item: StoredItem) => readonly StoredItem[],
): void {
  mailbox.lie = (item) => (item.kind === 'records' ? change(item) : [item]);
}

t.test('[BOX-10] no text, name or hash of a file is in the requests or on the disk', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const root = await visit(a, async (client) => {
    await client.succeeds(client.rockpool.renameMe('Marguerite', 20));
    await say(client, 'Under the third stone');
    await offer(client, fileOf('treasure-map.txt', utf8('North of the lighthouse')));
    return client.engine.swarm.files()[0]?.root ?? new Uint8Array(0);
  });
  t.same(await textsAt(b), ['Under the third stone']);
  const seen = latin1([
    ...mailbox.requests.map(({ body }) => body),
    ...mailbox.disk.items.flatMap((it) => [it.name, it.data]),
  ]);
  const secrets = [
    'Harbour',
    'Marguerite',
    'third stone',
    'treasure-map',
    'lighthouse',
    toHex(root),
    latin1([root]),
  ];
  for (const secret of secrets) t.notOk(seen.includes(secret), `${secret.length} characters`);
  t.same([1, 512, 513, 1000, 100_000].map(paddedLength), [512, 512, 544, 1024, 100_352]);
});

t.test(
  '[BOX-6] [BOX-7] a removed member opens nothing that was sealed after the removal',
  async (t) => {
    const { mailbox, a, b, c, userC } = await threeApart();
    const steal = await thiefWith(c);
    await visit(b, (client) => say(client, 'Before the removal'));
    const backup = mailbox.disk;
    await visit(a, async (client) => {
      await act(client, (rockpool, poolId) => rockpool.endMembership(poolId, userC));
      await say(client, 'After, by the owner');
    });
    const between = mailbox.disk;
    // The box offers only the old key again.
    mailbox.restore(backup);
    await visit(b, async (client) => {
      await say(client, 'After, by a member');
      await offer(client, fileOf('later.txt', utf8('After, in a file')));
    });
    const opened = await steal([...between.items, ...mailbox.disk.items]);
    t.match(opened, 'Before the removal');
    t.notMatch(opened, 'After');
    t.equal((await textsAt(a)).length, 3);
  },
);

t.test(
  '[BOX-7] [BOX-8] a lost phone gets no later key, not even from a member who is behind',
  async (t) => {
    const { world, mailbox, a, b, c } = await threeApart();
    const { place: phone, client: signedIn } = await furtherDevice(b, 'phone');
    const phoneId = signedIn.view.me?.deviceId ?? '';
    await signedIn.stop();
    await visit(c, (client) => say(client, 'Before the loss'));
    const steal = await thiefWith(phone);
    const user = await visit(b, async (client) => {
      await client.succeeds(client.rockpool.shutOutDevice(phoneId));
      await say(client, 'After the loss');
      return client.view.me?.userId;
    });
    // The nodes hide the ending from this member, to whom the phone seems to lack a grant.
    world.cluster.tamper = (frame) =>
      frame.type === 'chain' && toHex(frame.ref[1]) === user
        ? { ...frame, links: frame.links.slice(0, 1) }
        : frame;
    t.same(await textsAt(c), ['Before the loss', 'After the loss']);
    world.cluster.tamper = (frame) => frame;
    await visit(a, (client) => say(client, 'After, by the owner'));
    const opened = await steal(mailbox.disk.items);
    t.match(opened, 'Before the loss');
    t.notMatch(opened, 'After');
  },
);

t.test('[BOX-6] a key that the mailbox puts into a grant is not used', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const platform = b.platform();
  const account = await visit(b, ({ engine }) => engine.account());
  const { ecdh } = (await platform.keys.load(account?.keys ?? '')) ?? {};
  if (account === undefined || ecdh === undefined) throw new Error('this device has no keys');
  const secret = new Uint8Array(32).fill(7);
  const forged = wrappedKeysIn(mailbox.disk.items).map(
    async ({ item, keyId, grants: _, ...signed }) => {
      const encrypted = await platform.crypto.encrypt(
        ecdh,
        secret,
        wrappedKeyInfo(keyId, account.device),
      );
      const data = encodeCbor({ ...signed, grants: [[account.device.slice(0, 16), encrypted]] });
      return { item: { ...item, data }, cipher: new Cipher(platform, keyId, secret) };
    },
  );
  const keys = await Promise.all(forged);
  mailbox.restore({ ...mailbox.disk, items: keys.map(({ item }) => item) });
  await visit(b, (client) => say(client, 'Not for the mailbox'));
  const opened = keys.flatMap(({ cipher }) =>
    mailbox.disk.items.map((item) => cipher.open(item, item.data)),
  );
  t.same((await Promise.all(opened)).filter(Boolean), []);
  t.same(await textsAt(a), ['Not for the mailbox']);
});

t.test('[BOX-9] a newcomer without history opens no earlier text, edit or file', async (t) => {
  const { world, mailbox, a, b, c } = await threeApart({ history: 'sinceJoining' });
  const { id, invite } = await visit(a, async (client) => {
    await offer(client, fileOf('old.txt', utf8('Earlier file')));
    return { id: await say(client, 'Earlier text'), invite: await client.inviteFragment() };
  });
  const { place: d } = await joinApart(world, invite);
  await visit(a, (client) =>
    act(client, (rockpool, poolId) => rockpool.editText(poolId, id, 'Earlier, edited')),
  );
  await visit(b, (client) => say(client, 'Welcome'));
  const first = mailbox.disk;
  mailbox.restore();
  for (const place of [a, d, b, a]) await visit(place);
  await visit(d, ({ texts, pool }) =>
    t.same([texts, pool.name, pool.mailbox?.waitsForKey], [['Welcome'], 'Harbour', undefined]),
  );
  const opened = await (await thiefWith(d))([...first.items, ...mailbox.disk.items]);
  t.match(opened, 'Welcome');
  t.notMatch(opened, 'Earlier');
  t.same(
    await textsAt(c),
    ['Earlier, edited', 'Welcome'],
    'an earlier member who was away gets all',
  );
});

t.test('[BOX-13] a deleted text leaves the mailbox, and its neighbours stay', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  const steal = await thiefWith(c);
  mailbox.state = 'down';
  const [, id] = await visit(b, async (client) => [
    await say(client, 'One'),
    await say(client, 'An insult'),
    await say(client, 'Three'),
  ]);
  mailbox.state = 'up';
  await visit(b);
  t.match(await steal(mailbox.disk.items), 'An insult');
  await visit(a, (client) => act(client, (rockpool, poolId) => rockpool.retract(poolId, id ?? '')));
  t.notMatch(await steal(mailbox.disk.items), 'An insult');
  t.same(await textsAt(c), ['One', 'Three']);
});

t.test('changed, moved, repeated and withheld items forge nothing and lose nothing', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const lies: Record<string, (item: StoredItem) => readonly StoredItem[]> = {
    changed: (item) => [
      { ...item, data: item.data.map((byte, at) => (at === 40 ? byte ^ 1 : byte)) },
    ],
    moved: (item) => [
      { ...item, data: mailbox.disk.items.find((it) => it.kind === 'records')?.data ?? item.data },
    ],
    withheld: () => [],
  };
  const sent: string[] = [];
  for (const [name, lie] of Object.entries(lies)) {
    await visit(a, (client) => say(client, name));
    changeRecords(mailbox, lie);
    await visit(b, ({ texts, pool }) =>
      t.same([texts, pool.mailbox?.error], [sent, 'faulty'], name),
    );
    t.equal(await visit(a, waitingFor), 2, 'it is not called delivered');
    changeRecords(mailbox, (item) => [item, item]);
    sent.push(name);
    await visit(b, ({ texts, pool }) => t.same([texts, pool.mailbox?.error], [sent, undefined]));
  }
});

t.test('[BOX-15] an item that the disk has damaged is uploaded again', async (t) => {
  const { mailbox, a, b } = await threeApart();
  await visit(a, (client) => say(client, 'Damaged'));
  const damage = (item: StoredItem) =>
    item.kind === 'records' ? { ...item, data: item.data.toReversed() } : item;
  mailbox.restore({ ...mailbox.disk, items: mailbox.disk.items.map(damage) });
  t.same(await textsAt(b), []);
  await visit(a);
  t.same(await textsAt(b), ['Damaged']);
});

t.test(
  'a mailbox that is down, full, emptied or restored is named, and loses nothing',
  async (t) => {
    const { world, mailbox, a, b } = await threeApart();
    const backup = mailbox.disk;
    await visit(a, async (client) => {
      for (const state of ['down', 'full'] as const) {
        mailbox.state = state;
        const id = await say(client, state);
        t.same([client.pool.mailbox?.error, isUploaded(client, id)], [state, false]);
        mailbox.state = 'up';
        await client.until(
          'it is uploaded',
          () => isUploaded(client, id) && !client.pool.mailbox?.error,
        );
      }
      for (const disk of [undefined, backup]) {
        mailbox.restore(disk);
        await client.until('the loss is named', () => client.pool.mailbox?.error === 'emptied');
        await client.until('it is over', () => client.pool.mailbox?.error === undefined);
      }
      await world.time.pass(1_000);
    });
    t.same(await textsAt(b), ['down', 'full']);
  },
);

t.test('a mailbox that never answers slows no direct message, file or removal', async (t) => {
  const world = new TestWorld();
  world.cluster.mailbox.state = 'up';
  const { a, b } = await twoInAPool(world);
  await act(a, (rockpool, poolId) => rockpool.setMailbox(poolId, true));
  world.cluster.mailbox.state = 'silent';
  const startMs = world.time.nowMs();
  await a.sendText('Directly');
  await untilComplete(b, await offer(a, fileOf('direct', new Uint8Array(600_000))));
  t.same(b.texts, ['Directly']);
  t.ok(world.time.nowMs() - startMs < 500);
  await a.succeeds(a.rockpool.endMembership(a.pool.id, b.view.me?.userId ?? ''));
  t.ok(world.time.nowMs() - startMs < 6_000);
  await Promise.all([a.stop(), b.stop()]);
});

for (const [where, secondsMax] of [
  ['with the node', 5],
  ['with another node', 5],
  ['without a node', 20],
] as const) {
  t.test(`an upload to a machine that has died ${where} is soon repeated`, async (t) => {
    const { world, mailbox, a, b } = await threeApart();
    await visit(a, async (client) => {
      await say(client, 'Before');
      await world.time.pass(20_000);
      mailbox.state = 'silent';
      await client.sendText('Meanwhile');
      await world.time.pass(1_000);
      mailbox.state = 'up';
      const used = [...world.cluster.sockets].map(({ node }) => node);
      const other = world.cluster.nodes.find((node) => !used.includes(node));
      if (where === 'with another node') world.cluster.stop(other!.name);
      if (where === 'with the node') {
        world.cluster.stopAll();
        world.cluster.startAll();
      }
      await world.time.pass(secondsMax * 1_000);
      mailbox.state = 'down';
    });
    mailbox.state = 'up';
    t.same(await textsAt(b), ['Before', 'Meanwhile']);
  });
}

t.test('[BOX-13] deleting several messages of one item leaves the others there', async (t) => {
  const { mailbox, a, b } = await threeApart();
  mailbox.state = 'down';
  await visit(a, async (client) => {
    const ids = [];
    for (const text of ['1', '2', '3', '4', 'Stays']) ids.push(await say(client, text));
    mailbox.state = 'up';
    await client.until('it answers', () => client.pool.mailbox?.error === undefined);
    for (const id of ids.slice(0, 4))
      await act(client, (rockpool, poolId) => rockpool.retract(poolId, id));
  });
  t.same(await textsAt(b), ['Stays']);
});

t.test('[BOX-13] a full mailbox still loses what is deleted', async (t) => {
  const { mailbox, a, c } = await threeApart();
  const steal = await thiefWith(c);
  const id = await visit(a, (client) => say(client, 'A mistake'));
  mailbox.state = 'full';
  await visit(a, (client) => act(client, (rockpool, poolId) => rockpool.retract(poolId, id)));
  t.notMatch(await steal(mailbox.disk.items), 'A mistake');
});

t.test('[BOX-6] a copy of a statement with a wrong signature hides no key', async (t) => {
  const { mailbox, a, b } = await threeApart();
  await visit(a, (client) => say(client, 'Still readable'));
  const copies = wrappedKeysIn(mailbox.disk.items).map(({ item, statement }) => {
    const data = encodeCbor({ v: 1, statement, sig: new Uint8Array(64), grants: [] });
    return { ...item, account: new Uint8Array(32), data };
  });
  mailbox.restore({ ...mailbox.disk, items: [...copies, ...mailbox.disk.items] });
  t.same(await textsAt(b), ['Still readable']);
});

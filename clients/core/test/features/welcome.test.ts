// What a newcomer finds while nobody else is online, and what a link opens on the mailbox's disk.

import { type Bytes, decodeCbor, decodeInviteLink, fromHex, utf8 } from '@rockpool/protocol';
import { MAILBOX_REQUESTS } from '@rockpool/protocol/mailbox';
import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { openerOf } from '../../src/features/welcome/fetch.ts';
import { labelOf, secretInfo } from '../../src/features/welcome/forms.ts';
import { inviteAt } from '../../src/features/welcome/invites.ts';
import { MESSAGE_ITEMS_MAX, WELCOMES_MAX } from '../../src/features/welcome/limits.ts';
import type { PoolRules } from '../../src/index.ts';
import type { Item } from '../../src/mailbox/namespace.ts';
import { DAY_MS, textsAt, threeApart, visit } from '../../testing/apart.ts';
import { act, say, userOf } from '../../testing/conversation.ts';
import { furtherDevice, type TestClient, twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const PHOTO = { name: 'a.jpg', size: 1, mediaType: 'image/jpeg', read: async () => utf8('x') };
const preview = { width: 4, height: 3, image: utf8('Pixels') };

type Link = { readonly id: string; readonly fragment: string };

const textOf = (bytes: Bytes | undefined) => Buffer.from(bytes ?? []).toString('latin1');
const namesAt = ({ pool }: TestClient) => pool.members.map(({ name }) => name).sort();
const sendPhoto = async (it: TestClient) =>
  (await it.succeeds(it.rockpool.offerFile(it.pool.id, PHOTO, { preview }))).entryId;

/** Ada owns the pool, and Ben has written "Earlier". */
async function club(rules: Partial<PoolRules> = {}) {
  const apart = await threeApart(rules);
  const { world, mailbox, a, b, c } = apart;
  const earlier = await visit(b, (it) => say(it, 'Earlier'));
  for (const [name, place] of Object.entries({ Ben: b, Cam: c, Ada: a }))
    await visit(place, (client) => act(client, (it) => it.renameMe(name, 10)));
  mailbox.roundTripMs = 100;
  /** The phone stops two seconds after the link is made. */
  const invite = async (uses = 20): Promise<Link> => {
    const ada = a.open();
    await world.time.pass(3_000);
    const { id, namedLink = '' } = await ada.succeeds(ada.rockpool.invite(ada.pool.id, uses));
    await world.time.pass(2_000);
    await ada.stop();
    return { id, fragment: new URL(namedLink).hash.slice(1) };
  };
  const join = <T>(link: Link, name: string, steps: (it: TestClient) => T | Promise<T>) => {
    const run = async (it: TestClient) => {
      await it.succeeds(it.rockpool.createAccount(name));
      await world.time.pass(1_000);
      return steps(it);
    };
    return visit(world.device(), run, link.fragment);
  };
  const everStored = () =>
    mailbox.requests.flatMap(({ body }) => {
      const put = decodeCbor(body, MAILBOX_REQUESTS.put.request, body.length);
      return put.ok ? put.value.items : [];
    });
  /** The bodies that the link's key opens, as one text. `id` may be that of another invite. */
  const opened = async ({ id, fragment }: Link, items: readonly Item[] = everStored()) => {
    const link = decodeInviteLink(fragment);
    if (!link.ok) throw new Error(link.detail);
    const [platform, invite] = [a.platform('', {}), { hash: fromHex(id)! }];
    const open = openerOf(platform, invite, async (encrypted) =>
      platform.crypto.open?.(link.value, encrypted, secretInfo(invite)),
    );
    const wires = await world.time.settled(Promise.all(items.map(open)));
    return wires.map((it) => textOf(it?.body)).join('');
  };
  const onDisk = (link: Link) => opened(link, mailbox.disk.items);
  const welcomeItems = () => mailbox.disk.items.filter(({ name }) => labelOf(name));
  return { ...apart, earlier, invite, join, everStored, opened, onDisk, welcomeItems };
}

t.test('[WEL-3] [WEL-4] newcomers find names, rules, messages, and each other', async (t) => {
  const { world, a, b, invite, join } = await club({ keptDays: 30 });
  const photo = await visit(a, sendPhoto);
  const [first, second] = [await invite(), await invite(1)];
  await join(first, 'Dan', async (dan) => {
    t.has(dan.pool, { name: 'Harbour', rules: { keptDays: 30 }, mailbox: { waitsForKey: true } });
    t.same([namesAt(dan), dan.texts], [['Ada', 'Ben', 'Cam', 'Dan'], ['Earlier']]);
    t.same(await dan.succeeds(dan.rockpool.readPreview(dan.pool.id, photo)), preview);
    await say(dan, 'I am new');
  });
  world.time.jump(2 * DAY_MS);
  await visit(b, (it) => say(it, 'Hello Dan'));
  world.time.jump(2 * DAY_MS);
  for (const link of [first, second])
    await join(link, 'Eve', (eve) => {
      t.same(eve.texts, ['Earlier', 'I am new', 'Hello Dan']);
      t.ok(namesAt(eve).includes('Dan'));
      t.equal(eve.pool.mailbox?.error, undefined);
    });
});

t.test(
  '[WEL-3] of a long history the newest 100 messages are there, and the rest follows',
  async (t) => {
    const { world, a, invite } = await club();
    const texts = Array.from({ length: 120 }, (_, at) => `${at} ${'x'.repeat(2_000)}`);
    await visit(a, async (it) => {
      for (const text of texts) await it.sendText(text);
    });
    const dan = world.device();
    await visit(dan, (it) => it.createAccount(), (await invite()).fragment);
    t.same(await textsAt(dan), texts.slice(20));
    await visit(a);
    t.same(await textsAt(dan), ['Earlier', ...texts]);
  },
);

t.test("[WEL-8] a newcomer's second device shows what the first one did", async (t) => {
  const { world, a, invite } = await club();
  const photo = await visit(a, sendPhoto);
  const [link, first] = [await invite(1), world.device()];
  const greet = async (dan: TestClient) => {
    await dan.succeeds(dan.rockpool.createAccount('Dan', true));
    await world.time.pass(1_000);
    await say(dan, 'I am new');
  };
  await visit(first, greet, link.fragment);
  const second = world.device(first.authenticator);
  await visit(second, async (dan) => {
    await dan.succeeds(dan.rockpool.signIn());
    await world.time.pass(3_000);
    t.same(dan.texts, ['Earlier', 'I am new']);
    t.same(await dan.succeeds(dan.rockpool.readPreview(dan.pool.id, photo)), preview);
  });
  const sizeOfSecrets = async () => {
    const rows = await second.store.list('shared/');
    return rows.find(([key]) => key.includes('/welcome/'))?.[1].length ?? 0;
  };
  const before = await sizeOfSecrets();
  await visit(a);
  await visit(second);
  t.ok(before - (await sizeOfSecrets()) > 32, 'the secrets end with the welcome');
});

t.test('[WEL-7] a greeting notifies the others, even one from before the welcome', async (t) => {
  const { world, b, invite } = await club({ history: 'sinceJoining' });
  const browser = createTestSubscription('https://push.example/send/ben');
  const { endpoint, key, auth } = browser;
  await visit(b, (it) =>
    it.succeeds(it.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' })),
  );
  const greet = async (dan: TestClient) => {
    await dan.succeeds(dan.rockpool.createAccount('Dan'));
    await dan.sendText('I am new');
    t.notOk(namesAt(dan).includes('Ben'));
  };
  await visit(world.device(), greet, (await invite()).fragment);
  const pushes = world.cluster.notify.pushes.map(
    (it) => decodePush(browser.decrypt(it.body))?.message,
  );
  t.has(pushes, [{ poolName: 'Harbour', author: 'Dan', text: 'I am new' }]);
});

t.test('[WEL-7] the key of a link outlasts a restart, until its welcome is read', async (t) => {
  const { world, mailbox, invite } = await club();
  const [{ fragment }, dan] = [await invite(), world.device()];
  mailbox.state = 'down';
  await visit(dan, (it) => it.createAccount(), fragment);
  mailbox.state = 'up';
  t.same(await textsAt(dan), ['Earlier']);
  t.same(await dan.store.list('welcomeLink/'), []);
  const { a, b, placeB } = await twoInAPool();
  t.same(await placeB.store.list('welcomeLink/'), [], 'nor is it kept without a mailbox');
  for (const client of [a, b]) await client.stop();
});

t.test(
  '[WEL-7] damaged items cost only their records, and an emptied welcome is filled',
  async (t) => {
    const { mailbox, a, invite, join } = await club();
    const link = await invite();
    mailbox.lie = (it) => [
      labelOf(it.name)?.layer === 'messages'
        ? { ...it, data: it.data.map((byte, at) => (at === 200 ? ~byte : byte)) }
        : it,
    ];
    t.same(await join(link, 'Dan', (it) => [it.pool.name, it.texts]), ['Harbour', []]);
    mailbox.lie = (it) => [it];
    mailbox.restore();
    await visit(a);
    t.same(await join(link, 'Eve', (it) => it.texts), ['Earlier']);
  },
);

t.test(
  '[WEL-6] a deletion takes its message with edits and previews, also after a removal',
  async (t) => {
    const { a, b, userC, earlier, invite, join, onDisk } = await club();
    const photo = await visit(b, async (client) => {
      await act(client, (it, pool) => it.editText(pool, earlier, 'Edited'));
      await say(client, 'Stays');
      return sendPhoto(client);
    });
    const wrong = await visit(b, (it) => say(it, 'Wrong'));
    const link = await invite();
    for (const text of ['Earlier', 'Edited', 'Pixels']) t.match(await onDisk(link), text);
    await visit(a, (client) => act(client, (it, pool) => it.endMembership(pool, userC)));
    await visit(b, async (client) => {
      for (const id of [earlier, photo]) await act(client, (it, pool) => it.retract(pool, id));
      await act(client, (it, pool) => it.editText(pool, wrong, 'Right'));
    });
    t.same(await join(link, 'Dan', (it) => [it.texts, it.pool.files]), [['Stays'], []]);
    await visit(a);
    t.notMatch(await onDisk(link), /Earlier|Edited|Wrong|Pixels|a\.jpg/);
    t.match(await onDisk(link), 'Stays');
  },
);

t.test('[WEL-6] messages leave a welcome at a time limit that was set later', async (t) => {
  const { world, a, invite, onDisk } = await club();
  const link = await invite();
  world.time.jump(0.5 * DAY_MS);
  await visit(a, async (client) => {
    await act(client, (it, pool) => it.setRules(pool, { keptDays: 1 }));
    await say(client, 'Later');
  });
  t.match(await onDisk(link), 'Earlier');
  world.time.jump(0.6 * DAY_MS);
  t.notMatch(await onDisk(link), 'Earlier');
  for (const text of ['Later', 'Harbour']) t.match(await onDisk(link), text);
});

t.test('[WEL-3] [WEL-6] hidden history is in no welcome', async (t) => {
  const { a, b, invite, opened, onDisk } = await club();
  const set = (history: PoolRules['history']) =>
    visit(a, (client) => act(client, (it, pool) => it.setRules(pool, { history })));
  const before = await invite();
  await set('sinceJoining');
  const after = await invite();
  await visit(b, (it) => say(it, 'Later'));
  t.notMatch(await onDisk(before), 'Earlier');
  t.notMatch(await opened(before), 'Later');
  await set('all');
  t.match(await opened(after), 'Harbour');
  t.notMatch(await opened(after), /Earlier|Later/);
});

t.test('[WEL-6] a welcome goes with its invite, whose link then says whom to ask', async (t) => {
  const { world, a, invite, join, welcomeItems } = await club();
  const endings: Record<string, (link: Link) => unknown> = {
    withdrawn: ({ id }) =>
      visit(a, (client) => act(client, (it, pool) => it.withdrawInvite(pool, id))),
    used: (link) => join(link, 'Dan', () => {}).then(() => visit(a)),
    expired: () => world.time.jump(7 * DAY_MS),
  };
  for (const [how, end] of Object.entries(endings)) {
    const link = await invite(1);
    t.not(welcomeItems().length, 0);
    await end(link);
    t.equal(welcomeItems().length, 0, how);
    const arrival = await visit(world.device(), (it) => it.view.arrival, link.fragment);
    t.match(arrival, { reason: /\. Ask “Ada” for a new link\.$/ }, how);
  }
});

t.test(
  '[POOL-4] [WEL-6] a link for 30 days admits and welcomes somebody on its last day',
  async (t) => {
    const { world, a, join } = await club();
    const { id, link } = await visit(a, async (it) => {
      for (const days of [0, 1.5, 31])
        t.equal(await it.failureOf(it.rockpool.invite(it.pool.id, 1, days)), 'INVITE_DAYS_REFUSED');
      await say(it, 'Hello');
      return it.succeeds(it.rockpool.invite(it.pool.id, 1, 30));
    });
    world.time.jump(29.5 * DAY_MS);
    await join({ id, fragment: new URL(link).hash.slice(1) }, 'Dan', (it) =>
      t.ok(it.texts.includes('Hello')),
    );
  },
);

t.test('[WEL-6] a full welcome gives up old messages for new ones', async (t) => {
  const { world, a, invite, onDisk } = await club();
  const link = await invite();
  await visit(a, async (it) => {
    for (let count = 1; count <= MESSAGE_ITEMS_MAX; count++) {
      await it.sendText(`${count}`);
      if (count % 64 === 0) await world.time.pass(1_000);
    }
    await say(it, 'Newest');
  });
  t.match(await onDisk(link), 'Newest');
  t.notMatch(await onDisk(link), 'Earlier');
});

t.test('[WEL-4] a private chat has no welcome', async (t) => {
  const { mailbox, a, userB, welcomeItems } = await club();
  const { size } = mailbox.disk.switches;
  await visit(a, async (it) => {
    const { poolId } = await it.succeeds(it.rockpool.startChat(it.pool.id, userB));
    await it.succeeds(it.rockpool.sendText(poolId, 'Just us'));
    await it.until('it has an invite', () => !!it.engine.openPools.get(poolId)?.view().invites[0]);
  });
  t.equal(mailbox.disk.switches.size, size + 1, 'the chat has a box');
  t.same(welcomeItems(), []);
});

t.test('[WEL-1] a link and all that the mailbox ever stored open only its welcome', async (t) => {
  const { a, b, userB, invite, everStored, opened } = await club();
  const [link, other] = [await invite(), await invite()];
  const whisper = await visit(a, async (client) => {
    const id = await say(client, 'Whispered', { whisperTo: userB });
    await act(client, (it, pool) => it.withdrawInvite(pool, link.id));
    return client.world.time.settled(client.openPool.record(id));
  });
  await visit(b, (it) => say(it, 'Later'));
  t.match(await opened(link), 'Earlier');
  t.notMatch(await opened(link), 'Later');
  t.notOk((await opened(link)).includes(textOf(whisper?.wire.body)));
  t.match(await opened(other), 'Later');
  t.equal(await opened({ ...link, id: other.id }), '', 'nothing of another welcome');
  const mail = everStored().filter(({ name }) => !labelOf(name));
  t.equal(await opened(link, mail), '', 'no key, status or mail');
  t.notMatch(
    everStored()
      .map(({ data }) => textOf(data))
      .join(),
    /Earlier|Later|Harbour/,
  );
});

t.test(
  '[WEL-5] who is removed and knows the link opens nothing that was sealed afterwards',
  async (t) => {
    const { a, b, c, userC, invite, join, everStored, opened } = await club();
    const { client: lost } = await furtherDevice(b);
    const { deviceId } = lost.view.me!;
    await lost.stop();
    await visit(c);
    const removals = {
      device: () => visit(b, (client) => act(client, (it) => it.shutOutDevice(deviceId))),
      member: () => visit(a, (client) => act(client, (it, pool) => it.endMembership(pool, userC))),
    };
    for (const [who, remove] of Object.entries(removals)) {
      const link = await invite();
      const { length } = everStored();
      await remove();
      for (const place of [a, b]) await visit(place, (it) => say(it, `Without the ${who}`));
      await join(link, 'Dan', async (dan) => {
        t.equal(dan.texts[0], 'Earlier', 'what was there stays');
        await say(dan, 'I am new');
      });
      t.equal(await opened(link, everStored().slice(length)), '', who);
      t.ok(
        await visit(a, ({ pool }) => pool.staleInviteIds?.includes(link.id)),
        'the owner is told',
      );
      t.match(
        await opened(await invite()),
        `Without the ${who}`,
        'a new link has a current welcome',
      );
    }
  },
);

t.test(
  '[WEL-6] a sleeping pool wakes to drop its part of a welcome, and sleeps again',
  async (t) => {
    const { world, a, b, earlier, invite, onDisk } = await club();
    a.poolsSleep = true;
    const link = await invite();
    const ada = a.open();
    await world.time.pass(60_000);
    t.ok(ada.pool.isAsleep);
    t.match(await onDisk(link), 'Earlier');
    await visit(b, (client) => act(client, (it, pool) => it.retract(pool, earlier)));
    await world.time.pass(60_000);
    t.notMatch(await onDisk(link), 'Earlier');
    t.ok(ada.pool.isAsleep);
    await ada.stop();
  },
);

t.test('a newcomer to a new pool is told of nothing missing', async (t) => {
  const { a, join } = await club();
  const fragment = await visit(a, async (it) => {
    const { poolId } = await it.createPool('Cove');
    await it.succeeds(it.rockpool.setMailbox(poolId, true));
    await it.succeeds(it.rockpool.sendText(poolId, 'Hello'));
    return new URL((await it.succeeds(it.rockpool.invite(poolId))).link).hash.slice(1);
  });
  t.same(await join({ id: '', fragment }, 'Dee', (it) => [it.texts, it.pool.missing]), [
    ['Hello'],
    undefined,
  ]);
});

t.test('[WEL-5] a posted link stays current when somebody joins and leaves', async (t) => {
  const { a, invite, join } = await club();
  const link = await invite();
  await join(link, 'Dan', (dan) => act(dan, (it, pool) => it.endMembership(pool, userOf(dan))));
  await visit(a, (it) => say(it, 'Thursdays from now on'));
  t.equal(await visit(a, ({ pool }) => pool.staleInviteIds), undefined);
  t.same(await join(link, 'Eve', (it) => it.texts), ['Earlier', 'Thursdays from now on']);
});

t.test(
  '[WEL-5] an ending of somebody who has left stops a welcome, and the owner is told',
  async (t) => {
    const { world, a, b, userB, invite, opened } = await club();
    const { client: lost } = await furtherDevice(b);
    const { deviceId } = lost.view.me!;
    await lost.stop();
    const link = await invite();
    await visit(b, (client) => act(client, (it, pool) => it.endMembership(pool, userB)));
    const ada = a.open();
    await world.time.pass(3_000);
    await say(ada, 'Without Ben');
    await visit(b, (it) => it.succeeds(it.rockpool.shutOutDevice(deviceId)));
    await world.time.pass(10_000);
    await say(ada, 'Without the device');
    t.match(await opened(link), 'Without Ben');
    t.notMatch(await opened(link), 'Without the device');
    t.same(ada.pool.staleInviteIds, [link.id]);
    await act(ada, (it, pool) => it.withdrawInvite(pool, link.id));
    t.equal(ada.pool.staleInviteIds, undefined);
    await ada.stop();
  },
);

t.test('[WEL-4] invites for one person do not displace a posted link', async (t) => {
  const { a, invite, onDisk } = await club();
  const link = await invite();
  await visit(a, async (it) => {
    for (let count = 0; count < WELCOMES_MAX; count++)
      await it.succeeds(it.rockpool.invite(it.pool.id, 1));
    await say(it, 'Later');
  });
  t.match(await onDisk(link), 'Later');
});

t.test('the tag of a log in a welcome is computed once', async (t) => {
  const { a, b } = await twoInAPool();
  const tags = [1, 2].map(() => inviteAt(a.openPool, 1)?.tagOf(a.openPool.logs.ownKeys[0] ?? ''));
  t.ok(tags[0]);
  t.equal(tags[1], tags[0]);
  await Promise.all([a.stop(), b.stop()]);
});

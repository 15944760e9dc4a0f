import { toHex } from '@rockpool/protocol';
import t from 'tap';
import { inviteText } from '../../src/features/chats/invites.ts';
import { UpdateWatcher } from '../../src/features/notifications/updates.ts';
import { signInvite } from '../../src/features/pools/create.ts';
import { deliveryStatus, type Id } from '../../src/index.ts';
import { DAY_MS, visit } from '../../testing/apart.ts';
import {
  chatOf,
  chatsOf,
  groupOf,
  lastOf,
  named,
  open,
  openPoolOf,
  poolAt,
  textsIn,
  write,
} from '../../testing/chats.ts';
import { openWithSlowWrites, storedText, userOf } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { fileOf, stopAll, type TestClient } from '../../testing/index.ts';
import { Club, replacePasskey } from '../../testing/losses/club.ts';
import { pretend } from '../../testing/pretend.ts';
import { apart, subscribe } from '../../testing/subscribed.ts';
import type { TestDevice } from '../../testing/test-client.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const begin = (client: TestClient, userId: Id, text: string) =>
  open(client, userId).then(() => write(client, text));

async function read(client: TestClient) {
  client.rockpool.setActivePool(chatOf(client).id);
  await client.world.time.pass(1_000);
  return textsIn(chatOf(client));
}

/** All that the group shows beside joins and names. */
function tracesAt(client: TestClient) {
  const { entries, files, unread, chatRequests = [] } = groupOf(client);
  const shown = entries.filter(({ kind }) => ['text', 'file', 'retracted'].includes(kind));
  return shown.length + files.length + unread + chatRequests.length;
}

async function newPhone(old: TestDevice) {
  const place = old.world.device(old.authenticator);
  await visit(place, (it) => it.succeeds(it.rockpool.signIn()));
  return place;
}

t.test(
  '[CHAT-8] [CHAT-11] a first message and its answer arrive and notify, with two seconds each',
  async (t) => {
    const { world, b, c, userC, toCy } = await apart();
    await visit(c, async (it) => it.succeeds(it.rockpool.setNotifyLevel(it.pool.id, 'none')));
    const ben = b.open();
    await world.time.pass(3_000);
    const toBen = await subscribe(ben);
    const id = await open(ben, userC);
    await world.time.pass(60_000);
    await ben.succeeds(ben.rockpool.sendText(id, 'Hello'));
    await ben.succeeds(ben.rockpool.offerFile(id, fileOf('map.txt', new Uint8Array(9))));
    await world.time.pass(2_000);
    t.same([deliveryStatus(lastOf(ben), chatOf(ben))?.state, tracesAt(ben)], ['left', 0]);
    await ben.stop();
    t.match(toCy()[0]?.message, { pool: id, poolName: 'Ben', text: 'Hello' });

    const cy = c.open();
    await world.time.pass(2_000);
    t.match(chatOf(cy), { id, name: 'Ben', unread: 2, chat: { state: 'open' } });
    t.equal((await cy.succeeds(cy.rockpool.openFile(id, chatOf(cy).files[0]?.id ?? ''))).size, 9);
    t.same([lastOf(cy).whisperTo, tracesAt(cy)], [undefined, 0]);
    t.same((await cy.succeeds(cy.rockpool.search({ poolId: groupOf(cy).id }))).hits, []);
    await cy.succeeds(cy.rockpool.sendText(id, 'Yes?', { replyTo: lastOf(cy).id }));
    await world.time.pass(2_000);
    await cy.stop();
    t.match(toBen(), [{ message: { pool: id, poolName: 'Cy', text: 'Yes?' } }]);
    await visit(b, (it) => t.match(lastOf(it), { text: 'Yes?', replyTo: { text: 'Hello' } }));
  },
);

t.test('[CHAT-8] a backup does not make a first message look sent', async (t) => {
  const { world, b, userC } = await apart();
  await visit(b, async (ben) => {
    await begin(ben, userC, 'Hello');
    await world.time.pass(2_000);
    t.ok(chatOf(ben).backup?.saved, 'it is in the backup');
    t.equal(deliveryStatus(lastOf(ben), chatOf(ben))?.isBackedUp, undefined);
  });
});

t.test("[CHAT-8] the chat's deletions and time limit hold, and not the group's", async (t) => {
  const { world, b, c, userC } = await apart({ keptDays: 1 });
  await visit(b, async (it) => {
    await it.succeeds(it.rockpool.setRules(await open(it, userC), { keptDays: 7 }));
    await write(it, 'Regretted');
    await it.succeeds(it.rockpool.retract(chatOf(it).id, lastOf(it).id));
    await write(it, 'Fleeting');
  });
  await world.time.pass(2 * DAY_MS);
  await visit(b);
  t.same(await visit(c, read), ['Fleeting'], 'the whisper that has expired was written again');
  await world.time.pass(6 * DAY_MS);
  for (const place of [b, c]) {
    t.same(await visit(place, read), []);
    t.notMatch(await storedText(place.store), /Regretted|Fleeting/);
  }
});

t.test(
  '[CHAT-8] a message without its invite is not left, and the next start invites',
  async (t) => {
    const { b, c, userC } = await apart();
    await visit(b, async (it) => {
      await open(it, userC);
      pretend(openPoolOf(it, groupOf(it).id).privateMessages!, 'write', async () => undefined);
      await write(it, 'Hello');
      t.equal(deliveryStatus(lastOf(it), chatOf(it))?.state, 'here');
      t.ok(openPoolOf(it, chatOf(it).id).plugins.get('chats')?.hasUnsent?.());
    });
    await visit(b);
    t.same(await visit(c, read), ['Hello']);
  },
);

t.test('[CHAT-8] a first message waits for its reader, without its author', async (t) => {
  const { world, b, c, userC } = await apart();
  await visit(b, (it) => begin(it, userC, 'Hello'));
  await world.time.pass(50 * DAY_MS);
  await visit(c, async (it) => t.same([await read(it), tracesAt(it)], [['Hello'], 0]));
});

t.test('[CHAT-9] a partner who comes after the mail has expired loses nothing', async (t) => {
  const { world, b, c, userC, toBen } = await apart();
  await visit(b, async (it) => {
    await it.succeeds(it.rockpool.setBackup(await open(it, userC), false));
    await write(it, 'Hello');
  });
  await world.time.pass(50 * DAY_MS);
  await visit(c, async (it) => {
    t.same([chatOf(it).chat?.awaitsFirst, tracesAt(it)], [true, 0]);
    await write(it, 'I was away');
  });
  t.equal(toBen().length, 1);
  for (const place of [b, c]) t.same(await visit(place, read), ['Hello', 'I was away']);
});

t.test('[CHAT-8] a missing invite is made up for, also after a new sign-in', async (t) => {
  const { world, b, c, userC } = await apart();
  const ben = b.open();
  await world.time.pass(3_000);
  await begin(ben, userC, 'Hello');
  const { id, invites } = chatOf(ben);
  // The open invite is in the chain, but its whisper was never written.
  await ben.succeeds(signInvite(ben.engine, openPoolOf(ben, id), { userIds: [userC] }, 'owner'));
  await ben.succeeds(ben.rockpool.withdrawInvite(id, invites[0]?.id ?? ''));
  await ben.stop();
  await world.time.pass(100 * DAY_MS);
  for (const place of [c, b]) await visit(place, (it) => it.succeeds(it.rockpool.signIn()));
  await visit(b);
  t.same(await visit(c, read), ['Hello']);
});

t.test('[CHAT-8] one invite lasts for a year, and is not renewed', async (t) => {
  const { world, b, userC } = await apart();
  const first = await visit(b, (it) => begin(it, userC, 'Hello').then(() => chatOf(it).invites));
  t.equal(first.length, 1);
  for (const days of [8, 54, 62, 62, 62, 62, 54]) {
    await world.time.pass(days * DAY_MS);
    t.same(await visit(b, (it) => chatOf(it).invites), first);
  }
  await world.time.pass(2 * DAY_MS);
  t.same(await visit(b, (it) => chatOf(it).invites), []);
});

t.test(
  '[CHAT-10] [CHAT-14] a device that the partner has removed opens nothing written later',
  async (t) => {
    const { mailbox, b, c, userB, userC } = await apart();
    const lostId = await visit(await newPhone(c), (it) => it.view.me?.deviceId ?? '');
    // With another name, Cy does not join when she comes to remove the device.
    await visit(c, (it) => it.succeeds(it.rockpool.setAlias(it.pool.id, 'Skipper')));
    /** Whether the lost device has a grant of a key that seals the records which this message brings. */
    const exposes = async (client: TestClient, text: string) => {
      const known = new Set(mailbox.disk.items.map(({ data }) => toHex(data)));
      await begin(client, userC, text);
      const { items } = mailbox.disk;
      const keyOf = ({ name }: { name: Uint8Array }) => toHex(name.subarray(0, 16));
      const used = items
        .filter((it) => it.kind === 'records' && !known.has(toHex(it.data)))
        .map(keyOf);
      const grants = items.filter((it) => it.kind === 'key' && used.includes(keyOf(it)));
      return {
        isOpen: grants.some(({ data }) => toHex(data).includes(lostId.slice(0, 32))),
        invites: chatOf(client).invites,
      };
    };
    await visit(b, (it) => begin(it, userC, 'Hello'));
    const before = await visit(b, (it) => exposes(it, 'Before'));
    await visit(c, (it) => it.succeeds(it.rockpool.shutOutDevice(lostId)));
    const after = await visit(b, (it) => exposes(it, 'After'));
    t.same([before.isOpen, after.isOpen, after.invites.length], [true, false, 1]);
    t.not(after.invites[0]?.id, before.invites[0]?.id);
    t.same(await visit(c, (it) => open(it, userB).then(() => read(it))), [
      'Hello',
      'Before',
      'After',
    ]);
  },
);

t.test("[POOL-5] nobody else joins with the partner's invite", async (t) => {
  const { a, b, c, userC } = await apart();
  const whispered = await visit(b, async (it) => {
    await begin(it, userC, 'Secret');
    const group = await it.engine.sleep.wake(groupOf(it).id);
    return group?.entries.privateTexts()[0]?.text ?? '';
  });
  const fragment = whispered.split('#')[1];
  t.equal(
    await visit(a, (it) => it.failureOf(it.rockpool.acceptInvite(fragment))),
    'CHAIN_AUTHORITY',
  );
  t.same(await visit(c, read), ['Secret']);
});

t.test('[CHAT-7] whoever joins with an invite that names nobody is a third person', async (t) => {
  const { world, a, b, userC } = await apart();
  const [id, { link }] = await visit(b, async (it) => {
    await begin(it, userC, 'Secret');
    const { id } = chatOf(it);
    return [id, await it.succeeds(signInvite(it.engine, openPoolOf(it, id), {}, 'owner'))] as const;
  });
  const [ada, ben] = [a.open(), b.open()];
  await ada.succeeds(ada.rockpool.acceptInvite(link.split('#')[1]));
  await world.time.pass(10_000);
  await ben.succeeds(ben.rockpool.sendText(id, 'Who is this?'));
  await world.time.pass(10_000);
  t.same(
    [textsIn(poolAt(ada, id)), poolAt(ben, id).wasChatUntil?.userId],
    [['Who is this?'], userOf(ada)],
  );
  await stopAll(ada, ben);
});

t.test("[CHAT-13] a link of somebody else's is shown, and not followed", async (t) => {
  const { a, b, c, world } = await named();
  const { poolId } = await a.createPool('Sales');
  const text = inviteText('pool', (await a.succeeds(a.rockpool.invite(poolId, 1))).link);
  await b.succeeds(b.rockpool.sendText(b.pool.id, text, { whisperTo: userOf(c) }));
  await world.time.pass(5_000);
  t.same([c.view.pools.length, textsIn(c.pool)], [1, [text]]);
  await stopAll(a, b, c);
});

t.test('[CHAT-11] a phone is woken although only the laptop has been in the chat', async (t) => {
  const { world, b, c, userB, userC, toCy } = await apart();
  const laptop = await newPhone(c);
  await visit(b, (it) => begin(it, userC, 'Hello'));
  t.same(await visit(laptop, (it) => open(it, userB).then(() => read(it))), ['Hello']);
  await visit(b, (it) => world.time.pass(60_000).then(() => write(it, 'Again')));
  t.same(
    toCy().map(({ message }) => message?.text),
    ['Hello', 'Again'],
  );
});

for (const isNew of [true, false])
  t.test(
    `[CHAT-11] [PUSH-15] ${isNew ? 'a new' : 'an old'} chat wakes a new phone that only the shared pool's mailbox knows`,
    async (t) => {
      const { world, mailbox, b, c, userC } = await apart();
      if (!isNew) {
        await visit(b, (it) => begin(it, userC, 'Hello'));
        await visit(c, read);
        await visit(b, read);
      }
      const toNewPhone = await visit(
        Object.assign(await newPhone(c), { poolsSleep: true }),
        subscribe,
      );
      mailbox.roundTripMs = 300;
      const ben = b.open();
      await ben.until('the pools are listed', () => ben.view.pools.length > 0);
      await ben.succeeds(ben.rockpool.sendText(await open(ben, userC), 'A surprise'));
      await world.time.pass(15_000);
      t.same(
        toNewPhone().map(({ message }) => message?.text),
        ['A surprise'],
      );
      t.equal(chatOf(ben).unpushed, undefined);
      await ben.stop();
    },
  );

t.test(
  '[CHAT-11] without a mailbox, a member passes on the invite, and the push has the message',
  async (t) => {
    withoutDefaults(t);
    const { world, a, b, c, placeC } = await named();
    const [toCy, userC] = [await subscribe(c), userOf(c)];
    await world.time.pass(1_000);
    await c.stop();
    await begin(b, userC, 'Hello');
    await b.stop();
    await world.time.pass(10_000);
    await visit(placeC, async (it) => {
      t.match(chatOf(it), { name: 'Ben', chat: { awaitsFirst: true } });
      await it.succeeds(it.rockpool.receivePushed(chatOf(it).id, toCy()[0]?.records ?? []));
      t.same([await read(it), tracesAt(it)], [['Hello'], 0]);
      t.equal(lastOf(it).author.name, 'Ben');
    });
    await a.stop();
  },
);

t.test('an open page is told of the first message', async (t) => {
  const { world, a, b, c } = await named();
  const watcher = new UpdateWatcher();
  watcher.next(c.view, world.time.nowMs());
  await begin(b, userOf(c), 'Hello');
  t.match(watcher.next(c.view, world.time.nowMs()).messages, [
    { pool: { name: 'Ben' }, entry: { text: 'Hello' } },
  ]);
  t.equal(deliveryStatus(lastOf(b), chatOf(b))?.state, 'delivered');
  await stopAll(a, b, c);
});

t.test("[CHAT-10] a chat follows the group's later switch, unless it was turned off", async (t) => {
  const { a, b, c, userC } = await apart();
  const acquire = (isOn: boolean) =>
    visit(a, (it) => it.succeeds(it.rockpool.setMailbox(it.pool.id, isOn)));
  await acquire(false);
  const id = await visit(b, (it) => open(it, userC));
  await acquire(true);
  await visit(b, (it) => write(it, 'Hello'));
  t.same(await visit(c, read), ['Hello']);
  await visit(c, (it) => it.succeeds(it.rockpool.setMailbox(id, false)));
  await visit(b, (it) => write(it, 'Direct').then(() => t.notOk(chatOf(it).mailbox?.isOn)));
});

t.test(
  '[CHAT-12] two who start at once get one chat, with one time limit and one way out',
  async (t) => {
    const { world, b, c, userB, userC } = await apart();
    const both = [b.open(), c.open()] as const;
    await world.time.pass(3_000);
    const ids = await Promise.all([open(both[0], userC), open(both[1], userB)]);
    const moved = both[ids[0] > ids[1] ? 0 : 1];
    await moved.succeeds(moved.rockpool.setRules(chatOf(moved).id, { keptDays: 7 }));
    await Promise.all(
      both.map((it, at) => it.succeeds(it.rockpool.sendText(chatOf(it).id, `First ${at}`))),
    );
    await world.time.pass(2_000);
    await stopAll(...both);
    const [id = ''] = ids.toSorted();
    for (const place of [b, c])
      await visit(place, async (it) =>
        t.same([chatOf(it).id, (await read(it))?.sort()], [id, ['First 0', 'First 1']]),
      );
    await visit(b, (it) => {
      t.equal(chatOf(it).rules?.keptDays, 7);
      return it.succeeds(it.rockpool.setRules(id, { keptDays: 1 }));
    });
    await world.time.pass(2 * DAY_MS);
    for (const place of [b, c]) t.same(await visit(place, read), []);
    await visit(c, async (it) => {
      await world.time.pass(60_000);
      t.notOk(
        ids.some((pool) => openPoolOf(it, pool)),
        'both pools sleep',
      );
      await it.succeeds(it.rockpool.endMembership(id, userC));
    });
    await visit(c, (it) => t.same([chatsOf(it), tracesAt(it)], [[], 0]));
  },
);

t.test('[CHAT-9] who has left a chat stays out until the next message', async (t) => {
  const { b, c, userC } = await apart();
  await visit(b, (it) => begin(it, userC, 'Hello'));
  await visit(c, (it) => it.succeeds(it.rockpool.endMembership(chatOf(it).id, userC)));
  await visit(b, (it) => t.same(chatOf(it).invites, []));
  await visit(c, (it) => t.same([chatsOf(it), tracesAt(it)], [[], 0]));
  await visit(b, (it) => write(it, 'Come back'));
  t.equal((await visit(c, read))?.at(-1), 'Come back');
});

t.test('[CHAT-9] [CHAT-13] a blocked person brings nobody into a chat or a pool', async (t) => {
  const { b, c, userB, userC } = await apart();
  const toCy = await visit(c, async (it) => {
    await it.succeeds(it.rockpool.ignore(it.pool.id, userB, 'blocked'));
    return subscribe(it);
  });
  await visit(b, async (it) => {
    await begin(it, userC, 'Let me in');
    const { poolId } = await it.createPool('Sales');
    await it.succeeds(it.rockpool.addMember(poolId, userC));
  });
  await visit(c, (it) => t.same([it.view.pools.length, tracesAt(it)], [1, 0]));
  const isDropped = toCy().map(({ rules }) =>
    rules.ignored.some((id) => userB.startsWith(toHex(id))),
  );
  t.same(isDropped, [true, true], 'nodes are told of the block');
});

t.test('[CHAT-11] a block holds within two seconds, also with twenty pools', async (t) => {
  const { world, mailbox, b, c, userB, userC } = await apart();
  await visit(c, async (it) => {
    for (let number = 1; number <= 20; number++) await it.createPool(`Crew ${number}`);
  });
  await visit(b, (it) => begin(it, userC, 'Buy my boat'));
  // All pools are open, and the chat is the last of them.
  const cy = await openWithSlowWrites(Object.assign(c, { poolsSleep: false }), 30);
  await subscribe(cy);
  await world.time.pass(30_000);
  await read(cy);
  await cy.succeeds(cy.rockpool.ignore(chatOf(cy).id, userB, 'blocked'));
  await world.time.pass(2_000);
  // Nothing more leaves a locked phone.
  mailbox.state = 'down';
  await cy.stop();
  mailbox.state = 'up';
  await visit(b, (it) => begin(it, userC, 'Half the price'));
  t.same(
    world.cluster.notify.pushes.map(({ rules }) => rules.ignored.length),
    [0, 1],
  );
});

t.test(
  '[CHAT-9] a device follows no false invite, and asks a person who uses another name',
  async (t) => {
    const { a, b, c, world } = await named();
    const { poolId } = await a.createPool('Sales');
    const { link } = await a.succeeds(a.rockpool.invite(poolId));
    await a.succeeds(
      a.rockpool.sendText(b.pool.id, inviteText('chat', link), { whisperTo: userOf(b) }),
    );
    await c.succeeds(c.rockpool.setAlias(c.pool.id, 'Skipper'));
    await begin(b, userOf(c), 'Hello');
    t.same([poolAt(b, poolId), chatsOf(c)], [undefined, []]);
    t.match(groupOf(c).chatRequests, [{ poolId: chatOf(b).id }]);
    await open(c, userOf(b));
    await world.time.pass(3_000);
    t.same([textsIn(chatOf(c)), chatOf(b).name], [['Hello'], 'Skipper']);
    await stopAll(a, b, c);
  },
);

t.test('[CHAT-13] an owner adds a known person, who is told by whom', async (t) => {
  const { b, c, userC, toCy } = await apart();
  const [groupId, id] = await visit(b, async (it) => {
    const group = it.pool.id;
    const { poolId } = await it.createPool('Keys');
    await it.succeeds(it.rockpool.setMailbox(poolId, true));
    await it.succeeds(it.rockpool.sendText(poolId, 'Welcome'));
    t.equal(await it.failureOf(it.rockpool.addMember(group, userC)), 'POOL_OWNERS_ONLY');
    t.equal(await it.failureOf(it.rockpool.addMember(poolId, 'ab')), 'PERSON_UNREACHABLE');
    await it.succeeds(it.rockpool.addMember(poolId, userC));
    return [group, poolId] as const;
  });
  t.match(toCy(), [
    { message: { pool: id, poolName: 'Keys', author: 'Ben' }, subject: { is: 'added' } },
  ]);
  await visit(c, async (it) => {
    t.match(poolAt(it, id), { role: 'member', addedBy: { name: 'Ben' } });
    t.same(textsIn(poolAt(it, id)), ['Welcome']);
    await it.succeeds(it.rockpool.endMembership(id, userC));
  });
  await visit(c, (it) =>
    t.same([it.view.pools.map((pool) => pool.id), tracesAt(it)], [[groupId], 0]),
  );
});

for (const partner of ['has only an expired device', 'comes with a new phone']) {
  t.test(`[CHAT-10] a first message waits for a partner who ${partner}`, async (t) => {
    const club = new Club();
    const [ada, ben] = [club.device(), club.device()];
    const isExpired = partner.includes('expired');
    await club.found({ Ada: ada, Ben: ben }, { isRestorable: !isExpired });
    const userId = await club.visit(ben, userOf);
    if (isExpired) club.world.time.jump(120 * DAY_MS);
    await club.visit(ada, async (it) => {
      await begin(it, userId, 'Hello');
      await it.succeeds(it.rockpool.offerFile(chatOf(it).id, fileOf('map', new Uint8Array(9))));
    });
    await club.visit(isExpired ? ben : club.device(ben.authenticator), async (it) => {
      t.same([await read(it), chatOf(it).files[0]?.transfer.state], [['Hello'], 'complete']);
    });
  });
}

t.test("[CHAT-9] others cannot use up a person's limit of pools", async (t) => {
  const { a, b, c } = await named();
  const { pools } = c.engine;
  const group = [...pools.values()].filter(({ isOwn }) => !isOwn);
  // Real pools would take a minute, so the one group counts 374 times.
  const padding = Array.from({ length: 373 }, () => group).flat();
  pretend(pools, 'values', () => [...new Map(pools).values(), ...padding].values());
  for (const other of [a, b]) await begin(other, userOf(c), 'Hello');
  t.equal(chatOf(c).name, 'Ada');
  t.match(poolAt(c, groupOf(b).id).chatRequests, [{ invite: { author: { name: 'Ben' } } }]);
  await stopAll(a, b, c);
});

t.test(
  '[CHAT-14] the invite of an added person is replaced when they remove a passkey',
  async (t) => {
    const club = new Club();
    const [ada, ben] = [club.device(), club.device()];
    await club.found({ Ada: ada, Ben: ben });
    const userId = await club.visit(ben, (it) =>
      it.succeeds(it.rockpool.setAlias(club.poolId, 'Skipper')).then(() => userOf(it)),
    );
    const before = await club.visit(ada, async (it) => {
      const { poolId } = await it.createPool('Keys');
      await it.succeeds(it.rockpool.addMember(poolId, userId));
      return poolAt(it, poolId);
    });
    await club.visit(ben, (it) => replacePasskey(it, ben.authenticator));
    const { invites } = await club.visit(ada, (it) => poolAt(it, before.id));
    t.same(
      invites.map(({ id }) => id === before.invites[0]?.id),
      [false],
    );
  },
);

for (const days of [0, 122]) {
  t.test(`[CHAT-8] a first message reaches an empty phone after ${days} days`, async (t) => {
    const club = new Club();
    const [ben, dee] = [club.device(), club.device()];
    await club.found({ Ben: ben, Dee: dee }, { hasBackup: true });
    const deeId = await club.visit(dee, userOf);
    const lost = await club.visit(dee, ({ view }) => view.me?.deviceId ?? '');
    await club.visit(ben, (it) => begin(it, deeId, 'Can you drive me?'));
    club.world.time.jump(days * DAY_MS);
    const phone = club.device(dee.authenticator);
    await visit(phone, async (it) => {
      await it.succeeds(it.rockpool.signIn());
      await it.succeeds(it.rockpool.shutOutDevice(lost));
    });
    t.same(await club.visit(phone, read), ['Can you drive me?']);
  });
}

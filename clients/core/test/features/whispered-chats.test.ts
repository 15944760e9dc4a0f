// Chats whose first messages are whispers, and those into which a release up to 0.3.0 has let a third person.

import { toHex } from '@rockpool/protocol';
import t from 'tap';
import { inviteText } from '../../src/features/chats/invites.ts';
import { createPool, signInvite } from '../../src/features/pools/create.ts';
import type {
  PlatformWithTopics,
  ProgramTopic,
  ProgramTopicDeps,
} from '../../src/features/program-topics/api.ts';
import { createRockpool, deliveryStatus, type Id } from '../../src/index.ts';
import { chatSalt, SALT_RANDOM_BYTES } from '../../src/pool/members/chat-chain.ts';
import { DAY_MS, threeApart, visit } from '../../testing/apart.ts';
import {
  chatOf,
  chatsOf,
  groupOf,
  invitesIn,
  lastOf,
  named,
  open,
  openPoolOf,
  poolAt,
  takeAllForJoiningOnRequest,
  textsIn,
  write,
} from '../../testing/chats.ts';
import { userOf } from '../../testing/conversation.ts';
import { stopAll, type TestClient } from '../../testing/index.ts';
import { changeSent } from '../../testing/relayed-pair.ts';
import { fileOf } from '../../testing/test-client.ts';

takeAllForJoiningOnRequest(t);

/** Resolves with the fragment of an invite to a chat, as releases up to 0.3.0 made one. */
async function inviteToChat(client: TestClient, id: Id): Promise<string> {
  const invite = signInvite(client.engine, openPoolOf(client, id), {}, 'member');
  return new URL((await client.succeeds(invite)).link).hash.slice(1);
}

/** Ben and Cy, who own nothing, have an open chat with one message from before Cy's join. */
async function chatting() {
  const three = await named();
  await open(three.b, userOf(three.c));
  await write(three.b, 'Hello');
  await open(three.c, userOf(three.b));
  await three.world.time.pass(5_000);
  return three;
}

t.test(
  '[CHAT-1] [CHAT-2] a chat has the name of the other person, who joins by choice',
  async (t) => {
    const { a, b, c, world } = await named();
    await b.succeeds(b.rockpool.setAlias(b.pool.id, 'Skipper'));
    const id = await open(b, userOf(c));
    t.match(chatOf(b), { id, name: 'Cy', chat: { state: 'starting', partner: { name: 'Cy' } } });
    t.equal(await open(b, userOf(c)), id, 'a second tap opens the same chat');
    await world.time.pass(3_000);
    t.same(invitesIn(groupOf(c)), [], 'a tap alone tells nobody');

    await write(b, 'Hello');
    await b.succeeds(b.rockpool.offerFile(id, fileOf('map.txt', new Uint8Array(9))));
    await world.time.pass(3_000);
    t.same([textsIn(chatOf(b)), textsIn(groupOf(b)), invitesIn(groupOf(b))], [['Hello'], [], []]);
    t.equal(lastOf(b).replyTo, undefined, 'the invite is not quoted');
    t.equal(deliveryStatus(lastOf(b), chatOf(b))?.state, 'delivered');
    t.same([textsIn(groupOf(c)), invitesIn(groupOf(c)).length], [['Hello'], 1]);
    t.match(groupOf(c).chatRequests, [{ messages: [{ text: 'Hello' }, { name: 'map.txt' }] }]);
    t.equal(groupOf(c).unread, 2, 'the invite is not counted beside its messages');
    t.same([c.view.pools.length, textsIn(groupOf(a)), groupOf(a).files], [1, [], []]);

    t.equal(await open(c, userOf(b)), id);
    await world.time.pass(5_000);
    t.match(chatOf(c), { name: 'Skipper', role: 'owner', unread: 2, chat: { state: 'open' } });
    t.same([textsIn(groupOf(c)), groupOf(c).files, groupOf(c).unread], [[], [], 0]);
    t.equal(groupOf(c).chatRequests, undefined);
    const [file] = chatOf(c).files;
    t.equal((await c.succeeds(c.rockpool.openFile(id, file?.id ?? ''))).size, 9);
    c.rockpool.markShown(id, [lastOf(c).id]);
    await world.time.pass(1_000);
    t.same([chatOf(c).unread, groupOf(c).unread], [1, 0]);
    await stopAll(a, b, c);
  },
);

t.test(
  '[CHAT-3] an open chat has the features of a pool, and its early messages stay',
  async (t) => {
    const { a, b, c, placeC, world } = await chatting();
    const { id } = chatOf(b);
    const hello = lastOf(c).id;
    await write(c, 'Hello to you', hello);
    t.match(lastOf(b), { text: 'Hello to you', replyTo: { text: 'Hello' } });
    await write(c, 'Tea?');
    t.equal(lastOf(b).whisperTo, undefined);
    await b.succeeds(b.rockpool.react(id, lastOf(b).id, '👍', true));
    await b.succeeds(b.rockpool.retract(id, hello));
    await world.time.pass(1_000);
    t.match(lastOf(c), { reactions: [{ emoji: '👍' }] });
    t.notOk(textsIn(chatOf(c))?.includes('Hello'));
    t.notOk(groupOf(c).entries.some(({ kind }) => kind === 'retracted'));

    const before = chatOf(c);
    await a.succeeds(a.rockpool.sendText(a.pool.id, 'For all'));
    await world.time.pass(1_000);
    t.equal(chatOf(c).entries, before.entries, 'news in the group does not draw the chat again');
    await c.stop();
    const again = placeC.open();
    await world.time.pass(3_000);
    t.same(textsIn(chatOf(again)), ['Hello to you', 'Tea?']);
    t.same(textsIn(groupOf(again)), ['For all']);
    await stopAll(a, b, again);
  },
);

t.test('[CHAT-4] both start at once, and get one chat with both messages', async (t) => {
  const { a, b, c, world } = await named();
  const ids = await Promise.all([open(b, userOf(c)), open(c, userOf(b))]);
  await Promise.all([write(b, 'From Ben'), write(c, 'From Cy')]);
  await world.time.pass(10_000);
  for (const client of [b, c]) {
    t.match(chatOf(client), { id: ids.toSorted()[0], chat: { state: 'open' } });
    t.same(textsIn(chatOf(client))?.sort(), ['From Ben', 'From Cy']);
    const user = client.engine.account()?.user;
    t.equal(user && world.cluster.poolsOf(user).length, 2, 'the other pool takes no place');
  }
  const [moved, other, oldId] = ids[0] > ids[1] ? [b, c, ids[0]] : [c, b, ids[1]];
  await moved.succeeds(moved.rockpool.sendText(oldId, 'To the old address'));
  await world.time.pass(1_000);
  t.equal(lastOf(other).text, 'To the old address');
  await stopAll(a, b, c);
});

t.test('[CHAT-4] the settings of a chat that gives way hold for the one that stays', async (t) => {
  const { a, b, c, placeB, placeC, world } = await named();
  const ids = await Promise.all([open(b, userOf(c)), open(c, userOf(b))]);
  const [moved, other, oldId] = ids[0] > ids[1] ? [b, c, ids[0]] : [c, b, ids[1]];
  const { rockpool } = moved;
  await moved.succeeds(rockpool.setListPlace(oldId, 'pinned'));
  await moved.succeeds(rockpool.setNotifyLevel(oldId, 'none'));
  await moved.succeeds(rockpool.setKeptDaysHere(oldId, 30));
  await moved.succeeds(rockpool.setAlias(oldId, 'Skipper'));
  await moved.succeeds(rockpool.setFileSettings({ askAboveBytesByPool: { [oldId]: 5 } }));
  await Promise.all([write(b, 'From Ben'), write(c, 'From Cy')]);
  await world.time.pass(10_000);
  const { id } = chatOf(other);
  t.match(chatOf(moved), { id, listPlace: 'pinned', notifyLevel: 'none', keptDaysHere: 30 });
  t.same(moved.engine.swarm.settings.current.askAboveBytesByPool, { [id]: 5 });
  t.same([chatOf(other).name, chatOf(other).listPlace], ['Skipper', undefined]);

  await moved.succeeds(rockpool.setListPlace(id, 'usual'));
  await moved.succeeds(rockpool.setKeptDaysHere(id, 0));
  await moved.stop();
  const again = (moved === b ? placeB : placeC).open();
  await world.time.pass(5_000);
  t.same([chatOf(again).listPlace, chatOf(again).keptDaysHere], [undefined, undefined]);
  await stopAll(a, other, again);
});

t.test(
  '[CHAT-4] nobody is drawn into a chat by a blocked person, or into another pool',
  async (t) => {
    const { a, b, c, world } = await named();
    await open(c, userOf(b));
    await c.succeeds(c.rockpool.ignore(groupOf(c).id, userOf(b), 'blocked'));
    await open(b, userOf(c));
    await write(b, 'Let me in');
    await world.time.pass(10_000);
    t.same([invitesIn(groupOf(c)), textsIn(chatOf(c)), textsIn(groupOf(c))], [[], [], []]);
    t.same([chatOf(b).invites.length, chatOf(c).unread, groupOf(c).unread], [1, 0, 0]);
    t.equal(b.engine.openPools.get(chatOf(b).id)?.members.all().size, 1);

    await c.succeeds(c.rockpool.ignore(groupOf(c).id, userOf(b), undefined));
    const { poolId } = await a.createPool('Sales');
    const { link } = await a.succeeds(a.rockpool.invite(poolId));
    await a.succeeds(
      a.rockpool.sendText(a.pool.id, inviteText('released', link), { whisperTo: userOf(c) }),
    );
    await world.time.pass(3_000);
    t.not(await open(c, userOf(a)), poolId);
    await world.time.pass(10_000);
    t.notOk(c.view.pools.some(({ id }) => id === poolId));
    await stopAll(a, b, c);
  },
);

t.test(
  'the limit of pools is explained to who starts a chat, and to who accepts one',
  async (t) => {
    const { a, b, c, world } = await named();
    await open(b, userOf(c));
    await write(b, 'Hello');
    world.cluster.poolsMax = 1;
    for (const other of [a, b]) {
      const started = await world.time.settled(c.rockpool.startChat(c.pool.id, userOf(other)));
      t.match(started, { error: { code: 'CHAIN_QUOTA', message: /private chats .* allows: 1\./ } });
    }
    await stopAll(a, b, c);
  },
);

t.test('a chat stays readable when the other leaves, and writing invites them again', async (t) => {
  const { a, b, c, world } = await chatting();
  await write(c, 'Goodbye');
  const { id } = chatOf(c);
  await c.succeeds(c.rockpool.endMembership(id, userOf(c)));
  await world.time.pass(10_000);
  t.match(chatOf(b), { name: 'Cy', chat: { state: 'starting' } });
  t.same([textsIn(chatOf(b)), chatsOf(c)], [['Hello', 'Goodbye'], []]);
  t.equal(chatOf(b).invites.length, 0, 'nobody is invited back unasked');
  await write(b, 'Come back');
  t.equal(await open(c, userOf(b)), id);
  await c.succeeds(c.rockpool.endMembership(id, userOf(c)));
  await a.succeeds(a.rockpool.endMembership(a.pool.id, userOf(c)));
  await world.time.pass(10_000);
  t.equal(chatOf(b).chat?.state, 'ended');
  t.equal(await b.failureOf(b.rockpool.sendText(id, 'Anybody?')), 'CHAT_ENDED');
  await stopAll(a, b, c);
});

t.test('a chat goes on, whole, when one of the two is removed from the shared pool', async (t) => {
  const { a, b, c, placeC, world } = await named();
  const id = await open(b, userOf(c));
  await write(b, 'Hello');
  await b.succeeds(b.rockpool.offerFile(id, fileOf('map.txt', new Uint8Array(9))));
  await world.time.pass(3_000);
  await open(c, userOf(b));
  await a.succeeds(a.rockpool.endMembership(a.pool.id, userOf(c)));
  await world.time.pass(5_000);
  await c.stop();
  const again = placeC.open();
  await world.time.pass(5_000);
  await write(again, 'Still here');
  for (const client of [b, again]) t.same(textsIn(chatOf(client)), ['Hello', 'Still here']);
  const [file] = chatOf(again).files;
  t.equal((await again.succeeds(again.rockpool.openFile(id, file?.id ?? ''))).size, 9);
  await stopAll(a, b, again);
});

t.test('[CHAT-6] a device that is added after leaving the pool has the whole chat', async (t) => {
  const { a, b, c, placeC, world } = await chatting();
  const { id } = chatOf(c);
  await write(c, 'Hello to you', lastOf(c).id);
  await write(b, 'Tea?');
  const timesOf = (client: TestClient) =>
    chatOf(client).entries.flatMap((it) => (it.kind === 'text' ? [[it.text, it.timeMs]] : []));
  const before = timesOf(c);
  for (const client of [b, c]) client.rockpool.markShown(id, 'all');
  await c.succeeds(c.rockpool.endMembership(groupOf(c).id, userOf(c)));
  await world.time.pass(10_000);
  const laptop = world.device(placeC.authenticator).open();
  await laptop.succeeds(laptop.rockpool.signIn());
  await world.time.pass(20_000);
  for (const client of [b, c, laptop])
    t.same([timesOf(client), chatOf(client).unread], [before, 0]);
  await stopAll(a, b, c, laptop);
});

t.test('[CHAT-6] a removal from the shared pool loses no message that is on its way', async (t) => {
  const { a, b, c, userB, userC } = await threeApart();
  await visit(b, async (it) => {
    const id = await open(it, userC);
    await write(it, 'Hello');
    await it.succeeds(it.rockpool.offerFile(id, fileOf('map.txt', new Uint8Array(9))));
  });
  await visit(c, (it) => open(it, userB).then(() => write(it, 'Hello to you')));
  await visit(a, (it) => it.succeeds(it.rockpool.endMembership(it.pool.id, userB)));
  for (const place of [b, c, b, c]) await visit(place);
  for (const place of [b, c]) {
    await visit(place, async (it) => {
      const { id, files } = chatOf(it);
      t.same([textsIn(chatOf(it))?.sort(), files.length], [['Hello', 'Hello to you'], 1]);
      t.equal((await it.succeeds(it.rockpool.openFile(id, files[0]?.id ?? ''))).size, 9);
    });
  }
});

t.test(
  '[CHAT-2] messages stay in the chat when its invite has expired with the pool',
  async (t) => {
    const { world, b, c, userB, userC } = await threeApart({ keptDays: 7 });
    await visit(b, (it) => open(it, userC).then(() => write(it, 'Hello')));
    await world.time.pass(6 * DAY_MS);
    await visit(c, (it) => open(it, userB).then(() => write(it, 'Late')));
    await world.time.pass(2 * DAY_MS);
    for (const place of [b, c]) {
      await visit(place, (it) => {
        t.same([textsIn(chatOf(it)), textsIn(groupOf(it))], [['Late'], []]);
        t.equal(lastOf(it).replyTo, undefined);
      });
    }
  },
);

t.test('[CHAT-1] a third member makes it an ordinary pool, and gets no whisper', async (t) => {
  const { a, b, c, world } = await chatting();
  const { id } = chatOf(b);
  await a.succeeds(a.rockpool.acceptInvite(await inviteToChat(b, id)));
  await world.time.pass(10_000);
  for (const client of [a, b, c]) {
    const pool = client.view.pools.find((it) => it.id === id);
    t.same([pool?.name, pool?.chat, textsIn(pool)], ['Ben & Cy', undefined, []]);
  }
  t.same(textsIn(c.pool), ['Hello'], 'the early message is a whisper in the group again');
  await stopAll(a, b, c);
});

t.test('the partner can be blocked in a chat that they have not joined', async (t) => {
  const { a, b, c, world } = await named();
  await b.succeeds(b.rockpool.ignore(await open(b, userOf(c)), userOf(c), 'blocked'));
  await world.time.pass(1_000);
  for (const pool of [chatOf(b), groupOf(b)]) t.equal(pool.ignored[userOf(c)]?.how, 'blocked');
  await stopAll(a, b, c);
});

t.test('[CHAT-7] a chat takes no invite, before or after the partner has joined', async (t) => {
  const { a, b, c, world } = await named();
  const id = await open(b, userOf(c));
  t.equal(await b.failureOf(b.rockpool.invite(id)), 'POOL_IS_CHAT');
  await write(b, 'Hello');
  await open(c, userOf(b));
  await world.time.pass(5_000);
  t.equal(await c.failureOf(c.rockpool.invite(id, 5)), 'POOL_IS_CHAT');
  t.same(chatOf(c).invites, []);
  await stopAll(a, b, c);
});

t.test(
  '[CHAT-7] a third person gets no history whatever the rules say, and the two are told',
  async (t) => {
    const { a, b, c, world, placeB } = await chatting();
    const { id } = chatOf(b);
    await write(c, 'Secret');
    await write(b, 'Typo');
    await b.succeeds(b.rockpool.editText(id, lastOf(b).id, 'Edited'));
    const fragment = await inviteToChat(b, id);
    await world.time.pass(1_000);
    await c.stop();
    await a.succeeds(a.rockpool.acceptInvite(fragment));
    await world.time.pass(10_000);
    for (const history of ['sinceJoining', 'all'] as const)
      await b.succeeds(b.rockpool.setRules(id, { history }));
    await b.succeeds(b.rockpool.sendText(id, 'For three'));
    await world.time.pass(30_000);
    t.same(textsIn(poolAt(a, id)), ['For three']);
    t.same([poolAt(b, id).wasChatUntil?.name, poolAt(a, id).wasChatUntil], ['Ada', undefined]);
    const laptop = world.device(placeB.authenticator).open();
    await laptop.succeeds(laptop.rockpool.signIn());
    await world.time.pass(20_000);
    t.same(textsIn(poolAt(laptop, id)), ['Secret', 'Edited', 'For three']);
    await stopAll(a, b, laptop);
  },
);

t.test('[CHAT-7] what is written in ignorance of the third person stays private', async (t) => {
  const { a, b, c, world } = await chatting();
  const { id } = chatOf(b);
  const fragment = await inviteToChat(b, id);
  await b.stop();
  c.breakNodePath();
  await a.succeeds(a.rockpool.acceptInvite(fragment));
  await world.time.pass(1_000);
  await write(c, 'Secret');
  await c.until('it knows', () => poolAt(c, id).wasChatUntil !== undefined);
  await c.succeeds(c.rockpool.sendText(id, 'For three'));
  await world.time.pass(30_000);
  t.same(textsIn(poolAt(a, id)), ['For three']);
  await stopAll(a, c);
});

t.test('[CHAT-7] a third person keeps what 0.3.0 gave, and gets no file from ours', async (t) => {
  const { a, b, c, placeA, placeC, world } = await chatting();
  const { id } = chatOf(b);
  await write(c, 'Secret');
  await c.succeeds(c.rockpool.offerFile(id, fileOf('private.txt', new Uint8Array(9))));
  await world.time.pass(3_000);
  await c.stop();
  // This device passes on records as 0.3.0 did, and is gone before it is asked for the file.
  openPoolOf(b, id).keeping.sentTo = async (_device, records) => records;
  changeSent(b, { bulk: () => undefined });
  await a.succeeds(a.rockpool.acceptInvite(await inviteToChat(b, id)));
  await world.time.pass(10_000);
  await stopAll(a, b);
  const [third, partner] = [placeA.open(), placeC.open()];
  await world.time.pass(5_000);
  await partner.succeeds(partner.rockpool.offerFile(id, fileOf('later.txt', new Uint8Array(8))));
  await world.time.pass(30_000);
  t.same(textsIn(poolAt(third, id)), ['Secret']);
  const { files } = openPoolOf(third, id);
  t.same(
    poolAt(third, id).files.map((it) => [it.name, files.hasCome(it.id)]),
    [
      ['private.txt', false],
      ['later.txt', true],
    ],
  );
  await stopAll(third, partner);
});

t.test('[CHAT-7] the topics of an agent learn who is the third person', async (t) => {
  const { a, b, c, placeB, world } = await chatting();
  const { id } = chatOf(b);
  await a.succeeds(a.rockpool.acceptInvite(await inviteToChat(b, id)));
  await world.time.pass(10_000);
  await b.stop();
  const deps = new Map<string, ProgramTopicDeps>();
  const nothing = () => {};
  const folders = (host: ProgramTopicDeps): ProgramTopic => {
    deps.set(toHex(host.pool), host);
    const events = { onFrame: nothing, onAnnounced: nothing, onBulkReady: nothing };
    return {
      ...events,
      onExtraClosed: nothing,
      stop: nothing,
      onBulk: () => false,
      wanted: () => [],
    };
  };
  const platform: PlatformWithTopics = { ...placeB.platform(), topics: { folders } };
  const agent = createRockpool(platform);
  await world.time.pass(5_000);
  const newIn = (pool: Id) =>
    [a, c].map((it) => deps.get(pool)?.isNewToChat?.(it.view.me?.deviceId ?? ''));
  t.same(newIn(id), [true, false]);
  t.same(newIn(groupOf(c).id), [false, false]);
  await world.time.settled(agent.stop());
  await stopAll(a, c);
});

t.test('[CHAT-7] a third person gets no earlier mailbox key, and awaits nothing', async (t) => {
  const { a, b, c, userB, userC } = await threeApart();
  const id = await visit(b, (it) =>
    open(it, userC).then((id) => write(it, 'Hello').then(() => id)),
  );
  await visit(c, (it) => open(it, userB));
  for (const place of [b, c, b, c, b]) await visit(place);
  await visit(c, (it) => write(it, 'Secret'));
  const fragment = await visit(b, (it) => inviteToChat(it, id));
  await visit(a, (it) => it.succeeds(it.rockpool.acceptInvite(fragment)));
  await visit(c, (it) => it.succeeds(it.rockpool.sendText(id, 'For three')));
  for (const place of [a, b, c, a, b, c]) await visit(place);
  await visit(a, (it) => t.same(textsIn(poolAt(it, id)), ['For three']));
  await visit(b, (it) => t.same(textsIn(poolAt(it, id)), ['Secret', 'For three']));
  await visit(c, (it) => t.match(poolAt(it, id).delivery, [{ waiting: 0 }, { waiting: 0 }]));
});

t.test('[CHAT-3] two people who are never online together chat from the first visit', async (t) => {
  const { b, c, userB, userC } = await threeApart();
  const heard: unknown[] = [];
  await visit(b, (it) => open(it, userC).then(() => write(it, '1')));
  await visit(c, (it) => open(it, userB).then(() => write(it, '2')));
  for (const [at, place] of [b, c, b, c, b, c].entries()) {
    await visit(place, async (it) => {
      heard.push(textsIn(chatOf(it))?.join(''));
      await write(it, `${at + 3}`);
      if (at >= 4) t.match(chatOf(it), { chat: { state: 'open' }, mailbox: { isOn: true } });
    });
  }
  t.same(heard, ['12', '123', '1234', '12345', '123456', '1234567']);
});

t.test('[CHAT-5] an invite lasts for weeks, and accepting a dead one works too', async (t) => {
  const { world, b, c, userB, userC } = await threeApart();
  const invitesAfter = async (days: number) => {
    await world.time.pass(days * DAY_MS);
    return visit(b, (it) => chatOf(it).invites.length);
  };
  await visit(b, (it) => open(it, userC).then(() => write(it, 'Hello')));
  t.same([await invitesAfter(8), await invitesAfter(8)], [1, 1]);
  await visit(b, (it) => {
    const { id, invites } = chatOf(it);
    return it.succeeds(it.rockpool.withdrawInvite(id, invites[0]?.id ?? ''));
  });
  await visit(c, (it) => open(it, userB).then(() => write(it, 'Sorry, I was away')));
  for (const place of [b, c]) {
    await visit(place, (it) => {
      t.same(textsIn(chatOf(it)), ['Hello', 'Sorry, I was away']);
      t.equal(it.engine.openPools.get(chatOf(it).id)?.members.all().size, 2);
    });
  }
});

t.test('a second device knows the chat, and whispers keep the order of sending', async (t) => {
  const { a, b, c, world, placeC } = await chatting();
  const laptop = world.device(placeC.authenticator).open();
  await laptop.succeeds(laptop.rockpool.signIn());
  await world.time.pass(20_000);
  t.same([chatOf(laptop).name, textsIn(chatOf(laptop))], ['Ben', ['Hello']]);

  const { chains } = a.engine;
  const refresh = chains.refreshUser.bind(chains);
  const delays = [500, 0];
  chains.refreshUser = async (user) => {
    await new Promise<void>((resolve) => world.time.after(delays.shift() ?? 0, resolve));
    return refresh(user);
  };
  const send = (text: string) => a.rockpool.sendText(a.pool.id, text, { whisperTo: userOf(b) });
  await Promise.all([send('first'), send('second')].map((it) => a.succeeds(it)));
  t.same(a.texts, ['first', 'second']);
  await stopAll(a, b, c, laptop);
});

t.test('a chat whose page ended before it had named the partner is not listed', async (t) => {
  const { world, a, b, c } = await named();
  await b.succeeds(createPool(b.engine, '', chatSalt(new Uint8Array(SALT_RANDOM_BYTES))));
  await world.time.pass(5_000);
  t.equal(b.view.pools.length, 1);
  await open(b, userOf(c));
  await write(b, 'Hello');
  t.same([b.view.pools.length, textsIn(chatOf(b))], [2, ['Hello']]);
  await stopAll(a, b, c);
});

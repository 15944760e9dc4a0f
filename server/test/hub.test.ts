import { encodeCbor, type Ref, slotOf, toHex } from '@rockpool/protocol';
import { turnUntil } from '@rockpool/system/testing';
import t from 'tap';
import type { DirectoryView } from '../src/commands/directory-view.ts';
import type { DirectoryEvent } from '../src/directory/events.ts';
import { decodeNodeMessage } from '../src/node-messages/node-messages.ts';
import { notifyHub } from '../src/signaling/create-signaling.ts';
import { DELTA_GAP_MS } from '../src/signaling/presence-exchange.ts';
import { ANNA, BELA, EVE, FakeSocket, HubNetwork, id, POOL, turn } from './kit/hub-network.ts';

t.test('presence and signals cross nodes', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const [one, two] = [network.node('1'), network.node('2')];
  network.tick();
  const anna = new FakeSocket(ANNA, 11);
  const bela = new FakeSocket(BELA, 22);
  t.match(await network.watch(one, anna), { ok: true });
  t.match(await network.watch(two, bela), { ok: true });
  t.equal(anna.online.size, 2, '[HUB-1] both are shown');
  t.match(await network.signal(one, anna, 22), { ok: true });
  t.match(bela.last('signal'), { from: anna.device, user: ANNA, body: new Uint8Array([1, 2, 3]) });
  t.same(network.relayed, ['remote']);
  network.nowMs += 1000;
  two.detach(bela);
  await turn();
  t.equal(anna.online.size, 1, 'a device goes offline when its socket closes');
  t.match(await network.signal(one, anna, 22), { code: 'SIGNAL_OFFLINE' }, '[HUB-6] not connected');
});

t.test(
  '[HUB-1] a member who came online before this node knew of the join is shown afterwards',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const [one, two] = [network.node('1'), network.node('2')];
    network.tick();
    const anna = new FakeSocket(ANNA, 11);
    await network.watch(one, anna);
    const before = network.members.get(toHex(POOL[1])) ?? [];
    network.members.set(toHex(POOL[1]), new Set([...before, toHex(EVE[1])]));
    t.match(await network.watch(two, new FakeSocket(EVE, 33)), { ok: true });
    t.equal(anna.online.size, 1, 'no member yet, as far as node 1 knows');
    await one.poolChanged(POOL, [4, id(6)]);
    network.nowMs += 1000;
    await turn();
    t.equal(anna.online.size, 2);
  },
);

t.test('[HUB-4] changes in quick succession wait, but not behind a signal', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const [one, two] = [network.node('1'), network.node('2')];
  network.tick();
  const bela = new FakeSocket(BELA, 22);
  await network.watch(two, bela);
  await network.watch(one, new FakeSocket(BELA, 23));
  const knownAtTwo = () => network.hubs.get('2')?.exchange.presence.counts().remote;
  const anna = new FakeSocket(ANNA, 11);
  one.attach(anna);
  const soon = new Promise((resolve) => setTimeout(resolve, DELTA_GAP_MS / 2));
  await one.watch(anna, [POOL]);
  await soon;
  t.equal(knownAtTwo(), 1);
  t.match(await network.signal(one, anna, 22), { ok: true });
  t.match(await network.signal(two, bela, 11), { ok: true }, 'the answer finds the sender');
});

t.test('[HUB-6] clients outside a pool can neither send nor receive its signals', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const anna = new FakeSocket(ANNA, 11);
  const eve = new FakeSocket(EVE, 33);
  await network.watch(hub, anna);
  const refused = await network.watch(hub, eve);
  t.match(refused, { code: 'CHAIN_UNKNOWN', detail: 'pools[0]' }, '[HUB-2] and is told which');
  t.match(await network.signal(hub, anna, 33), { code: 'SIGNAL_NOT_MEMBER' });
  t.match(await network.signal(hub, eve, 11), { code: 'SIGNAL_NOT_MEMBER' });
  t.equal(anna.last('signal'), undefined);
  t.same(eve.frames, []);
  hub.attach(eve);
  const slotted: Ref = [(POOL[0] + 1) % 65_536, POOL[1]];
  t.match(
    await hub.watch(anna, [slotted]),
    { code: 'CHAIN_UNKNOWN' },
    'a reference with a wrong slot',
  );
  t.equal(hub.watchedBy(anna).length, 1, '[HUB-2] a refused list leaves the former one in place');
  const forged = { v: 1, type: 'signal', pool: POOL, user: EVE, from: id(33) } as const;
  t.equal(hub.deliver({ ...forged, to: anna.device, body: new Uint8Array(1) }), false);
});

t.test('[HUB-16] the devices of a user meet in the own pool, and nobody else does', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const [one, two] = [network.node('1'), network.node('2')];
  network.tick();
  const user: Ref = [(slotOf(ANNA[1]) + 1) % 65_536, ANNA[1]];
  const [laptop, phone] = [new FakeSocket(user, 11), new FakeSocket(user, 12)];
  const eve = new FakeSocket(EVE, 33);
  for (const [hub, socket] of [
    [one, laptop],
    [two, phone],
    [one, eve],
  ] as const)
    hub.attach(socket);
  t.match(await one.watch(laptop, [user]), { ok: true });
  t.match(await two.watch(phone, [user]), { ok: true });
  for (const ref of [user, [slotOf(user[1]), user[1]] as const]) {
    t.match(await one.watch(eve, [ref]), { code: 'CHAIN_UNKNOWN' });
  }
  network.nowMs += 1000;
  await turn();
  t.equal(laptop.online.size, 2);
  const signal = { type: 'signal', re: 1, pool: user, body: new Uint8Array(1) } as const;
  t.match(await one.signal(laptop, { ...signal, to: phone.device }), { ok: true });
  t.match(phone.last('signal'), { from: laptop.device });
  t.match(await one.signal(eve, { ...signal, to: laptop.device }), { code: 'SIGNAL_NOT_MEMBER' });
  t.same(eve.frames, []);
});

t.test('[HUB-6] searches for devices that are not online are limited', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const anna = new FakeSocket(ANNA, 11);
  await network.watch(hub, anna);
  for (let i = 0; i < 200; i++) await network.signal(hub, anna, 33);
  t.ok(network.lookups <= 20, `${network.lookups} lookups`);
  t.match(await network.signal(hub, anna, 33), { code: 'SIGNAL_OFFLINE' });
  network.nowMs += 1000;
  t.match(await network.signal(hub, anna, 33), { code: 'SIGNAL_NOT_MEMBER' });
});

t.test(
  '[HUB-2] watch replaces the previous list, and waits for a join that is being applied',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const hub = network.node('1');
    const eve = new FakeSocket(EVE, 33);
    network.caughtUp = () => network.members.get(toHex(POOL[1]))?.add(toHex(EVE[1]));
    t.match(await network.watch(hub, eve), { ok: true });
    t.equal(eve.online.size, 1);
    t.match(await hub.watch(eve, []), { ok: true });
    t.same(hub.watchedBy(eve), []);
    t.match(await network.signal(hub, eve, 33), { code: 'SIGNAL_NOT_MEMBER' });
  },
);

t.test(
  '[HUB-7] members and the user’s own devices are notified of new chain entries, each socket once',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const hub = network.node('1');
    const anna = new FakeSocket(ANNA, 11);
    const bela = new FakeSocket(BELA, 22);
    const alone = new FakeSocket(BELA, 23);
    await network.watch(hub, anna);
    await network.watch(hub, bela);
    hub.attach(alone);
    await hub.userChanged(BELA, [1, id(5)]);
    for (const socket of [anna, bela, alone]) {
      const changes = socket.frames.filter(({ type }) => type === 'changed');
      t.match(changes, [{ chain: 'user', head: [1, id(5)] }]);
      t.equal(changes.length, 1);
    }
    await hub.poolChanged(POOL, [4, id(6)]);
    t.match(anna.last('changed'), { chain: 'pool', head: [4, id(6)] });
    t.match(
      alone.last('changed'),
      { chain: 'user' },
      'sockets that do not watch the pool are not notified',
    );
  },
);

t.test(
  '[GW-11] a device that is no longer active loses its sockets, and a member its pool',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const hub = network.node('1');
    const anna = new FakeSocket(ANNA, 11);
    const bela = new FakeSocket(BELA, 22);
    await network.watch(hub, anna);
    await network.watch(hub, bela);
    network.devices.delete(toHex(id(22)));
    await hub.userChanged(BELA, [2, id(5)]);
    t.same([anna.ends, bela.ends], [[], ['AUTH_DEVICE_UNKNOWN']]);
    network.members.get(toHex(POOL[1]))?.delete(toHex(BELA[1]));
    await hub.poolChanged(POOL, [5, id(6)]);
    network.nowMs += 1000;
    await turn();
    t.same(hub.watchedBy(bela), []);
    t.equal(anna.online.size, 1);
    const ending = { chain: 'pool', head: [5, id(6)] };
    t.match(bela.last('changed'), ending, 'it learns that its membership has ended');
    await hub.poolChanged(POOL, [6, id(7)]);
    t.match(bela.last('changed'), ending, 'it receives no more notifications');
  },
);

t.test('[HUB-8] of several sockets of one device the newest gets the signals', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const anna = new FakeSocket(ANNA, 11);
  const old = new FakeSocket(BELA, 22);
  const young = new FakeSocket(BELA, 22);
  for (const socket of [anna, old, young]) await network.watch(hub, socket);
  await network.signal(hub, anna, 22);
  t.equal(old.last('signal'), undefined);
  t.ok(young.last('signal'));
  hub.detach(young);
  await network.signal(hub, anna, 22);
  t.ok(old.last('signal'), 'then the one that is left');
  t.equal(anna.online.size, 2, 'the device has been there all the time');
});

t.test(
  'a node that cannot be reached is forgotten after its lease, and asked when it is back',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const [one, two] = [network.node('1'), network.node('2')];
    network.tick();
    const anna = new FakeSocket(ANNA, 11);
    const bela = new FakeSocket(BELA, 22);
    await network.watch(one, anna);
    await network.watch(two, bela);
    network.cut = true;
    t.match(await network.signal(one, anna, 22), { code: 'SIGNAL_OFFLINE' });
    network.nowMs += 5000;
    network.tick();
    await turn();
    t.equal(anna.online.size, 1);
    network.cut = false;
    network.nowMs += 2000;
    network.tick();
    await turn();
    t.equal(anna.online.size, 2);
    const send = (message: object) => network.hubs.get('1')?.receive('2', encodeCbor(message));
    send({ v: 1, type: 'dance' });
    const signal = { pool: POOL, user: BELA, from: id(22), to: id(11), body: id(7) };
    send({ v: 1, type: 'signal', ...signal, mood: 'good' });
    t.same(network.refused, [], '[HUB-9] unknown types and fields are ignored');
    t.same(anna.last('signal')?.body, id(7));
    network.hubs.get('1')?.receive('2', new Uint8Array([1, 2, 3]));
    t.same(
      network.refused,
      ['PROTOCOL_MALFORMED'],
      '[HUB-9] invalid messages between nodes are dropped and counted',
    );
    t.equal(decodeNodeMessage(new Uint8Array([1, 2, 3])).ok, false);
  },
);

t.test("[HUB-10] a user's other devices learn of a pool that one of them joined", async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const [joining, other, stranger] = [
    new FakeSocket(BELA, 22),
    new FakeSocket(BELA, 23),
    new FakeSocket(EVE, 33),
  ];
  await network.watch(hub, joining);
  for (const socket of [other, stranger]) hub.attach(socket);
  hub.userJoinedPool(BELA, POOL, [4, id(7)]);
  t.match(other.last('changed'), { chain: 'pool', ref: POOL, head: [4, id(7)] });
  t.equal(joining.last('changed'), undefined, 'who watches the pool knows it');
  t.equal(stranger.last('changed'), undefined);
});

t.test('[HUB-10] they also learn of a pool that their node does not have yet', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const phone = new FakeSocket(BELA, 23);
  hub.attach(phone);
  const lagging = {
    catchUp: async () => {},
    pool: async () => undefined,
  };
  const joined = { event: 'memberJoined', user: BELA, pool: POOL } as DirectoryEvent;
  await notifyHub(hub, lagging as unknown as DirectoryView, joined);
  t.match(phone.last('changed'), { chain: 'pool', ref: POOL });
});

t.test('when a snapshot replaces the state, all clients are disconnected', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const [anna, bela] = [new FakeSocket(ANNA, 11), new FakeSocket(BELA, 22)];
  await network.watch(hub, anna);
  hub.attach(bela);
  hub.stateReplaced();
  t.same([...anna.ends, ...bela.ends], ['CLUSTER_DRAINING', 'CLUSTER_DRAINING']);
});

t.test(
  '[GW-25] an update for many sockets takes several turns, and skips who has left',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const hub = network.node('1');
    const sockets = [11, 12, 13].map((device) => new FakeSocket(ANNA, device));
    for (const socket of sockets) await network.watch(hub, socket);
    let ms = 0;
    network.monotonicMs = () => ms++;
    hub.nodesChanged([]);
    const told = () => sockets.filter((socket) => socket.last('nodes')).length;
    t.equal(told(), 1);
    await turnUntil(() => told() >= 3);
    const [first, second, third] = sockets;
    first!.push = () => void setImmediate(() => hub.detach(third!));
    const bela = new FakeSocket(BELA, 22);
    await network.watch(hub, bela);
    const seesBela = (socket?: FakeSocket) => socket?.online.has(toHex(id(22)));
    await turnUntil(() => seesBela(bela));
    t.same([seesBela(second), seesBela(third)], [true, false]);
  },
);

t.test(
  '[OWN-8] an offer of an always-on device crosses nodes, and ends with its socket',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const [one, two] = [network.node('1'), network.node('2')];
    network.tick();
    const anchor = new FakeSocket(ANNA, 11);
    one.attach(anchor);
    one.anchors.add(anchor);
    await turn();
    const [offer] = two.anchors.all();
    t.ok(offer && two.anchors.invite(new FakeSocket(EVE, 33), offer, new Uint8Array([1])));
    await turn();
    t.match(anchor.last('signal'), { user: EVE, body: new Uint8Array([1]) });
    network.nowMs += 1000;
    one.detach(anchor);
    await turn();
    t.same(two.anchors.all(), []);
  },
);

t.test('[HUB-2] a list that had to wait does not replace a newer one', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const [anna, eve] = [new FakeSocket(ANNA, 11), new FakeSocket(EVE, 33)];
  await network.watch(hub, anna);
  hub.attach(eve);
  const caughtUp = Promise.withResolvers<void>();
  network.caughtUp = () => caughtUp.promise;
  network.formerMembers.set(toHex(ANNA[1]), new Set([toHex(EVE[1])]));
  const older = hub.watch(eve, [ANNA]);
  network.members.get(toHex(POOL[1]))?.add(toHex(EVE[1]));
  await hub.membersChanged(POOL);
  t.match(await hub.watch(eve, [POOL]), { ok: true });
  caughtUp.resolve();
  t.match(await older, { ok: true });
  t.same(hub.watchedBy(eve), [POOL]);
});

t.test('[HUB-1] presence goes on after the clock of the node was set back', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const anna = new FakeSocket(ANNA, 11);
  network.nowMs = 3_600_000;
  await network.watch(hub, anna);
  await network.watch(hub, new FakeSocket(BELA, 22));
  network.nowMs = 0;
  await network.watch(hub, new FakeSocket(BELA, 23));
  await turnUntil(() => anna.online.size === 3);
  t.ok(anna.online.has(toHex(id(23))));
});

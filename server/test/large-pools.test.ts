import { createHash } from 'node:crypto';
import {
  FRAME_BYTES_MAX,
  type Ref,
  type StoredChainEntry,
  slotOf,
  toHex,
} from '@rockpool/protocol';
import t from 'tap';
import { ANNA, BELA, FakeSocket, HubNetwork, id, POOL, turn } from './kit/hub-network.ts';

const randomId = (seed: string) => new Uint8Array(createHash('sha256').update(seed).digest());

/** A pool of 500 members with four devices each, all online at one node. */
async function largePool() {
  const network = new HubNetwork();
  const hub = network.node('1');
  const users = Array.from({ length: 500 }, (_, i): Ref => {
    const user = randomId(`user ${i}`);
    return [slotOf(user), user];
  });
  network.members.set(toHex(POOL[1]), new Set([ANNA, ...users].map(([, user]) => toHex(user))));
  const early = new FakeSocket(ANNA, 12);
  await network.watch(hub, early);
  const sockets = users.flatMap((user) =>
    [1, 2, 3, 4].map((n) => new FakeSocket(user, randomId(`${toHex(user[1])} ${n}`))),
  );
  // Connect them in order, so that the last devices are the newest.
  for (const socket of sockets) {
    hub.attach(socket);
    await hub.watch(socket, [POOL]);
  }
  network.nowMs += 1000;
  await turn();
  return { network, hub, early, sockets };
}

t.test('[HUB-13] with 2,000 devices online each socket is told in frames that fit', async (t) => {
  const { network, hub, early, sockets } = await largePool();
  t.teardown(() => network.close());
  const everybody = new Set([early, ...sockets].map(({ device }) => toHex(device)));
  const [first] = sockets;
  const late = new FakeSocket(ANNA, 13);
  everybody.add(toHex(late.device));
  await network.watch(hub, late);
  for (const socket of [early, first!, late]) t.same(socket.online, everybody);
  const largest = Math.max(...[early, late].flatMap(({ sizes }) => sizes));
  t.ok(largest < FRAME_BYTES_MAX, `${largest} bytes`);

  const before = early.frames.length;
  hub.detach(first!);
  network.nowMs += 1000;
  await turn();
  const changes = { type: 'onlineChanged', up: [], down: [first!.device] };
  t.match(early.frames.slice(before), [changes]);
  t.equal(early.frames.length, before + 1, 'one device goes: one small frame');
  t.ok(early.sizes.at(-1)! < 200, `${early.sizes.at(-1)} bytes`);
});

const link = (n: number): StoredChainEntry => ({ envelope: id(n), time: n });

t.test('[HUB-7] a socket is sent the new chain entry, and the chain of a new member', async (t) => {
  const network = new HubNetwork();
  t.teardown(() => network.close());
  const hub = network.node('1');
  const early = new FakeSocket(BELA, 22);
  network.chains.set(toHex(POOL[1]), [link(0), link(1)]);
  network.chains.set(toHex(BELA[1]), [link(10), link(11)]);
  await network.watch(hub, early);
  await hub.poolChanged(POOL, [1, id(1)], BELA);
  await hub.userChanged(BELA, [1, id(11)]);
  await hub.poolChanged(POOL, [9, id(9)]);
  const changed = early.frames.filter((frame) => frame.type === 'changed');
  t.same(
    changed.map((frame) => [frame.link, frame.evidence]),
    [
      [link(1), [link(10), link(11)]],
      [link(11), undefined],
      [undefined, undefined],
    ],
    'a link that is not here yet is read by who wants it',
  );
});

t.test(
  '[HUB-7] a chain that is too long is not sent to everybody: clients request it',
  async (t) => {
    const network = new HubNetwork();
    t.teardown(() => network.close());
    const hub = network.node('1');
    const early = new FakeSocket(ANNA, 11);
    await network.watch(hub, early);
    const long = { envelope: new Uint8Array(8 * 1024), time: 1 };
    network.chains.set(toHex(POOL[1]), [link(0)]);
    network.chains.set(toHex(BELA[1]), [long, long, long]);
    await hub.poolChanged(POOL, [0, id(0)], BELA);
    const changed = early.last('changed');
    t.match(changed, { link: link(0) });
    t.equal(changed?.evidence, undefined);
    t.ok(early.sizes.at(-1)! < 200);
  },
);

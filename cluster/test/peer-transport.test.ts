import { createServer, type Server, type TLSSocket } from 'node:tls';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import {
  decodePeerFrame,
  encodePeerFrame,
  FRAME_KIND,
  type FrameHeader,
  FrameSplitter,
} from '../src/format/peer-frame.ts';
import { encodeHello, encodeRefusal } from '../src/format/peer-payload.ts';
import type { MemberNode } from '../src/meta/meta-records.ts';
import { HostFinder } from '../src/peer/host-finder.ts';
import { certificateFingerprint, makeNodeKey, type NodeKey } from '../src/peer/node-key.ts';
import type { PeerPorts } from '../src/peer/peer-ports.ts';
import { PeerTransport, tlsConnections } from '../src/peer/peer-transport.ts';
import { SilentProxy } from '../testing/silent-proxy.ts';
import { TestLog } from '../testing/test-nodes.ts';

const CLUSTER = '01'.repeat(16);

function memberOf(id: string, key: NodeKey): MemberNode {
  const fingerprint = certificateFingerprint(key);
  return { id, name: id.slice(0, 1), peerAddress: 'h:1', fingerprint, incarnation: id };
}

function headerFrom(sender: string, receiver: string): FrameHeader {
  const boot = { bootNumber: 1, bootId: '0b'.repeat(8), bootBatch: 1, batch: 1 };
  return { clusterId: CLUSTER, sender, incarnation: sender, ...boot, receiver, clockMs: 1 };
}

interface Told {
  readonly lost: string[];
  /** The time by the rounds of keepalives. Unlike real time, it stands still while the process does not run. */
  roundsMs: number;
  readonly refused: PromiseWithResolvers<string>;
  /** Called at each change with the new state. */
  changed: (isConnected: boolean) => void;
}

function transportOf(
  self: MemberNode,
  peer: MemberNode,
  key: NodeKey,
  address: () => string,
  hosts?: HostFinder,
) {
  const told: Told = {
    lost: [],
    roundsMs: 0,
    refused: Promise.withResolvers<string>(),
    changed: () => {},
  };
  const ports: PeerPorts = {
    self,
    clusterId: CLUSTER,
    hello: () => ({ level: 1, peerAddress: '' }),
    onHello: () => {},
    key: () => key,
    logger: new TestLog(),
    members: () => [self, peer],
    member: (id) => [self, peer].find((member) => member.id === id),
    memberByFingerprint: (fingerprint) => (fingerprint === peer.fingerprint ? peer : undefined),
    formerMember: () => undefined,
    onJoining: async () => false,
    addressOf: address,
    header: (receiver) => headerFrom(self.id, receiver),
    admit: () => true,
    onFrame: () => {},
    onPeerChange: (id) => told.changed(transport.isConnected(id)),
    onLost: (id) => told.lost.push(id),
    onRefused: (error) => told.refused.resolve(error.code),
  };
  const tls = tlsConnections(hosts);
  const transport: PeerTransport = new PeerTransport(ports, {
    ...tls,
    every: (intervalMs, run) =>
      tls.every(intervalMs, () => {
        told.roundsMs += intervalMs;
        run();
      }),
  });
  return { transport, told };
}

interface Facing {
  readonly host?: string;
  readonly hosts?: HostFinder;
  /** The node that the list names at the server's address, if it is another one. */
  readonly peerOf?: () => MemberNode;
  /** The address that the peer has announced, if it is another one. */
  readonly announced?: () => string | undefined;
}

/** A transport whose only peer is a plain TLS server that the test controls. */
async function facing(
  test: Test,
  onConnection: (socket: TLSSocket, server: Server) => void,
  { host = '127.0.0.1', hosts, peerOf, announced }: Facing = {},
) {
  const [ownKey, peerKey] = await Promise.all([makeNodeKey('a'), makeNodeKey('b')]);
  const self = memberOf('aa'.repeat(16), ownKey);
  const peer = peerOf?.() ?? memberOf('bb'.repeat(16), peerKey);
  const server = createServer({
    key: peerKey.key,
    cert: peerKey.certificate,
    requestCert: true,
    rejectUnauthorized: false,
  });
  server.on('secureConnection', (socket) => {
    socket.on('error', () => {});
    onConnection(socket, server);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const bound = server.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
  const address = () => announced?.() ?? `${host}:${port}`;
  const { transport, told } = transportOf(self, peer, ownKey, address, hosts);
  test.teardown(async () => {
    await transport.stop();
    await new Promise((resolve) => server.close(resolve));
  });
  await transport.start({ host: '127.0.0.1', port: 0 });
  return { transport, peer, self, told, lost: told.lost, refused: told.refused.promise };
}

t.test(
  'a peer that closes connections at once is redialled with back-off, and each loss is reported',
  async (t) => {
    const timers = t.capture(globalThis, 'setTimeout', setTimeout);
    let connections = 0;
    const { lost } = await facing(t, (socket) => {
      connections++;
      socket.destroy();
    });
    await until(() => connections >= 5);
    const redials = timers.args().filter(([run]) => String(run).includes('.dial()'));
    const waitedMs = redials.slice(0, 4).reduce((sum, [, delayMs]) => sum + Number(delayMs), 0);
    t.ok(waitedMs >= 700, `the delays between five connections add up to ${waitedMs} ms`);
    t.ok(lost.length >= 4, 'frames were sent on each, though the peer never counted as connected');
  },
);

t.test('a peer that announces an unreachable address is reached at its former one', async (t) => {
  let announced: string | undefined;
  const second = Promise.withResolvers<void>();
  await facing(
    t,
    (socket) => {
      if (announced !== undefined) second.resolve();
      announced = '127.0.0.1:1';
      socket.destroy();
    },
    { announced: () => announced },
  );
  await second.promise;
  t.equal(announced, '127.0.0.1:1');
});

t.test(
  '[PEER-3] [PEER-9] the first frame is a hello, and a refused store stops its node',
  async (t) => {
    const kinds: number[] = [];
    const { peer, self, refused } = await facing(t, (socket) => {
      const splitter = new FrameSplitter();
      socket.on('data', (chunk: Uint8Array) => {
        for (const body of splitter.push(chunk) ?? []) {
          const decoded = decodePeerFrame(body);
          if (decoded.ok) kinds.push(decoded.frame.kind);
          const payload = encodeRefusal('PEER_INCARNATION');
          const header = headerFrom(peer.id, self.id);
          socket.end(encodePeerFrame({ ...header, kind: FRAME_KIND.refusal, payload }));
        }
      });
    });
    t.equal(await refused, 'PEER_INCARNATION');
    t.equal(kinds[0], FRAME_KIND.hello);
  },
);

t.test('[PEER-3] a connection on which the peer never answers is replaced', async (t) => {
  const times: number[] = [];
  const second = Promise.withResolvers<void>();
  const { lost, told } = await facing(t, (socket) => {
    // Node decrypts only what is read; without this the end of the connection would go unnoticed.
    socket.resume();
    times.push(told.roundsMs);
    if (times.length === 2) second.resolve();
  });
  await second.promise;
  const took = (times[1] ?? 0) - (times[0] ?? 0);
  t.ok(took > 1_200 && took < 4_000, `it took ${Math.round(took)} ms`);
  t.equal(lost.length, 1, 'the possible loss of frames is reported');
});

t.test("a host name is resolved while the system's lookups hang", async (t) => {
  const reached = Promise.withResolvers<void>();
  const hosts = new HostFinder({
    system: () => new Promise(() => {}),
    servers: async () => [{ address: '127.0.0.1', family: 4 }],
    systemAloneMs: 10,
  });
  const arrived = (socket: TLSSocket) => {
    socket.resume();
    reached.resolve();
  };
  await facing(t, arrived, { host: 'node-2.test', hosts });
  await t.resolves(reached.promise);
});

/** A peer with a host name. The second lookup means that the first connection has ended. */
function namedPeer(find: () => Promise<{ address: string; family: number }[]>) {
  const again = Promise.withResolvers<void>();
  let lookups = 0;
  const system = () => {
    lookups += 1;
    if (lookups === 2) again.resolve();
    return find();
  };
  const hosts = new HostFinder({ system, servers: find, systemAloneMs: 60_000 });
  return { host: 'node-2.test', hosts, again: again.promise };
}

const fails = (code: string) => async () => {
  throw Object.assign(new Error(code), { code });
};
const refusing = (from: string, to: string) => (socket: TLSSocket) => {
  const payload = encodeRefusal('MEMBER_HAS_LEFT');
  socket.resume();
  socket.end(encodePeerFrame({ ...headerFrom(from, to), kind: FRAME_KIND.refusal, payload }));
};
const loopback = async () => [{ address: '127.0.0.1', family: 4 }];
const ERRORS = [
  ['unknownName', fails('ENOTFOUND'), () => {}],
  ['unreachable', fails('ENETUNREACH'), () => {}],
  ['nobodyListens', async () => [{ address: '127.0.0.2', family: 4 }], () => {}],
  ['cut', loopback, (socket: TLSSocket) => socket.destroy()],
  ['silent', loopback, (socket: TLSSocket) => socket.resume()],
  ['MEMBER_HAS_LEFT', loopback, refusing('bb'.repeat(16), 'aa'.repeat(16))],
] as const;

for (const [error, find, onConnection] of ERRORS) {
  t.test(`the reason for a missing connection is reported: ${error}`, async (t) => {
    const { again, ...named } = namedPeer(find);
    const { transport, peer } = await facing(t, onConnection, named);
    t.equal(transport.errorWith(peer.id), undefined, 'before it was tried');
    await again;
    t.equal(transport.isConnected(peer.id), false);
    t.equal(transport.errorWith(peer.id), error);
  });
}

t.test(
  'the reason for a missing connection is reported: no address, another key, or only one direction',
  async (t) => {
    const [key, other] = await Promise.all([makeNodeKey('a'), makeNodeKey('c')]);
    const nowhere = transportOf(memberOf('aa', key), memberOf('cc', other), key, () => 'nowhere');
    t.teardown(() => nowhere.transport.stop());
    await nowhere.transport.start({ host: '127.0.0.1', port: 0 });
    t.equal(nowhere.transport.errorWith('cc'), 'noAddress');

    const { again, ...named } = namedPeer(loopback);
    const foreign = await facing(t, (socket) => socket.resume(), {
      ...named,
      peerOf: () => memberOf('cc', other),
    });
    await again;
    t.equal(foreign.transport.errorWith('cc'), 'otherKey');

    const arrived = Promise.withResolvers<void>();
    const answering = await facing(t, (socket) => {
      socket.write(
        encodePeerFrame({
          ...headerFrom('bb'.repeat(16), 'aa'.repeat(16)),
          kind: FRAME_KIND.hello,
          payload: encodeHello({ level: 1, peerAddress: '' }),
        }),
      );
      socket.once('data', () => arrived.resolve());
    });
    await arrived.promise;
    t.equal(answering.transport.errorWith(answering.peer.id), 'oneWay');
  },
);

/** Two transports, each of which reaches the other through its own proxy. */
async function twoThroughProxies(test: Test) {
  const keys = await Promise.all([makeNodeKey('a'), makeNodeKey('b')]);
  const a = memberOf('aa'.repeat(16), keys[0]);
  const b = memberOf('bb'.repeat(16), keys[1]);
  const listening = { a: 0, b: 0 };
  const [toA, toB] = await Promise.all([
    SilentProxy.listen(() => listening.a),
    SilentProxy.listen(() => listening.b),
  ]);
  const ends = [
    transportOf(a, b, keys[0], () => toB.address),
    transportOf(b, a, keys[1], () => toA.address),
  ] as const;
  test.teardown(async () => {
    for (const { transport } of ends) await transport.stop();
    await Promise.all([toA.close(), toB.close()]);
  });
  const all = (wanted: boolean) =>
    Promise.all(
      ends.map(({ told }) => {
        return new Promise<void>((resolve) => {
          told.changed = (isConnected) => isConnected === wanted && resolve();
        });
      }),
    );
  const connected = all(true);
  const anyPort = { host: '127.0.0.1', port: 0 };
  listening.a = await ends[0].transport.start(anyPort);
  listening.b = await ends[1].transport.start(anyPort);
  await connected;
  return { toA, toB, all, told: ends[0].told };
}

t.test('several silent failures of connections in a row are detected and repaired', async (t) => {
  const { toA, toB, all, told } = await twoThroughProxies(t);
  for (const proxies of [[toA, toB], [toB], [toA], [toA, toB]]) {
    const cutMs = told.roundsMs;
    const cut = all(false);
    for (const proxy of proxies) proxy.silence();
    await cut;
    const seenMs = told.roundsMs;
    const mended = all(true);
    for (const proxy of proxies) proxy.speak();
    await mended;
    const [seen, took] = [seenMs - cutMs, told.roundsMs - seenMs];
    t.ok(seen < 3_000, `both ends saw it after ${Math.round(seen)} ms`);
    t.ok(took < 4_000, `both were connected again after ${Math.round(took)} ms`);
  }
});

t.test('[PEER-1] both connections with a key end when the list names another', async (t) => {
  const [ownKey, peerKey] = await Promise.all([makeNodeKey('a'), makeNodeKey('b')]);
  const [self, peer] = [memberOf('aa'.repeat(16), ownKey), memberOf('bb'.repeat(16), peerKey)];
  const listed = { ...peer };
  const ports: number[] = [];
  const one = transportOf(self, listed, ownKey, () => `127.0.0.1:${ports[1]}`).transport;
  const other = transportOf(peer, self, peerKey, () => `127.0.0.1:${ports[0]}`).transport;
  t.teardown(() => Promise.all([one.stop(), other.stop()]));
  for (const each of [one, other]) ports.push(await each.start({ host: '127.0.0.1', port: 0 }));
  await until(() => one.isConnected(peer.id));
  listed.fingerprint = certificateFingerprint(await makeNodeKey('b', peerKey));
  await until(() => one.errorWith(peer.id) === 'otherKey' && one.refusals['PEER_UNKNOWN_KEY']);
  t.notOk(one.isConnected(peer.id));
});

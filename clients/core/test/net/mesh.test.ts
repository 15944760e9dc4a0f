import { type SignedDescription, sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import { createTestDevice, signatureVerifierSuite } from '@rockpool/protocol/testing';
import fc from 'fast-check';
import t from 'tap';
import {
  createDeviceKeys,
  createRockpool,
  createWebCrypto,
  type KeyStore,
} from '../../src/index.ts';
import {
  CONTROL_BUFFER_MAX_BYTES,
  FULL_MESH_DEVICES_MAX,
  SIGNAL_SENDERS_MAX,
} from '../../src/net/limits.ts';
import { DeviceConnection } from '../../src/net/mesh/device-connection.ts';
import { Mesh } from '../../src/net/mesh/mesh.ts';
import { Negotiation } from '../../src/net/mesh/negotiation.ts';
import { Ring } from '../../src/net/mesh/neighbours.ts';
import {
  decodeSignal,
  encryptSignal,
  signalInfo,
  signDescription,
  type VerifiedDescription,
  verifyDescription,
} from '../../src/net/mesh/signal-proof.ts';
import {
  FakePeerNetwork,
  TestClient,
  TestWorld,
  twoInAPool,
  VirtualTime,
} from '../../testing/index.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const subtle = globalThis.crypto.subtle as unknown as Parameters<typeof createWebCrypto>[0];
const crypto = createWebCrypto(subtle);

const NO_PATHS = { stun: [], turn: undefined, relayOnly: false };

t.test('WebCrypto verifies all kinds of signatures', async (t) => {
  signatureVerifierSuite(t, async (checks) => {
    const verdicts = await Promise.all(
      checks.map((check) =>
        check.kind === 'p256'
          ? crypto.verifyP256(check.point, check.message, check.signature)
          : crypto.verifyCose(check.key, check.message, check.signature),
      ),
    );
    return verdicts.every((verdict) => verdict);
  });
});

const FINGERPRINT = Array.from({ length: 32 }, () => 'AB').join(':');
const sdpWith = (...fingerprints: string[]) =>
  utf8(['v=0', ...fingerprints.map((f) => `a=fingerprint:${f}`), ''].join('\r\n'));
const sdp = sdpWith(`sha-256 ${FINGERPRINT}`);

t.test(
  'a description is accepted only unchanged, for this pair of devices, and while it is recent',
  async (t) => {
    const device = createTestDevice();
    const pool = randomBytes(32);
    const to = randomBytes(32);
    const time = 1_790_000_000_000;
    const unsigned: Omit<SignedDescription, 'sig'> = {
      type: 'description',
      pool,
      from: device.id,
      to,
      connection: randomBytes(16),
      role: 'offer',
      sdp,
      time,
    };
    const sign = async (message: Uint8Array) => device.sign(message);
    const signed = await signDescription(unsigned, sign);
    const party = { pool, from: device.id, to, point: device.keys.sign, nowMs: time };
    const good = await verifyDescription(crypto, signed, party);
    t.ok(good.ok);

    const swapped = sdpWith(`sha-256 ${FINGERPRINT.replace('AB', 'AC')}`);
    const hash = sha256Bytes(sdp);
    const relayed: readonly (readonly [
      string,
      SignedDescription,
      Partial<typeof party>,
      string,
    ])[] = [
      ['the relay swaps the fingerprint', { ...signed, sdp: swapped }, {}, 'PEER_BINDING'],
      [
        'an offer is turned into an answer',
        { ...signed, role: 'answer', offer: hash },
        {},
        'PEER_BINDING',
      ],
      ['an answer that names no offer', { ...signed, role: 'answer' }, {}, 'PEER_BINDING'],
      ['another connection', { ...signed, connection: randomBytes(16) }, {}, 'PEER_BINDING'],
      ['replayed to another device', signed, { to: randomBytes(32) }, 'PEER_BINDING'],
      ['replayed into another pool', signed, { pool: randomBytes(32) }, 'PEER_BINDING'],
      ['told to be by another device', signed, { from: randomBytes(32) }, 'PEER_BINDING'],
      ['signed by somebody else', signed, { point: createTestDevice().keys.sign }, 'PEER_BINDING'],
      ['replayed an hour later', signed, { nowMs: time + 3_600_000 }, 'PEER_BINDING'],
    ];
    for (const [name, description, change, code] of relayed) {
      const verdict = await verifyDescription(crypto, description, { ...party, ...change });
      t.match(verdict, { ok: false, code }, name);
    }
    const wrongSdps = [
      sdpWith(),
      sdpWith(`sha-256 ${FINGERPRINT}`, `sha-256 ${FINGERPRINT}`),
      sdpWith(`sha-1 ${FINGERPRINT}`),
      Uint8Array.of(0xff, 0xfe),
    ];
    for (const wrong of wrongSdps) {
      const own = await signDescription({ ...unsigned, sdp: wrong }, sign);
      const verdict = await verifyDescription(crypto, own, party);
      t.match(verdict, { ok: false, code: 'PEER_FINGERPRINT' });
    }
  },
);

t.test('[CLI-1] a sealed signal opens only for its recipient, sender and pool', async (t) => {
  const pairs = new Map<string, CryptoKeyPair>();
  const store: KeyStore = {
    get: async (name) => pairs.get(name),
    put: async (name, pair) => void pairs.set(name, pair),
    delete: async (name) => void pairs.delete(name),
  };
  const keys = createDeviceKeys(subtle, store);
  const { ecdh } = await keys.create('me');
  const [pool, from, to] = [randomBytes(32), randomBytes(32), randomBytes(32)];
  const info = signalInfo(pool, from, to);
  const signal = { type: 'restart' as const, pool, connection: randomBytes(16) };
  const encrypted = await encryptSignal(crypto, signal, ecdh, info);
  const plain = await keys.open('me', encrypted, info);
  t.match(decodeSignal(plain!, pool), { ok: true, value: { type: 'restart' } });
  t.match(decodeSignal(plain!, randomBytes(32)), { ok: false, code: 'PEER_BINDING' });
  t.equal(await keys.open('me', encrypted, signalInfo(pool, to, from)), undefined);
  t.equal(await keys.open('me', encrypted, signalInfo(randomBytes(32), from, to)), undefined);
  t.equal(await keys.open('me', encrypted.subarray(0, 60), info), undefined);
  t.equal(await keys.open('me', randomBytes(200), info), undefined);
  await keys.remove('me');
  t.equal(await keys.load('me'), undefined);
});

t.test('a later description with another certificate closes the connection', async (t) => {
  const time = new VirtualTime();
  const network = new FakePeerNetwork(time);
  const events = {
    onNegotiationNeeded: () => {},
    onCandidate: () => {},
    onChannel: () => {},
    onState: () => {},
  };
  const [near, far, evil] = [0, 1, 2].map(() => network.port().create(NO_PATHS, events));
  const broken: string[] = [];
  const negotiation = new Negotiation(near!, true, {
    sendDescription: async () => {},
    sendCandidate: () => {},
    onBroken: (reason) => broken.push(reason),
  });
  const offerOf = async (connection: typeof far): Promise<VerifiedDescription> => {
    const { sdp: text } = await connection!.setLocalDescription();
    const bytes = utf8(text);
    const fingerprint = sha256Bytes(bytes);
    const description = { role: 'offer', sdp: bytes } as SignedDescription;
    return { description, sdp: text, fingerprint };
  };
  negotiation.onRemoteDescription(await offerOf(far));
  await time.pass(1);
  t.same(broken, []);
  negotiation.onRemoteDescription(await offerOf(evil));
  await time.pass(1);
  t.same(broken, ['fingerprint']);
});

t.test(
  '[CLI-2] a device whose live certificate is not the announced one is never connected',
  async (t) => {
    const world = new TestWorld();
    world.peers.liveFingerprint = () => randomBytes(32);
    const a = world.device().open(world.adminFragment);
    await a.succeeds(a.rockpool.createAccount());
    await a.succeeds(a.rockpool.createPool('x'));
    const b = world.device().open(await a.inviteFragment());
    await b.succeeds(b.rockpool.createAccount());
    await world.time.pass(30_000);
    t.equal(a.connectedDevices + b.connectedDevices, 0);
    world.peers.liveFingerprint = () => new Uint8Array(0);
    await world.time.pass(30_000);
    t.equal(a.connectedDevices + b.connectedDevices, 0, 'an empty answer is a mismatch too');
    world.peers.liveFingerprint = (fingerprint) => fingerprint;
    await world.time.until('connected', () => a.connectedDevices === 1 && b.connectedDevices === 1);
    await a.stop();
    await b.stop();
  },
);

t.test('a broken path is replaced, and a lost connection is opened again', async (t) => {
  const { world, a, b } = await twoInAPool();
  world.peers.breakAllPaths();
  await a.sendText('while the path is cut');
  await world.time.until('healed', () => b.texts.length === 1);
  world.peers.closeAll();
  await world.time.until('noticed', () => a.connectedDevices === 0);
  await world.time.until('again', () => a.connectedDevices === 1 && b.connectedDevices === 1);
  await b.sendText('over a new connection');
  await world.time.until('told', () => a.texts.length === 2);
  t.same(a.texts, b.texts);
  await a.stop();
  await b.stop();
});

t.test(
  '[CLI-6] a device that crashed is connected again before its old connection times out',
  async (t) => {
    for (const crashes of ['a', 'b'] as const) {
      const { world, placeA, placeB, a, b } = await twoInAPool();
      const [gone, place, stays] = crashes === 'a' ? [a, placeA, b] : [b, placeB, a];
      await world.time.pass(10_000);
      await gone.losePower();
      const before = world.time.nowMs();
      const again = place.open();
      await world.time.until('connected', () => again.connectedDevices === 1);
      t.ok(world.time.nowMs() - before < 5_000, `after ${world.time.nowMs() - before} ms`);
      await again.sendText('from the new tab');
      await world.time.until('told', () => stays.texts.length === 1);
      await stays.sendText('and back');
      await world.time.until('told', () => again.texts.length === 2);
      await stays.stop();
      await again.stop();
    }
  },
);

function ringOf(ids: readonly string[]) {
  const ring = new Ring();
  for (const id of ids) ring.add(id);
  return new Map(ids.map((id) => [id, new Set(ring.neighbours(id))]));
}

t.test(
  '[CLI-7] the mesh is full up to eight devices; above, it is connected with few connections',
  (t) => {
    const id = fc.uint8Array({ minLength: 32, maxLength: 32 }).map(toHex);
    const ids = fc.uniqueArray(id, { minLength: 1, maxLength: 60, size: 'max' });
    let links = 0;
    let few = 0;
    fc.assert(
      fc.property(ids, id, (all, newcomer) => {
        const ring = ringOf(all);
        const reached = new Set([all[0]!]);
        for (const each of reached) {
          for (const next of ring.get(each) ?? []) {
            if (!ring.get(next)?.has(each)) throw new Error('one end would not connect');
            reached.add(next);
          }
        }
        if (reached.size < all.length) return false;
        if (all.length <= FULL_MESH_DEVICES_MAX) return ring.get(all[0]!)?.size === all.length - 1;
        for (const { size } of ring.values()) links += size;
        few += all.length * 2 * Math.log2(all.length);
        // A new device opens some connections. All others stay as they are.
        const grown = ringOf([...new Set([...all, newcomer])]);
        return all.every((each) =>
          [...(grown.get(each) ?? [])].every(
            (next) => next === newcomer || ring.get(each)?.has(next),
          ),
        );
      }),
    );
    t.ok(links < few, `${links} links`);
    t.same(new Ring().neighbours('c'), [], 'who is not online itself connects to nobody');
    t.end();
  },
);

const IDLE_CLOCK = { nowMs: () => 0, after: () => () => {} };

t.test('a peer that reads nothing is disconnected before it fills the memory', (t) => {
  const channel = { label: 'control', bufferedBytes: 0, send: () => true, close: () => {} };
  let closed = 0;
  const rtc = { createChannel: () => channel, close: () => closed++ };
  const parties = {
    pool: randomBytes(32),
    self: randomBytes(32),
    remote: randomBytes(32),
    remoteUser: randomBytes(32),
    remotePoint: randomBytes(65),
    connection: randomBytes(16),
    initiator: true,
  };
  const deps = {
    platform: { clock: IDLE_CLOCK, peers: { create: () => rtc } },
    answerTimeoutMs: 4_000,
    paths: () => NO_PATHS,
    onClosed: () => {},
  } as unknown as ConstructorParameters<typeof DeviceConnection>[1];
  const connection = new DeviceConnection(parties, deps, NO_PATHS);
  t.equal(connection.send({ type: 'pong', time: 1 }), true);
  channel.bufferedBytes = CONTROL_BUFFER_MAX_BYTES + 1;
  t.equal(connection.send({ type: 'pong', time: 2 }), false);
  t.equal(closed, 1);
  t.equal(connection.closed, true);
  t.end();
});

t.test('signals of invented senders use a bounded number of queues', async (t) => {
  let refreshes = 0;
  const mesh = new Mesh({
    platform: { clock: IDLE_CLOCK },
    self: () => ({ device: randomBytes(32) }),
    device: () => undefined,
    pendingChainReads: async () => {},
    refreshChains: () => {
      refreshes++;
      return new Promise(() => {});
    },
  } as unknown as ConstructorParameters<typeof Mesh>[0]);
  const [id, body] = [randomBytes(32), randomBytes(99)];
  for (let i = 0; i < 2 * SIGNAL_SENDERS_MAX; i++) {
    const from = randomBytes(32);
    mesh.onSignal({ type: 'signal', pool: [0, id], user: [0, id], from, body });
  }
  await new Promise(setImmediate);
  t.equal(refreshes, SIGNAL_SENDERS_MAX);
});

t.test('a device that signs slowly still sends its hello first', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  await b.stop();
  const platform = placeB.platform();
  const sign: typeof platform.keys.sign = async (name, message) => {
    await new Promise<void>((resolve) => world.time.after(300, resolve));
    return platform.keys.sign(name, message);
  };
  const slow = createRockpool({ ...platform, keys: { ...platform.keys, sign } });
  const again = new TestClient(world, slow, {});
  await world.time.until(
    'connected',
    () => again.connectedDevices === 1 && a.connectedDevices === 1,
  );
  await again.sendText('slowly');
  await world.time.until('told', () => a.texts.length === 1);
  t.same(a.texts, ['slowly']);
  await a.stop();
  await again.stop();
});

t.test('pages of an online list that a broken socket left unfinished do not count', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const third = world.device(placeA.authenticator).open();
  const gone = b.view.me?.deviceId ?? '';
  world.cluster.tamper = (frame) =>
    frame.type === 'online' && frame.more === 0 ? undefined : frame;
  await third.succeeds(third.rockpool.signIn());
  await world.time.pass(1_000);
  third.breakNodePath();
  await b.stop();
  world.cluster.tamper = (frame) => frame;
  await world.time.pass(30_000);
  const isOnline = (device = '') => third.engine.mesh.isOnline(third.pool.id, device);
  t.same([isOnline(a.view.me?.deviceId), isOnline(gone)], [true, false]);
});

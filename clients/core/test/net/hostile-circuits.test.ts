// Members who misuse circuits, as the relay or as one of the ends.

import { type ChannelFrame, fromHex } from '@rockpool/protocol';
import { type CircuitOffer, encodeBulkPiece } from '@rockpool/protocol/circuit';
import t from 'tap';
import { RELAY_IDLE_MS } from '../../src/net/limits.ts';
import { relayTo } from '../../src/net/mesh/scores.ts';
import { userOf } from '../../testing/conversation.ts';
import { FakeLinks } from '../../testing/fake-links.ts';
import { contentHash, hashOf, untilComplete } from '../../testing/files.ts';
import { fileOf, reopen, stopAll, type TestClient } from '../../testing/index.ts';
import {
  type Changes,
  changeSent,
  connectionTo,
  deviceOf,
  pathTo,
  relayedPair,
  relayPenalties,
  sentBy,
} from '../../testing/relayed-pair.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const isData = (frame: ChannelFrame) => frame.type === 'circuitData';
const flipped = (bytes: Uint8Array) => bytes.map((it, at) => (at === bytes.length - 1 ? ~it : it));
const pairsOf = ({ engine }: TestClient) => engine.mesh.relayedPairs().length;

function once<T>(change: (value: T) => T | undefined) {
  let calls = 0;
  return (value: T) => (++calls === 3 ? change(value) : value);
}

const HOSTILE_RELAYS: Record<string, (relay: TestClient) => Changes> = {
  'changes a byte of a file': () => ({ bulk: once(flipped) }),
  'drops one piece': () => ({ bulk: once<Uint8Array>(() => undefined) }),
  'changes a message': () => ({
    control: (it) => (it.type === 'circuitData' ? { ...it, piece: flipped(it.piece) } : it),
  }),
  'drops all pieces': () => ({ control: (it) => (isData(it) ? undefined : it) }),
  'drops only the pieces of files': () => ({ bulk: () => undefined }),
  'gives no credit': () => ({ control: (it) => (it.type === 'circuitCredit' ? undefined : it) }),
  'delays all pieces': (relay) => {
    for (const connection of relay.engine.mesh.connections()) {
      const send = connection.send.bind(connection);
      connection.send = (frame) => {
        if (isData(frame)) relay.world.time.after(6_000, () => send(frame));
        return isData(frame) || send(frame);
      };
    }
    return {};
  },
};

for (const [deed, changes] of Object.entries(HOSTILE_RELAYS)) {
  t.test(`[CIR-3] [CIR-4] a relay that ${deed} gets a strike, and is replaced`, async (t) => {
    const { world, relay, a, b, joinPool, untilThrough } = await relayedPair();
    const honest = await joinPool();
    await world.time.pass(1_000);
    changeSent(relay, changes(relay));
    const content = new Uint8Array(randomBytes(2 * 1024 * 1024));
    const offered = a.rockpool.offerFile(a.pool.id, fileOf('a.bin', content), {
      whisperTo: userOf(b),
    });
    const { entryId } = await a.succeeds(offered);
    await untilThrough(honest, 45_000);
    await untilComplete(b, entryId);
    t.equal(await contentHash(b, entryId), hashOf(content));
    t.ok(relayPenalties(relay, a, b).some((penalty) => penalty > 0));
    t.same(relayPenalties(honest, a, b), [0, 0]);
    await stopAll(a, b, relay, honest);
  });
}

for (const type of ['circuitOffer', 'circuitAnswer'] as const) {
  t.test(`[CIR-2] a relay cannot put its own key into a ${type}`, async (t) => {
    const { world, relay, a, b } = await relayedPair();
    const { pub: key } = await relay.engine.platform.crypto.createInviteKey();
    let pieces = 0;
    let changed = 0;
    changeSent(relay, {
      control: (frame) => {
        if (isData(frame)) pieces++;
        if (frame.type !== type) return frame;
        changed++;
        return { ...frame, key };
      },
    });
    await relay.succeeds(relay.rockpool.setRelayQuota(0));
    await world.time.pass(1_000);
    await relay.succeeds(relay.rockpool.setRelayQuota(1e9));
    pieces = 0;
    await world.time.pass(30_000);
    t.ok(changed > 0);
    t.equal(pieces, 0, 'neither end sends anything');
    t.same([pathTo(a, b)?.path, pathTo(b, a)?.path], ['unreachable', 'unreachable']);
    await stopAll(a, b, relay);
  });
}

t.test('[CIR-2] a replayed circuit opens nothing, and ends nothing', async (t) => {
  const { world, strict, relay, a, b, places, untilThrough } = await relayedPair();
  // The device with the higher id offers.
  const [offering, victim] = deviceOf(a) > deviceOf(b) ? [a, b] : [b, a];
  await relay.succeeds(relay.rockpool.setRelayQuota(0));
  await world.time.pass(1_000);
  const sent = sentBy(offering);
  await relay.succeeds(relay.rockpool.setRelayQuota(1e9));
  await untilThrough(relay);
  const recorded = sent.filter((it) => it.type === 'circuitOffer' || isData(it));
  const replay = async (to: TestClient, frames: readonly ChannelFrame[]) => {
    const answers = sentBy(to);
    for (const frame of frames) {
      connectionTo(relay, to).send(frame);
      await world.time.pass(50);
    }
    return answers.map(({ type }) => type).filter((type) => type.startsWith('circuit'));
  };
  await world.time.pass(1_000);
  t.same(await replay(victim, recorded.slice(0, 1)), [], 'an offer that it knows is ignored');
  t.equal(pathTo(victim, offering)?.path, 'relayed');

  await stopAll(offering, victim);
  const again = await reopen(places.get(victim)!);
  strict.add(again.tab);
  await again.until('connected', () => again.connectedDevices === 1);
  t.same(
    await replay(again, recorded),
    ['circuitAnswer', 'circuitEnd'],
    'after a restart, its key is new',
  );
  t.equal(again.connectedDevices, 1);
  await stopAll(again, relay);
});

/** An offer of `from` that no device has signed. The relay cannot tell. */
function madeUpOffer(from: TestClient, to: TestClient, via: TestClient): CircuitOffer {
  const [fromId, toId, viaId] = [from, to, via].map((it) => fromHex(deviceOf(it))!);
  return {
    type: 'circuitOffer',
    ...{ circuit: randomBytes(16), from: fromId!, to: toId!, via: viaId! },
    ...{ key: randomBytes(65), time: 0, poolHead: [0, randomBytes(32)], sig: randomBytes(64) },
  };
}

t.test('[CIR-5] two members cannot hold endless circuits, or exceed the window', async (t) => {
  const { world, strict, relay, a, b } = await relayedPair();
  strict.clear();
  await a.until('direct', () => pathTo(a, b)?.path === 'direct' && pairsOf(relay) === 0);
  // `b` answers whatever `a` offers, and ends nothing.
  changeSent(b, {
    control: (frame) => {
      if (frame.type !== 'circuitEnd') return frame;
      const { key, sig, poolHead } = madeUpOffer(a, b, relay);
      return { type: 'circuitAnswer', circuit: frame.circuit, key, sig, poolHead };
    },
  });
  const toRelay = connectionTo(a, relay);
  const open = async () => {
    const offer = madeUpOffer(a, b, relay);
    toRelay.send(offer);
    await world.time.pass(10);
    return offer.circuit;
  };
  for (let i = 0; i < 100; i++) await open();
  t.equal(pairsOf(relay), 1, 'a pair has one circuit');
  await world.time.pass(2 * RELAY_IDLE_MS);
  t.equal(pairsOf(relay), 0, 'which ends when it carries nothing');

  toRelay.send({ ...madeUpOffer(a, b, relay), from: randomBytes(32) });
  await world.time.pass(10);
  t.equal(pairsOf(relay), 0, 'nobody offers in the name of another device');

  const circuit = await open();
  const links = new FakeLinks();
  links.uploadRates.set(relay.tab, 100_000);
  world.peers.links = links;
  for (let i = 0; i < 100; i++) toRelay.sendBulk(encodeBulkPiece(circuit, randomBytes(60_000)));
  await world.time.pass(100);
  t.equal(pairsOf(relay), 0, 'sending without credit ends the circuit');
  t.ok(connectionTo(relay, b).bulkBufferedBytes < 1.6 * 1024 * 1024);
  t.equal(connectionTo(relay, a).score.penalty('neighbour'), 1);

  // Each new circuit gets its answer ahead of the blocks that wait.
  for (let round = 0; round < 10; round++) {
    const next = await open();
    for (let i = 0; i < 16; i++) toRelay.sendBulk(encodeBulkPiece(next, randomBytes(60_000)));
    await world.time.pass(10);
  }
  t.ok(
    connectionTo(relay, b).bulkBufferedBytes < 3.6 * 1024 * 1024,
    'new circuits bring no endless credit',
  );
  await stopAll(a, b, relay);
});

t.test('[MESH-7] a member can neither frame a relay nor keep two others apart', async (t) => {
  const { world, relay, a, b, joinPool, untilThrough } = await relayedPair();
  const hostile = await joinPool('strict');
  const forger = await joinPool();
  await forger.succeeds(forger.rockpool.setRelayQuota(0));
  changeSent(hostile, {
    control: (it) => (it.type === 'circuitData' ? { ...it, piece: flipped(it.piece) } : it),
  });
  const { score } = connectionTo(a, relay);
  await a.until('the relay rests for that pair', () => score.rests(relayTo(deviceOf(hostile))));
  await relay.succeeds(relay.rockpool.setRelayQuota(0));
  await world.time.pass(100);
  for (let i = 0; i < 30; i++) {
    world.time.after(i * 200, () => {
      connectionTo(forger, a).send(madeUpOffer(b, a, forger));
      connectionTo(forger, b).send(madeUpOffer(a, b, forger));
    });
  }
  await world.time.pass(100);
  await relay.succeeds(relay.rockpool.setRelayQuota(1e9));
  await untilThrough(relay, 2_000);
  await world.time.pass(6_000);
  t.same(relayPenalties(relay, a, b), [0, 0]);
  await stopAll(a, b, relay, hostile, forger);
});

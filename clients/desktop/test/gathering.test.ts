// libdatachannel, which the agent uses, and werift, another implementation, gather candidates with our STUN server. With
// several servers, the agent chooses one that answers.

import { parseCandidate } from '@rockpool/client-core';
import { Side } from '@rockpool/client-core/suites';
import { startStunServer } from '@rockpool/stun';
import t from 'tap';
import { RTCPeerConnection } from 'werift';
import { type NativePeers, nativePeers } from '../src/platform/adapters/peer-connections.ts';
import { TranslatedStun } from '../testing/index.ts';

const ATTEMPTS = 6;

/** Connects two peers, and resolves to the public address that the first one learned from these servers. */
async function gather(peers: NativePeers, stun: readonly string[]): Promise<string> {
  const paths = { stun, turn: undefined, relayOnly: false };
  const [left, right] = [new Side(peers, true, {}, paths), new Side(peers, false, {}, paths)];
  const { promise, resolve } = Promise.withResolvers<string>();
  left.connectSignals(right);
  const { sendSignal } = left;
  left.sendSignal = (signal) => {
    sendSignal(signal);
    if (signal.type !== 'candidate') return;
    const candidate = parseCandidate(signal.candidate);
    if (candidate?.kind === 'srflx') resolve(`${candidate.address} ${candidate.port}`);
  };
  const channel = left.create('control');
  const learned = await promise;
  await channel.until('open', () => channel.isOpen);
  left.connection.close();
  right.connection.close();
  return learned;
}

for (const batched of [true, false]) {
  const mode = batched ? 'in batches' : 'one by one';
  t.test(`libdatachannel learns its address from our STUN server, ${mode}`, async (t) => {
    const stun = await TranslatedStun.start({ batched });
    t.teardown(() => stun.stop());
    const peers = nativePeers();
    t.teardown(() => peers.close());
    t.ok(stun.told.has(await gather(peers, [stun.url])), 'as the server saw it');
  });
}

for (const batched of [true, false]) {
  const mode = batched ? 'in batches' : 'one by one';
  t.test(`werift learns its address from our STUN server, ${mode}`, async (t) => {
    const stun = await TranslatedStun.start({ batched });
    t.teardown(() => stun.stop());
    const connection = new RTCPeerConnection({
      iceServers: [{ urls: stun.url }],
      iceUseIpv6: false,
      iceAdditionalHostAddresses: ['127.0.0.1'],
    });
    t.teardown(() => connection.close());
    const learned = new Promise<string>((resolve) => {
      connection.onIceCandidate.subscribe((candidate) => {
        const read = parseCandidate(candidate?.candidate ?? '');
        if (read?.kind === 'srflx') resolve(`${read.address} ${read.port}`);
      });
    });
    connection.createDataChannel('any');
    await connection.setLocalDescription(await connection.createOffer());
    t.ok(stun.told.has(await learned), 'as the server saw it');
  });
}

t.test('every connection uses a STUN server that answers', async (t) => {
  const stun = await TranslatedStun.start({ batched: true });
  t.teardown(() => stun.stop());
  const dead = await startStunServer({ port: 0, addresses: ['127.0.0.1'] });
  await dead.close();
  const silent = ['127.0.0.1', '127.0.0.3', '[::1]'].map((host) => `stun:${host}:${dead.port}`);
  const peers = nativePeers();
  t.teardown(() => peers.close());
  const urls = [...silent, stun.url];
  await peers.prepare?.(urls);
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    t.ok(stun.told.has(await gather(peers, urls)), `connection ${attempt}`);
  }
});

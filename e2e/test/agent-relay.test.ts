// Connections through a real TURN server, and whether a device that hides its address reveals it.

import { Side, type SideSignal } from '@rockpool/client-core/suites';
import { nativePeers } from '@rockpool/desktop';
import { revealedBy, TurnServer } from '@rockpool/desktop/testing';
import { requirePrograms } from '@rockpool/system/testing';
import t, { type Test } from 'tap';

requirePrograms({ turnserver: 'coturn' });

/** Two connected peers; `signals` contains everything that each of them sent. */
async function connectPeers(t: Test, turn: TurnServer, hidden: readonly [boolean, boolean]) {
  const peers = nativePeers();
  t.teardown(() => peers.close());
  const server = { urls: [turn.url], ...turn.credentials() };
  const [left, right] = hidden.map((relayOnly, index) => {
    return new Side(peers, index === 0, {}, { stun: [], turn: server, relayOnly });
  });
  if (left === undefined || right === undefined) throw new Error('two sides');
  const signals: { left: SideSignal[]; right: SideSignal[] } = { left: [], right: [] };
  left.connectSignals(right);
  const { sendSignal: toRight } = left;
  const { sendSignal: toLeft } = right;
  left.sendSignal = (signal) => {
    signals.left.push(signal);
    toRight(signal);
  };
  right.sendSignal = (signal) => {
    signals.right.push(signal);
    toLeft(signal);
  };
  return { left, right, signals };
}

function reveals(signals: readonly SideSignal[]): readonly string[] {
  return revealedBy(signals.map((each) => (each.type === 'candidate' ? each.candidate : each.sdp)));
}

/** Blocks this thread, as on an overloaded machine, so that no datagram is read. */
function blockThread(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

t.test('[CLI-12] a hidden device connects through the relay and reveals no address', async (t) => {
  const turn = await TurnServer.start();
  t.teardown(() => turn.stop());
  for (const leftStarts of [true, false]) {
    const { left, right, signals } = await connectPeers(t, turn, [true, true]);
    const [first, second] = leftStarts ? [left, right] : [right, left];
    first.create('control');
    await second.channel('control').until('open', () => second.channel('control').isOpen);
    t.equal((await left.connection.stats()).relayed, true);
    t.same(reveals(signals.left), []);
    t.same(reveals(signals.right), []);
    for (const sent of [signals.left, signals.right]) {
      t.ok(sent.some((each) => JSON.stringify(each).includes('typ relay')));
    }
  }
});

t.test('a device that was blocked during its relay allocation still gets a relay', async (t) => {
  const turn = await TurnServer.start();
  t.teardown(() => turn.stop());
  const { left, right } = await connectPeers(t, turn, [true, true]);
  const { sendSignal } = left;
  left.sendSignal = (signal) => {
    sendSignal(signal);
    // The library sends its request from another thread, and retransmits it after half a second without a response.
    if (signal.type === 'description') blockThread(700);
  };
  left.create('control');
  await right.channel('control').until('open', () => right.channel('control').isOpen);
  t.equal((await right.connection.stats()).relayed, true);
});

t.test('tryRelay() sends data through the relay and reports the result', async (t) => {
  const turn = await TurnServer.start();
  t.teardown(() => turn.stop());
  const peers = nativePeers();
  t.teardown(() => peers.close());
  const outcome = async (credentials: { username: string; credential: string }) => {
    return (await peers.tryRelay?.({ urls: [turn.url], ...credentials }))?.outcome;
  };
  t.equal(await outcome(turn.credentials()), 'works');
  t.equal(await outcome({ ...turn.credentials(), credential: 'another' }), 'refused');
  await turn.stop();
  t.equal(await outcome(turn.credentials()), 'silent');
});

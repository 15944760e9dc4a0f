// The decisions of a call, over a browser's connection that does nothing by itself.
import { setImmediate as settled } from 'node:timers/promises';
import type { CallSignal, Rockpool } from '@rockpool/client-core';
import t, { type Test } from 'tap';
import { CallConnection } from '../src/features/calls/call-connection.ts';
import { Calling } from '../src/features/calls/calling.ts';
import { encodingOf } from '../src/features/calls/rates.ts';

class FakeConnection {
  static made: FakeConnection[] = [];
  connectionState = 'new';
  localDescription: { sdp: string } | undefined;
  remoteDescription: { sdp: string } | undefined;
  onicecandidate: ((event: object) => void) | undefined;

  constructor() {
    FakeConnection.made.push(this);
  }

  createOffer = async () => ({ sdp: 'offer' });
  /** Browsers find the first candidate before this resolves. */
  async setLocalDescription(description = { sdp: 'answer' }) {
    this.localDescription = description;
    this.onicecandidate?.({ candidate: { candidate: 'early' } });
  }
  async setRemoteDescription(description: { sdp: string }) {
    this.remoteDescription = description;
  }
  close() {
    this.connectionState = 'closed';
  }
  addTransceiver() {}
  setConfiguration() {}
  getTransceivers = () => [];
  getReceivers = () => [];
}
Object.assign(globalThis, { RTCPeerConnection: FakeConnection });

function newConnection(t: Test, isOffering: boolean, isAllowed = true) {
  let nowMs = 0;
  t.capture(performance, 'now', () => nowMs);
  FakeConnection.made = [];
  const signals: CallSignal[] = [];
  const connection = new CallConnection({
    isOffering,
    signal: (signal) => signals.push(signal),
    paths: async () => (isAllowed ? { stun: [], turn: undefined, relayOnly: false } : undefined),
    sent: () => ({ tracks: {}, others: 1 }),
  });
  /** Resolves to the kinds of the signals that were sent meanwhile. */
  const after = async (ms: number, act = () => connection.check()) => {
    const before = signals.length;
    nowMs += ms;
    act();
    await settled();
    return signals
      .slice(before)
      .map(({ kind }) => kind)
      .join();
  };
  const hears = (kind: CallSignal['kind'], round: number, text = '') =>
    after(0, () => connection.onSignal({ kind, round, text }));
  return { connection, signals, after, hears };
}

t.test('an offer comes before its candidates, and is replaced if nobody answers', async (t) => {
  const { after } = newConnection(t, true);
  t.equal(await after(0), 'offer,candidate');
  t.equal(await after(1_999), '');
  t.equal(await after(1), 'offer,candidate');
});

t.test(
  'a late answer to a replaced offer is ignored, and a current one gives ICE time',
  async (t) => {
    const { after, hears, signals } = newConnection(t, true);
    await after(0);
    await after(2_000);
    await hears('answer', signals[0]!.round, 'late');
    t.equal(FakeConnection.made[0]?.remoteDescription, undefined);
    await hears('answer', signals.at(-1)!.round, 'current');
    t.equal(FakeConnection.made[0]?.remoteDescription?.sdp, 'current');
    t.same([await after(4_999), await after(1)], ['', 'offer,candidate']);
  },
);

t.test('after an answer that came too late, the next one gets more time', async (t) => {
  const { after, hears, signals } = newConnection(t, true);
  await after(0);
  await after(2_000);
  await hears('answer', signals[0]!.round);
  t.same([await after(3_999), await after(1)], ['', 'offer,candidate']);
});

t.test('the other side asks for an offer, and answers only newer ones', async (t) => {
  const { after, hears } = newConnection(t, false);
  t.same([await after(0), await after(499), await after(1)], ['request', '', 'request']);
  t.equal(await hears('offer', 5, 'a=fingerprint:A'), 'answer,candidate');
  t.equal(await hears('offer', 4, 'a=fingerprint:A'), '');
  await hears('offer', 6, 'a=fingerprint:A');
  t.equal(FakeConnection.made.length, 1);
  await hears('offer', 7, 'a=fingerprint:B');
  t.same(
    FakeConnection.made.map((it) => it.connectionState),
    ['closed', 'new'],
    'another certificate needs another connection',
  );
});

t.test('a connection that breaks is reconnecting, and after 20 s has no path', async (t) => {
  const { connection, after } = newConnection(t, true);
  const phaseAfter = async (ms: number, connectionState: string) => {
    for (const connection of FakeConnection.made) connection.connectionState = connectionState;
    await after(ms);
    return connection.state.get().phase;
  };
  t.equal(await phaseAfter(0, 'new'), 'connecting');
  t.equal(await phaseAfter(250, 'connected'), 'connected');
  t.equal(await phaseAfter(250, 'failed'), 'reconnecting');
  t.equal(await phaseAfter(20_001, 'failed'), 'noPath');
  t.equal(await phaseAfter(250, 'connected'), 'connected');
});

t.test('a device that may not show its address makes no connection', async (t) => {
  t.capture(console, 'warn');
  const { after } = newConnection(t, true, false);
  t.equal(await after(0), '');
  t.same(FakeConnection.made, []);
});

t.test(
  'the copies of a picture share the uplink, and a face beside a screen is small',
  async (t) => {
    t.same(encodingOf('camera', 0, false), { maxBitrate: 2_000_000, scaleResolutionDownBy: 1 });
    t.same(encodingOf('camera', 4, false), { maxBitrate: 500_000, scaleResolutionDownBy: 1.5 });
    t.same(encodingOf('camera', 1, true), { maxBitrate: 500_000, scaleResolutionDownBy: 2 });
    t.same(encodingOf('screen', 3, true), { maxBitrate: 1_000_000 });
    t.same(encodingOf('microphone', 7, true), { priority: 'high' });
  },
);

t.test('starting a call rings, and accepting one does not ring back', async (t) => {
  const nothing = () => {};
  const events = { addEventListener: nothing, removeEventListener: nothing };
  Object.assign(globalThis, events, { window: events, document: events });
  Object.defineProperty(globalThis, 'localStorage', {
    configurable: true,
    value: { getItem: () => null },
  });
  const rung: string[] = [];
  const rockpool = {
    joinCall: async () => ({ ok: true, value: { setMedia: nothing, leave: nothing } }),
    ring: async (poolId: string) => rung.push(poolId),
  } as unknown as Rockpool;
  for (const [poolId, isAnswer] of [['started', false] as const, ['accepted', true] as const]) {
    const call = new Calling(rockpool, poolId, { isAnswer });
    await settled();
    call.leave();
  }
  t.same(rung, ['started']);
});

// Contract tests for a platform's peer connections. Both sides use the same port; compatibility between
// platforms has its own test.

import { CHANNEL_FRAME_BYTES_MAX, sdpFingerprint } from '@rockpool/protocol';
import type { PathMeasurement } from '../../src/base/network/measurement.ts';
import type { PeerConnectionPort } from '../../src/base/ports.ts';
import { type TestChannel, TestSide } from './connected-peers.ts';
import { isEqual, isRefused, pattern, type SuiteTest, withTimeout } from './suite-test.ts';

const POLLS_MAX = 6000;

export interface Transport {
  readonly left: PeerConnectionPort;
  readonly right: PeerConnectionPort;
}

const LOW_MARK_BYTES = 256 * 1024;
const BUFFERED_BYTES = 8 * 1024 * 1024;
const GLARES = 8;
const PROBES = 50;
const SIZES = [1, 2, 100, 1_200, 16_384, 16_385, 65_535, CHANNEL_FRAME_BYTES_MAX] as const;

const GARBAGE = [
  '',
  'v=0',
  'v=0\r\n',
  '{"sdp":true}',
  'v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\nm=nothing\r\n',
  '\u0000'.repeat(100),
] as const;

const NO_CANDIDATES = [
  'candidate:',
  'candidate:1 1 UDP 1 nowhere x typ host',
  'nonsense',
  'candidate:1 1 UDP 2116026111 300.1.1.1 99999 typ host',
] as const;

export function transportSuite(t: SuiteTest, { left, right }: Transport): void {
  const test = (name: string, run: (t: SuiteTest, pair: Pair) => Promise<void>) =>
    t.test(name, async (t) => {
      const pair = new Pair(left, right);
      try {
        await run(t, pair);
      } finally {
        pair.close();
      }
    });

  test('both sides see the certificate that the descriptions announce', async (t, pair) => {
    const before = pair.left.connection.remoteFingerprint();
    t.ok(
      before === 'unavailable' || before.length === 0,
      'there is no certificate before the connection opens',
    );
    await pair.connect('control', 'bulk');
    for (const [side, other] of pair.bothWays()) {
      const announced = sdpFingerprint(other.sdp ?? '');
      const live = side.connection.remoteFingerprint();
      if (live !== 'unavailable') t.ok(announced.ok && isEqual(live, announced.value));
      t.equal(side.connection.signalingState, 'stable');
      await side.untilState('connected');
      const { relayed, roundTripMs = 0 } = await withTimeout(
        'the statistics include the path',
        statsWithPath(side),
      );
      t.equal(relayed, false);
      t.ok(roundTripMs >= 0);
    }
    t.same([...pair.right.channels.keys()].sort(), ['bulk', 'control']);
  });
  test('messages of every size arrive complete and in order, on their channel', async (t, pair) => {
    await pair.connect('control', 'bulk');
    for (const [side, other] of pair.bothWays()) {
      for (const [seed, label] of ['control', 'bulk'].entries()) {
        const frames = SIZES.map((size) => pattern(size, size + seed));
        for (const frame of frames) {
          const sent = frame.slice();
          t.equal(side.channel(label).channel?.send(sent), true);
          // The engine reuses the buffer for its next frame.
          sent.fill(0);
        }
        const { received } = other.channel(label);
        await other
          .channel(label)
          .until('all messages arrived', () => received.length === frames.length);
        t.ok(received.every((frame, at) => isEqual(frame, frames[at] ?? frame)));
        // The engine does not expect shared memory or Buffer, whose `slice` does not copy.
        t.ok(received.every((frame) => frame.constructor === Uint8Array));
      }
    }
  });
  // The local offer may be rolled back at any stage, so repeat the test.
  for (let round = 1; round <= GLARES; round += 1) {
    const name = `both sides send an offer at once (${round}): the polite side yields, and the channels of both open`;
    test(name, async (t, pair) => {
      const lines = [pair.left.create('from-left'), pair.right.create('from-right')];
      pair.left.connectSignals(pair.right);
      await Promise.all(lines.map((line) => line.until('the channel is open', () => line.isOpen)));
      const others = [pair.right.channel('from-left'), pair.left.channel('from-right')];
      for (const other of others) await other.until('the channel is open', () => other.isOpen);
      t.equal(others[1]?.channel?.send(Uint8Array.of(1)), true);
      await lines[1]?.until('the message arrived', () => lines[1]?.received.length === 1);
      t.same([pair.left.broken, pair.right.broken], [undefined, undefined]);
      t.same(
        pair.bothWays().map(([side]) => side.connection.signalingState),
        ['stable', 'stable'],
      );
    });
  }
  test('messages without retransmission arrive beside reliable ones, if nothing is lost', async (t, pair) => {
    pair.left.create('probe', 'once');
    await pair.connect('control');
    for (const [side, other] of pair.bothWays()) {
      const [line, remote] = [side.channel('probe'), other.channel('probe')];
      await line.until('the channel is open', () => line.isOpen);
      for (let number = 0; number < PROBES; number += 1) line.channel?.send(Uint8Array.of(number));
      await remote.until('all messages arrived', () => remote.received.length === PROBES);
      t.same(new Set(remote.received.map(([number]) => number)).size, PROBES);
    }
  });
  test('buffered bytes are counted, and a drain event reports that few are left', async (t, pair) => {
    const [line, other] = await pair.connect('bulk');
    const frame = pattern(CHANNEL_FRAME_BYTES_MAX, 1);
    const frames = BUFFERED_BYTES / frame.length;
    for (let sent = 0; sent < frames; sent++) line.channel?.send(frame);
    t.ok((line.channel?.bufferedBytes ?? 0) > LOW_MARK_BYTES);
    // There may be several drain events between two frames; only the last one is final.
    await line.until('the buffer is drained', () => line.leftWhenDrained <= LOW_MARK_BYTES);
    await other.until('all messages arrived', () => other.received.length === frames);
    t.ok(other.received.every((each) => isEqual(each, frame)));
  });
  test('the other side is notified of a close, and nothing more is sent', async (t, pair) => {
    const [line, other] = await pair.connect('control');
    pair.left.connection.close();
    t.equal(line.channel?.send(Uint8Array.of(1)), false);
    t.equal(pair.left.connection.signalingState, 'closed');
    t.ok(await isRefused(pair.left.connection.setLocalDescription()));
    await other.until('the channel is closed', () => other.closed);
    t.equal(other.channel?.send(Uint8Array.of(1)), false);
    t.equal(other.received.length, 0);
    pair.left.connection.close();
    line.channel?.close();
    pair.left.connection.restartIce();
  });
  test('a channel can be closed without the others', async (t, pair) => {
    const [control] = await pair.connect('control', 'bulk');
    pair.right.channel('bulk').channel?.close();
    await pair.left
      .channel('bulk')
      .until('the channel is closed', () => pair.left.channel('bulk').closed);
    t.equal(pair.left.channel('bulk').channel?.send(Uint8Array.of(1)), false);
    t.equal(control.channel?.send(Uint8Array.of(2)), true);
    const other = pair.right.channel('control');
    await other.until('the message arrived', () => other.received.length === 1);
  });
  test('candidates that are early, late or invalid do no harm', async (t, pair) => {
    const { connection } = pair.left;
    const early = 'candidate:1 1 UDP 2116026111 127.0.0.1 9 typ host';
    for (const candidate of [early, ...NO_CANDIDATES]) {
      await connection.addCandidate(candidate, '0').catch(() => {});
    }
    const [line, other] = await pair.connect('control');
    for (const candidate of [early, ...NO_CANDIDATES, '']) {
      await connection.addCandidate(candidate, '0').catch(() => {});
    }
    t.equal(line.channel?.send(Uint8Array.of(1)), true);
    await other.until('the message arrived', () => other.received.length === 1);
    pair.left.connection.close();
    await connection.addCandidate(early, '0').catch(() => {});
  });
  test('an invalid description is refused, and the connection can still be opened', async (t, pair) => {
    for (const garbage of GARBAGE) {
      t.ok(await isRefused(pair.right.connection.setRemoteDescription('offer', garbage)), garbage);
      t.equal(pair.right.connection.signalingState, 'stable');
    }
    t.ok(await isRefused(pair.right.connection.setRemoteDescription('answer', 'v=0\r\n')));
    const [line] = await pair.connect('control');
    t.ok(line.isOpen);
  });
  test('an ICE restart triggers a negotiation, or closes the connection', async (t, pair) => {
    const [line, other] = await pair.connect('control');
    const outcome = pair.nextLeftOutcome();
    pair.left.connection.restartIce();
    const found = await withTimeout('ICE restarts', outcome);
    t.ok(['negotiation', 'closed'].includes(found), found);
    if (found === 'closed') {
      t.equal(pair.left.connection.signalingState, 'closed');
      await other.until('the channel is closed', () => other.closed);
    } else {
      t.equal(line.channel?.send(Uint8Array.of(1)), true);
      await other.until('the message arrived', () => other.received.length === 1);
    }
  });
}

/** Browsers add the path to the statistics some time after the connection opens. */
async function statsWithPath({ connection }: TestSide): Promise<PathMeasurement> {
  let stats = await connection.stats();
  for (
    let polls = 0;
    stats.relayed === undefined && connection.signalingState !== 'closed';
    polls++
  ) {
    if (polls === POLLS_MAX) throw new Error('the connection never told its path');
    await new Promise((resolve) => setTimeout(resolve, 10));
    stats = await connection.stats();
  }
  return stats;
}

class Pair {
  readonly left: TestSide;
  readonly right: TestSide;
  #onOutcome: (outcome: 'negotiation' | 'closed') => void = () => {};

  constructor(left: PeerConnectionPort, right: PeerConnectionPort) {
    this.left = new TestSide(left, false, {
      onNegotiationNeeded: () => this.#onOutcome('negotiation'),
      onState: (state) => {
        if (state === 'closed') this.#onOutcome('closed');
      },
    });
    this.right = new TestSide(right, true);
  }

  /** Opens these channels from the left side. Resolves with the first one on both sides. */
  async connect(...labels: string[]): Promise<readonly [TestChannel, TestChannel]> {
    for (const label of labels) this.left.create(label);
    this.left.connectSignals(this.right);
    for (const [side] of this.bothWays()) {
      for (const label of labels) {
        const line = side.channel(label);
        await line.until(`the channel ${label} is open`, () => line.isOpen);
      }
    }
    const [first = ''] = labels;
    return [this.left.channel(first), this.right.channel(first)];
  }

  bothWays(): readonly (readonly [TestSide, TestSide])[] {
    return [
      [this.left, this.right],
      [this.right, this.left],
    ];
  }

  nextLeftOutcome(): Promise<'negotiation' | 'closed'> {
    return new Promise((resolve) => {
      this.#onOutcome = resolve;
    });
  }

  close(): void {
    this.left.connection.close();
    this.right.connection.close();
  }
}

// The move of two channels to two sockets, with every frame delivered at a random time.
import fc from 'fast-check';
import t from 'tap';
import { TlsMove } from '../../src/net/mesh/extra/move.ts';
import { STREAM_KIND } from '../../src/net/mesh/extra/stream-frames.ts';
import type { Stream } from '../../src/net/mesh/extra/tls-stream.ts';
import { MovableChannel } from '../../src/net/mesh/movable-channel.ts';
import { VirtualTime } from '../../testing/virtual-time.ts';

const CHANNELS = [0, 1] as const;

/** One device. Each of its queues holds what is on its way to the other one, in order. */
class Side {
  other: Side = this;
  readonly dataQueues: (() => void)[][] = [[], []];
  readonly streamQueues: (() => void)[][] = [[], []];
  readonly sent: number[][] = [[], []];
  readonly received: number[][] = [[], []];
  readonly channels = CHANNELS.map((at) => this.#channel(at));
  readonly streams = CHANNELS.map((at) => this.#stream(at));
  readonly time = new VirtualTime();
  stalls = 0;
  isClosed = false;
  isWebrtcClosed = false;
  readonly move = new TlsMove(
    {
      channels: this.channels,
      first: { close: () => this.#closeWebrtc() },
      platform: { clock: this.time },
      onMoved: () => {},
      onStalled: () => this.stalls++,
      close: () => {
        this.isClosed = true;
      },
    },
    this.streams,
    {},
    () => {},
  );

  send(at: number): void {
    const number = this.sent[at]?.length ?? 0;
    const frame = Uint8Array.of(0xff, number);
    if (this.channels[at]?.send(frame)) this.sent[at]?.push(number);
    // The caller may use its buffer again.
    frame.fill(0);
  }

  /** What has not left is lost, and the other side's channels close. */
  #closeWebrtc(): void {
    this.isWebrtcClosed = true;
    for (const [at, queue] of this.dataQueues.entries())
      queue.splice(0, queue.length, () => this.other.channels[at]?.events().onClose());
  }

  #channel(at: number): MovableChannel {
    const onClose = () => {
      this.isClosed = true;
    };
    const onMessage = ([, number = -1]: Uint8Array) => this.received[at]?.push(number);
    const handlers = { onOpen() {}, onDrained() {}, onClose, onMessage };
    const channel = new MovableChannel(at === 0 ? 'control' : 'bulk', handlers);
    const send = (frame: Uint8Array) => {
      const copy = frame.slice();
      this.dataQueues[at]?.push(() => {
        if (!this.other.isWebrtcClosed) this.other.channels[at]?.events().onMessage(copy);
      });
      return true;
    };
    channel.outlet = { bufferedBytes: 0, send };
    return channel;
  }

  #stream(at: number): Stream {
    let isOpen = true;
    const stream: Stream = {
      ...{ events: { onFrame() {} }, bufferedBytes: 0, bytesSent: 0, bytesReceived: 0 },
      write: (kind, content) => {
        const copy = content.slice();
        this.streamQueues[at]?.push(() => {
          const other = this.other.streams[at];
          if (other !== undefined) other.bytesReceived += copy.length;
          other?.events.onFrame(kind, copy);
        });
        return true;
      },
      close() {
        if (!isOpen) return;
        isOpen = false;
        stream.events.onClosed?.();
      },
    };
    return stream;
  }
}

function twoSides() {
  const [a, b] = [new Side(), new Side()];
  [a.other, b.other] = [b, a];
  const queues = [a, b].flatMap((side) => [...side.dataQueues, ...side.streamQueues]);
  const settle = () => {
    while (queues.some(({ length }) => length > 0)) for (const queue of queues) queue.shift()?.();
  };
  return { a, b, queues, settle };
}

t.test('[EXT-9] frames that are sent during the move arrive once and in order', async (t) => {
  const steps = fc.array(fc.nat(12), { minLength: 60, maxLength: 200 });
  const property = fc.property(steps, (numbers) => {
    const { a, b, queues, settle } = twoSides();
    const actions = [
      ...[a, b].flatMap((side) => CHANNELS.map((at) => () => side.send(at))),
      ...queues.map((queue) => () => queue.shift()?.()),
      () => a.move.begin(),
    ];
    for (const number of numbers) actions[number]?.();
    a.move.begin();
    settle();
    return [a, b].every(
      ({ isClosed, isWebrtcClosed, sent, other }) =>
        !isClosed && isWebrtcClosed && JSON.stringify(sent) === JSON.stringify(other.received),
    );
  });
  t.doesNotThrow(() => fc.assert(property, { numRuns: 1_000 }));
});

t.test('[EXT-9] held frames count as buffered', async (t) => {
  const { a, settle } = twoSides();
  a.move.begin();
  a.send(1);
  t.equal(a.channels[1]?.bufferedBytes, 2);
  settle();
  t.equal(a.channels[1]?.bufferedBytes, 0);
});

t.test(
  '[EXT-9] a frame out of turn ends the move, or the connection if it has begun',
  async (t) => {
    for (const kind of [STREAM_KIND.frame, STREAM_KIND.choice, STREAM_KIND.count]) {
      const { a, b, settle } = twoSides();
      a.streams[0]?.write(kind, Uint8Array.of(0, 7));
      settle();
      a.send(0);
      settle();
      t.same([b.isClosed, b.received[0]], [false, [0]], 'WebRTC still carries the channel');

      a.move.begin();
      a.streams[0]?.events.onFrame(kind, Uint8Array.of(0, 7));
      t.same([a.isClosed, a.received[0]], [true, []]);
    }
  },
);

function moved() {
  const sides = twoSides();
  sides.a.move.begin();
  sides.settle();
  return sides;
}

t.test('[EXT-9] a move that is not finished in a minute ends the connection', async (t) => {
  const [unfinished, finished] = [twoSides().a, moved().a];
  unfinished.move.begin();
  for (const { time } of [unfinished, finished]) await time.pass(61_000);
  t.same([unfinished.isClosed, finished.isClosed], [true, false]);
});

t.test('the last control frames count although the bulk socket has ended', async (t) => {
  const { a, b, settle } = moved();
  a.send(0);
  b.streams[1]?.close();
  t.equal(b.isClosed, false);
  settle();
  await b.time.pass(1_000);
  t.same([b.received[0], b.isClosed], [[0], true]);
});

t.test('[EXT-10] a stall is reported, and ends the connection if it lasts', async (t) => {
  const { a } = moved();
  a.send(1);
  await a.time.pass(7_500);
  t.same([a.stalls, a.isClosed], [1, false]);
  await a.time.pass(30_000);
  t.same([a.stalls, a.isClosed], [4, true]);
});

t.test('[EXT-10] a frame that arrives slowly is no stall', async (t) => {
  const { a, b } = moved();
  a.send(1);
  for (let second = 0; second < 40; second++) {
    b.streams[1]?.events.onPart?.(STREAM_KIND.frame);
    for (const { time } of [a, b]) await time.pass(1_000);
    b.streamQueues[1]?.shift()?.();
  }
  t.same([a.stalls, a.isClosed], [0, false]);
});

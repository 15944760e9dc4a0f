// The codec of signals agrees with the general one.
import assert from 'node:assert/strict';
import { decodeClientFrame, encodeCbor, SIGNAL_BODY_BYTES_MAX, SLOTS } from '@rockpool/protocol';
import fc from 'fast-check';
import t from 'tap';
import { decodeNodeMessage } from '../src/node-messages/node-messages.ts';
import { bundleSignals } from '../src/node-messages/signal-bundles.ts';
import {
  readClientSignal,
  readNodeSignals,
  writeSignal,
} from '../src/node-messages/signal-codec.ts';

const edge = (max: number) => fc.constantFrom(0, 1, 23, 24, 255, 256, max, max + 1);
const id = fc.uint8Array({ minLength: 32, maxLength: 32 });
const ref = fc.tuple(edge(SLOTS - 1), id);
const body = edge(SIGNAL_BODY_BYTES_MAX).map((length) => new Uint8Array(length).fill(7));
const shared = { type: fc.constant('signal' as const), pool: ref, to: id, body };
const fromClient = fc.record({ ...shared, re: edge(2 ** 32 - 1) });
const betweenNodes = fc.record({ ...shared, v: fc.constant(1 as const), user: ref, from: id });
const encoded = (value: object) => new Uint8Array(encodeCbor({ ...value }));

t.test('[HUB-5] signals are written with the bytes of the general encoder', async () => {
  fc.assert(
    fc.property(betweenNodes, (signal) => {
      const { v: _v, to: _to, ...frame } = signal;
      assert.deepEqual(new Uint8Array(writeSignal(signal, 'node')), encoded(signal));
      assert.deepEqual(new Uint8Array(writeSignal(signal, 'client')), encoded(frame));
    }),
  );
});

function assertSameReading(bytes: Uint8Array): void {
  const [frame, message] = [decodeClientFrame(bytes), decodeNodeMessage(bytes)];
  assert.deepEqual(readClientSignal(bytes), frame.ok ? frame.value : undefined);
  assert.deepEqual(readNodeSignals(bytes), message.ok ? [message.value] : undefined);
}

t.test('whole, changed, cut and extended signals are read as by the general decoder', async () => {
  const signals = fc.oneof(fromClient, betweenNodes).map(encoded);
  fc.assert(
    fc.property(signals, fc.integer({ min: -90, max: 60 }), fc.nat(255), (bytes, at, byte) => {
      assertSameReading(bytes);
      assertSameReading(bytes.with(at, byte));
      assertSameReading(bytes.subarray(0, at));
      assertSameReading(new Uint8Array(Buffer.concat([bytes, Buffer.of(byte)])));
    }),
    { numRuns: 1000 },
  );
});

t.test('[HUB-15] signals in quick succession go in bundles that fit', async (t) => {
  const to = new Uint8Array(32);
  const fields = { v: 1, type: 'signal', pool: [0, to], user: [0, to], from: to, to } as const;
  const messages: unknown[] = [];
  const timers: (() => void)[] = [];
  const send = bundleSignals(
    (node, bytes) =>
      node === 'up' &&
      messages.push(
        readNodeSignals(bytes)
          ?.map(({ body }) => body[0])
          .join(''),
      ) > 0,
    (run) => timers.push(run),
  );
  for (const number of [1, 2, 3, 4, 5, 6]) {
    const signal = writeSignal({ ...fields, body: new Uint8Array(30_000).fill(number) }, 'node');
    t.same([send('up', signal), send('down', signal)], [true, false]);
  }
  for (const run of timers) run();
  send('up', writeSignal({ ...fields, body: Uint8Array.of(7) }, 'node'));
  t.equal(messages.join(' '), '1 23 45 6 7');
});

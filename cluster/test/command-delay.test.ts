import fc from 'fast-check';
import t from 'tap';
import { CommandDelay } from '../src/driver/command-delay.ts';
import { decodeCommandDelay, encodeCommandDelay } from '../src/format/command-delay.ts';

/** Node a, which is connected to b and c, but not to d. */
function nodeA() {
  const state = { nowMs: 0, sent: [] as string[], ended: 0 };
  const delay = new CommandDelay({
    self: 'a',
    clock: { monotonicMs: () => state.nowMs },
    isConnected: (node) => 'bc'.includes(node),
    nodes: () => ({ staying: ['a', 'b', 'd'], leaving: ['c'] }),
    send: (node, payload) => state.sent.push(`${node} ${decodeCommandDelay(payload)}`),
    ended: () => {
      state.ended += 1;
    },
  });
  return { delay, state };
}

t.test('[PEER-14] a request has a version and a limit', (t) => {
  t.same([...encodeCommandDelay(2_000)], [1, 0x07, 0xd0]);
  t.equal(decodeCommandDelay(encodeCommandDelay(2_001)), 'damaged');
  t.equal(decodeCommandDelay(Uint8Array.of(1, 0)), 'damaged');
  t.equal(decodeCommandDelay(Uint8Array.of(2, 0, 0, 0)), 'newer');
  fc.assert(fc.property(fc.nat(2_000), (ms) => decodeCommandDelay(encodeCommandDelay(ms)) === ms));
  fc.assert(fc.property(fc.uint8Array(), (bytes) => decodeCommandDelay(bytes) !== undefined));
  t.end();
});

t.test('[PEER-14] a delay ends in time, when its node says so, or with the connection', (t) => {
  const { delay, state } = nodeA();
  const ends = {
    time: () => {
      state.nowMs += 1;
    },
    word: () => delay.received('b', encodeCommandDelay(0)),
    connection: () => delay.lost('b'),
  };
  for (const [how, end] of Object.entries(ends)) {
    delay.received('b', encodeCommandDelay(2_000));
    delay.received('c', encodeCommandDelay(0));
    state.nowMs += 1_999;
    t.equal(delay.isOn, true);
    end();
    t.equal(delay.isOn, false, how);
  }
  t.end();
});

t.test('[PEER-14] a node asks all that it reaches, until the last of its backups is done', (t) => {
  const { delay, state } = nodeA();
  const [first, second] = [delay.begin(500), delay.begin(500)];
  first();
  t.equal(delay.isOn, true);
  second();
  t.equal(delay.isOn, false);
  t.same(state.sent, ['b 500', 'c 500', 'b 500', 'c 500', 'b 0', 'c 0']);
  t.equal(state.ended, 1);
  t.end();
});

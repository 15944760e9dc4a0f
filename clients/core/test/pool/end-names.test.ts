import { type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import t from 'tap';
import { endsByName, entriesFor, withEnd, withKeptEnd } from '../../src/pool/removal/end-names.ts';

const name = (byte: number) => new Uint8Array(16).fill(byte);
const id = (byte: number) => new Uint8Array(32).fill(byte);
/** All logs have the incarnation 0x10, so the mixed name of device 1 is 0x11. */
const keys = (device: number, count: number, isReplaced: boolean) => ({
  device: toHex(id(device)),
  renewedAs: isReplaced ? toHex(id(3)) : undefined,
  ends: [[name(0x10), count, id(count)] as const],
});
const entry = (byte: number, count: number): LogEnd => [name(byte), count, id(count)];

t.test('[POOL-15] each log has a name of its own, also after two renewals of one key', (t) => {
  t.same(entriesFor([keys(3, 7, false), keys(2, 5, false), keys(1, 4, true)], []), [
    entry(0x10, 7),
    entry(0x12, 5),
    entry(0x11, 4),
  ]);
  t.end();
});

t.test('[POOL-15] the incarnation has the longest end, also after a correction', (t) => {
  const entries = entriesFor([keys(3, 7, false), keys(1, 9, true)], []);
  t.same(entries, [entry(0x13, 7), entry(0x11, 9), entry(0x10, 9)]);
  const kept = (count: number) =>
    withKeptEnd(entries, `${toHex(id(3))}/${toHex(name(0x10))}`, name(0x13), {
      count,
      id: id(count),
    });
  t.same(kept(8), [entry(0x13, 8), entry(0x11, 9), entry(0x10, 9)]);
  t.same(kept(12), [entry(0x13, 12), entry(0x11, 9), entry(0x10, 12)]);
  t.end();
});

t.test('[POOL-15] a copy vouches for nothing, and follows a correction', (t) => {
  const entries = entriesFor([keys(1, 9, true)], []);
  t.same(entries, [entry(0x11, 9), entry(0x10, 9)]);
  t.match(endsByName(entries).get(toHex(name(0x10))), [{ count: 0 }]);
  const end = { count: 12, id: id(12) };
  t.same(withEnd(entries, name(0x11), end), [entry(0x11, 12), entry(0x10, 12)]);
  t.same(withEnd(entries, name(0x10), end), [entry(0x11, 9), entry(0x10, 12)]);
  t.end();
});

t.test(
  '[POOL-15] older logs that are not held end before their first record, each by itself',
  (t) => {
    const lacking = (device: number) => ({
      device: toHex(id(device)),
      renewedAs: toHex(id(device + 1)),
      ends: [],
    });
    const entries = entriesFor([keys(3, 7, false), lacking(2), lacking(1)], []);
    const nothing = (byte: number): LogEnd => [name(byte), 0, NO_RECORD];
    t.same(entries, [entry(0x10, 7), nothing(0x12), nothing(0x11)]);
    const corrected = withEnd(entries, name(0x12), { count: 5, id: id(5) });
    t.same(corrected, [entry(0x10, 7), entry(0x12, 5), nothing(0x11)]);
    t.end();
  },
);

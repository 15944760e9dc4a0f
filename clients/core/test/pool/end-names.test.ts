import { type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import t from 'tap';
import { endsByName, mixedEntry } from '../../src/pool/removal/end-names.ts';

const name = (byte: number) => new Uint8Array(16).fill(byte);
const id = (byte: number) => new Uint8Array(32).fill(byte);
const entry = (byte: number, count: number): LogEnd => [name(byte), count, id(count)];

t.test('[POOL-15] the logs of two keys with one incarnation have different names', async (t) => {
  const entryOf = (device: number) =>
    mixedEntry([`${toHex(id(device))}/${toHex(name(0x10))}`, { count: 7, id: id(7) }]);
  t.same([entryOf(1), entryOf(2)], [entry(0x11, 7), entry(0x12, 7)]);
});

t.test('[POOL-15] a copy that releases up to 0.5.0 signed vouches for nothing', async (t) => {
  const ends = endsByName([entry(0x11, 9), entry(0x10, 9)]);
  t.same(ends.get(toHex(name(0x11))), [{ count: 9, id: id(9) }]);
  t.same(ends.get(toHex(name(0x10))), [{ count: 0, id: NO_RECORD }]);
});

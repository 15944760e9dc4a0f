import { type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import t from 'tap';
import { endsByName, mixedName } from '../../src/pool/removal/end-names.ts';

const name = (byte: number) => new Uint8Array(16).fill(byte);
const id = (byte: number) => new Uint8Array(32).fill(byte);
const entry = (byte: number, count: number): LogEnd => [name(byte), count, id(count)];

t.test('[POOL-21] the logs of two keys with one incarnation have different names', async (t) => {
  const nameOf = (device: number) => mixedName(`${toHex(id(device))}/${toHex(name(0x10))}`);
  t.same([nameOf(1), nameOf(2)], [name(0x11), name(0x12)]);
});

t.test('[POOL-21] a copy that releases up to 0.5.0 signed vouches for nothing', async (t) => {
  const ends = endsByName([entry(0x11, 9), entry(0x10, 9)]);
  t.same(ends.get(toHex(name(0x11))), [{ count: 9, id: id(9) }]);
  t.same(ends.get(toHex(name(0x10))), [{ count: 0, id: NO_RECORD }]);
});

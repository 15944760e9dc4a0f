// Decoders tell the data of a newer version from damage, because only the first is mended by an update.
import t from 'tap';
import {
  array,
  bytes,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  peekUserStatement,
  tuple,
  uint,
  union,
} from '../src/index.ts';

const zeros = (length: number) => new Uint8Array(length);

t.test('a refusal says whether the value has grown or is damaged', async (t) => {
  const part = union('type', { dot: map({ type: oneOf('dot'), at: tuple(uint(), uint()) }) });
  const schema = map({ v: oneOf(1), id: bytes(2), ink: oneOf('red'), parts: array(part, 2) });
  const dot = { type: 'dot', at: [0, 0] };
  const good = { v: 1, id: zeros(2), ink: 'red', parts: [dot] };
  const verdict = (value: object) => {
    const decoded = decodeCbor(encodeCbor(value), schema, 1024);
    return decoded.ok ? 'read' : decoded.isNewer ? 'newer' : 'damaged';
  };
  const cases = {
    read: [good],
    newer: [
      { v: 2 },
      { ...good, more: 1 },
      { ...good, toString: 1 },
      { ...good, ink: 'blue' },
      { ...good, parts: [dot, { type: 'line' }] },
      { ...good, parts: [{ ...dot, at: [0, 0, 0] }] },
    ],
    damaged: [
      [],
      { ...good, v: 0 },
      { ...good, v: '2' },
      { ...good, id: zeros(3) },
      { ...good, id: undefined, ie: zeros(2) },
      { ...good, ink: 1 },
      { ...good, parts: [{}] },
      { ...good, parts: [{ ...dot, at: [0] }] },
    ],
  };
  for (const [expected, values] of Object.entries(cases))
    for (const value of values) t.equal(verdict(value), expected, JSON.stringify(value));
});

t.test('[USR-1] a later version, field, device or signer is no malformed statement', async (t) => {
  const device = { sign: zeros(65), ecdh: zeros(65), kind: 'desktop' };
  const place = { user: [0, zeros(32)], seq: 1, prev: zeros(32), time: 1 };
  const add = { v: 1, kind: 'device.add', ...place, device, capability: 'full', expiry: 1 };
  const read = (change: object, by = 'device') => {
    const sigs = [{ by, device: zeros(32), sig: zeros(64) }];
    return peekUserStatement(encodeCbor({ v: 1, link: encodeCbor({ ...add, ...change }), sigs }));
  };
  t.ok(read({}).ok);
  const later = [{ v: 2 }, { more: 1 }, { device: { ...device, kind: 'watch' } }];
  for (const change of later) t.match(read(change), { code: 'CHAIN_UNKNOWN_KIND' });
  t.match(read({}, 'guardian'), { code: 'CHAIN_UNKNOWN_KIND' });
  t.match(read({ prev: zeros(31) }), { code: 'CHAIN_MALFORMED' });
});

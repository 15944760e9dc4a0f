import fc from 'fast-check';
import t from 'tap';
import { decodeHello, encodeHello } from '../src/format/peer-payload.ts';
import { AnnouncedAddresses } from '../src/peer/announced-addresses.ts';
import { roundTrip } from '../testing/round-trip.ts';

const listed = { id: 'a', name: '1', peerAddress: 'old:1', fingerprint: 'f' };

t.test(
  'a member is dialled at the address that it announces, until the list has a newer one',
  async (t) => {
    const addresses = new AnnouncedAddresses();
    t.equal(addresses.of(listed), 'old:1');
    addresses.record(listed, 'new:1');
    t.equal(addresses.of(listed), 'new:1');
    addresses.record(listed, 'no address');
    t.equal(addresses.of(listed), 'new:1', 'an invalid address is not stored');
    t.equal(addresses.of({ ...listed, peerAddress: 'newer:1' }), 'newer:1');
  },
);

t.test('a hello survives a round trip, and other bytes are refused', (t) => {
  const hello = fc.record({
    level: fc.nat(0x7fff),
    peerAddress: fc.string(),
  });
  roundTrip(t, hello, encodeHello, decodeHello);
  t.end();
});

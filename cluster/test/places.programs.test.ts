import { until } from '@rockpool/system/testing';
import fc from 'fast-check';
import t from 'tap';
import { Places } from '../src/driver/places.ts';
import { parseAddress } from '../src/format/address.ts';
import { decodeHello, encodeHello } from '../src/format/peer-payload.ts';
import { decodePlace, encodePlace, isPlaceName } from '../src/format/place.ts';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestNodes } from '../testing/test-nodes.ts';

t.test('[PEER-13] a place fits into a hello, and is never taken for an address', (t) => {
  const name = fc.oneof(
    fc.string({ maxLength: 130 }).filter(isPlaceName),
    fc.constantFrom('x'.repeat(120), 'host:7400', ':1'),
  );
  const places = fc.record({ machine: name, zone: name }, { requiredKeys: [] });
  fc.assert(
    fc.property(places, (place) => {
      const peerAddress = encodePlace(place);
      const hello = decodeHello(encodeHello({ level: 2, peerAddress }));
      const isSame =
        JSON.stringify(decodePlace(hello?.peerAddress ?? '')) === JSON.stringify(place);
      return isSame && parseAddress(peerAddress) === undefined;
    }),
  );
  t.equal(encodePlace({ machine: 'm', zone: 'z' }), 'place 1 m z ');
  t.equal(decodePlace('place:7400'), undefined);
  t.equal(decodePlace('place 2 m z rack '), 'newer');
  for (const text of ['1 m z', '1 m z rack ', '1 ä  ', `1 ${'x'.repeat(121)}  `, 'x   ', '']) {
    t.equal(decodePlace(`place ${text}`), 'damaged', text);
  }
  t.end();
});

t.test('[PEER-13] a place holds until the next start of its node', (t) => {
  let boot = 1;
  const places = new Places({
    self: 'a',
    own: { zone: 'east' },
    addressOf: (node) => `host-${node}:7400`,
    bootOf: () => boot,
  });
  const placeOf = (node: string) => [places.machineOf(node), places.zoneOf(node)];
  t.same(placeOf('a'), ['host-a', 'east']);
  places.heard('b', { machine: 'm', zone: 'west' });
  t.same(placeOf('b'), ['m', 'west']);
  boot = 2;
  t.same(placeOf('b'), ['host-b', ''], 'it may have moved');
  t.equal(places.toldBy('b'), undefined);
  t.end();
});

t.test('[PEER-13] nodes learn where the others run, also after a restart', async (t) => {
  const nodes = await TestNodes.init(counterMachine, 3);
  t.teardown(() => nodes.end());
  const sees = async (cluster: ClusterNode, wanted: string) => {
    const seen = () => cluster.nodes.peers().map(({ node }) => `${node.machine}/${node.zone}`);
    await until(() => seen().sort().join() === wanted);
    t.equal(seen().sort().join(), wanted);
  };
  const first = await nodes.start(0, { place: { machine: 'a', zone: 'east' } });
  await nodes.start(1, { place: { machine: 'b', zone: 'east' } });
  await nodes.start(2, { place: { machine: 'c', zone: 'west' } });
  await sees(first, 'b/east,c/west');
  await nodes.stop(1);
  await sees(await nodes.start(1, { place: { machine: 'd', zone: 'north' } }), 'a/east,c/west');
  await sees(first, 'c/west,d/north');
});

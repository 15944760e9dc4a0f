// Packet loss to another device, measured by probes without a reply.
import t from 'tap';
import type { Channel } from '../../src/base/ports.ts';
import { PathProbe, PROBE_LABEL } from '../../src/net/mesh/path-probe.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { VirtualTime } from '../../testing/virtual-time.ts';

t.test('[CHN-3] lost probes are counted, and none are lost on a good network', async (t) => {
  const world = new TestWorld();
  const { a, b } = await twoInAPool(world);
  const lostFor = async (client: TestClient) => {
    const { peers } = await client.succeeds(client.rockpool.checkConnection());
    return peers.map(({ lost }) => lost);
  };
  t.same(await lostFor(a), [0], 'the side that began');
  t.same(await lostFor(b), [0], 'and the other one');
  let seen = 0;
  world.peers.tamper = (label, frame) => {
    if (label !== PROBE_LABEL) return frame;
    seen += 1;
    return seen % 4 === 0 ? undefined : frame;
  };
  const [lost = 0] = await lostFor(a);
  t.ok(lost > 0.2 && lost < 0.6, `${lost} of the way there and back`);
  for (const client of [a, b]) await client.stop();
});

interface Probed {
  readonly probe: PathProbe;
  readonly sent: Uint8Array[];
  bufferedBytes: number;
}

function probed(time: VirtualTime, isAuthenticated = () => true): Probed {
  const found = {
    probe: new PathProbe(time, isAuthenticated),
    sent: [] as Uint8Array[],
    bufferedBytes: 0,
  };
  const channel: Channel = {
    label: PROBE_LABEL,
    get bufferedBytes() {
      return found.bufferedBytes;
    },
    send: (frame) => found.sent.push(frame.slice()) > 0,
    close: () => {},
  };
  found.probe.attach(channel);
  found.probe.events().onOpen();
  return found;
}

t.test(
  '[CHN-3] a probe is answered once with its number, and only for authenticated devices',
  async (t) => {
    const time = new VirtualTime();
    let proven = false;
    const side = probed(time, () => proven);
    const { onMessage } = side.probe.events();
    const ask = Uint8Array.of(0, 1, 2, 3, 4);
    onMessage(ask);
    t.same(side.sent, [], 'before a proof');
    proven = true;
    onMessage(ask);
    t.same(side.sent, [Uint8Array.of(1, 1, 2, 3, 4)]);
    const refused = [[], [0], [0, 1, 2, 3], [0, 1, 2, 3, 4, 5], [2, 1, 2, 3, 4], [1, 1, 2, 3, 4]];
    for (const bytes of refused) onMessage(Uint8Array.from(bytes));
    onMessage(new Uint8Array(65_536));
    t.equal(side.sent.length, 1, 'no frame, no answer');
    side.bufferedBytes = 5_000;
    onMessage(ask);
    t.equal(side.sent.length, 1, 'faster than answers leave');
  },
);

t.test('a second probe channel is refused, and a peer without one is not probed', async (t) => {
  const time = new VirtualTime();
  const side = probed(time);
  t.equal(side.probe.attach({} as Channel), false);
  side.probe.events().onClose();
  t.equal(await side.probe.lossRatio(), undefined);
  t.equal(await new PathProbe(time, () => true).lossRatio(), undefined);
  t.equal(side.sent.length, 0);
});

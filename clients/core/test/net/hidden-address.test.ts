// Devices that hide their address: what they send, what they do without a relay, and how relay credentials
// are renewed.
import fc from 'fast-check';
import t from 'tap';
import { relayCandidateOnly, withoutOwnAddresses } from '../../src/net/paths/hidden-address.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';

const RELAY = 'candidate:1 1 udp 41885695 198.51.100.7 49152 typ relay';
const HOUR_MS = 3_600_000;

t.test('[CLI-12] only relay candidates are sent, without the address behind the relay', (t) => {
  const said = `${RELAY} raddr 0.0.0.0 rport 0`;
  t.equal(relayCandidateOnly(RELAY), said);
  t.equal(relayCandidateOnly(`${RELAY} raddr 203.0.113.9 rport 50000`), said);
  const browser = `${RELAY} raddr 10.0.0.5 rport 9 generation 0 ufrag a+/b network-id 3 network-cost 10`;
  t.equal(relayCandidateOnly(browser), `${said} generation 0 ufrag a+/b`);
  for (const other of [
    'candidate:1 1 udp 2122260223 10.0.0.5 50000 typ host',
    'candidate:1 1 udp 1686052607 203.0.113.9 50000 typ srflx raddr 10.0.0.5 rport 50000',
    'candidate:1 1 udp 2122260223 4f7c9d2e-0000-4000-8000-000000000000.local 50000 typ host',
    `${RELAY} raddr 10.0.0.5`,
    `x ${RELAY}`,
    '',
  ]) {
    t.equal(relayCandidateOnly(other), undefined, other);
  }
  t.end();
});

t.test('[CLI-12] no description carries an address of this device', (t) => {
  const octet = fc.integer({ min: 1, max: 254 });
  const address = fc.tuple(octet, octet, octet).map((rest) => `10.${rest.join('.')}`);
  fc.assert(
    fc.property(address, fc.integer({ min: 1024, max: 65_535 }), (own, port) => {
      const sdp = [
        'v=0',
        `o=- 42 2 IN IP4 ${own}`,
        's=-',
        't=0 0',
        `m=application ${port} UDP/DTLS/SCTP webrtc-datachannel`,
        `c=IN IP4 ${own}`,
        `a=rtcp:${port} IN IP4 ${own}`,
        `a=candidate:1 1 udp 2122260223 ${own} ${port} typ host`,
        `a=candidate:2 1 udp 1 198.51.100.7 5 typ relay raddr ${own} rport ${port}`,
        'a=ice-ufrag:abcd',
        '',
      ].join('\r\n');
      const shown = withoutOwnAddresses(sdp);
      return (
        !shown.includes(own) &&
        shown.includes(
          'a=candidate:2 1 udp 1 198.51.100.7 5 typ relay raddr 0.0.0.0 rport 0\r\n',
        ) &&
        shown.includes('m=application 9 UDP/DTLS/SCTP') &&
        shown.endsWith('a=ice-ufrag:abcd\r\n')
      );
    }),
  );
  t.pass('the property holds');
  t.end();
});

t.test(
  '[CLI-12] without a relay the device connects to nobody and says why, until it shows its address',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    await a.succeeds(a.rockpool.hideAddress(true));
    await world.time.until(
      'what was open is over',
      () => a.connectedDevices === 0 && b.connectedDevices === 0,
    );
    t.match(a.view.me, { hidesAddress: true, cannotConnect: /does not pass its data on/ });
    t.match(b.view.me, { hidesAddress: false }, 'it is a matter of one device');
    await world.time.until('it says so of each device', () => pathsTo(a).includes('unreachable'));
    t.equal(devicesOfOthers(a)[0]?.error?.code, 'noRelay');
    t.equal(world.peers.openCount, 0);
    await a.succeeds(a.rockpool.hideAddress(false));
    await world.time.until(
      'both are connected',
      () => a.connectedDevices === 1 && b.connectedDevices === 1,
    );
    t.equal(a.view.me?.cannotConnect, undefined);
    await Promise.all([a.stop(), b.stop()]);
  },
);

function withRelay(world: TestWorld, lifeMs: number, urls = ['turn:relay.example:3478']) {
  let told = 0;
  world.cluster.relays = () => {
    told += 1;
    return { urls, username: `u${told}`, credential: 'c', expiry: world.time.nowMs() + lifeMs };
  };
}

t.test('after its node has changed, a device uses the relays that are named now', async (t) => {
  const world = new TestWorld();
  withRelay(world, HOUR_MS);
  const { a, b } = await twoInAPool(world);
  withRelay(world, HOUR_MS, ['turn:living.example:3478']);
  world.cluster.stopAll();
  world.cluster.startAll();
  await world.time.pass(20_000);
  await a.succeeds(a.rockpool.hideAddress(true));
  const hidden = () => [...world.peers.connections.values()].find(({ paths }) => paths.relayOnly);
  await world.time.until('it connects anew', () => hidden() !== undefined);
  t.same(hidden()?.paths.turn?.urls, ['turn:living.example:3478']);
  await Promise.all([a.stop(), b.stop()]);
});

t.test('[CALL-3] a call sends no address of a device that hides it', async (t) => {
  const world = new TestWorld();
  withRelay(world, HOUR_MS);
  const { a, b } = await twoInAPool(world);
  const media = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  const [links, texts] = [new Set<string>(), [] as string[]];
  const call = await a.succeeds(
    a.rockpool.joinCall(a.pool.id, media, {
      onState: ({ others }) => others.map(({ link }) => links.add(link)),
      onSignal: () => {},
    }),
  );
  const onSignal = (_link: string, { text }: { text: string }) => texts.push(text);
  await b.succeeds(b.rockpool.joinCall(b.pool.id, media, { onState: () => {}, onSignal }));
  await world.time.pass(1_000);
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.pass(10_000);
  const [, link = ''] = links;
  t.equal(links.size, 2, 'the connection of before is replaced');
  t.has(await call.paths(), { relayOnly: true });
  call.signal(link, { kind: 'offer', round: 1, text: 'c=IN IP4 10.0.0.5\r\n' });
  for (const text of ['candidate:1 1 udp 9 10.0.0.5 9 typ host', `${RELAY} raddr 10.0.0.5 rport 9`])
    call.signal(link, { kind: 'candidate', round: 1, text });
  await world.time.pass(1_000);
  t.same(texts, ['c=IN IP4 0.0.0.0\r\n', `${RELAY} raddr 0.0.0.0 rport 0`]);
});

/** The paths that the platform received for each connection. */
function pathsOf(world: TestWorld) {
  return [...world.peers.connections.values()]
    .filter(({ state }) => state === 'connected')
    .map(({ paths }) => paths);
}

t.test(
  '[CLI-12] with a relay the device connects only through it, also after a restart',
  async (t) => {
    const world = new TestWorld();
    withRelay(world, HOUR_MS);
    const { placeA, a, b } = await twoInAPool(world);
    t.ok(pathsOf(world).every(({ turn, relayOnly }) => turn !== undefined && !relayOnly));
    await a.succeeds(a.rockpool.hideAddress(true));
    const hidden = () => pathsOf(world).filter(({ relayOnly }) => relayOnly);
    await world.time.until(
      'connected anew',
      () => a.connectedDevices === 1 && hidden().length === 1,
    );
    t.same(hidden()[0]?.stun, [], 'nobody else is asked for the address');
    t.equal(a.view.me?.cannotConnect, undefined);
    await a.stop();
    const again = placeA.open();
    await world.time.until('again', () => again.connectedDevices === 1 && hidden().length === 1);
    t.equal(again.view.me?.hidesAddress, true, 'it is kept');
    await Promise.all([again.stop(), b.stop()]);
  },
);

t.test('[CLI-12] a relayed path that is lost is never shown as direct', async (t) => {
  const world = new TestWorld();
  withRelay(world, HOUR_MS);
  const { a, b } = await twoInAPool(world);
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.until('a relay', () => pathsTo(a).includes('relayed'));
  const seen = new Set<string>();
  const unsubscribe = a.rockpool.subscribe(() => {
    for (const path of pathsTo(a)) seen.add(path);
  });
  world.peers.isBlocked = true;
  world.peers.breakAllPaths();
  await world.time.until('it is given up', () => a.connectedDevices === 0);
  unsubscribe();
  t.notOk(seen.has('direct'), [...seen].join(', '));
  await Promise.all([a.stop(), b.stop()]);
});

t.test('[CLI-12] a relay that is added later is found with the next node', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.until('none', () => a.view.me?.cannotConnect !== undefined);
  withRelay(world, HOUR_MS);
  world.cluster.stopAll();
  await world.time.until('the servers are away', () => a.view.server.status !== 'online');
  world.cluster.startAll();
  await world.time.until('over the relay', () => pathsTo(a).includes('relayed'));
  t.equal(a.view.me?.cannotConnect, undefined);
  await Promise.all([a.stop(), b.stop()]);
});

function devicesOfOthers({ view }: TestClient) {
  const devices = view.pools.flatMap(({ members }) => members.flatMap((each) => each.devices));
  return devices.filter(({ isThis }) => !isThis);
}

/** The paths to other people's devices. */
function pathsTo(client: TestClient): readonly string[] {
  return devicesOfOthers(client).map(({ path }) => path);
}

t.test('a relay that this platform cannot use is ignored', async (t) => {
  const world = new TestWorld();
  withRelay(world, HOUR_MS, ['turns:relay.example:5349']);
  const { a, b } = await twoInAPool(world);
  t.ok(pathsOf(world).every(({ turn }) => turn === undefined));
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.until('it says so', () => a.view.me?.cannotConnect !== undefined);
  await Promise.all([a.stop(), b.stop()]);
});

for (const restartsIce of [true, false]) {
  const way = restartsIce ? 'the same connection' : 'a new connection';
  t.test(`[CLI-12] credentials are renewed before they end, on ${way}`, async (t) => {
    const world = new TestWorld();
    world.peers.restartsIce = restartsIce;
    withRelay(world, 4 * 60_000);
    const { a, b } = await twoInAPool(world);
    await a.succeeds(a.rockpool.hideAddress(true));
    const hidden = () =>
      [...world.peers.connections.values()].filter(({ paths, state }) => {
        return paths.relayOnly && state === 'connected';
      });
    await world.time.until(
      'connected anew',
      () => a.connectedDevices === 1 && hidden().length === 1,
    );
    const [before] = hidden();
    const username = before?.paths.turn?.username;
    const startMs = world.time.nowMs();
    const renewed = () => hidden().some(({ paths }) => paths.turn?.username !== username);
    await world.time.until('renewed', renewed, 4 * 60_000);
    t.ok(world.time.nowMs() - startMs < 4 * 60_000, 'before they ended');
    await world.time.until('connected', () => a.connectedDevices === 1 && b.connectedDevices === 1);
    t.equal(hidden()[0] === before, restartsIce);
    await Promise.all([a.stop(), b.stop()]);
  });
}

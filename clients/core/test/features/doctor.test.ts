// Findings from measurements of a network and its connections.
import t from 'tap';
import type { NetworkMeasurement, PathMeasurement } from '../../src/base/network/measurement.ts';
import { connectionReport } from '../../src/features/doctor/connection-report.ts';
import {
  networkFindings,
  type RouterKind,
  routerKind,
} from '../../src/features/doctor/network-findings.ts';
import {
  figuresInWords,
  type MeasuredPeer,
  peerFinding,
} from '../../src/features/doctor/peer-findings.ts';
import type { RelayFacts } from '../../src/features/doctor/relay-finding.ts';
import { twoInAPool } from '../../testing/index.ts';

const answering = [
  { url: 'stun:one.example:3478', answered: true, roundTripMs: 12 },
  { url: 'stun:two.example:3478', answered: true, roundTripMs: 15 },
];
const silent = answering.map(({ url }) => ({ url, answered: false }));
const ordinary: NetworkMeasurement = {
  servers: answering,
  translated: true,
  mapping: 'steady',
  filtering: 'samePort',
  ipv6: 'none',
};

t.test('the kind of router follows from the measurements', async (t) => {
  const kinds: readonly (readonly [Partial<NetworkMeasurement>, RouterKind])[] = [
    [{}, 'letsKnownPorts'],
    [{ filtering: 'sameAddress' }, 'letsKnownAddresses'],
    [{ filtering: 'anyone' }, 'letsAnyone'],
    [{ filtering: 'unknown' }, 'steady'],
    [{ filtering: 'unknown', translated: 'unknown' }, 'steady'],
    [{ mapping: 'changing' }, 'changing'],
    [{ mapping: 'changing', filtering: 'anyone' }, 'changing'],
    [{ translated: false, filtering: 'anyone' }, 'none'],
    [{ mapping: 'unknown', filtering: 'unknown' }, 'unknown'],
    [{ servers: silent, mapping: 'unknown', filtering: 'unknown' }, 'blocked'],
    [{ servers: [], mapping: 'unknown', filtering: 'unknown' }, 'unknown'],
  ];
  for (const [change, kind] of kinds) t.equal(routerKind({ ...ordinary, ...change }), kind);
});

t.test('every finding has a text, and a bad one has help, without jargon', async (t) => {
  for (const servers of [answering, silent, [], [...answering, ...silent]]) {
    for (const mapping of ['steady', 'changing', 'unknown'] as const) {
      for (const ipv6 of ['works', 'address', 'none', 'unknown'] as const) {
        const findings = networkFindings({ ...ordinary, servers, mapping, ipv6 });
        t.same(
          findings.map(({ about }) => about),
          ['way out', 'router', 'newer addresses', 'address servers'],
        );
        for (const { title, words, help } of findings) {
          t.ok(title.length > 0 && words.length > 0);
          t.notMatch(`${title} ${words}`, /NAT|STUN|ICE|mapping|srflx/);
          t.notMatch(help ?? '', /NAT|STUN|ICE/);
        }
        t.ok(findings.some(({ tone, help }) => tone !== 'bad' || help !== undefined));
      }
    }
  }
});

const path: PathMeasurement = { relayed: false, own: 'srflx', other: 'prflx', roundTripMs: 31.4 };
const peer: MeasuredPeer = {
  deviceId: 'd2',
  kind: 'browser',
  person: { name: 'Brave Puffin', hue: 1 },
  pools: ['Island weekend'],
  path: 'direct',
  before: { ...path, bytesSent: 1_000, bytesReceived: 2_000 },
  after: { ...path, bytesSent: 1_001_000, bytesReceived: 3_002_000 },
  elapsedMs: 2_000,
};
const after = (change: Partial<PathMeasurement>) => ({
  ...peer,
  after: { ...path, ...change },
});

t.test('a connection finding has path, round-trip time, loss and throughput', async (t) => {
  const found = peerFinding(peer);
  t.match(found, { tone: 'good', words: 'Direct, over the internet', pair: 'srflx to prflx' });
  t.equal(figuresInWords(found), '31 ms, 2.0 MB/s now');
  const ways: readonly (readonly [Partial<PathMeasurement>, string, string])[] = [
    [{ relayed: true, own: 'relay' }, 'fair', 'Through a relay server'],
    [{ own: 'host', other: 'host' }, 'good', 'Direct, without a router in between'],
    [{ own: 'host', other: 'prflx', isOtherPrivate: true }, 'good', 'Direct'],
    [{ ipv6: true }, 'good', 'Direct, by newer addresses (IPv6)'],
  ];
  for (const [change, ...expected] of ways) {
    const { tone, words } = peerFinding(after(change));
    t.same([tone, words], expected);
  }
});

t.test('loss is shown, with help if it is high', async (t) => {
  const [none, little, much] = [0, 0.04, 0.5].map((lost) => peerFinding({ ...peer, lost }));
  t.match(none, { lost: 0, tone: 'good' });
  t.match(figuresInWords(none!), '31 ms, 0 % lost, 2.0 MB/s now');
  t.match(little, { lost: 0.04, tone: 'good' });
  t.notOk(little?.help);
  t.match(much, { lost: 0.5, tone: 'fair', help: /Wi-Fi/ });
  t.equal(peerFinding(peer).lost, undefined, 'the other side takes no probes');
});

t.test('an unreachable device is shown with the reason and help', async (t) => {
  const { before: _, after: __, ...rest } = peer;
  const error = { code: 'noPath', reason: 'No way.', help: 'Move.' } as const;
  const found = peerFinding({ ...rest, path: 'unreachable', error });
  t.match(found, { tone: 'bad', words: 'No way.', help: 'Move.' });
  t.match(peerFinding({ ...rest, path: 'connecting' }), { tone: 'unknown', words: 'Connecting' });
});

t.test('the summary names the worst finding', async (t) => {
  const { before: _, after: __, ...rest } = peer;
  const summary = (network: Partial<NetworkMeasurement>, peers: MeasuredPeer[], online = true) =>
    connectionReport({ network: { ...ordinary, ...network }, peers, serverOnline: online }).summary;
  t.match(summary({}, [peer]), /fine/);
  t.match(summary({}, [peer, { ...rest, path: 'unreachable' }]), /One device cannot be reached/);
  t.match(summary({ mapping: 'changing' }, [peer]), /only devices on some networks/);
  t.match(
    summary({ servers: silent }, []),
    /This network or the server may block direct connections/,
  );
  t.match(summary({ mapping: 'unknown' }, []), /Not everything/);
  t.match(summary({}, [peer], false), /servers are out of reach/);
});

t.test('the network is not blamed while the servers are down', async (t) => {
  const network = { ...ordinary, servers: silent };
  const { findings } = connectionReport({ network, peers: [], serverOnline: false });
  t.strictSame(
    findings.filter(({ tone }) => tone === 'bad'),
    [],
  );
});

t.test('a server without address servers is not called out of reach', async (t) => {
  const network = { ...ordinary, servers: [] };
  const told = (serverOnline: boolean) =>
    JSON.stringify(connectionReport({ network, peers: [], serverOnline }).findings);
  t.match(told(false), /out of reach.*once it is connected/);
  t.notMatch(told(true), /out of reach|once it is connected/);
  t.match(told(true), /ask whoever runs the server/);
});

t.test('a problem with the relay has help and counts in the summary', async (t) => {
  const url = 'turn:pool.example:3479';
  const report = (relay: RelayFacts) => {
    const { tone, findings } = connectionReport({
      network: ordinary,
      peers: [],
      serverOnline: true,
      relay,
    });
    return { tone, finding: findings.find(({ about }) => about === 'relay') };
  };
  t.match(report({ url, outcome: 'works' }), { tone: 'good', finding: { tone: 'good' } });
  for (const outcome of ['closed', 'refused', 'silent'] as const) {
    const { tone, finding } = report({ url, outcome });
    t.equal(tone, 'bad');
    t.match(finding, { tone: 'bad', words: new RegExp(url), help: /^Ask whoever runs the server/ });
  }
  for (const relay of ['none', 'membersOnly', { url, outcome: 'sameNetwork' }] as const) {
    t.match(report(relay), { tone: 'good', finding: { tone: 'unknown', help: /./ } });
  }
});

t.test('the engine measures the network and lists each online device once', async (t) => {
  const { a: ada, b: ben } = await twoInAPool();
  const checked = await ada.succeeds(ada.rockpool.checkConnection());
  t.equal(checked.router, 'letsKnownPorts');
  t.equal(checked.peers.length, 1);
  t.match(checked.peers[0], { deviceId: ben.view.me?.deviceId, words: 'Direct' });
  for (const client of [ada, ben]) await client.stop();
});

t.test('the engine’s report says why an online device cannot be reached', async (t) => {
  const { world, a: ada, b: ben } = await twoInAPool();
  t.teardown(() => Promise.all([ada.stop(), ben.stop()]));
  world.peers.isBlocked = true;
  world.peers.breakAllPaths();
  const error = () =>
    ada.pool.members.flatMap(({ devices }) => devices).find(({ isThis }) => !isThis)?.error;
  await ada.until('the reason is known', () => error()?.code === 'noPath');
  const checked = await ada.succeeds(ada.rockpool.checkConnection());
  t.equal(checked.peers[0]?.words, error()?.reason);
  t.equal(checked.peers[0]?.help, error()?.help);
});

t.test('without a relay, a strict network is told of that and not of a hotspot', async (t) => {
  for (const strict of [{ servers: silent }, { mapping: 'changing' }] as const) {
    const network = { ...ordinary, ...strict };
    const { findings } = connectionReport({
      network,
      peers: [],
      serverOnline: true,
      relay: 'none',
    });
    t.match(findings.find(({ tone }) => tone === 'bad')?.help, /your server has none/);
  }
});

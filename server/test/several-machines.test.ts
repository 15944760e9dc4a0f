import t from 'tap';
import { ClusterClock } from '../src/cluster-clock.ts';
import { CutOffWatch } from '../src/neighbours/cut-off-watch.ts';
import { MachineAddresses } from '../src/neighbours/machine-addresses.ts';

const HOUR_MS = 3_600_000;

t.test(
  'a node with a wrong clock uses the time of the others, and reports each jump once',
  async (t) => {
    const status = { clockAheadMs: 0 };
    const clock = new ClusterClock({ status: () => status });
    const seen = [];
    let jumps = 0;
    for (const hours of [0, 1, 1, 0]) {
      status.clockAheadMs = hours * HOUR_MS;
      await clock.read(() => {
        jumps += 1;
      });
      seen.push([Math.round((Date.now() - clock.nowMs()) / HOUR_MS), jumps]);
    }
    t.same(seen, [
      [0, 0],
      [1, 1],
      [1, 1],
      [0, 2],
    ]);
  },
);

t.test('clients are told two addresses of a host name that has several', async (t) => {
  const addresses = new MachineAddresses('pool.test');
  const urls = [
    'stun:pool.test:3478',
    'turn:pool.test:3479?transport=tcp',
    'turns:pool.test:5349',
    'stun:other.test:3478',
  ];
  await addresses.lookUp(async () => ['192.0.2.1', '2001:db8::1']);
  t.same(addresses.addTo(urls), urls, 'one machine');
  await addresses.lookUp(async () => ['192.0.2.1', '192.0.2.2', '192.0.2.3']);
  await addresses.lookUp(() => Promise.reject(new Error('DNS fails')));
  t.same(addresses.addTo(urls), [
    ...urls,
    'stun:192.0.2.1:3478',
    'stun:192.0.2.2:3478',
    'turn:192.0.2.1:3479?transport=tcp',
    'turn:192.0.2.2:3479?transport=tcp',
  ]);
  t.equal(addresses.addTo(Array(16).fill(urls[0])).length, 16, 'no more than a frame holds');
});

t.test(
  'of five machines, clients are told three living ones, also under another name',
  async (t) => {
    const urls = ['stun:stun.pool.test:3478'];
    const isSilent = (_: string, address: string) => address === '192.0.2.2';
    const addresses = new MachineAddresses('pool.test', { urls: () => urls, isSilent });
    await addresses.lookUp(async () => [5, 4, 3, 2, 1].map((last) => `192.0.2.${last}`));
    t.same(addresses.addTo(urls), [...urls, ...[1, 3, 4].map((it) => `stun:192.0.2.${it}:3478`)]);
  },
);

t.test('[GW-26] only a machine of the cluster may name the address of a visitor', async (t) => {
  const addresses = new MachineAddresses('pool.test');
  const clientAddressOf = (ip: string, named = '203.0.113.9') =>
    addresses.clientAddressOf({ ip, headers: { 'rockpool-visitor': named } });
  await addresses.lookUp(async () => ['192.0.2.1']);
  t.equal(clientAddressOf('192.0.2.1'), '192.0.2.1', 'one machine leads nobody on');
  await addresses.lookUp(async () => ['192.0.2.1', '192.0.2.2', '192.0.2.3']);
  t.equal(clientAddressOf('192.0.2.3'), '203.0.113.9');
  t.equal(clientAddressOf('192.0.2.3', '2001:db8::9'), '2001:db8::9');
  t.equal(clientAddressOf('192.0.2.4'), '192.0.2.4');
  for (const named of ['', 'undefined', '203.0.113.9, 10.0.0.1'])
    t.equal(clientAddressOf('192.0.2.3', named), '192.0.2.3');
});

t.test(
  'a node sends its clients away once, and only if it stays cut off from some nodes',
  async (t) => {
    const callsWith = async (reached: readonly boolean[], ready: readonly boolean[]) => {
      const nodes = { peers: () => reached.map((connected) => ({ connected })) };
      const calls = t.captureFn(() => {});
      let isReady = true;
      const watch = new CutOffWatch({ nodes, ready: () => isReady }, calls);
      for (isReady of ready) await watch.check();
      return calls.calls.length;
    };
    const never = Array(10).fill(false);
    t.equal(await callsWith([true, false], never), 1);
    t.equal(await callsWith([true, false], [...never, true, ...never]), 2);
    t.equal(await callsWith([true, false], [false, false, true, false, false]), 0, 'elections');
    t.equal(await callsWith([false, false], never), 0, 'no other node is known to run');
    t.equal(await callsWith([true, true], never), 0, 'it is catching up');
  },
);

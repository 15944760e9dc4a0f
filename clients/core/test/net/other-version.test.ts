// Clients and nodes speak one version.

import { encodeCbor, WIRE_VERSION } from '@rockpool/protocol';
import t from 'tap';
import { openNodeConnection } from '../../src/net/session/open-node-connection.ts';
import { stopAll, type TestClient, type TestWorld, twoInAPool } from '../../testing/index.ts';

/** Restarts the nodes with these versions, in their order. */
function runVersions({ cluster }: TestWorld, versions: readonly number[]): void {
  for (const [at, node] of cluster.nodes.entries()) node.version = versions[at] ?? WIRE_VERSION;
  for (const socket of [...cluster.sockets]) socket.break(1000);
}

const codeOf = ({ view }: TestClient) => view.server.versionError?.code;

for (const [version, code] of [
  [WIRE_VERSION + 1, 'CLIENT_OUTDATED'],
  [WIRE_VERSION - 1, 'SERVERS_OUTDATED'],
] as const) {
  t.test(`${code} lasts, and nothing that is sent meanwhile is lost`, async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await b.stop();
    runVersions(world, [version, version, version]);
    await a.until('it says so', () => codeOf(a) === code, 5_000);
    const seen = new Set<string | undefined>();
    a.rockpool.subscribe(() => seen.add(codeOf(a)));
    await a.sendText('written while refused');
    t.equal(await a.failureOf(a.rockpool.invite(a.pool.id)), code);
    await world.time.pass(600_000);
    t.same([...seen], [code]);
    t.match(a.view, { stage: 'signedIn', server: { status: 'offline' } });
    t.equal(a.view.server.isDeviceUnknown, undefined, 'nobody is invited to delete their data');
    await a.stop();

    runVersions(world, []);
    const [sender, reader] = [placeA.open(), placeB.open()];
    await reader.until(
      'it has come',
      () => reader.view.pools[0]?.entries.some((it) => it.kind === 'text') === true,
    );
    t.same([reader.texts, codeOf(sender)], [['written while refused'], undefined]);
    await stopAll(sender, reader);
  });
}

t.test('a device finds the one node of its version without a warning', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await stopAll(a, b);
  runVersions(world, [WIRE_VERSION - 1, WIRE_VERSION - 1, WIRE_VERSION]);
  // The next node is chosen at random, so a single start could succeed by luck.
  for (let start = 0; start < 20; start++) {
    const again = placeA.open();
    const seen = new Set<string | undefined>();
    again.rockpool.subscribe(() => seen.add(codeOf(again)));
    await again.until('online', () => again.view.server.status === 'online', 2_000);
    t.same([[...seen], again.view.server.node], [[undefined], world.cluster.nodes[2]?.name]);
    await again.stop();
  }
});

t.test('a refusal ends by itself when any one node is upgraded', async (t) => {
  const { world, a, b } = await twoInAPool();
  const older = WIRE_VERSION - 1;
  runVersions(world, [older, older, older]);
  await a.until('it says so', () => codeOf(a) !== undefined);
  await world.time.pass(60_000);
  runVersions(world, [older, WIRE_VERSION, older]);
  await a.until('online', () => a.view.server.status === 'online', 60_000);
  t.equal(codeOf(a), undefined);
  await stopAll(a, b);
});

t.test('a newer hello is known by its version, whatever its other fields are', async (t) => {
  const { world, a, b } = await twoInAPool();
  world.cluster.tamper = (frame, to) => {
    if (frame.type !== 'hello') return frame;
    to.pushBytes(encodeCbor({ type: 'hello', version: WIRE_VERSION + 1, nodes: 'all' }));
    return undefined;
  };
  runVersions(world, []);
  await a.until('it says so', () => codeOf(a) !== undefined, 5_000);
  t.equal(codeOf(a), 'CLIENT_OUTDATED');
  await stopAll(a, b);
});

t.test('an additional connection finds the one node of its version', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const open = () => world.time.settled(openNodeConnection(placeA.platform()));
  for (const [at, { name }] of world.cluster.nodes.entries()) {
    runVersions(world, [1, 1, 1].with(at, WIRE_VERSION));
    const connection = await open();
    t.equal(connection?.hello?.name, name);
    connection?.close();
  }
  runVersions(world, [1, 1, 1]);
  t.equal(await open(), undefined);
  await stopAll(a, b);
});

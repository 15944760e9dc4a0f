// Two devices in a pool for tests of extra connections.

import assert from 'node:assert';
// Loaded in advance, because virtual time does not wait for an import.
import '../src/net/mesh/extra/tls-sockets.ts';
import '../src/net/mesh/extra/extra-connections.ts';
import { FakeLinks } from './fake-links.ts';
import { type TestClient, type TestDevice, TestWorld } from './test-client.ts';

interface Options {
  /** Whether they can open direct connections; by default both can. */
  readonly direct?: readonly [boolean, boolean];
  /** By default, a device without direct connections is a browser. */
  readonly kind?: 'desktop';
  readonly delayMs?: number;
  /** Which of the two is behind a router that lets no TCP connection in. */
  readonly hidden?: number | undefined;
  prepare?(world: TestWorld, first: TestDevice): void;
}

export async function twoPrograms(options: Options = {}) {
  const { direct = [true, true], delayMs = 0, hidden = -1, prepare } = options;
  const world = new TestWorld();
  const links = new FakeLinks();
  links.delayMs = delayMs;
  world.peers.links = links;
  const [placeA, placeB] = [world.device(), world.device()];
  [placeA.hasDirectPort, placeB.hasDirectPort] = direct;
  for (const place of [placeA, placeB])
    place.kind = place.hasDirectPort ? 'desktop' : (options.kind ?? 'browser');
  prepare?.(world, placeA);
  const a = placeA.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = placeB.open(await a.inviteFragment());
  for (const { tab } of [a, b].filter((_, at) => at === hidden)) world.direct.unreachable.add(tab);
  await b.succeeds(b.rockpool.createAccount());
  await a.until('both are connected', () => a.connectedDevices + b.connectedDevices === 2);
  return { world, links, a, b, placeA, placeB, stop: () => Promise.all([a.stop(), b.stop()]) };
}

/** The first connection of a client with one neighbour. */
export function connectionOf(client: TestClient) {
  const [connection] = client.engine.mesh.connections();
  assert(connection !== undefined, 'the client is not connected');
  return connection;
}

// A device is read once when it connects. What changes during that read must still end its socket.
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { RateLimits } from '../src/limits/rate-limits.ts';
import type { SignalingHub } from '../src/signaling/signaling-hub.ts';
import type { GatewayContext } from '../src/ws/handlers/gateway-context.ts';
import { AUTHS_AT_ONCE_MAX, createRoute } from '../src/ws/router.ts';
import { type Route, Session } from '../src/ws/session.ts';
import { HubNetwork, id } from './kit/hub-network.ts';

const anna = createTestPerson();
const ignore = () => {};

/** The first read finds the device, and every later one does not. */
function nodeThatReads(duringRead: (hub: SignalingHub) => unknown, catchUp = async () => {}) {
  const hub = new HubNetwork().node('1');
  const view = {
    connectingUser: async () => {
      await duringRead(hub);
      return anna.state;
    },
    wasAdminLately: async () => false,
    isSuspended: async () => false,
    deviceActive: async () => false,
    catchUp,
  };
  const commands = { view, realm: id(1), nowMs: Date.now, verify: () => true };
  const context = { hub, commands, nodeId: new Uint8Array(16) } as unknown as GatewayContext;
  return createRoute(context, new RateLimits());
}

function authenticate(route: Route, device = anna.device.id) {
  const session = new Session(
    { bufferedAmount: 0, send: ignore, close: ignore, terminate: ignore, ping: ignore },
    { origin: 'o', address: 'a', nonce: id(2), openedAtMs: 0 },
    route,
    { debug: ignore, error: ignore },
    { received: ignore, sent: ignore, refused: ignore },
  );
  const proof = { device, expiry: Date.now() + 60_000, sig: new Uint8Array(64) };
  return { session, done: route(session, { type: 'auth', re: 1, user: anna.ref, ...proof }) };
}

t.test('[GW-11] a device is read again only if its account changed meanwhile', async (t) => {
  for (const change of [
    ignore,
    (hub: SignalingHub) => hub.userChanged(anna.ref, undefined),
    (hub: SignalingHub) => hub.userSuspended(anna.ref),
    (hub: SignalingHub) => hub.stateReplaced(),
  ]) {
    const { session, done } = authenticate(nodeThatReads(change));
    t.match(await done, { type: 'ok' });
    t.equal(session.ended, change !== ignore);
  }
});

t.test('[GW-25] nothing is read for a client that left while its auth waited', async (t) => {
  const { session, done } = authenticate(nodeThatReads(() => t.fail('the device was read')));
  session.closed();
  t.match(await done, { ok: false });
});

t.test('[GW-25] of many devices that return at once only some are read at a time', async (t) => {
  const disk = Promise.withResolvers<void>();
  let reads = 0;
  const route = nodeThatReads(() => {
    reads += 1;
    return disk.promise;
  });
  const crowd = Array.from({ length: 3 * AUTHS_AT_ONCE_MAX }, () => authenticate(route).done);
  await new Promise(setImmediate);
  t.equal(reads, AUTHS_AT_ONCE_MAX);
  disk.resolve();
  t.same(await Promise.all(crowd), Array(crowd.length).fill({ type: 'ok' }));
});

t.test('[GW-25] unknown devices, which wait for other nodes, keep nobody waiting', async (t) => {
  const route = nodeThatReads(ignore, () => new Promise(ignore));
  for (let at = 0; at < AUTHS_AT_ONCE_MAX; at += 1) authenticate(route, id(7));
  t.same(await authenticate(route).done, { type: 'ok' });
});

// Tells the engine's components when the device changes its network, and when its page is hidden or shown.

import type { Platform } from '../base/ports.ts';
import type { Mesh } from '../net/mesh/mesh.ts';
import type { RelayQuota } from '../net/paths/relay-quota.ts';
import type { Session } from '../net/session/session.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { Publisher } from './publisher.ts';
import type { SignedIn } from './signed-in.ts';

interface Components {
  readonly platform: Platform;
  readonly session: Session;
  readonly mesh: Mesh;
  readonly relayQuota: RelayQuota;
  readonly openPools: ReadonlyMap<string, PoolInstance>;
  readonly signedIn: SignedIn | undefined;
}

/** `seesPeers` resolves when the current socket has subscribed to the device's pools and the TURN servers are known. */
export function watchNetwork(engine: Components, seesPeers: () => Promise<unknown>) {
  const stop = engine.platform.network.watch(() => {
    engine.relayQuota.check();
    // [HUB-6] The mesh waits, because a node refuses signaling from a new socket until it has subscribed to the pool.
    const ready = engine.session.networkChanged().then(seesPeers);
    void ready.then(() => engine.mesh.networkChanged());
  });
  return { stop };
}

export function watchVisibility(engine: Components, publisher: Publisher) {
  const { visibility } = engine.platform;
  const unwatch = visibility?.watch(() => {
    engine.session.onVisibilityChanged();
    for (const openPool of engine.openPools.values()) openPool.onVisibilityChanged();
    if (visibility.isHidden()) engine.signedIn?.mailbox.scheduler.hurry();
    engine.signedIn?.sleep.saveSummaries();
    // No push is sent for a message whose receipt this device has just confirmed. So the UI must learn of that message
    // now, before the system stops the hidden page.
    publisher.publishNow();
  });
  return { stop: () => unwatch?.() };
}

// Connects the mesh with the engine's pools, chains and keys.

import { type Head, type Ref, type RelayFault, toHex } from '@rockpool/protocol';
import type { Credibility } from '../net/mesh/credibility.ts';
import { Mesh } from '../net/mesh/mesh.ts';
import type { MeshDeps } from '../net/mesh/mesh-deps.ts';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import { sendSignal } from '../net/session/send-signal.ts';
import type { ChainFollower } from './chain-follower.ts';
import type { ConnectedPools } from './connected-pools.ts';
import type { EngineContext } from './context.ts';

/** [ADM-5] A device reports failed connections at most this often, because a node accepts only 12 reports an hour from an account. */
const REPORT_PAUSE_MS = 15 * 60_000;

interface MeshEngine extends EngineContext {
  readonly credibility: Credibility;
  readonly signedIn: { readonly connected: ConnectedPools } | undefined;
}

/** `background` runs work that nobody awaits. */
export function createMesh(
  engine: MeshEngine,
  follower: ChainFollower,
  background: (work: Promise<unknown>) => void,
): Mesh {
  const { platform, paths, chains } = engine;
  const openPoolOf = (ref: Ref) => engine.openPools.get(toHex(ref[1]));

  function onPeer(connection: Peer, head: Head): PeerHandlers {
    const openPool = engine.openPools.get(connection.pool);
    if (openPool === undefined) throw new Error('the pool of this peer is not open');
    const comparison = chains.comparePeerHead(openPool.ref, head);
    openPool.alarm.setPeerDiffers(connection.device, comparison === 'other');
    if (comparison === 'newer' || comparison === 'other') {
      const seq = comparison === 'newer' ? head[0] : 0;
      background(follower.refreshPool(openPool.ref).then(() => openPool.alarm.onPeerSeq(seq)));
    }
    return openPool.removals.addPeer(connection, head[0], () => openPool.peers.add(connection));
  }

  let reportedMs = Number.NEGATIVE_INFINITY;
  function onUnconnected(relay: RelayFault): void {
    const { session } = engine;
    const nowMs = platform.clock.nowMs();
    if (!session.online || nowMs < reportedMs + REPORT_PAUSE_MS) return;
    reportedMs = nowMs;
    background(session.sendOnce({ type: 'unconnected', relay }));
  }

  return new Mesh({
    platform,
    self: () => {
      const account = engine.account();
      if (account === undefined) return undefined;
      return {
        device: account.device,
        sign: (message) => engine.sign(message),
        open: (encrypted, info) => platform.keys.open(account.keys, encrypted, info),
      };
    },
    // Membership is checked here, because a server could send the chain of a pool that this person is not in.
    device: (pool, device) => {
      const found = engine.connectedPool(pool)?.device(device);
      return found && !chains.isDeleted(found.user) ? found : undefined;
    },
    ...connectionPolicyOf(engine),
    awaitedDevices: (pool) => {
      const openPool = openPoolOf(pool);
      const authors = [...(openPool?.files.awaitedAuthors() ?? [])];
      const devices = authors.flatMap((user) => [
        ...(openPool?.members.all().get(user)?.devices.keys() ?? []),
      ]);
      const all = () =>
        [...(openPool?.members.all().values() ?? [])].flatMap((it) => [...it.devices.keys()]);
      const judges = openPool?.review.wantedAmong(all) ?? [];
      return [...devices, ...(openPool?.topics.wanted() ?? []), ...judges];
    },
    stalledFiles: (pool) => (openPoolOf(pool) ? engine.swarm.stalledRoots(toHex(pool[1])) : []),
    servesFile: (pool, root) => !!openPoolOf(pool) && engine.swarm.servesRoot(toHex(pool[1]), root),
    pendingChainReads: () => follower.pendingReads(),
    refreshChains: async (pool, user) => {
      const reading = engine.refreshChains(pool, user);
      background(reading);
      // The error can be dropped, because `background` reports the failure.
      await reading.catch(() => {});
    },
    poolHead: (pool) => openPoolOf(pool)?.head ?? [0, pool[1]],
    paths: () => paths.current(),
    get lacksRelay() {
      return paths.lacksRelay;
    },
    relayQuota: engine.relayQuota,
    credibility: engine.credibility,
    isServerOnline: () => engine.session.online,
    sendSignal: (pool, to, body) => sendSignal(engine.session, pool, to, body),
    onPeer,
    onUnconnected,
  });
}

function connectionPolicyOf(engine: MeshEngine) {
  const idOf = ([, id]: Ref) => toHex(id);
  return {
    need: (pool, device) => engine.signedIn?.connected.need(idOf(pool), device),
    keepsIdle: (pool, device) => engine.signedIn?.connected.keepsIdle(idOf(pool), device) === true,
    isAsleep: (pool) => engine.pools.get(idOf(pool))?.summary !== undefined,
    wakeSoon: (pool) => engine.sleep.outdate(idOf(pool)),
    whileOpen: (pool, work) => engine.sleep.whileOpen([idOf(pool)], work),
    onChanged: (pool, devices) => {
      engine.signedIn?.connected.onPathsChanged(idOf(pool));
      engine.pools.get(idOf(pool))?.pathsChanged(devices);
    },
  } satisfies Partial<MeshDeps>;
}

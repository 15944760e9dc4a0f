// Connects the mesh with the engine's pools, chains and keys.

import { type Head, type Ref, toHex } from '@rockpool/protocol';
import type { Swarm } from '../blocks/files/swarm.ts';
import type { Core } from '../core.ts';
import type { OwnDevices } from '../features/own-devices/own-devices.ts';
import { Mesh } from '../net/mesh/mesh.ts';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import { sendSignal } from '../net/session/send-signal.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import type { ChainFollower } from './chain-follower.ts';

interface MeshCore extends Core {
  readonly own: OwnDevices | undefined;
  readonly swarm: Swarm;
  connectedRoom(pool: Ref): PoolRoom | undefined;
}

/** `background` runs work that nobody awaits. */
export function createMesh(
  core: MeshCore,
  follower: ChainFollower,
  background: (work: Promise<unknown>) => void,
): Mesh {
  const { platform, paths, chains } = core;
  const roomOf = (ref: Ref) => core.rooms.get(toHex(ref[1]));

  function onPeer(connection: Peer, head: Head): PeerHandlers {
    const room = core.rooms.get(connection.pool);
    if (room === undefined) throw new Error('the pool of this peer is not open');
    const comparison = chains.comparePeerHead(room.ref, head);
    room.alarm.setPeerDiffers(connection.device, comparison === 'other');
    if (comparison === 'newer' || comparison === 'other') {
      const seq = comparison === 'newer' ? head[0] : 0;
      background(follower.refreshPool(room.ref).then(() => room.alarm.onPeerSeq(seq)));
    }
    return room.removals.addPeer(connection, head[0], () => {
      const handlers = room.peers.add(connection);
      return room.isOwn && core.own ? core.own.addPeer(connection, handlers) : handlers;
    });
  }

  return new Mesh({
    platform,
    self: () => {
      const account = core.account();
      if (account === undefined) return undefined;
      return {
        device: account.device,
        sign: (message) => core.sign(message),
        open: (sealed, info) => platform.keys.open(account.keys, sealed, info),
      };
    },
    // A server may send any pool's chain, so connect only in pools of which this person is a member.
    device: (pool, device) => core.connectedRoom(pool)?.device(device),
    awaitedDevices: (pool) => {
      const room = roomOf(pool);
      const authors = [...(room?.files.awaitedAuthors() ?? [])];
      const devices = authors.flatMap((user) => [
        ...(room?.members.get(user)?.devices.keys() ?? []),
      ]);
      const all = () => [...(room?.members.values() ?? [])].flatMap((it) => [...it.devices.keys()]);
      const judges = room?.review.wantedAmong(all) ?? [];
      return [...devices, ...(room?.peers.live.topics.wanted() ?? []), ...judges];
    },
    stalledFiles: (pool) => (roomOf(pool) ? core.swarm.stalledRoots(toHex(pool[1])) : []),
    servesFile: (pool, root) => !!roomOf(pool) && core.swarm.servesRoot(toHex(pool[1]), root),
    pendingChainReads: () => follower.pendingReads(),
    refreshChains: async (pool, user) => {
      const reading = core.refreshChains(pool, user);
      background(reading);
      await reading.catch(() => {});
    },
    poolHead: (pool, level) => roomOf(pool)?.headFor(level) ?? [0, pool[1]],
    paths: () => paths.current(),
    get lacksRelay() {
      return paths.lacksRelay;
    },
    relayQuota: core.relayQuota,
    isServerOnline: () => core.session.online,
    sendSignal: (pool, to, body) => sendSignal(core.session, pool, to, body),
    onPeer,
    onChanged: (pool, devices) => roomOf(pool)?.pathsChanged(devices),
  });
}

// Measures the network and every connection for the connection check. Each connection's counters are read before and
// after the network test, and the difference gives its throughput. Packet loss is probed before that, so that the
// probes do not count as throughput.

import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { measureLosses, measurePaths } from '../../net/mesh/measure-connections.ts';
import { findMemberDevice } from '../../view/device-in-words.ts';
import type { Id } from '../../view/entries.ts';
import type { doctor } from './api.ts';
import { type ConnectionReport, connectionReport } from './connection-report.ts';
import type { MeasuredPeer } from './peer-findings.ts';
import type { RelayFacts } from './relay-finding.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof doctor> {
  return {
    actions: {
      checkConnection: async () => succeeded(await checkConnection(engine)),
      recentFailures: () => succeeded(engine.failures.lines()),
    },
  };
}

async function checkConnection(engine: FeatureContext): Promise<ConnectionReport> {
  const { clock, network } = engine.platform;
  const losses = await measureLosses(engine.mesh.connections());
  const startedMs = clock.nowMs();
  const before = await measurePaths(engine.mesh.connections());
  const measured = await network.measure(engine.session.hello?.stun ?? []);
  const after = await measurePaths(engine.mesh.connections());
  const elapsedMs = clock.nowMs() - startedMs;
  const peers = onlinePeers(engine).map((peer) => ({
    ...peer,
    ...optional('before', before.get(peer.deviceId)),
    ...optional('after', after.get(peer.deviceId)),
    ...optional('lost', losses.get(peer.deviceId)),
    elapsedMs,
  }));
  const { online: serverOnline } = engine.session;
  const { clockAheadMs, isOtherCluster, isSuspended, isDeleted, isBehind, versionError } =
    engine.session.view();
  const relay = serverOnline ? await tryRelay(engine) : undefined;
  const { copyWarning, wording = {} } = engine.view().me ?? {};
  return connectionReport({
    network: measured,
    peers,
    serverOnline,
    isOtherCluster,
    isSuspended,
    isDeleted,
    isBehind,
    versionError,
    clockAheadMs,
    copyWarning,
    wording,
    relay,
  });
}

async function tryRelay({ paths, platform }: FeatureContext): Promise<RelayFacts | undefined> {
  if (platform.peers.tryRelay === undefined) return undefined;
  await paths.refresh();
  const turn = paths.current()?.turn;
  return turn === undefined ? 'none' : platform.peers.tryRelay(turn);
}

function optional<Name extends string, Value>(name: Name, measured: Value | undefined) {
  return measured === undefined ? {} : ({ [name]: measured } as Record<Name, Value>);
}

type OnlinePeer = Omit<MeasuredPeer, 'elapsedMs' | 'before' | 'after' | 'lost'>;

/** Each shared pool reports how a peer is reached. The lowest rank is the most informative, and is shown. */
const PATH_RANKS: Readonly<Record<OnlinePeer['path'], number>> = {
  direct: 0,
  relayed: 1,
  unreachable: 2,
  connecting: 3,
  indirect: 4,
};

/** Returns each online device once, even if it shares several pools with this device. */
function onlinePeers(engine: FeatureContext): readonly OnlinePeer[] {
  const peers = new Map<Id, OnlinePeer>();
  for (const openPool of engine.openPools.values()) {
    if (!openPool.isMember) continue;
    const pool = openPool.view();
    for (const { name, hue, devices } of pool.members) {
      for (const device of devices) {
        const { deviceId, kind, isThis, path, error, throughDeviceId } = device;
        if (isThis || path === 'offline') continue;
        const held = peers.get(deviceId);
        const pools = [...(held?.pools ?? []), pool.name];
        const peer = {
          deviceId,
          kind,
          person: { name, hue },
          path,
          ...optional('error', error),
          ...optional('through', findMemberDevice(pool.members, throughDeviceId)),
          ...optional('roundTripMs', device.roundTripMs),
        };
        const keepsHeld = held !== undefined && PATH_RANKS[held.path] <= PATH_RANKS[path];
        peers.set(deviceId, { ...(keepsHeld ? held : peer), pools });
      }
    }
  }
  return [...peers.values()];
}

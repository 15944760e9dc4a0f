// Measures open connections for the connection check.

import type { PathMeasurement } from '../../base/network/measurement.ts';
import type { DeviceConnection } from './device-connection.ts';

/** By device. For a device with connections in several pools, the last one is used. */
export async function measurePaths(
  connections: readonly DeviceConnection[],
): Promise<ReadonlyMap<string, PathMeasurement>> {
  const measured = new Map<string, PathMeasurement>();
  for (const connection of connections) {
    // A connection that has just closed has no statistics.
    const path = await connection.measure().catch(() => undefined);
    if (path !== undefined) measured.set(connection.device, path);
  }
  return measured;
}

/** Loss ratio by device; takes about two seconds. */
export async function measureLosses(
  connections: readonly DeviceConnection[],
): Promise<ReadonlyMap<string, number>> {
  const lost = new Map<string, number>();
  await Promise.all(
    connections.map(async (connection) => {
      const share = await connection.lossRatio();
      if (share !== undefined) lost.set(connection.device, share);
    }),
  );
  return lost;
}

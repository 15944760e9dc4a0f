// Measures the open connections for the connection check, which diagnoses network problems for the user.

import type { PathMeasurement } from '../../base/network/measurement.ts';
import type { DeviceConnection } from './device-connection.ts';

/** Returns the path measurements by device id. For a device with connections in several pools, the last connection is used. */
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

/** Returns the packet loss ratios by device id. The measurement takes about two seconds. */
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

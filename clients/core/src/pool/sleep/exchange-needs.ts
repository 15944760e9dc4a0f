// [MESH-10] Determines whether this device has records or files to exchange with other devices in a pool.

import type { PoolInstance } from '../pool-instance.ts';

/**
 * Returns true if the device (hex id) has reported that it has all records that this device has. Having sent them is
 * not enough, because a connection looks open long after a phone has suspended the page. The other device's own logs
 * are checked too, because it may have lost what it wrote.
 */
export function hasAllRecords({ logs, entries }: PoolInstance, device: string): boolean {
  for (const { key } of logs.logs()) {
    if (entries.holders.lengthOn(device, key) < logs.confirmedLength(key)) return false;
  }
  return true;
}

/**
 * Returns true if this device lacks something that comparing log lengths would not reveal: the records in a gap, a
 * body, a ruling or a file.
 */
export function isLacking({ logs, files, plugins, deps }: PoolInstance): boolean {
  const isWanted = ({ id }: { readonly id: string }) => {
    const file = deps.swarm.file(id);
    return file?.wanted === true && !file.complete;
  };
  return (
    logs.logsWithLoose().length + logs.missingBodies.firstAwaited().size > 0 ||
    logs.unconfirmed.awaitingRuling().some(([key]) => logs.ends.removalEndOf(key)) ||
    [...files.all()].some(isWanted) ||
    [...plugins.values()].some((plugin) => plugin.isLacking?.())
  );
}

export function isDownloading({ files, deps: { swarm } }: PoolInstance): boolean {
  return [...files.all()].some(({ id }) => {
    const facts = swarm.file(id)?.complete === false ? swarm.transferFacts(id) : undefined;
    return facts?.state === 'receiving' || facts?.queued === true;
  });
}

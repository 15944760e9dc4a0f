// [MESH-10] Determines whether this device has something for another device in a pool, or may get something from that
// device.

import type { PoolInstance } from '../pool-instance.ts';

/**
 * Returns true if the device (hex id) has reported all records that this device has. Only such a report counts, because
 * a connection seems open long after a phone has stopped the page. That applies to the device's own logs too, since it
 * may have lost what it wrote.
 */
export function hasAllRecords({ logs, entries }: PoolInstance, device: string): boolean {
  for (const { key } of logs.logs()) {
    if (entries.holders.lengthOn(device, key) < logs.confirmedLength(key)) return false;
  }
  return true;
}

/** Returns true if something is outstanding that the lengths of logs do not show: a gap, a missing body, a ruling or a file. */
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

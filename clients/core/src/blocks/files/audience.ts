// An audience is the set of devices to which a file is offered and served: all devices in a pool or, for a whispered
// file, the devices of one member of the pool. Both kinds of audience have an id of 32 bytes in hex, and the other
// files in this folder call both kinds a pool.

import { sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import type { Peer } from '../../net/mesh/peer.ts';

const audiencesByPeer = new WeakMap<Peer, readonly string[]>();
const withholdFilters = new WeakMap<Peer, (fileId: string) => boolean>();

export function memberAudience(pool: string, user: string): string {
  return toHex(sha256Bytes(utf8(`${pool}/${user}`)));
}

/** Returns the audiences to which a connected device belongs, the smaller audience first. */
export function audiencesOf(peer: Peer): readonly string[] {
  const audiences = audiencesByPeer.get(peer) ?? [memberAudience(peer.pool, peer.user), peer.pool];
  audiencesByPeer.set(peer, audiences);
  return audiences;
}

/** Returns the smallest audience in `pools` to which the peer belongs. */
export function audienceAmong(pools: ReadonlySet<string>, peer: Peer): string | undefined {
  return audiencesOf(peer).find((audience) => pools.has(audience));
}

/** Withholds some files from a device, although the device belongs to their audience. */
export function withholdFrom(peer: Peer, isWithheld: (fileId: string) => boolean): void {
  withholdFilters.set(peer, isWithheld);
}

export function isServedTo(
  peer: Peer,
  file: { readonly id: string; readonly servedPools: ReadonlySet<string> },
): boolean {
  return (
    audienceAmong(file.servedPools, peer) !== undefined && !withholdFilters.get(peer)?.(file.id)
  );
}

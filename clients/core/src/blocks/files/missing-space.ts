// [FILE-18] Lets a device say that it has too little free space for a file, so that the sender need not wait without
// knowing why.

import type { Peer } from '../../net/mesh/peer.ts';
import { audienceAmong } from './audience.ts';
import { type FileState, lacksSpace } from './file-state.ts';

/** If the file does not fit on this device, tells those `peers` that have the whole file. */
export function tellIfNoSpace(fileState: FileState, peers: Iterable<Peer>): void {
  if (!lacksSpace(fileState)) return;
  for (const peer of peers) {
    if (fileState.connectedHolders.has(peer))
      peer.send({ type: 'noRoom', root: fileState.file.root });
  }
}

/** Records whether the peer has said that it lacks space for the given files. */
export function setNoSpace(
  files: Iterable<FileState>,
  peer: Peer,
  isLacking: boolean,
  deps: { onChanged(id: string): void },
): void {
  for (const { file, pools, withoutSpace } of files) {
    if (withoutSpace.has(peer) === isLacking || !audienceAmong(pools, peer)) continue;
    if (isLacking) withoutSpace.add(peer);
    else withoutSpace.delete(peer);
    deps.onChanged(file.id);
  }
}

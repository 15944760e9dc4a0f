// A block of a file that this device sends, and what follows for the file's state once it has left.

import { blockLength } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { type FileState, partialBlocksOf } from './file-state.ts';
import type { ServedBlock } from './upload.ts';

export interface ServingHost {
  readonly clock: Clock;
  isConnected(peer: Peer): boolean;
  onUnreadable(fileState: FileState): void;
  onSent(fileState: FileState): void;
}

export function servedBlock(
  host: ServingHost,
  peer: Peer,
  fileState: FileState,
  block: number,
): ServedBlock {
  const { file } = fileState;
  if (file.complete) fileState.moved ??= { sinceMs: host.clock.nowMs(), bytes: 0 };
  return {
    read: async () => {
      const data = await file.readBlock(block);
      if (data === undefined) host.onUnreadable(fileState);
      return data;
    },
    proof: () => file.proof(block),
    onSent: () => {
      const bytes = blockLength(file.size, block);
      if (host.isConnected(peer)) partialBlocksOf(peer, fileState)?.set(block);
      fileState.bytesSent += bytes;
      fileState.sentSpeed.add(bytes);
      if (file.complete && fileState.moved !== undefined) fileState.moved.bytes += bytes;
      // For a downloaded file, `users` contains only the people who sent it, not later recipients.
      if (file.complete && !file.wanted) file.users.add(peer.user);
      file.countPath(peer, bytes);
      host.onSent(fileState);
    },
  };
}

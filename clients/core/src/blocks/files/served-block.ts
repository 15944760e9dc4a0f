// Prepares a block of a file for sending, and updates the file's state once the block has been sent.

import { blockLength } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { type FileState, partialBlocksOf } from './file-state.ts';
import type { ServedBlock } from './upload.ts';

export interface ServingDeps {
  readonly clock: Clock;
  isConnected(peer: Peer): boolean;
  onUnreadable(fileState: FileState): void;
  onSent(fileState: FileState): void;
}

export function servedBlock(
  deps: ServingDeps,
  peer: Peer,
  fileState: FileState,
  block: number,
): ServedBlock {
  const { file } = fileState;
  if (file.complete) fileState.moved ??= { sinceMs: deps.clock.nowMs(), bytes: 0 };
  return {
    read: async () => {
      const data = await file.readBlock(block);
      if (data === undefined) deps.onUnreadable(fileState);
      return data;
    },
    proof: () => file.proof(block),
    onSent: () => {
      const bytes = blockLength(file.size, block);
      if (deps.isConnected(peer)) partialBlocksOf(peer, fileState)?.set(block);
      fileState.bytesSent += bytes;
      fileState.sentSpeed.add(bytes);
      if (file.complete && fileState.moved !== undefined) fileState.moved.bytes += bytes;
      // For a downloaded file, `users` contains only the people who sent it, not later recipients.
      if (file.complete && !file.wanted) file.users.add(peer.user);
      file.countPath(peer, bytes);
      deps.onSent(fileState);
    },
  };
}

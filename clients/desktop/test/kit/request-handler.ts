import type { Clock, Platform, Rockpool } from '@rockpool/client-core';
import { FileLimits } from '../../src/agent/file-limits.ts';
import { handleRequests } from '../../src/agent/handle-requests.ts';
import { SavedFiles } from '../../src/agent/saved-files.ts';

/** Handles the requests of commands with this engine, as an agent does. */
export async function handlerOf(
  rockpool: Rockpool,
  { store, blobs }: Pick<Platform, 'store' | 'blobs'>,
  clock: Clock,
) {
  const saved = await SavedFiles.load(store);
  return handleRequests({ rockpool, saved, limits: new FileLimits(rockpool), blobs, clock });
}

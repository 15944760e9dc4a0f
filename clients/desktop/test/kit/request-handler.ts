import type { Clock, Rockpool } from '@rockpool/client-core';
import type { TestDevice } from '@rockpool/client-core/testing';
import { handleRequests } from '../../src/agent/handle-requests.ts';
import { FileLimits } from '../../src/features/files/file-limits.ts';
import { SavedFiles } from '../../src/features/files/saved-files.ts';
import { TransferLimits } from '../../src/features/limits/transfer-limits.ts';
import { OwnReceiver } from '../../src/features/nearby/own-receiver.ts';
import { SharedFolders } from '../../src/features/shared-folders/shared-folders.ts';

/** Handles the requests of commands with this engine, as an agent does. */
export async function handlerOf(rockpool: Rockpool, place: TestDevice, clock: Clock) {
  // Its own store and blobs, for which virtual time does not wait.
  const platform = { ...place.platform(), store: place.store, blobs: place.blobs };
  return handleRequests({
    ...{ rockpool, blobs: platform.blobs, clock },
    saved: await SavedFiles.load(platform.store),
    limits: new FileLimits(rockpool),
    transferLimits: await TransferLimits.load(platform),
    folders: await SharedFolders.load({ ...platform, dataDirectory: import.meta.dirname }),
    windows: { answer: () => Promise.reject(new Error('this agent has no windows')) },
    nearby: new OwnReceiver(platform, rockpool, () => {}),
  });
}

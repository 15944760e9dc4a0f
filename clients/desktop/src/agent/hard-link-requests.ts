// Lets a command save a file as a hard link to its blob.

import type { BlobPort, Rockpool } from '@rockpool/client-core';
import type { Caller } from '../control/control-server.ts';
import type { HardLinkRequest } from '../control/file-messages.ts';

/** Ends the link that a connection is making. */
const endings = new WeakMap<Caller, (stamp?: string) => Promise<void>>();

export async function answerAboutHardLink(
  { rockpool, blobs }: { readonly rockpool: Rockpool; readonly blobs: BlobPort },
  request: HardLinkRequest,
  caller: Caller,
): Promise<boolean> {
  await endings.get(caller)?.(request.op === 'hardLinked' ? request.stamp : undefined);
  endings.delete(caller);
  if (request.op === 'hardLinked') return true;
  const { pool, entry, blob } = request;
  // After a failure, as on a full disk, the command makes a copy.
  const opened = await rockpool.openFile(pool, entry, { isToHardLink: true }).catch(() => {});
  if (!opened?.ok || opened.value.blobName !== blob) return false;
  const end = await blobs.hardLinks?.begin(blob).catch(() => undefined);
  if (end !== undefined) endings.set(caller, end);
  return end !== undefined;
}

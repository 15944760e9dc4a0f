// Creates and verifies batches, the signed lists of changes to a shared folder, and decides who may write in a folder.

import { type Bytes, encodeCbor, equalBytes, toHex } from '@rockpool/protocol';
import {
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_BATCH_CHANGES_MAX,
  type FolderChange,
  type FolderDefinition,
  folderBatchSignInput,
  readFolderBatch,
  readFolderChanges,
} from '@rockpool/protocol/live';
import type { ProgramTopicDeps } from '../program-topics/api.ts';
import { bytesOf } from './file-chunks.ts';

type Deps = Pick<ProgramTopicDeps, 'device' | 'knownDevice' | 'describe' | 'crypto' | 'pool'>;

export function isWriter(deps: Deps, { writers }: FolderDefinition, device: string): boolean {
  const user = deps.knownDevice(device)?.user[1];
  return user !== undefined && (writers?.some((it) => equalBytes(it, user)) ?? true);
}

/**
 * [FOLD-2] Verifies a batch that came from the device `sender`, and returns its changes. Returns undefined if the batch
 * is invalid, `newer` if a newer release wrote it, and `unconfirmed` if it may be accepted later or from another
 * sender. Omit `sender` if one of the folder's writers has already vouched for the batch.
 */
export async function acceptedChanges(
  deps: Deps,
  { id, definition }: { readonly id: string; readonly definition: FolderDefinition },
  sender: string | undefined,
  bytes: Bytes,
): Promise<readonly FolderChange[] | 'newer' | 'unconfirmed' | undefined> {
  const batch = readFolderBatch(bytes);
  if (!batch.ok) return batch.isNewer && 'newer';
  const { changes, sig } = batch.value;
  const author = toHex(batch.value.author);
  const key = deps.knownDevice(author)?.sign;
  if (key === undefined) return 'unconfirmed';
  const signed = folderBatchSignInput(deps.pool, bytesOf(id), changes);
  if (!isWriter(deps, definition, author)) return undefined;
  if (!(await deps.crypto.verifyP256(key, signed, sig))) return undefined;
  // A removed device can still sign new batches, so its batches count only if a current writer forwards them.
  const isVouchedFor =
    sender === undefined ||
    (deps.device(sender) !== undefined && isWriter(deps, definition, sender));
  if (deps.describe(author).isRemoved && !isVouchedFor) return 'unconfirmed';
  const read = readFolderChanges(changes);
  return read.ok ? read.value : read.isNewer && 'newer';
}

/** Decodes a batch without checking its signature, which was verified before the batch was stored. */
export function decodeStoredBatch(bytes: Bytes): {
  author: string;
  changes: readonly FolderChange[];
} {
  const batch = readFolderBatch(bytes);
  if (!batch.ok) throw new Error(`a stored batch cannot be read: ${batch.detail}`);
  const changes = readFolderChanges(batch.value.changes);
  if (!changes.ok) throw new Error(`a stored batch cannot be read: ${changes.detail}`);
  return { author: toHex(batch.value.author), changes: changes.value };
}

/** Divides changes, in their order, into groups that fit into a batch. */
export function inBatches(changes: readonly FolderChange[]): readonly FolderChange[][] {
  const batches: FolderChange[][] = [];
  let bytes = 0;
  for (const change of changes) {
    const atMost = 200 + 3 * change.path.length + change.data.length + 20 * change.vector.length;
    const last = batches.at(-1);
    const fits = bytes + atMost < FOLDER_BATCH_BYTES_MAX;
    if (last !== undefined && fits && last.length < FOLDER_BATCH_CHANGES_MAX) {
      last.push(change);
      bytes += atMost;
    } else {
      batches.push([change]);
      bytes = atMost;
    }
  }
  return batches;
}

/** Encodes and signs a batch. `folder` is the folder's id in hex. */
export async function signedBatch(
  { pool, self, sign }: Pick<ProgramTopicDeps, 'pool' | 'self' | 'sign'>,
  folder: string,
  changes: Bytes,
): Promise<Bytes> {
  const sig = await sign(folderBatchSignInput(pool, bytesOf(folder), changes));
  return encodeCbor({ author: bytesOf(self), changes, sig });
}

// Who may write in a shared folder, and which batches a device accepts.

import type { ProgramTopicHost } from '@rockpool/client-core';
import { type Bytes, equalBytes, toHex } from '@rockpool/protocol';
import {
  type FolderChange,
  type FolderDefinition,
  folderBatchSignInput,
  readFolderBatch,
  readFolderChanges,
} from '@rockpool/protocol/live';
import type { FolderSettings } from './folder-settings.ts';

type Host = Pick<ProgramTopicHost, 'device' | 'knownDevice' | 'describe' | 'crypto' | 'pool'>;

export function isWriter(host: Host, { writers }: FolderDefinition, device: string): boolean {
  const user = host.knownDevice(device)?.user[1];
  return user !== undefined && (writers?.some((it) => equalBytes(it, user)) ?? true);
}

/**
 * [FOLD-2] The changes of a batch that came from the device `sender`. Undefined if they are void, `newer` if a newer version
 * wrote them, and `unconfirmed` if they may count later, or from another sender.
 */
export async function acceptedChanges(
  host: Host,
  { id, definition }: FolderSettings,
  sender: string,
  bytes: Bytes,
): Promise<readonly FolderChange[] | 'newer' | 'unconfirmed' | undefined> {
  const batch = readFolderBatch(bytes);
  if (!batch.ok) return batch.isNewer && 'newer';
  const { changes, sig } = batch.value;
  const author = toHex(batch.value.author);
  const key = host.knownDevice(author)?.sign;
  if (key === undefined) return 'unconfirmed';
  const signed = folderBatchSignInput(host.pool, Buffer.from(id, 'hex'), changes);
  if (!isWriter(host, definition, author)) return undefined;
  if (!(await host.crypto.verifyP256(key, signed, sig))) return undefined;
  // A removed device can still sign, so its batches count only if a current writer passes them on.
  const isVouchedFor = host.device(sender) !== undefined && isWriter(host, definition, sender);
  if (host.describe(author).isRemoved && !isVouchedFor) return 'unconfirmed';
  const read = readFolderChanges(changes);
  return read.ok ? read.value : read.isNewer && 'newer';
}

// [BOX-16] Encrypts file blocks and uploads them to a namespace. Also uploads "pointers": empty mailbox items that tell
// recipients that a file is in the backup.

import { BLOCK_BYTES, fromHex } from '@rockpool/protocol';
import type { Range } from '@rockpool/protocol/mailbox';
import { logIdOf } from '../records/logs/device-log.ts';
import { positionOfEntry } from '../records/logs/entry-id.ts';
import type { NewItem } from './namespace.ts';
import { cipherFor, encryptBlock, type OfferedFile, type Pace } from './offers.ts';
import { NotNow } from './task.ts';
import { lifeOf, type UploadDeps, writtenMsOf } from './upload-records.ts';

type Deps = Omit<UploadDeps, 'needs'>;

interface DueFile {
  readonly offer: OfferedFile;
  readonly missing: readonly Range[];
}

/** Makes one request with each file's first missing blocks, or with the file's pointer. */
export async function uploadBlocks(deps: Deps, due: readonly DueFile[], pace: Pace): Promise<void> {
  const { openPool, namespace, keys, index, counts } = deps;
  const parts = [];
  // The files are encrypted in order, because the first file may create the key for all of them.
  for (const { offer, missing } of due) {
    const [from, end] = missing[0] ?? [0, 0];
    const part = await encryptRange(deps, offer, [from, Math.min(end, from + pace.blocks)]);
    if (part !== undefined) parts.push(part);
  }
  if (parts.length === 0) return;
  keys.checkEncryption(parts.map(({ key }) => key));
  const items = parts.flatMap((it) => it.items);
  await (parts.every((it) => it.isPointer)
    ? namespace.put(items)
    : pace.time(() => namespace.put(items)));
  await index.update();
  for (const { offer, range } of parts) counts.files.add(offer.entry.id, range);
  for (const { offer, name } of parts) {
    // If the message was deleted during this upload, its other blocks have already been dropped, so these blocks are
    // dropped too.
    const stream =
      openPool.files.ofEntry(offer.entry.id) === undefined && namespace.own('file', name);
    if (stream) await namespace.drop([{ stream, range: [0, offer.file.blocks + 1] }]);
  }
}

/** Returns undefined if this device may not upload the file. */
async function encryptRange({ openPool, keys, counts }: Deps, offer: OfferedFile, range: Range) {
  const [{ entry, file }, [from, to]] = [offer, range];
  const record = await openPool.record(entry.id);
  const before = record && keys.rules.beforeFor(record.header);
  // If the file is part of the history that is hidden from this person, they get no suitable key. The attempt still
  // counts as an upload, so that it is not repeated endlessly.
  if (before === undefined || !keys.rules.admits(openPool.userId, before))
    return void counts.files.add(entry.id, [0, file.blocks + 1]);
  const isPointer = from === file.blocks;
  if (!isPointer)
    await openPool.deps.platform.transferLimits?.acquire('up', (to - from) * BLOCK_BYTES);
  const key = await keys.forEncryption(before);
  const [logKey, seq] = positionOfEntry(entry.id);
  const name = await key.cipher.nameOf(['file', ...logIdOf(logKey), seq]);
  const [cipher, lifeMs] = [cipherFor(offer, key), Math.max(1, lifeOf(openPool, entry.timeMs))];
  const writtenMs = await writtenMsOf(openPool, record ? [record] : []);
  const reader =
    entry.whisperTo && fromHex(entry.mine ? entry.whisperTo.userId : entry.author.userId);
  const itemOf = async (block: number): Promise<NewItem> => {
    const [data, proof] = isPointer
      ? [new Uint8Array(0), []]
      : await Promise.all([file.readBlock(block), file.proof(block)]);
    if (data === undefined || proof === undefined) {
      await openPool.deps.swarm.checkOriginal(file.id);
      throw new NotNow('later');
    }
    const place = { kind: 'file', name, from: block, to: block + 1 } as const;
    return {
      ...place,
      lifeMs,
      writtenMs,
      data: await encryptBlock(cipher, place, data, proof),
      ...(reader && { reader }),
    };
  };
  const items = await Promise.all(Array.from({ length: to - from }, (_, at) => itemOf(from + at)));
  return { offer, range, isPointer, key, name, items };
}

// Opens the folder of a message, even before its archive has been downloaded.

import {
  type ActionResult,
  type ArchivedMember,
  type FileSource,
  type Id,
  openFolder,
  pathInWords,
  type Rockpool,
  safePaths,
} from '@rockpool/client-core';
import { BLOCK_BYTES } from '@rockpool/protocol';
import english from '../../../../messages/en/folders.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { logged } from '../../../platform/log.ts';
import { pageError } from '../../../ui/own-error.ts';

const t = texts('folders', english);

export interface ReceivedMember extends ArchivedMember {
  /** The path as the sender named it. */
  readonly shownPath: string;
  /** The path components under which this file or subfolder is saved, starting with the outermost folder. */
  readonly names: readonly string[];
  readonly isRenamed: boolean;
}

const CACHED_BLOCKS_MAX = 4;
const UTF8 = new TextDecoder();

export async function listReceivedFolder(
  rockpool: Pick<Rockpool, 'openFile'>,
  poolId: Id,
  entryId: Id,
): Promise<ActionResult<readonly ReceivedMember[]>> {
  const open = () => rockpool.openFile(poolId, entryId, { isEarly: true });
  const first = await open();
  if (!first.ok) return first;
  let source = first.value;
  // An opened file becomes invalid when the engine moves to another tab, so a failed read opens it again.
  const read: FileSource['read'] = (offset, length) =>
    source.read(offset, length).catch(async (cause) => {
      const again = await open();
      if (!again.ok) throw cause;
      source = again.value;
      return source.read(offset, length);
    });
  return receivedMembers({ size: source.size, read: withBlockCache(read) });
}

export async function receivedMembers(
  archive: Pick<FileSource, 'size' | 'read'>,
): Promise<ActionResult<readonly ReceivedMember[]>> {
  const members = await openFolder(archive).catch(logged('A folder was not listed.'));
  if (members === undefined) return { ok: false, error: pageError(t, 'notListed') };
  if (!members.ok) return members;
  const paths = safePaths(members.value, 'portable');
  const value = members.value.map((member, at) => ({
    ...member,
    shownPath: pathInWords(member.path),
    names: paths[at]?.names.map((name) => UTF8.decode(name)) ?? [],
    isRenamed: paths[at]?.isRenamed === true,
  }));
  return { ok: true, value };
}

/** Caches whole blocks. Small files lie side by side in the archive, so one read from the engine serves many. */
function withBlockCache(read: FileSource['read']): FileSource['read'] {
  const kept = new Map<number, Promise<Uint8Array>>();
  return async (offset, length) => {
    const start = offset - (offset % BLOCK_BYTES);
    if (offset + length > start + BLOCK_BYTES) return read(offset, length);
    const block = kept.get(start) ?? read(start, BLOCK_BYTES);
    kept.set(start, block);
    for (const oldest of [...kept.keys()].slice(0, -CACHED_BLOCKS_MAX)) kept.delete(oldest);
    block.catch(() => kept.delete(start));
    return (await block).slice(offset - start, offset - start + length);
  };
}

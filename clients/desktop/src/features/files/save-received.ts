// Saves a received file or folder to disk, and reports the path to the agent.

import { open } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Bytes } from '@rockpool/protocol';
import type { AgentConnection } from '../../agent/control-client.ts';
import { PATH_CHARACTERS_MAX } from '../../agent/request.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import { NAME_BYTES_PARAMETER } from '../../platform/name-bytes.ts';
import { attributesIn } from '../../platform/preserved-attributes.ts';
import type { ReceivedFile } from '../../platform/saving/received-file.ts';
import { readerOf } from '../../platform/saving/received-file.ts';
import { type SaveOptions, saveFile } from '../../platform/saving/save-file.ts';
import type { Saved } from '../../platform/saving/unpack.ts';
import { unpackOrSave } from '../../platform/saving/unpack.ts';
import type { CompleteFile } from './file-types.ts';
import { FILES } from './requests.ts';

interface Noting {
  /** If true, the path is only added to the transfer history, so `rockpool receive` still saves the file. */
  readonly isOnlyNoted?: boolean;
}

export async function saveReceived(
  agent: AgentConnection,
  ready: CompleteFile,
  options: SaveOptions & Noting,
): Promise<Saved> {
  const saved = await withReceivedFile(agent, ready, async (file) => {
    if (ready.folder !== undefined) return unpackOrSave(file, ready.folder.name, options);
    const attributes = attributesIn(ready.mediaType ?? '');
    const isNameDecoded = ready.mediaType?.includes(NAME_BYTES_PARAMETER) === true;
    return { path: await saveFile(file, { ...options, attributes, isNameDecoded }), renamed: [] };
  });
  await trackSaved(agent, ready, saved.path, options);
  return saved;
}

export async function trackSaved(
  agent: AgentConnection,
  { pool, entry }: Pick<CompleteFile, 'pool' | 'entry'>,
  savedAs: string,
  { isOnlyNoted = false }: Noting,
): Promise<void> {
  const path = resolve(savedAs).slice(0, PATH_CHARACTERS_MAX);
  await agent.request(FILES.saved, { pool: pool.id, entry, path, isOnlyNoted });
}

type Wanted = Pick<CompleteFile, 'pool' | 'entry' | 'name' | 'size' | 'blob'>;

/**
 * Calls `use` with a reader for a received file. The reader uses the file's blob if this process may open the blob, and
 * otherwise requests slices over the socket. Without `isEarly`, the file must be complete. With `isEarly`, the agent
 * downloads only the ranges that are read.
 */
export async function withReceivedFile<T>(
  agent: AgentConnection,
  wanted: Wanted & { readonly isEarly?: boolean },
  use: (file: ReceivedFile) => Promise<T>,
): Promise<T> {
  const { name, size, blob } = wanted;
  const path = join(agent.dataDirectory, 'blobs', blob ?? '');
  // Opening the blob can fail, because the agent may run as another user or in a container.
  const handle = blob === undefined ? undefined : await open(path).catch(() => undefined);
  try {
    const isWhole = handle !== undefined && (await handle.stat()).size === size;
    const access = isWhole ? { path, read: readerOf(handle) } : { read: slicesOf(agent, wanted) };
    return await use({ name, size, ...access });
  } finally {
    await handle?.close();
  }
}

function slicesOf(
  agent: AgentConnection,
  { pool, entry, isEarly }: Wanted & { readonly isEarly?: boolean },
): ReceivedFile['read'] {
  const file = { pool: pool.id, entry, ...(isEarly && { isEarly }) };
  return async (offset, length) => {
    const slices: Bytes[] = [];
    for (let at = 0; at < length; at += SLICE_BYTES_MAX) {
      const part = { offset: offset + at, length: Math.min(SLICE_BYTES_MAX, length - at) };
      slices.push(await agent.request(FILES.slice, { ...file, ...part }));
    }
    return slices.length === 1 && slices[0] ? slices[0] : Buffer.concat(slices);
  };
}

// Reads a file that the agent has: from its blob if this process may open that, and otherwise in slices over the socket.

import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import type { Bytes } from '@rockpool/protocol';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { ReadyFile } from '../../control/messages.ts';
import { SLICE_BYTES_MAX } from '../frames.ts';

export interface ReceivedFile {
  readonly name: string;
  readonly size: number;
  /** A local file with exactly this content. */
  readonly path?: string;
  /** The bytes are valid until the next read. */
  read(offset: number, length: number): Promise<Bytes>;
}

type Wanted = Pick<ReadyFile, 'pool' | 'entry' | 'name' | 'size' | 'blob'>;

/** Without `isEarly` the file must be complete; with it, the agent downloads just what is read. */
export async function withReceivedFile<T>(
  agent: AgentConnection,
  wanted: Wanted & { readonly isEarly?: boolean },
  use: (file: ReceivedFile) => Promise<T>,
): Promise<T> {
  const { name, size, blob } = wanted;
  const path = join(agent.dataDirectory, 'blobs', blob ?? '');
  const handle = blob === undefined ? undefined : await open(path).catch(() => undefined);
  try {
    const isWhole = handle !== undefined && (await handle.stat()).size === size;
    const access = isWhole ? { path, read: readerOf(handle) } : { read: slicesOf(agent, wanted) };
    return await use({ name, size, ...access });
  } finally {
    await handle?.close();
  }
}

export async function withLocalFile<T>(
  path: string,
  name: string,
  use: (file: ReceivedFile) => Promise<T>,
): Promise<T> {
  const handle = await open(path);
  try {
    return await use({ name, size: (await handle.stat()).size, path, read: readerOf(handle) });
  } finally {
    await handle.close();
  }
}

function readerOf(handle: FileHandle): ReceivedFile['read'] {
  const shared = new Uint8Array(SLICE_BYTES_MAX);
  return async (offset, length) => {
    const bytes = length <= shared.length ? shared : new Uint8Array(length);
    let done = 0;
    while (done < length) {
      const { bytesRead } = await handle.read(bytes, done, length - done, offset + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes.subarray(0, done);
  };
}

function slicesOf(
  agent: AgentConnection,
  { pool, entry, isEarly }: Wanted & { readonly isEarly?: boolean },
): ReceivedFile['read'] {
  const file = { op: 'slice', pool: pool.id, entry, ...(isEarly && { isEarly }) } as const;
  return async (offset, length) => {
    const slices: Bytes[] = [];
    for (let at = 0; at < length; at += SLICE_BYTES_MAX) {
      const part = { offset: offset + at, length: Math.min(SLICE_BYTES_MAX, length - at) };
      slices.push((await agent.request({ ...file, ...part })) as Bytes);
    }
    return slices.length === 1 && slices[0] ? slices[0] : Buffer.concat(slices);
  };
}

// Reads slices of files for commands.

import type { FileSource, Rockpool } from '@rockpool/client-core';
import type { Request } from '../control/messages.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { unwrap } from './change-requests.ts';
import type { Caller } from './control-server.ts';

/** The file that each connection read last. Opening checks every file of an original folder. */
const opened = new WeakMap<Caller, { readonly key: string; readonly file: FileSource }>();

export async function readSlice(
  rockpool: Rockpool,
  { pool, entry, offset, length, isEarly = false }: Extract<Request, { op: 'slice' }>,
  caller: Caller,
): Promise<Uint8Array> {
  const open = async () => unwrap(await rockpool.openFile(pool, entry, { isEarly }));
  const key = `${pool}/${entry}`;
  const last = opened.get(caller);
  const file = last?.key === key ? last.file : await open();
  opened.set(caller, { key, file });
  try {
    return await file.read(offset, Math.max(0, Math.min(length, file.size - offset)));
  } catch (cause) {
    opened.delete(caller);
    // It fails with the reason if the original is lost.
    await open();
    throw new AgentError(isEarly ? 'FILE_UNAVAILABLE' : 'ENTRY_UNKNOWN', '', { cause });
  }
}

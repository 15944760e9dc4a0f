// Handles the requests that offer a file, a folder or the data from a pipe.

import type { FileSource, StreamSource } from '@rockpool/client-core';
import type { Addressing } from '../../agent/find-messages.ts';
import { sendOptions, shortMessageId } from '../../agent/find-messages.ts';
import type { RequestContext } from '../../agent/request.ts';
import { unwrap } from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import { decodeOriginal, IN_PLACE_BYTES_MIN } from '../../platform/originals/original.ts';
import { canRead, sourceOfOriginal } from '../../platform/originals/read-original.ts';
import type { Offered } from './file-types.ts';
import { limitedProgress } from './limited-progress.ts';

/**
 * Reading a pipe fails with AGENT_DISK_FULL below this much free space, because a store that runs out of space would
 * stop the agent.
 */
const FREE_BYTES_MIN = 64 * 1024 * 1024;
const SPACE_CHECK_BYTES = 16 * SLICE_BYTES_MAX;

interface Offer extends Addressing {
  readonly name: string;
  readonly mediaType: string;
  readonly again?: boolean;
}

export async function receiveSlices(
  input: Offer & { readonly size: number },
  context: RequestContext,
): Promise<Offered> {
  const { name, mediaType, size } = input;
  const read: FileSource['read'] = (offset, length) => context.caller.read(offset, length);
  return { ...(await offer(input, { name, mediaType, size, read }, context)), size };
}

export async function receivePipe(input: Offer, context: RequestContext): Promise<Offered> {
  const { blobs, caller } = context;
  const { name, mediaType } = input;
  let size = 0;
  let isDiskFull = false;
  const read: StreamSource['read'] = async (offset, length) => {
    if (
      offset % SPACE_CHECK_BYTES === 0 &&
      ((await blobs.freeBytes()) ?? Infinity) < FREE_BYTES_MIN
    ) {
      isDiskFull = true;
      throw new AgentError('AGENT_DISK_FULL');
    }
    const slice = await caller.read(offset, length, 'or fewer');
    size += slice.length;
    return slice;
  };
  try {
    return { ...(await offer(input, { name, mediaType, read }, context)), size };
  } catch (error) {
    throw isDiskFull ? new AgentError('AGENT_DISK_FULL') : error;
  }
}

/** Offers a file or folder that the agent reads from the disk itself. Returns null if the agent cannot read the original. */
export async function receiveOriginal(
  input: Offer & { readonly recordBytes: number; readonly isInPlace: boolean },
  context: RequestContext,
): Promise<Offered | null> {
  const { clock, caller } = context;
  const { name, mediaType, recordBytes } = input;
  const slices: Uint8Array[] = [];
  for (let at = 0; at < recordBytes; at += SLICE_BYTES_MAX) {
    slices.push(await caller.read(at, Math.min(SLICE_BYTES_MAX, recordBytes - at)));
  }
  const original = decodeOriginal(Buffer.concat(slices));
  if (original === undefined) throw new AgentError('AGENT_VERSION');
  if (!(await canRead(original))) return null;
  const file = sourceOfOriginal(original, name, mediaType);
  const { size } = file;
  const isInPlace = input.isInPlace && size >= IN_PLACE_BYTES_MIN;
  const onProgress = limitedProgress(clock, caller);
  const read: FileSource['read'] = (bytes, length) => {
    onProgress({ entry: '', name, size, bytes, bytesPerSecond: 0, devices: 0, online: 0 });
    return file.read(bytes, length);
  };
  const offered = await offer(input, { ...file, ...(isInPlace && { original }), read }, context);
  return { ...offered, size, ...(isInPlace && { isInPlace }) };
}

async function offer(input: Offer, file: FileSource | StreamSource, context: RequestContext) {
  const options = { once: input.again !== true, ...(await sendOptions(context, input)) };
  const read: FileSource['read'] = async (offset, length) => {
    context.gone.throwIfAborted();
    return file.read(offset, length);
  };
  const result = await context.rockpool.offerFile(input.pool, { ...file, read }, options);
  if (!result.ok && result.error.code === 'FILE_CHANGED') throw new AgentError('SEND_CHANGED');
  const offered = unwrap(result);
  return { ...offered, shortId: shortMessageId(offered.entryId) };
}

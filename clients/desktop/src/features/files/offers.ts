// Handles the requests that offer a file, a folder or what comes out of a pipe.

import type { BlobPort, Clock, FileSource, Rockpool, StreamSource } from '@rockpool/client-core';
import { unwrap } from '../../agent/change-requests.ts';
import type { Caller } from '../../agent/control-server.ts';
import { shortMessageId } from '../../agent/find-messages.ts';
import type { OfferRequest } from '../../control/messages.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';
import { decodeOriginal } from '../../platform/originals/original.ts';
import { canRead, sourceOfOriginal } from '../../platform/originals/read-original.ts';
import { sendOptions } from '../messages/requests.ts';
import { IN_PLACE_BYTES_MIN, type Offered } from './file-types.ts';
import { limitedProgress } from './limited-progress.ts';

/** A pipe ends with AGENT_DISK_FULL before the store has no space left, which would stop the agent. */
const FREE_BYTES_MIN = 64 * 1024 * 1024;
const ROOM_CHECK_BYTES = 16 * SLICE_BYTES_MAX;

interface Context {
  readonly rockpool: Rockpool;
  readonly blobs: BlobPort;
  readonly clock: Clock;
}

/** Null if the agent cannot read the original. */
export async function answerOffer(
  context: Context,
  request: OfferRequest,
  caller: Caller,
): Promise<Offered | null> {
  const { rockpool, blobs } = context;
  const source = { rockpool, view: rockpool.view(), gone: caller.gone };
  const options = { once: request.again !== true, ...(await sendOptions(source, request)) };
  const offer = async (file: FileSource | StreamSource) => {
    const read: FileSource['read'] = async (offset, length) => {
      caller.gone.throwIfAborted();
      return file.read(offset, length);
    };
    const result = await rockpool.offerFile(request.pool, { ...file, read }, options);
    if (!result.ok && result.error.code === 'FILE_CHANGED') throw new AgentError('SEND_CHANGED');
    const offered = unwrap(result);
    return { ...offered, shortId: shortMessageId(offered.entryId) };
  };
  const { name, mediaType } = request;
  if (request.op === 'offer') {
    const read: FileSource['read'] = (offset, length) => caller.read(offset, length);
    const { size } = request;
    return { ...(await offer({ name, mediaType, size, read })), size };
  }
  if (request.op === 'offerOriginal') {
    const file = await originalOf(context, request, caller);
    if (file === null) return null;
    const inPlace = file.original !== undefined && { isInPlace: true as const };
    return { ...(await offer(file)), size: file.size, ...inPlace };
  }
  let size = 0;
  let isDiskFull = false;
  const read: StreamSource['read'] = async (offset, length) => {
    if (offset % ROOM_CHECK_BYTES === 0 && ((await blobs.room()) ?? Infinity) < FREE_BYTES_MIN) {
      isDiskFull = true;
      throw new AgentError('AGENT_DISK_FULL');
    }
    const slice = await caller.read(offset, length, 'or fewer');
    size += slice.length;
    return slice;
  };
  try {
    return { ...(await offer({ name, mediaType, read })), size };
  } catch (error) {
    throw isDiskFull ? new AgentError('AGENT_DISK_FULL') : error;
  }
}

async function originalOf(
  { clock }: Context,
  { name, mediaType, recordBytes, isInPlace }: Extract<OfferRequest, { op: 'offerOriginal' }>,
  caller: Caller,
): Promise<FileSource | null> {
  const slices: Uint8Array[] = [];
  for (let at = 0; at < recordBytes; at += SLICE_BYTES_MAX) {
    slices.push(await caller.read(at, Math.min(SLICE_BYTES_MAX, recordBytes - at)));
  }
  const original = decodeOriginal(Buffer.concat(slices));
  if (original === undefined) throw new AgentError('AGENT_VERSION');
  if (!(await canRead(original))) return null;
  const file = sourceOfOriginal(original, name, mediaType);
  const { size } = file;
  const onProgress = limitedProgress(clock, caller);
  return {
    ...file,
    ...(isInPlace && size >= IN_PLACE_BYTES_MIN && { original }),
    read(offset, length) {
      onProgress({
        entry: '',
        name,
        size,
        bytes: offset,
        bytesPerSecond: 0,
        devices: 0,
        online: 0,
      });
      return file.read(offset, length);
    },
  };
}

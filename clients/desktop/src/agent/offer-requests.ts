// Handles the requests that offer a file, a folder or what comes out of a pipe.

import { randomBytes } from 'node:crypto';
import type { BlobPort, Clock, FileSource, Rockpool } from '@rockpool/client-core';
import { FILE_BYTES_MAX } from '@rockpool/protocol';
import { AgentError } from '../agent-errors.ts';
import type { Caller } from '../control/control-server.ts';
import { IN_PLACE_BYTES_MIN, type Offered } from '../control/file-messages.ts';
import { SLICE_BYTES_MAX } from '../control/frames.ts';
import type { OfferRequest } from '../control/messages.ts';
import { decodeOriginal } from '../originals/original.ts';
import { canRead, sourceOfOriginal } from '../originals/read-original.ts';
import { unwrap } from './change-requests.ts';
import { shortMessageId } from './find-messages.ts';
import { limitedProgress } from './limited-progress.ts';
import { sendOptions } from './message-requests.ts';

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
  const offer = async (file: FileSource): Promise<Offered> => {
    const read: FileSource['read'] = async (offset, length) => {
      caller.gone.throwIfAborted();
      return file.read(offset, length);
    };
    const result = await rockpool.offerFile(request.pool, { ...file, read }, options);
    if (!result.ok && result.error.code === 'FILE_CHANGED') throw new AgentError('SEND_CHANGED');
    const offered = unwrap(result);
    return { ...offered, shortId: shortMessageId(offered.entryId), size: file.size };
  };
  const { name, mediaType } = request;
  if (request.op === 'offer') {
    const read: FileSource['read'] = (offset, length) => caller.read(offset, length);
    return offer({ name, mediaType, size: request.size, read });
  }
  if (request.op === 'offerOriginal') {
    const file = await originalOf(context, request, caller);
    return (
      file && { ...(await offer(file)), ...(file.original !== undefined && { isInPlace: true }) }
    );
  }
  // The engine deletes a blob without a row at its next start, should the agent be killed.
  const blob = randomBytes(16).toString('hex');
  try {
    const size = await storePipe(blobs, blob, caller);
    const read: FileSource['read'] = (offset, length) => blobs.read(blob, offset, length);
    return await offer({ name, mediaType, size, read, original: { blob }, isHandedOver: true });
  } finally {
    await blobs.remove(blob);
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

/** Resolves to the size. */
async function storePipe(blobs: BlobPort, blob: string, caller: Caller): Promise<number> {
  for (let size = 0; ; ) {
    if (size % ROOM_CHECK_BYTES === 0 && ((await blobs.room()) ?? Infinity) < FREE_BYTES_MIN) {
      throw new AgentError('AGENT_DISK_FULL');
    }
    const slice = await caller.read(size, SLICE_BYTES_MAX, 'or fewer');
    await blobs.write(blob, size, slice);
    size += slice.length;
    if (size > FILE_BYTES_MAX) throw new AgentError('SEND_UNREADABLE', 'The input is too large.');
    if (slice.length < SLICE_BYTES_MAX) return size;
  }
}

// Opens a link to a file, without an account and without a store. A broken connection is replaced, and the reads go on.

import { type Bytes, concatBytes } from '@rockpool/protocol';
import {
  decodeFileLink,
  VISIT_READ_BYTES_MAX,
  type VisitHeader,
} from '@rockpool/protocol/file-link';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { offeredFolder } from '../../blocks/folders/folder-type.ts';
import type { FileEntry } from '../../view/entries.ts';
import { failed } from './api.ts';
import { VISIT_READS_MAX, VISIT_STALL_MS, VISIT_TRIES_MAX } from './limits.ts';
import type { LinkPlatform } from './link-key.ts';
import { Visit } from './visit.ts';

/** A read rejects if the device cannot be reached any more. Reads that continue each other are fast. */
export interface LinkedFile extends FileSource, Pick<FileEntry, 'folder'> {
  /** Tells the device that the file is saved, which ends a link for one download. */
  finish(): Promise<void>;
  /** Whether a read waits, and the device has sent nothing for some seconds. It may come back, as after a reload. */
  isStalled(): boolean;
}

/** Pieces that are requested before they are read. */
const PIECES_AHEAD = VISIT_READS_MAX / 2;

/** `fragment` is without its `#`. */
export async function openFileLink(
  platform: LinkPlatform,
  fragment: string,
): Promise<ActionResult<LinkedFile>> {
  const link = decodeFileLink(fragment);
  if (!link.ok) return failed(link.isNewer ? 'UPDATE_NEEDED' : 'FILE_LINK_BROKEN');
  const visitor = platform.random.bytes(16);
  let visit = new Visit(platform, link.value, visitor);
  const header = await visit.opened;
  if (!header.ok) return header;
  const openVisit = async () => {
    if (visit.isClosed) visit = new Visit(platform, link.value, visitor);
    const current = visit;
    await current.opened;
    return current;
  };
  const file = linkedFile(header.value, openVisit);
  const waiting = new Set<{ readonly sinceMs: number }>();
  return succeeded<LinkedFile>({
    ...file,
    read(offset, length) {
      const read = { sinceMs: platform.clock.nowMs() };
      waiting.add(read);
      return file.read(offset, length).finally(() => waiting.delete(read));
    },
    isStalled() {
      const beforeMs = platform.clock.nowMs() - VISIT_STALL_MS;
      return visit.lastDataMs < beforeMs && [...waiting].some(({ sinceMs }) => sinceMs < beforeMs);
    },
  });
}

function linkedFile(
  header: VisitHeader,
  openVisit: () => Promise<Visit>,
): Omit<LinkedFile, 'isStalled'> {
  const { name, size, type: mediaType } = header;
  const folder = offeredFolder(name, mediaType);
  /** By offset: the piece that was read last, and those after it. */
  const pieces = new Map<number, Promise<Bytes | undefined>>();

  async function fetchPiece(offset: number): Promise<Bytes | undefined> {
    for (let tries = 0; tries < VISIT_TRIES_MAX; tries++) {
      const length = Math.min(VISIT_READ_BYTES_MAX, size - offset);
      const piece = await (await openVisit()).read(offset, length);
      if (piece !== undefined) return piece;
    }
    return undefined;
  }

  async function pieceAt(offset: number): Promise<Bytes> {
    const end = Math.min(size, offset + PIECES_AHEAD * VISIT_READ_BYTES_MAX);
    for (const at of pieces.keys()) if (at < offset || at >= end) pieces.delete(at);
    for (let at = offset; at < end; at += VISIT_READ_BYTES_MAX)
      if (!pieces.has(at)) pieces.set(at, fetchPiece(at));
    const piece = await pieces.get(offset);
    if (piece !== undefined) return piece;
    pieces.clear();
    throw new Error('the device of the link sends the file no more');
  }

  return {
    ...{ name, size, mediaType, ...(folder && { folder }) },
    async read(offset, length) {
      const end = Math.min(size, offset + length);
      const parts: Bytes[] = [];
      for (let at = offset; at < end; at += parts.at(-1)?.length ?? 0) {
        const start = at - (at % VISIT_READ_BYTES_MAX);
        parts.push((await pieceAt(start)).subarray(at - start, end - start));
      }
      return concatBytes(...parts);
    },
    finish: async () => (await openVisit()).send({ type: 'done' }),
  };
}

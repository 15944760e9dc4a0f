// Opens a file link for a visitor, who needs no account and no local storage. If the connection breaks, a new one is
// made and the reads continue.

import { type Bytes, concatBytes } from '@rockpool/protocol';
import {
  ANONYMOUS_SESSION_READ_BYTES_MAX,
  type AnonymousSessionHeader,
  decodeFileLink,
} from '@rockpool/protocol/file-link';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { offeredFolder } from '../../blocks/folders/folder-type.ts';
import type { FileEntry } from '../../view/entries.ts';
import { AnonymousSession } from './anonymous-session.ts';
import { failed } from './api.ts';
import {
  ANONYMOUS_SESSION_READS_MAX,
  ANONYMOUS_SESSION_STALL_MS,
  ANONYMOUS_SESSION_TRIES_MAX,
} from './limits.ts';
import type { LinkPlatform } from './link-key.ts';

/** A read rejects if the device can no longer be reached. Sequential reads are fast. */
export interface LinkedFile extends FileSource, Pick<FileEntry, 'folder'> {
  /** Tells the device that the file has been saved, which ends a single-use link. */
  finish(): Promise<void>;
  /**
   * Returns whether a read is waiting and the device has sent nothing for a few seconds. The device may come back, as
   * after a reload.
   */
  isStalled(): boolean;
}

/** This many pieces are requested ahead of the reader. */
const PIECES_AHEAD = ANONYMOUS_SESSION_READS_MAX / 2;

/** `fragment` is the URL's fragment without its `#`. */
export async function openFileLink(
  platform: LinkPlatform,
  fragment: string,
): Promise<ActionResult<LinkedFile>> {
  const link = decodeFileLink(fragment);
  if (!link.ok) return failed(link.isNewer ? 'UPDATE_NEEDED' : 'FILE_LINK_BROKEN');
  const visitor = platform.random.bytes(16);
  let anonymousSession = new AnonymousSession(platform, link.value, visitor);
  const header = await anonymousSession.opened;
  if (!header.ok) return header;
  const openAnonymousSession = async () => {
    if (anonymousSession.isClosed)
      anonymousSession = new AnonymousSession(platform, link.value, visitor);
    const current = anonymousSession;
    await current.opened;
    return current;
  };
  const file = linkedFile(header.value, openAnonymousSession);
  const waiting = new Set<{ readonly sinceMs: number }>();
  return succeeded<LinkedFile>({
    ...file,
    read(offset, length) {
      const read = { sinceMs: platform.clock.nowMs() };
      waiting.add(read);
      return file.read(offset, length).finally(() => waiting.delete(read));
    },
    isStalled() {
      const beforeMs = platform.clock.nowMs() - ANONYMOUS_SESSION_STALL_MS;
      return (
        anonymousSession.lastDataMs < beforeMs &&
        [...waiting].some(({ sinceMs }) => sinceMs < beforeMs)
      );
    },
  });
}

function linkedFile(
  header: AnonymousSessionHeader,
  openAnonymousSession: () => Promise<AnonymousSession>,
): Omit<LinkedFile, 'isStalled'> {
  const { name, size, type: mediaType } = header;
  const folder = offeredFolder(name, mediaType);
  /** The map has the piece that was read last and the pieces after it, keyed by offset. */
  const pieces = new Map<number, Promise<Bytes | undefined>>();

  async function fetchPiece(offset: number): Promise<Bytes | undefined> {
    for (let tries = 0; tries < ANONYMOUS_SESSION_TRIES_MAX; tries++) {
      const length = Math.min(ANONYMOUS_SESSION_READ_BYTES_MAX, size - offset);
      const piece = await (await openAnonymousSession()).read(offset, length);
      if (piece !== undefined) return piece;
    }
    return undefined;
  }

  async function pieceAt(offset: number): Promise<Bytes> {
    const end = Math.min(size, offset + PIECES_AHEAD * ANONYMOUS_SESSION_READ_BYTES_MAX);
    for (const at of pieces.keys()) if (at < offset || at >= end) pieces.delete(at);
    for (let at = offset; at < end; at += ANONYMOUS_SESSION_READ_BYTES_MAX)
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
        const start = at - (at % ANONYMOUS_SESSION_READ_BYTES_MAX);
        parts.push((await pieceAt(start)).subarray(at - start, end - start));
      }
      return concatBytes(...parts);
    },
    finish: async () => (await openAnonymousSession()).send({ type: 'done' }),
  };
}

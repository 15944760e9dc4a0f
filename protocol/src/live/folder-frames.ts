// Defines what devices announce about their shared folders, and the frames with which they exchange changes and
// content.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { taggedHash } from '../encoding/hash.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  map,
  oneOf,
  type SchemaType,
  tuple,
  uint,
  union,
} from '../encoding/schema.ts';
import { ANNOUNCEMENT_BYTES_MAX, LIVE_FRAME_BYTES_MAX } from '../limits.ts';
import { definitionSchema } from '../records/kinds/folders.ts';

export const FOLDERS_PER_POOL_MAX = 32;
export const FOLDER_IDS_PER_FRAME_MAX = 1024;
const FOLDER_CHUNKS_PER_FRAME_MAX = 256;
/** A request names a chunk by number: 0 is a batch, 1 is the hashes of a file's blocks, and `firstBlock` + n is block n. */
export const FOLDER_CHUNK = { batch: 0, hashes: 1, firstBlock: 2 } as const;

const id = bytes(32);
export type FolderDefinition = SchemaType<typeof definitionSchema>;

/** [FOLD-1] The id covers the list of writers, so no device can claim other writers for the same folder. */
export function folderIdOf(pool: Bytes, definition: FolderDefinition): Bytes {
  return taggedHash('folder', pool, encodeCbor(definition));
}

export function readAnnouncedFolders(body: Bytes): Result<readonly FolderDefinition[]> {
  return decodeCbor(body, array(definitionSchema, FOLDERS_PER_POOL_MAX), ANNOUNCEMENT_BYTES_MAX);
}

/** Works like readAnnouncedFolders, but skips unreadable definitions instead of refusing the whole list. */
export function readKnownFolders(body: Bytes): {
  readonly known: readonly FolderDefinition[];
  readonly hasNewer: boolean;
} {
  const read = decodeCbor(
    body,
    array(() => undefined, FOLDERS_PER_POOL_MAX),
    ANNOUNCEMENT_BYTES_MAX,
  );
  const all = read.ok ? read.value : [];
  return {
    known: all.filter((it): it is FolderDefinition => definitionSchema(it) === undefined),
    hasNewer: all.some((it) => definitionSchema.isNewer?.(it)),
  };
}

const flag = oneOf(0, 1);
export const frameSchema = union('type', {
  list: map({ type: oneOf('list'), folder: id, after: uint(), hasMore: flag }),
  ids: map(
    {
      type: oneOf('ids'),
      folder: id,
      after: uint(),
      upTo: uint(),
      hasMore: flag,
      ids: array(id, FOLDER_IDS_PER_FRAME_MAX),
    },
    { times: array(uint(), FOLDER_IDS_PER_FRAME_MAX) },
  ),
  progress: map({
    type: oneOf('progress'),
    folder: id,
    upTo: uint(),
    newest: uint(),
    files: uint(),
    bytes: uint(),
    isBehind: flag,
    isOnDemand: flag,
    question: uint(),
    answer: uint(),
  }),
  recall: map({ type: oneOf('recall'), folder: id }),
  /** Each item of `batches` is [id of a replaced batch, time when it was made, time when it was replaced]. */
  recalled: map({
    type: oneOf('recalled'),
    folder: id,
    sinceMs: uint(),
    batches: array(tuple(id, uint(), uint()), FOLDER_IDS_PER_FRAME_MAX),
    hasMore: flag,
  }),
  /** Each item of `parts` is [request number, folder, hash, FOLDER_CHUNK number]. */
  get: map({
    type: oneOf('get'),
    parts: array(tuple(uint(2 ** 32 - 1), id, id, uint()), FOLDER_CHUNKS_PER_FRAME_MAX),
  }),
  more: map({ type: oneOf('more'), folder: id }),
});
export type FolderFrame = SchemaType<typeof frameSchema>;

export function readFolderFrame(body: Bytes): Result<FolderFrame> {
  return readFrame(body, frameSchema, LIVE_FRAME_BYTES_MAX);
}

/**
 * These bytes begin a frame of folder pieces on a bulk channel. No block frame can begin with them, because its offset
 * would lie beyond the end of a block.
 */
export const FOLDER_PIECES_MARK: Bytes = Uint8Array.of(255, 255, 255, 254, 255, 255, 255, 254);
/** The header has four big-endian u32 fields: request number, size of the whole chunk, offset and length. */
export const FOLDER_PIECE_HEADER_BYTES = 16;

export interface FolderPiece {
  readonly request: number;
  /** The size of the whole chunk, or 0 if the sender lacks the chunk. */
  readonly size: number;
  readonly offset: number;
  readonly data: Bytes;
}

/** Returns the offset in `frame` at which the piece ends. */
export function writeFolderPiece(frame: Bytes, at: number, piece: FolderPiece): number {
  const view = new DataView(frame.buffer, frame.byteOffset + at, FOLDER_PIECE_HEADER_BYTES);
  view.setUint32(0, piece.request);
  view.setUint32(4, piece.size);
  view.setUint32(8, piece.offset);
  view.setUint32(12, piece.data.length);
  frame.set(piece.data, at + FOLDER_PIECE_HEADER_BYTES);
  return at + FOLDER_PIECE_HEADER_BYTES + piece.data.length;
}

/** Returns undefined unless `frame` is a valid frame of folder pieces. The pieces share the memory of `frame`. */
export function readFolderPieces(frame: Bytes): readonly FolderPiece[] | undefined {
  if (FOLDER_PIECES_MARK.some((byte, at) => frame[at] !== byte)) return undefined;
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
  const pieces: FolderPiece[] = [];
  for (let at = FOLDER_PIECES_MARK.length; at < frame.length; ) {
    const start = at + FOLDER_PIECE_HEADER_BYTES;
    if (start > frame.length) return undefined;
    const [request, size] = [view.getUint32(at), view.getUint32(at + 4)];
    const [offset, length] = [view.getUint32(at + 8), view.getUint32(at + 12)];
    at = start + length;
    if (at > frame.length || offset + length > size) return undefined;
    pieces.push({ request, size, offset, data: frame.subarray(start, at) });
  }
  return pieces;
}

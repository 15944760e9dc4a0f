// Presents a folder as one tar archive, and an archive as a list of files. Nothing is written to disk: each read
// computes the requested bytes on demand.

import type { Bytes } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, succeeded } from '../../base/result.ts';
import { countBefore } from '../../base/sorted-index.ts';
import type { FileSource } from '../files/file-source.ts';
import { withAlignment } from './alignment.ts';
import { folderOffer } from './folder-type.ts';
import {
  decodeManifest,
  encodeManifest,
  type FolderEntry,
  manifestLength,
  TRAILER_BYTES,
} from './manifest.ts';
import { headerOf, layOut, type Place } from './tar.ts';

/** A member is an entry of a folder together with its content. */
export interface FolderMember extends FolderEntry {
  read(offset: number, length: number): Promise<Bytes>;
}

/** `offset` is where the member's content begins in the archive. Members are in the order of their offsets. */
export type ArchivedMember = FolderMember & Pick<Place, 'offset'>;

interface PackOptions {
  /**
   * If true, paths that are not UTF-8 are marked as binary in their tar headers. This changes the archive's bytes, so
   * it must stay off when repacking a folder that was first offered without the marks.
   */
  readonly marksBinaryPaths?: boolean | undefined;
}

/** The same members in the same order give the same bytes. A read rejects if a member returns too few bytes. */
export function packFolder(
  name: string,
  members: readonly FolderMember[],
  { marksBinaryPaths }: PackOptions = {},
): ActionResult<FileSource> {
  const entries = withAlignment(members);
  const manifest = encodeManifest(entries);
  if (manifest === undefined) return failed('FOLDER_TOO_LARGE');
  const { placed, length: tarBytes } = layOut(entries);
  const size = tarBytes + manifest.length;
  return succeeded<FileSource>({
    ...folderOffer(name, members.filter(({ kind }) => kind !== 'folder').length),
    size,
    returnsCopies: true,
    async read(offset, length) {
      const slice = new Uint8Array(Math.max(0, Math.min(length, size - offset)));
      const first = countBefore(placed, (member) => member.offset + member.size <= offset);
      const end = countBefore(placed, (member) => member.headerOffset < offset + slice.length);
      const copies = placed.slice(first, end).map((member) => {
        if (member.offset > offset)
          copyOverlap(headerOf(member, marksBinaryPaths), member.headerOffset, slice, offset);
        return copyContent(member, slice, offset);
      });
      await Promise.all(copies);
      copyOverlap(manifest, tarBytes, slice, offset);
      return slice;
    },
  });
}

async function copyContent(member: FolderMember & Place, slice: Bytes, sliceOffset: number) {
  const from = Math.max(member.offset, sliceOffset);
  const length = Math.min(member.offset + member.size, sliceOffset + slice.length) - from;
  if (length <= 0) return;
  const content = await member.read(from - member.offset, length);
  if (content.length !== length) throw new Error('a file of the folder changed while it was read');
  slice.set(content, from - sliceOffset);
}

/** Both offsets are positions in the archive. */
function copyOverlap(part: Bytes, partOffset: number, slice: Bytes, sliceOffset: number): void {
  const from = Math.max(partOffset, sliceOffset);
  const end = Math.min(partOffset + part.length, sliceOffset + slice.length);
  if (from < end) slice.set(part.subarray(from - partOffset, end - partOffset), from - sliceOffset);
}

/**
 * Reads only the manifest. The paths are as the sender wrote them, so pass them through `safePaths` before they reach a
 * disk. Rejects if a read of `archive` rejects.
 */
export async function openFolder(
  archive: Pick<FileSource, 'size' | 'read'>,
): Promise<ActionResult<readonly ArchivedMember[]>> {
  const end = archive.size - TRAILER_BYTES;
  const length = end < 0 ? undefined : manifestLength(await archive.read(end, TRAILER_BYTES));
  if (length === undefined || length > end) return failed('FOLDER_DAMAGED');
  const entries = decodeManifest(await archive.read(end - length, length));
  const layout = entries && layOut(entries);
  // [FILE-11] The sizes in the manifest must add up to the archive's real length. Then no two entries share bytes, and
  // a small archive cannot expand to fill a disk.
  if (layout?.length !== end - length) return failed('FOLDER_DAMAGED');
  return succeeded(
    layout.placed.map(({ headerOffset: _, isAligned: __, ...entry }): ArchivedMember => {
      const read = (offset: number, wanted: number) =>
        archive.read(entry.offset + offset, Math.max(0, Math.min(wanted, entry.size - offset)));
      return { ...entry, read };
    }),
  );
}

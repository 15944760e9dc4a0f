// Groups attached photos and videos into albums.

import type { AlbumPlace } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { ALBUM_FILES_MAX, ALBUM_ID_BYTES } from '@rockpool/protocol/conversation';
import { described, isPicture } from '../pictures/preview-kind.ts';
import type { Attachment } from './offer-attachment.ts';

/** Returns the files in sending order: first the photos and videos as albums, then the other files. */
export function groupIntoAlbums(
  files: readonly Attachment[],
): readonly { readonly file: Attachment; readonly album?: AlbumPlace }[] {
  const pictures = files.filter((file) => file instanceof File && isPicture(described(file)));
  const albums = Array.from({ length: Math.ceil(pictures.length / ALBUM_FILES_MAX) }, (_, at) =>
    pictures.slice(at * ALBUM_FILES_MAX, (at + 1) * ALBUM_FILES_MAX),
  );
  const placed = albums.flatMap((album) => {
    const id = toHex(crypto.getRandomValues(new Uint8Array(ALBUM_ID_BYTES)));
    return album.map((file, index) => ({ file, album: { id, index, count: album.length } }));
  });
  return [...placed, ...files.filter((file) => !pictures.includes(file)).map((file) => ({ file }))];
}

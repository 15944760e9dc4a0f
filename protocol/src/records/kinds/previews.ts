// Declares the preview that a conversation shows of a photo, video or recording before the file is downloaded. The
// preview also names the file's album.

import { bytes, bytesUpTo, map, type SchemaType, tuple, uint } from '../../encoding/schema.ts';
import { ALBUM_FILES_MAX, PREVIEW_IMAGE_BYTES_MAX, WAVEFORM_BARS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { DETAIL } from './meaning.ts';

export const ALBUM_ID_BYTES = 8;
const SIDE_PIXELS_MAX = 65_535;
const DURATION_MS_MAX = 2 ** 32 - 1;

const fields = {
  /** The size is [width, height] in pixels. */
  size: tuple(uint(SIDE_PIXELS_MAX), uint(SIDE_PIXELS_MAX)),
  /** The duration of a video or recording. */
  ms: uint(DURATION_MS_MAX),
  /** The waveform gives the loudness for equal intervals of the duration. */
  wave: bytesUpTo(WAVEFORM_BARS_MAX),
  /** The thumbnail is a WebP or JPEG image. */
  image: bytesUpTo(PREVIEW_IMAGE_BYTES_MAX),
  /** The tuple is [the album's random id, this file's zero-based index in the album, the number of files]. */
  album: tuple(bytes(ALBUM_ID_BYTES), uint(ALBUM_FILES_MAX - 1), uint(ALBUM_FILES_MAX)),
  /** The seq of the album's caption, a text in the same log as the file. */
  caption: uint(),
};

export const previewSchema = map({ v }, fields);
export type Preview = SchemaType<typeof previewSchema>;

export const PREVIEWS_KINDS = {
  /** A preview is valid only if it comes from the author of the file `of`. */
  preview: { ...DETAIL, body: map({ v, of: id }, fields), isRelation: true, isContent: true },
} as const;

// What a conversation shows of a photo, video or recording before its content is there, and the album that it belongs to.

import { bytes, bytesUpTo, map, type SchemaType, tuple, uint } from '../../encoding/schema.ts';
import { ALBUM_FILES_MAX, PREVIEW_IMAGE_BYTES_MAX, WAVEFORM_BARS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { DETAIL } from './meaning.ts';

export const ALBUM_ID_BYTES = 8;
const SIDE_PIXELS_MAX = 65_535;
const DURATION_MS_MAX = 2 ** 32 - 1;

const fields = {
  /** Width and height in pixels. */
  size: tuple(uint(SIDE_PIXELS_MAX), uint(SIDE_PIXELS_MAX)),
  /** The duration. */
  ms: uint(DURATION_MS_MAX),
  /** The loudness in equal parts of the duration. */
  wave: bytesUpTo(WAVEFORM_BARS_MAX),
  /** WebP or JPEG. */
  image: bytesUpTo(PREVIEW_IMAGE_BYTES_MAX),
  /** The album's random id, the place of this file in it from 0, and the number of its files. */
  album: tuple(bytes(ALBUM_ID_BYTES), uint(ALBUM_FILES_MAX - 1), uint(ALBUM_FILES_MAX)),
  /** The seq of the album's text, in the log of the file. */
  caption: uint(),
};

export const previewSchema = map({ v }, fields);
export type Preview = SchemaType<typeof previewSchema>;

export const PREVIEWS_KINDS = {
  /** Counts if it comes from the author of the file `of`. */
  preview: { ...DETAIL, body: map({ v, of: id }, fields), isRelation: true, isContent: true },
} as const;

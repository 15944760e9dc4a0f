// Erases the location at which a photo or video was taken. The parser is chosen by the file's content, and changes only
// what its format defines as a location. Pixels, orientation and colours therefore stay exactly as they are, and other
// kinds of files are not changed.

import { EditedBlob } from './edited-blob.ts';
import { eraseInBoxes, isPhotoBrand } from './formats/boxes.ts';
import { eraseEmbedded } from './formats/embedded.ts';
import { eraseInGif } from './formats/gif.ts';
import { eraseInJpeg, eraseInRaf, JPEG_SIGNATURE } from './formats/jpeg.ts';
import { eraseInPsd } from './formats/photoshop.ts';
import { eraseInPng, PNG_SIGNATURE } from './formats/png.ts';
import { eraseInExif, eraseInTiff, TIFF_SIGNATURES } from './formats/tiff.ts';
import { eraseInWebp } from './formats/webp.ts';
import { Check, Doubt, type Eraser, Region } from './region.ts';

export interface Erasure {
  /** `other` is any file that no parser here knows. */
  readonly kind: 'photo' | 'video' | 'other';
  /** The content without the location, or undefined if no location was found. */
  readonly erased?: Blob | undefined;
  /** Explains to developers why a location may remain in the file. */
  readonly doubt?: string | undefined;
}

/** This many bytes cover the list of brands (`ftyp`) at the start of an ISO base media file. */
const HEAD_BYTES = 256;

/** No camera writes WebM or Matroska, but a converter may copy the GPS position into a tag near the start. */
const MATROSKA_SIGNATURE = '\x1a\x45\xdf\xa3';
const MATROSKA_TAGS_BYTES = 16 * 1024;

const withoutMetadata: Eraser = async () => {};
const withoutParser: Eraser = () => Promise.reject(new Doubt('the format has no parser'));

/** Each signature is matched at the start of the file, and `?` matches any byte. */
const FORMATS: readonly (readonly [signatures: readonly string[], erase: Eraser])[] = [
  [[JPEG_SIGNATURE], withTrailer(eraseInJpeg)],
  [[PNG_SIGNATURE], withTrailer(eraseInPng)],
  [['RIFF????WEBP'], withTrailer(eraseInWebp)],
  [['GIF87a', 'GIF89a'], withTrailer(eraseInGif)],
  [TIFF_SIGNATURES, eraseInTiff],
  [['\0\0\0\x0cJXL ', '\0\0\0\x0cjP  '], withTrailer(eraseInBoxes)],
  [['FUJIFILMCCD-RAW'], eraseInRaf],
  [['8BPS\0'], eraseInPsd],
  // These signatures are BMP, icons, and JPEG XL without its container.
  [['BM????\0\0\0\0', '\0\0\x01\0', '\xff\x0a'], withoutMetadata],
  // These signatures are BigTIFF, and the raw formats of Sigma, Minolta and early Canon cameras.
  [['II+\0', 'MM\0+', 'FOVb', '\0MRM', 'II\x1a\0\0\0HEAPCCDR'], withoutParser],
];

/** Rejects only if the file cannot be read. */
export async function eraseLocation(file: Blob): Promise<Erasure> {
  const edited = new EditedBlob(file);
  const check = new Check(edited, { embedded: eraseEmbedded, exif: eraseInExif });
  const whole = new Region(check, edited);
  const head = await whole.text(0, HEAD_BYTES);
  const hasBoxes = begins(head, '\0\0??ftyp');
  const isVideo = hasBoxes && !isPhotoBrand(head);
  // Data after a video's last complete box is not searched, because in a truncated video that data may be gigabytes.
  const eraseInBoxFile = isVideo ? eraseInBoxes : withTrailer(eraseInBoxes);
  if (begins(head, MATROSKA_SIGNATURE)) {
    const hasTag = /location/i.test(await whole.text(0, MATROSKA_TAGS_BYTES));
    return { kind: 'video', doubt: hasTag ? 'a tag may have a position' : undefined };
  }
  const erase = hasBoxes
    ? eraseInBoxFile
    : FORMATS.find(([signatures]) => signatures.some((it) => begins(head, it)))?.[1];
  if (erase === undefined) return { kind: 'other' };
  await whole.attempt(erase);
  return {
    kind: isVideo ? 'video' : 'photo',
    erased: edited.isChanged ? edited.result() : undefined,
    doubt: check.doubt,
  };
}

function begins(head: string, signature: string): boolean {
  return [...signature].every((character, at) => character === '?' || character === head[at]);
}

/** Also erases in the pictures and videos that phones append to a photo. `erase` resolves to the photo's end offset. */
function withTrailer(erase: (file: Region) => Promise<number>): Eraser {
  return async (file) => file.part(await erase(file)).eraseEmbedded();
}

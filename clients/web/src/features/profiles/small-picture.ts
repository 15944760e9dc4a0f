// Makes the avatar of a person or pool from a photo, on this device. Metadata, such as the location, is dropped.

import { PICTURE_BYTES_MAX } from '@rockpool/protocol';
import { IMAGE_PIXELS_MAX, type ImageFault, imageFault } from '../../ui/shown-images.ts';
import { bytesInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

const PHOTO_BYTES_MAX = 100_000_000;
/**
 * The compression settings to try, best first, as pairs of the side in pixels and the JPEG quality. The last pair makes
 * even an image of noise small enough.
 */
const ATTEMPTS = [
  [192, 0.85],
  [192, 0.65],
  [128, 0.65],
  [64, 0.65],
] as const;

export type Refusal = ImageFault | 'tooManyBytes' | 'heic';

export interface SmallPicture {
  readonly jpeg: Uint8Array;
  readonly url: string;
}

export function refusalInWords(refusal: Refusal) {
  const limits = { size: bytesInWords(PHOTO_BYTES_MAX), megapixels: IMAGE_PIXELS_MAX / 1e6 };
  return { message: t(`refused.${refusal}`), remedy: t('chooseOther', limits) };
}

/** Crops the photo to its central square, and scales it down. */
export async function smallPicture(file: File): Promise<SmallPicture | Refusal> {
  if (file.size > PHOTO_BYTES_MAX) return 'tooManyBytes';
  const fault = await imageFault(file);
  if (fault === 'unreadable' && /\.hei[cf]$/i.test(file.name)) return 'heic';
  if (fault !== undefined) return fault;
  // The error is dropped, because the caller tells the person that the picture is unreadable.
  const photo = await createImageBitmap(file).catch(() => undefined);
  if (photo === undefined) return 'unreadable';
  try {
    for (const [side, quality] of ATTEMPTS) {
      const url = drawSquare(photo, side)?.toDataURL('image/jpeg', quality);
      if (url === undefined) break;
      const jpeg = Uint8Array.from(atob(url.split(',')[1] ?? ''), (it) => it.charCodeAt(0));
      if (jpeg.length <= PICTURE_BYTES_MAX) return { jpeg, url };
    }
    return 'unreadable';
  } finally {
    photo.close();
  }
}

function drawSquare(photo: ImageBitmap, side: number): HTMLCanvasElement | undefined {
  const canvas = Object.assign(document.createElement('canvas'), { width: side, height: side });
  const context = canvas.getContext('2d');
  if (context === null) return undefined;
  // The background is filled with white, because JPEG would make transparent areas black.
  context.fillStyle = 'white';
  context.fillRect(0, 0, side, side);
  context.imageSmoothingQuality = 'high';
  const scale = side / Math.min(photo.width, photo.height);
  const [width, height] = [photo.width * scale, photo.height * scale];
  context.drawImage(photo, (side - width) / 2, (side - height) / 2, width, height);
  return canvas;
}

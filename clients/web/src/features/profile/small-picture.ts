// Makes a person's picture from a photo, on this device. The picture has none of the photo's data, such as its place.

import { PICTURE_BYTES_MAX } from '@rockpool/protocol';
import { ownError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

const PHOTO_BYTES_MAX = 64 * 1024 * 1024;
/** Side in pixels and JPEG quality, the best first. Even noise fits with the last. */
const ATTEMPTS = [
  [192, 0.85],
  [192, 0.65],
  [128, 0.65],
  [64, 0.65],
] as const;

export const PHOTO_REFUSED = ownError(t, 'photoRefused');

export interface SmallPicture {
  readonly jpeg: Uint8Array;
  readonly url: string;
}

/** The square in the middle of the photo. Undefined if the browser cannot read it. */
export async function smallPicture(file: Blob): Promise<SmallPicture | undefined> {
  if (file.size > PHOTO_BYTES_MAX) return undefined;
  const photo = await createImageBitmap(file).catch(() => undefined);
  if (photo === undefined) return undefined;
  try {
    for (const [side, quality] of ATTEMPTS) {
      const url = drawSquare(photo, side)?.toDataURL('image/jpeg', quality);
      if (url === undefined) return undefined;
      const jpeg = Uint8Array.from(atob(url.split(',')[1] ?? ''), (it) => it.charCodeAt(0));
      if (jpeg.length <= PICTURE_BYTES_MAX) return { jpeg, url };
    }
    return undefined;
  } finally {
    photo.close();
  }
}

function drawSquare(photo: ImageBitmap, side: number): HTMLCanvasElement | undefined {
  const canvas = Object.assign(document.createElement('canvas'), { width: side, height: side });
  const context = canvas.getContext('2d');
  if (context === null) return undefined;
  // JPEG would make transparent parts black.
  context.fillStyle = 'white';
  context.fillRect(0, 0, side, side);
  context.imageSmoothingQuality = 'high';
  const scale = side / Math.min(photo.width, photo.height);
  const [width, height] = [photo.width * scale, photo.height * scale];
  context.drawImage(photo, (side - width) / 2, (side - height) / 2, width, height);
  return canvas;
}

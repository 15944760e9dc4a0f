// Decides which images are safe to decode. A small file can declare enough pixels to exhaust the memory.

import { useEffect, useState } from 'react';

/** These formats cannot contain scripts, unlike SVG. */
const SAFE_IMAGES = new Set([
  'image/png',
  'image/jpeg',
  'image/gif',
  'image/webp',
  'image/avif',
  'image/heic',
]);
const PREVIEW_BYTES_MAX = 10 * 1024 * 1024;
/** This limit is large enough for photos and panoramas from phones. */
export const IMAGE_PIXELS_MAX = 65_000_000;
const SIDE_PIXELS_MAX = 30_000;

/** An image so large that the browser refuses to load it is reported as `unreadable`, not as `tooManyPixels`. */
export type ImageFault = 'tooManyPixels' | 'unreadable';

/**
 * Returns the image's dimensions, or undefined if it is unreadable. This is safe for huge images, because a browser
 * reads only the header until the image is drawn.
 */
export async function imageSize(blob: Blob) {
  const image = new Image();
  const isRead = await new Promise((resolve) => {
    image.onload = () => resolve(true);
    image.onerror = () => resolve(false);
    image.src = URL.createObjectURL(blob);
  });
  URL.revokeObjectURL(image.src);
  return isRead ? { width: image.naturalWidth, height: image.naturalHeight } : undefined;
}

export async function imageFault(blob: Blob): Promise<ImageFault | undefined> {
  const size = await imageSize(blob);
  if (size === undefined) return 'unreadable';
  const { width, height } = size;
  const fits = width * height <= IMAGE_PIXELS_MAX && Math.max(width, height) <= SIDE_PIXELS_MAX;
  return fits ? undefined : 'tooManyPixels';
}

/** Returns the image's URL once the image is known to be safe, or the reason why it is not shown. */
export function useShownImage(blob: Blob | undefined, bytesMax = PREVIEW_BYTES_MAX) {
  const [shown, setShown] = useState<{ readonly url?: string; readonly fault?: ImageFault }>({});
  useEffect(() => {
    if (blob === undefined || !SAFE_IMAGES.has(blob.type) || blob.size > bytesMax) return;
    const url = URL.createObjectURL(blob);
    let isGone = false;
    void imageFault(blob).then((fault) => isGone || setShown(fault ? { fault } : { url }));
    return () => {
      isGone = true;
      URL.revokeObjectURL(url);
      setShown({});
    };
  }, [blob, bytesMax]);
  return shown;
}

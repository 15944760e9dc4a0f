// Draws a photo, or a frame of a video, at a smaller size. The result has none of the file's metadata, such as its location.

import { chosenOf } from '../../platform/adapters/file-source.ts';
import { type ImageFault, imageSize } from '../../ui/shown-images.ts';
import { displayable } from './heic.ts';

/** The wait for a video is limited, because browsers do not load videos in a hidden tab. */
const VIDEO_WAIT_MS = 5_000;
/** The frame is taken a little after the start, because the very first frame is often black. */
const FRAME_AT_SECONDS = 0.3;

export interface Still {
  readonly canvas: OffscreenCanvas;
  /** `width` and `height` are the dimensions of the original, not of the canvas. */
  readonly width: number;
  readonly height: number;
  readonly durationMs?: number;
}

/**
 * `content.type` must be the media type under which the file is shown. A narrow photo may exceed `sidePixelsMax`, so
 * that its shorter side keeps `shorterMin` pixels.
 */
export function stillOf(
  content: Blob,
  sidePixelsMax: number,
  shorterMin = 0,
): Promise<Still | ImageFault> {
  const isVideo = content.type.startsWith('video/');
  return isVideo ? ofVideo(content, sidePixelsMax) : ofPhoto(content, sidePixelsMax, shorterMin);
}

async function ofPhoto(
  content: Blob,
  longerMax: number,
  shorterMin: number,
): Promise<Still | ImageFault> {
  const image = await displayable(content);
  if (typeof image === 'string') return image;
  const size = await imageSize(image);
  if (size === undefined) return 'unreadable';
  const aspect = Math.max(size.width / size.height, size.height / size.width);
  const sidePixelsMax = Math.max(longerMax, shorterMin * aspect);
  // With these options the browser scales outside the main thread.
  const options = { resizeWidth: fitted(size, sidePixelsMax)[0], resizeQuality: 'high' } as const;
  // Decoding can still fail here, because a damaged image can have an intact header.
  const bitmap = await createImageBitmap(image, options).catch(() => undefined);
  if (bitmap === undefined) return 'unreadable';
  const canvas = drawn(bitmap, size, sidePixelsMax);
  bitmap.close();
  return { canvas, ...size };
}

async function ofVideo(content: Blob, sidePixelsMax: number): Promise<Still | ImageFault> {
  const video = document.createElement('video');
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), VIDEO_WAIT_MS);
  video.onerror = () => resolve(false);
  video.onloadedmetadata = () => {
    video.currentTime = Math.min(FRAME_AT_SECONDS, video.duration / 2);
  };
  video.onseeked = () => resolve(true);
  const src = chosenOf(content)?.url ?? URL.createObjectURL(content);
  Object.assign(video, { muted: true, preload: 'auto', src });
  try {
    if (!(await promise) || video.videoWidth === 0) return 'unreadable';
    const size = { width: video.videoWidth, height: video.videoHeight };
    const durationMs = Math.round(video.duration * 1000);
    const canvas = drawn(video, size, sidePixelsMax);
    return { canvas, ...size, ...(Number.isFinite(durationMs) && { durationMs }) };
  } finally {
    clearTimeout(timer);
    URL.revokeObjectURL(video.src);
    video.removeAttribute('src');
    video.load();
  }
}

type Size = Pick<Still, 'width' | 'height'>;

function fitted({ width, height }: Size, sidePixelsMax: number): readonly [number, number] {
  const scale = Math.min(1, sidePixelsMax / Math.max(width, height));
  return [Math.max(1, Math.round(width * scale)), Math.max(1, Math.round(height * scale))];
}

export function drawn(source: CanvasImageSource, size: Size, sidePixelsMax: number) {
  const canvas = new OffscreenCanvas(...fitted(size, sidePixelsMax));
  // The pixels are read back at once, so drawing on the GPU would only cost time.
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (context === null) throw new Error('the browser has no canvas to draw on');
  // The background is filled with white, because JPEG would turn transparent areas black.
  context.fillStyle = 'white';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = 'high';
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** Encodes the canvas as WebP, which is smaller than JPEG. Falls back to JPEG in Safari, which cannot encode WebP. */
export async function encoded(canvas: OffscreenCanvas, quality: number): Promise<Blob> {
  const webp = await canvas.convertToBlob({ type: 'image/webp', quality });
  return webp.type === 'image/webp' ? webp : canvas.convertToBlob({ type: 'image/jpeg', quality });
}

// Compresses a board's images and splits them into pieces of one record each. Decodes an image once all of its pieces
// have arrived.

import { concatBytes } from '@rockpool/protocol';
import { imageFault } from '../../../ui/shown-images.ts';
import { type Body, IMAGE_PIECE_BYTES, IMAGE_PIECES_MAX } from '../model/shape.ts';

type ImageBody = Extract<Body, { kind: 'image' }>;

export const IMAGE_FILE_BYTES_MAX = 100_000_000;
const SIDE_PIXELS_MAX = 1_600;
/**
 * The compression settings to try, best first, as pairs of the longer side in pixels and the quality. The last pair
 * makes even an image of noise small enough.
 */
const ATTEMPTS = [
  [SIDE_PIXELS_MAX, 0.85],
  [SIDE_PIXELS_MAX, 0.65],
  [1_100, 0.65],
  [700, 0.65],
  [400, 0.65],
] as const;

export interface SmallImage {
  readonly pieces: readonly Uint8Array[];
  readonly width: number;
  readonly height: number;
}

/**
 * The result has none of the file's metadata, such as a location. Returns undefined if the file is not an image, or is
 * too large.
 */
export async function smallImage(file: Blob): Promise<SmallImage | undefined> {
  if (file.size > IMAGE_FILE_BYTES_MAX || (await imageFault(file)) !== undefined) return undefined;
  // The error is dropped, because the caller tells the person that the file is not a usable image.
  const image = await createImageBitmap(file).catch(() => undefined);
  if (image === undefined) return undefined;
  try {
    for (const [side, quality] of ATTEMPTS) {
      const scale = Math.min(1, side / Math.max(image.width, image.height));
      const [width, height] = [image.width, image.height].map((it) => Math.round(it * scale) || 1);
      const canvas = new OffscreenCanvas(width ?? 1, height ?? 1);
      const bytes = await compress(image, canvas, quality);
      const count = Math.ceil(bytes.length / IMAGE_PIECE_BYTES);
      if (count > IMAGE_PIECES_MAX) continue;
      const pieces = Array.from({ length: count }, (_, at) =>
        bytes.slice(at * IMAGE_PIECE_BYTES, (at + 1) * IMAGE_PIECE_BYTES),
      );
      return { pieces, width: canvas.width, height: canvas.height };
    }
    return undefined;
  } finally {
    image.close();
  }
}

async function compress(image: ImageBitmap, canvas: OffscreenCanvas, quality: number) {
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('the browser has no canvas for the image');
  context.imageSmoothingQuality = 'high';
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  const webp = await canvas.convertToBlob({ type: 'image/webp', quality });
  if (webp.type === 'image/webp') return new Uint8Array(await webp.arrayBuffer());
  // Safari cannot encode WebP, so JPEG is used. The background is filled with white, because JPEG would make
  // transparent areas black.
  context.globalCompositeOperation = 'destination-over';
  context.fillStyle = 'white';
  context.fillRect(0, 0, canvas.width, canvas.height);
  const jpeg = await canvas.convertToBlob({ type: 'image/jpeg', quality });
  return new Uint8Array(await jpeg.arrayBuffer());
}

/** Joins an image's pieces. Returns undefined while a piece is missing, or if the format is neither WebP nor JPEG. */
export function fileOf({ image, pieces }: ImageBody, get: (key: string) => unknown) {
  const parts = Array.from({ length: pieces }, (_, at) => get(at + image));
  if (!parts.every((part) => part instanceof Uint8Array)) return undefined;
  const bytes = new Uint8Array(concatBytes(...parts));
  const isWebp = String.fromCharCode(...bytes.subarray(8, 12)) === 'WEBP' && bytes[0] === 0x52;
  const isJpeg = bytes[0] === 0xff && bytes[1] === 0xd8;
  return isWebp || isJpeg ? { bytes, type: isWebp ? 'image/webp' : 'image/jpeg' } : undefined;
}

interface Loading {
  element?: HTMLImageElement;
  done?: Promise<unknown>;
}

/** Caches images as image elements, so that the browser may drop their pixels and decode them again. */
export class Images {
  readonly #get: (key: string) => unknown;
  readonly #onLoaded: (image: string) => void;
  readonly #images = new Map<string, Loading>();

  constructor(get: (key: string) => unknown, onLoaded: (image: string) => void) {
    this.#get = get;
    this.#onLoaded = onLoaded;
  }

  /** Returns undefined until the image has loaded, or if it cannot be shown. */
  get(body: ImageBody): HTMLImageElement | undefined {
    return this.#load(body).element;
  }

  async loaded(body: ImageBody): Promise<void> {
    await this.#load(body).done;
  }

  forget(image: string): void {
    this.#images.delete(image);
  }

  #load(body: ImageBody): Loading {
    const known = this.#images.get(body.image);
    if (known !== undefined) return known;
    const loading: Loading = {};
    this.#images.set(body.image, loading);
    const file = fileOf(body, this.#get);
    if (file === undefined) return loading;
    const element = new Image();
    loading.done = new Promise((resolve) => {
      element.onload = resolve;
      element.onerror = resolve;
      element.src = URL.createObjectURL(new Blob([file.bytes], { type: file.type }));
    }).then(() => {
      URL.revokeObjectURL(element.src);
      // The browser has read only the header so far. An oversized image is refused here, before decoding it could
      // exhaust the memory.
      const side = Math.max(element.naturalWidth, element.naturalHeight);
      if (side === 0 || side > SIDE_PIXELS_MAX) return;
      loading.element = element;
      this.#onLoaded(body.image);
    });
    return loading;
  }
}

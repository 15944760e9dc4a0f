// Converts one HEIC image to a screen-sized JPEG with libheif, in a worker.

import createLibheif from 'libheif-js/libheif-wasm/libheif.js';
import wasmUrl from 'libheif-js/libheif-wasm/libheif.wasm?url';

const SIDE_PIXELS_MAX = 2560;
const JPEG_QUALITY = 0.88;

/** Declares the part of libheif that its own type definitions omit. */
interface Libheif {
  HeifDecoder: new () => { decode(file: Uint8Array): readonly HeifImage[] };
}
interface HeifImage {
  get_width(): number;
  get_height(): number;
  display(target: ImageData, done: (result: ImageData | null) => void): void;
}

self.onmessage = async ({ data }: MessageEvent<{ image: Blob; pixelsMax: number }>) => {
  self.postMessage(await convert(data.image, data.pixelsMax).catch(() => 'unreadable'));
};

async function convert(file: Blob, pixelsMax: number): Promise<Blob | string> {
  const wasmBinary = await (await fetch(wasmUrl)).arrayBuffer();
  const { HeifDecoder } = (await createLibheif({ wasmBinary })) as unknown as Libheif;
  const [image] = new HeifDecoder().decode(new Uint8Array(await file.arrayBuffer()));
  if (image === undefined) return 'unreadable';
  const [width, height] = [image.get_width(), image.get_height()];
  if (width * height > pixelsMax) return 'tooManyPixels';
  const pixels = await new Promise<ImageData | null>((resolve) =>
    image.display(new ImageData(width, height), resolve),
  );
  if (pixels === null) return 'unreadable';
  const scale = Math.min(1, SIDE_PIXELS_MAX / Math.max(width, height));
  const canvas = new OffscreenCanvas(Math.ceil(width * scale), Math.ceil(height * scale));
  const bitmap = await createImageBitmap(pixels);
  canvas.getContext('2d')?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob({ type: 'image/jpeg', quality: JPEG_QUALITY });
}

// Makes HEIC images, the photo format of iPhones, displayable. Only Safari supports them natively.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { trustedWorkerUrl } from '../../platform/adapters/trusted-types.ts';
import { logged } from '../../platform/log.ts';
import { IMAGE_PIXELS_MAX, type ImageFault, imageFault } from '../../ui/shown-images.ts';

const CONVERSION_MS_MAX = 60_000;

/** Images are converted one at a time, because each conversion needs hundreds of megabytes. */
const conversions = new SerialQueue();

/**
 * Resolves to an image that is safe to draw, or to the reason why there is none. A HEIC image that this browser cannot
 * read is converted to JPEG.
 */
export async function displayable(image: Blob): Promise<Blob | ImageFault> {
  const fault = await imageFault(image);
  if (fault !== 'unreadable' || image.type !== 'image/heic') return fault ?? image;
  return conversions.run(() => convert(image));
}

/** Each image gets a new worker. Ending the worker frees its memory, and stops it if a damaged file makes it hang. */
async function convert(image: Blob): Promise<Blob | ImageFault> {
  // This import is dynamic, because only the bundler can resolve it, and tests load this file without the bundler.
  const url = await import('./heic-worker.ts?worker&url').catch(logged('libheif was not loaded.'));
  if (!url) return 'unreadable';
  const worker = new Worker(trustedWorkerUrl(url.default), { type: 'module' });
  const { promise, resolve } = Promise.withResolvers<Blob | ImageFault>();
  const timer = setTimeout(() => resolve('unreadable'), CONVERSION_MS_MAX);
  worker.onmessage = ({ data }) => resolve(data);
  worker.onerror = () => resolve('unreadable');
  worker.postMessage({ image, pixelsMax: IMAGE_PIXELS_MAX });
  const result = await promise;
  clearTimeout(timer);
  worker.terminate();
  return result;
}

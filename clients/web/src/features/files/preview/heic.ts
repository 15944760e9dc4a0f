// Makes HEIC images, the photos of iPhones, displayable. Only Safari shows them by itself.

import type { Id } from '@rockpool/client-core';
import { trustedWorkerUrl } from '../../../platform/adapters/trusted-types.ts';
import { IMAGE_PIXELS_MAX, type ImageFault, imageFault } from '../../../ui/shown-images.ts';
import workerUrl from './heic-worker.ts?worker&url';

/** A conversion takes about a second, and a card is drawn again whenever it scrolls into view. */
const CONVERTED_MAX = 24;
const CONVERSION_MS_MAX = 60_000;

const converted = new Map<Id, Blob | ImageFault>();
/** One at a time, because each needs hundreds of megabytes. */
let last: Promise<unknown> = Promise.resolve();

export function displayableHeic(
  entryId: Id,
  read: () => Promise<Blob>,
): Promise<Blob | ImageFault> {
  const result = last.then(async () => {
    const known = converted.get(entryId);
    if (known !== undefined) return known;
    const original = await read();
    const fault = await imageFault(original);
    if (fault !== 'unreadable') return fault ?? original;
    const image = await convert(original);
    if (image !== 'unreadable') converted.set(entryId, image);
    const [oldest = entryId] = converted.keys();
    if (converted.size > CONVERTED_MAX) converted.delete(oldest);
    return image;
  });
  last = result.catch(() => {});
  return result;
}

/** A new worker for each image returns its memory, and can be ended if a damaged file makes it hang. */
async function convert(image: Blob): Promise<Blob | ImageFault> {
  const worker = new Worker(trustedWorkerUrl(workerUrl), { type: 'module' });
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

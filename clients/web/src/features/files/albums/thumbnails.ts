// Loads the thumbnail of a photo or video: either the preview that was sent with the message, or an image drawn from
// the file. Only the most recently used thumbnails stay in memory.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { FileEntry, FilePreview, Id, Rockpool } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { readWhole } from '../../../platform/adapters/file-source.ts';
import { logged } from '../../../platform/log.ts';
import { useServices } from '../../../platform/services.ts';
import { PREVIEW_SIDE_PIXELS } from '../../../shell/pictures/prepare.ts';
import { previewKind, shownType } from '../../../shell/pictures/preview-kind.ts';
import { encoded, stillOf } from '../../../shell/pictures/still.ts';
import { type ImageFault, imageSize } from '../../../ui/shown-images.ts';
import { useFileFromBackup } from '../../backup/files.ts';

const CACHE_SIZE_MAX = 200;
/** Larger previews are refused. A preview is untrusted input, and ten kilobytes can declare millions of pixels. */
const PREVIEW_SIDE_PIXELS_MAX = 512;
const SHARP_SIDE_PIXELS = 1024;
const QUALITY = 0.85;
/** No thumbnail is generated from a larger file, because that would read the whole file into memory. */
const DRAWN_BYTES_MAX = 50_000_000;
/** A thumbnail is generated only after this delay, so that pictures that just scroll past are not decoded. */
const DRAW_DELAY_MS = 150;

export interface Thumbnail extends Omit<FilePreview, 'image'> {
  readonly url?: string;
  readonly fault?: ImageFault;
  /** The encoded image, if the thumbnail is the preview that was sent with the message. */
  readonly image?: Uint8Array;
}

/** The cache of thumbnails, with the least recently used thumbnail first. */
const thumbnailCache = new Map<string, Thumbnail>();
/** Thumbnails are drawn one at a time, because decoding a photo briefly needs some hundred megabytes. */
const drawings = new SerialQueue();

/** Returns the image bytes of a preview that this page has shown recently. The image's size has already been checked. */
export function shownPreview({ id }: FileEntry): Uint8Array | undefined {
  return thumbnailCache.get(`${id}/preview/true`)?.image;
}

/** With `isLarge`, a photo gets a sharper thumbnail once its file has arrived. */
export function useThumbnail(poolId: Id, entry: FileEntry, isLarge = false): Thumbnail {
  useFileFromBackup(poolId, entry);
  const { rockpool } = useServices();
  const { id, name, size, mediaType } = entry;
  const isSharp = isLarge && previewKind(entry) === 'image';
  const canDraw = entry.transfer.state === 'complete' && size <= DRAWN_BYTES_MAX;
  // The key changes when the preview arrives, which can be after its file.
  const previewKey = `${id}/preview/${entry.preview !== undefined}`;
  const drawnKey = `${id}/drawn/${isSharp}`;
  const [shown, setShown] = useState(
    () => thumbnailCache.get(drawnKey) ?? thumbnailCache.get(previewKey),
  );
  useEffect(() => {
    let isWanted = true;
    const show = (key: string, thumbnail: Thumbnail) => {
      const known = addToCache(key, thumbnail);
      if (isWanted) setShown((before) => ({ ...before, ...known }));
    };
    const load = async () => {
      const known = thumbnailCache.get(drawnKey);
      if (known?.url !== undefined) return show(drawnKey, known);
      const preview = thumbnailCache.get(previewKey) ?? (await readPreview(rockpool, poolId, id));
      show(previewKey, preview);
      if (!canDraw || (preview.url !== undefined && !isSharp)) return;
      if (known !== undefined) return show(drawnKey, known);
      await new Promise((resolve) => setTimeout(resolve, DRAW_DELAY_MS));
      const file = { id, size, mediaType: shownType({ name, mediaType }) ?? '' };
      await drawings.run(async () => {
        if (isWanted) show(drawnKey, await draw(await readWhole(rockpool, poolId, file), isSharp));
      });
    };
    load().catch(logged('A picture was not shown.'));
    return () => {
      isWanted = false;
    };
  }, [rockpool, poolId, id, name, size, mediaType, previewKey, drawnKey, isSharp, canDraw]);
  return { ...entry.preview, ...shown };
}

async function readPreview(rockpool: Rockpool, poolId: Id, id: Id): Promise<Thumbnail> {
  const read = await rockpool.readPreview(poolId, id);
  const { image, ...facts } = read.ok ? read.value : {};
  if (image === undefined) return facts;
  // The preview need not be WebP, because browsers detect raster formats from the content. The type only prevents the
  // data from being read as SVG.
  const blob = new Blob([image as Uint8Array<ArrayBuffer>], { type: 'image/webp' });
  const size = await imageSize(blob);
  const isSmall = size && Math.max(size.width, size.height) <= PREVIEW_SIDE_PIXELS_MAX;
  return isSmall ? { ...facts, image, url: URL.createObjectURL(blob) } : facts;
}

async function draw(content: Blob, isSharp: boolean): Promise<Thumbnail> {
  const still = await stillOf(content, isSharp ? SHARP_SIDE_PIXELS : PREVIEW_SIDE_PIXELS);
  if (typeof still === 'string') return { fault: still };
  const { canvas, ...facts } = still;
  // GIFs and possible stickers are shown as they are, because a drawn copy would lose their animation and transparency.
  const isSmall = Math.max(facts.width, facts.height) <= SHARP_SIDE_PIXELS;
  const mayBeSticker = isSmall && /\/(png|webp|avif)$/.test(content.type);
  const isItself = isSharp && (mayBeSticker || content.type === 'image/gif');
  return {
    ...facts,
    url: URL.createObjectURL(isItself ? content : await encoded(canvas, QUALITY)),
  };
}

/** Caches and returns a thumbnail. If another component has cached one under this key first, that one is returned. */
function addToCache(key: string, thumbnail: Thumbnail): Thumbnail {
  const known = thumbnailCache.get(key) ?? thumbnail;
  if (known !== thumbnail) URL.revokeObjectURL(thumbnail.url ?? '');
  thumbnailCache.delete(key);
  thumbnailCache.set(key, known);
  for (const [oldest, { url = '' }] of thumbnailCache) {
    if (thumbnailCache.size <= CACHE_SIZE_MAX) break;
    thumbnailCache.delete(oldest);
    URL.revokeObjectURL(url);
  }
  return known;
}

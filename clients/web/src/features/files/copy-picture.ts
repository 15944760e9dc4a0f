// Copies a received photo to the system's clipboard.

import type { FileEntry } from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import type { ActionDeps } from '../../shell/feature.ts';
import { previewKind, shownType } from '../../shell/pictures/preview-kind.ts';
import { stillOf } from '../../shell/pictures/still.ts';
import { t } from './texts.ts';

/** Safari cannot draw a canvas with longer sides than this. */
const SIDE_PIXELS_MAX = 4096;

export function canCopy(file: FileEntry): boolean {
  const isHere = file.transfer.state === 'complete';
  return isHere && previewKind(file) === 'image' && typeof ClipboardItem === 'function';
}

/**
 * The clipboard accepts only PNG. The conversion is not awaited but passed as a promise, because Safari allows writing
 * to the clipboard only synchronously after a tap.
 */
export async function copyPicture(file: FileEntry, deps: ActionDeps): Promise<void> {
  try {
    await navigator.clipboard.write([new ClipboardItem({ 'image/png': asPng(file, deps) })]);
    deps.tell('good', t('pictureCopied'));
  } catch (cause) {
    logged('A picture was not copied.')(cause);
    deps.tell('bad', t('pictureNotCopied'));
  }
}

async function asPng(file: FileEntry, { rockpool, blobs, poolId }: ActionDeps): Promise<Blob> {
  const opened = await rockpool.openFile(poolId, file.id);
  const content = opened.ok && opened.value.blobName && (await blobs.asFile(opened.value.blobName));
  if (!content) throw new Error('the file is not on this device');
  const still = await stillOf(content.slice(0, content.size, shownType(file)), SIDE_PIXELS_MAX);
  if (typeof still === 'string') throw new Error(`the picture is not shown: ${still}`);
  return still.canvas.convertToBlob({ type: 'image/png' });
}

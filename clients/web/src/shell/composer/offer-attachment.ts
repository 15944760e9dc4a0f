// Prepares an attached file or folder, and posts it in a pool for the members to download (an "offer").

import type { ActionResult, FileOffer, FilePreview, FileSource } from '@rockpool/client-core';
import { handleOf } from '../../platform/adapters/file-handles.ts';
import {
  chosenOf,
  fileSource,
  isUnchanged,
  readingAhead,
} from '../../platform/adapters/file-source.ts';
import { LINKED_BYTES_MIN, type Original } from '../../platform/adapters/linked-blobs.ts';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { askAboutLocation } from '../location/open-questions.ts';
import {
  filesWithPossibleLocation,
  fileToSend,
  keepsLocation,
} from '../location/photo-location.ts';
import { previewOf, smallerPhoto } from '../pictures/prepare.ts';
import { described, isPicture, previewKind, recordedVoices } from '../pictures/preview-kind.ts';
import { ChosenFolder } from './chosen-folder.ts';
import { keepsSize } from './photo-size.ts';

export type Attachment = File | ChosenFolder;

const PROGRESS_MS = 250;

export type Prepared = Promise<{
  readonly file: Attachment;
  readonly preview?: FilePreview | undefined;
}>;

const preparations = new WeakMap<File, { readonly shrinks: boolean; readonly ready: Prepared }>();

const thumbnails = new WeakMap<File, Observable<Blob | undefined>>();

/**
 * The observable gives a small preview once the file is prepared. Showing twenty full-size photos instead would stall
 * the page for seconds, and delay storing their copies.
 */
export function thumbnailOf(file: File): Observable<Blob | undefined> {
  const observable = thumbnails.get(file) ?? new Observable<Blob | undefined>(undefined);
  thumbnails.set(file, observable);
  return observable;
}

/**
 * Shrinks a photo if requested and creates the preview, reusing an earlier result if possible. Never rejects: a file
 * that cannot be rendered is sent unchanged, without a preview.
 */
export async function prepared(chosen: Attachment, isSmaller = false): Prepared {
  if (!(chosen instanceof File) || !(isPicture(described(chosen)) || recordedVoices.has(chosen)))
    return { file: chosen };
  // Shrinking removes a photo's location, so a photo that must keep its location is not shrunk.
  const shrinks = isSmaller && !keepsLocation.has(chosen) && !keepsSize.has(chosen);
  const earlier = preparations.get(chosen);
  if (earlier?.shrinks === shrinks && (await earlier.ready).preview && (await isUnchanged(chosen)))
    return earlier.ready;
  const prepare = async () => {
    const file = shrinks ? await smallerPhoto(chosen) : chosen;
    const preview = await previewOf(file);
    // The image may also be a JPEG, but browsers detect the format from the content.
    if (preview?.image)
      thumbnailOf(chosen).set(new Blob([preview.image.slice()], { type: 'image/webp' }));
    return { file, preview };
  };
  const ready = prepare()
    .catch(logged('A file has got no preview.'))
    .then((it) => it ?? { file: chosen });
  preparations.set(chosen, { shrinks, ready });
  return ready;
}

/** A video that an agent reads in place cannot be shrunk, because the page does not have its content. */
export function isShrinkableVideo(file: Attachment): file is File {
  const isVideo = file instanceof File && previewKind(described(file)) === 'video';
  if (!isVideo || keepsSize.has(file) || keepsLocation.has(file)) return false;
  return 'VideoEncoder' in globalThis && !chosenOf(file);
}

export interface Offering {
  offer(source: FileSource): Promise<ActionResult<FileOffer>>;
  isCancelled(): boolean;
  onRead(bytes: number, size: number): void;
}

/** Sends any attachment. Resolves to undefined if the person cancels at a warning about location metadata. */
export async function offerAttachment(
  chosen: Attachment,
  { offer, isCancelled, onRead }: Offering,
): Promise<ActionResult<FileOffer> | undefined> {
  const unsure = await filesWithPossibleLocation(
    chosen instanceof File ? [chosen] : (chosen.loose ?? []),
  );
  if (unsure.length > 0 && (isCancelled() || !(await askAboutLocation(unsure)))) return undefined;
  const attachment = chosen instanceof File ? await fileToSend(chosen) : chosen;
  const isFolder = attachment instanceof ChosenFolder;
  const opened = isFolder
    ? await attachment.source()
    : ({ ok: true, value: readingAhead(fileSource(attachment)) } as const);
  if (!opened.ok) return opened;
  const source = opened.value;
  let shownMs = Number.NEGATIVE_INFINITY;
  const read: FileSource['read'] = async (offset, length) => {
    if (isCancelled()) throw new Error('the person cancelled this file');
    const content = await source.read(offset, length);
    // Progress reports are throttled, because each report renders the page, which costs more than reading and hashing a
    // piece.
    if (performance.now() - shownMs >= PROGRESS_MS) {
      shownMs = performance.now();
      onRead(offset + content.length, source.size);
    }
    return content;
  };
  const original: Original = isFolder
    ? { content: source }
    : { content: attachment, handle: await handleOf(attachment) };
  const isLarge = source.size >= LINKED_BYTES_MIN;
  let offered = await offer({ ...source, read, ...(isLarge && { original }) });
  if (!offered.ok && offered.error.code === 'STORE_FULL' && isLarge) {
    offered = await offer({ ...source, read, original: { ...original, doesNotFit: true } });
  }
  return (!offered.ok && isFolder && attachment.failure()) || offered;
}

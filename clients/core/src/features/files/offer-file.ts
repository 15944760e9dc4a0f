// Offers a file in a pool, and opens offered files for reading. If a file changes while it is read, nothing is offered.

import {
  BLOCK_BYTES,
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  toCleanLine,
  utf8,
} from '@rockpool/protocol';
import { type Preview, previewSchema } from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import { cleanFileName } from '../../base/text/clean-text.ts';
import type { FileSource, StreamSource } from '../../blocks/files/file-source.ts';
import { offerKey } from '../../blocks/files/file-use.ts';
import type { SharedFile } from '../../blocks/files/shared-file.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { SendOptions, WriteMessage } from '../../pool/write-message.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';
import type { AlbumPlace, FileOffer, FilePreview } from './api.ts';
import { failed } from './api.ts';
import { previewToSend } from './previews.ts';

const PLAIN_MEDIA_TYPE = 'application/octet-stream';

type Source = FileSource | StreamSource;

interface Offer extends SendOptions {
  readonly source: Source;
  readonly once?: boolean;
  readonly isUnpushed?: boolean;
  readonly preview?: FilePreview;
  readonly album?: AlbumPlace;
}

class SourceChanged extends Error {}
class SourceTooLarge extends Error {}

export async function offerFile(
  engine: Pick<FeatureContext, 'swarm' | 'platform'>,
  openPool: OpenPool,
  { source, once = false, isUnpushed = false, ...options }: Offer,
): Promise<ActionResult<FileOffer>> {
  const { swarm } = engine;
  const earlier = await openPool.sent.find(options.sendId);
  if (earlier !== undefined) return succeeded({ entryId: earlier, isEarlier: true });
  if ((source.size ?? 0) > FILE_BYTES_MAX) return failed('FILE_TOO_LARGE');
  const preview = previewToSend(openPool, options.preview, options.album);
  if (preview && previewSchema(preview) !== undefined) return failed('PROTOCOL_MALFORMED');
  const write = await prepareMessage(
    openPool,
    { whisperTo: undefined, ...options },
    { isUnpushed },
  );
  if (!write.ok) return write;
  const { whisperTo: to, replyTo } = options;
  const audiences = openPool.files.audiences(to === undefined ? to : { from: openPool.userId, to });
  const named = toCleanLine(source.mediaType);
  const type = named === '' || utf8(named).length > MEDIA_TYPE_BYTES_MAX ? PLAIN_MEDIA_TYPE : named;
  const name = cleanFileName(source.name, FILE_NAME_BYTES_MAX);
  try {
    const read = source.size === undefined ? readStream(source) : readUnchanged(source);
    const file = await swarm.importFile({ ...source, read }, audiences);
    const isPlain = to === undefined && replyTo === undefined;
    return await writeOffer(engine, openPool, file, {
      ...{ name, type, to, preview, once: once && isPlain },
      share: () => swarm.shareFile(audiences, file),
      write: write.value,
    });
  } catch (cause) {
    if (cause instanceof SourceChanged) return failed('FILE_CHANGED');
    if (cause instanceof SourceTooLarge) return failed('FILE_TOO_LARGE');
    throw cause;
  }
}

interface ReadyOffer {
  readonly name: string;
  readonly type: string;
  /** If the offer is a whisper, `to` is its recipient. */
  readonly to?: Id | undefined;
  readonly preview: Preview | undefined;
  readonly once: boolean;
  /** Starts serving the file. Resolves to true if it was not served before, so that a failed offer must undo that. */
  share(): Promise<boolean>;
  readonly write: WriteMessage;
}

/** Serves a file that is complete on this device, and writes its entry. */
export function writeOffer(
  { swarm, platform }: Pick<FeatureContext, 'swarm' | 'platform'>,
  openPool: OpenPool,
  { id, root, size }: SharedFile,
  { name, type, to, preview, once, share, write }: ReadyOffer,
): Promise<ActionResult<FileOffer>> {
  const audiences = openPool.files.audiences(to === undefined ? to : { from: openPool.userId, to });
  return swarm.whileOffering(id, async () => {
    const isNew = await share();
    const earlier = once ? await ownOffer(openPool, { id, root }, name) : undefined;
    if (earlier !== undefined) return succeeded({ entryId: earlier, isEarlier: true });
    let result: ActionResult<FileOffer> | undefined;
    swarm.forgetHolders(id);
    const restore = markUnsent(swarm.file(id), offerKey(openPool.id, to));
    try {
      await swarm.file(id)?.save();
      result = await write({
        file: { v: 1, hash: 'sha256', root, size, type, name },
        ...(preview && { preview }),
      });
      return result;
    } finally {
      if (!result?.ok) restore();
      if (isNew && !result?.ok)
        await swarm
          .withdraw(id, audiences)
          .catch(logOf(platform, 'files').warning('A file without an offer was not deleted.'));
    }
  });
}

/** Resolves to the entry, if any, with which this device already offers the file to everybody under this name. */
async function ownOffer(
  openPool: OpenPool,
  file: Pick<SharedFile, 'id' | 'root'>,
  name: string,
): Promise<Id | undefined> {
  await openPool.history.readOffersOf(file.root);
  return [...openPool.files.entriesOf(file.id)].find((id) => {
    const entry = openPool.entry(id);
    if (entry?.kind !== 'file' || entry.whisperTo !== undefined) return false;
    return entry.deviceId === openPool.deviceId && entry.name === name;
  });
}

/** Marks the offer as unsent, and returns a function that restores the earlier state. */
function markUnsent(file: SharedFile | undefined, offer: string): () => void {
  const offers = file?.use.offers;
  const before = offers?.get(offer);
  offers?.set(offer, 'unsent');
  return () => void (before === undefined ? offers?.delete(offer) : offers?.set(offer, before));
}

/** Wraps `source.read` to throw SourceChanged if a read fails, or if the file turns out to have changed after the last read. */
function readUnchanged(source: FileSource): FileSource['read'] {
  return async (offset, length) => {
    try {
      const piece = await source.read(offset, length);
      const isLast = offset + length >= source.size;
      const isUnchanged = !isLast || (await source.isUnchanged?.()) !== false;
      if (piece.length === length && isUnchanged) return piece;
    } catch (cause) {
      throw new SourceChanged('the file could not be read', { cause });
    }
    throw new SourceChanged('the file changed while it was read');
  };
}

/** Wraps `source.read`: throws SourceChanged if a read fails, and SourceTooLarge if the stream exceeds FILE_BYTES_MAX. */
function readStream(source: StreamSource): StreamSource['read'] {
  return async (offset, length) => {
    const piece = await source.read(offset, length).catch((cause: unknown) => {
      throw new SourceChanged('the stream could not be read', { cause });
    });
    if (offset + piece.length > FILE_BYTES_MAX) throw new SourceTooLarge();
    return piece;
  };
}

export async function openFile(
  { swarm }: Pick<FeatureContext, 'swarm'>,
  openPool: OpenPool,
  entryId: Id,
  { isEarly = false }: { readonly isEarly?: boolean } = {},
): Promise<ActionResult<FileSource>> {
  const entry = openPool.entry(entryId);
  const id = openPool.files.ofEntry(entryId)?.id ?? '';
  await swarm.checkOriginal(id);
  if (swarm.file(id)?.isLost) return failed('FILE_ORIGINAL_LOST');
  if (isEarly) await openPool.files.prepareReads(entryId);
  const file = swarm.file(id);
  if (entry?.kind !== 'file' || file === undefined || !(file.complete || isEarly))
    return failed('FILE_BLOCK');
  return succeeded<FileSource>({
    name: entry.name,
    size: entry.size,
    mediaType: entry.mediaType,
    ...(file.complete
      ? { blobName: file.blob }
      : { verified: { blobName: file.blob, bytes: file.stored.leadingCount * BLOCK_BYTES } }),
    read: (offset, length) => swarm.read(id, offset, length),
  });
}

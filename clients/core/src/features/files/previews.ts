// [CON-10] Handles the previews and albums of files. An entry has everything of a preview except its image, which is
// read from the store when it is shown, so that memory use does not grow with the number of photos.

import { fromHex, toHex } from '@rockpool/protocol';
import type { Preview } from '@rockpool/protocol/conversation';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Aggregator, MessageWithRelations } from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { Id } from '../../view/entries.ts';
import type { AlbumPlace, FilePreview } from './api.ts';
import { PREVIEW_IMAGES_PER_DAY_MAX } from './limits.ts';

const DAY_MS = 24 * 3600 * 1000;

type PlainPreview = ReturnType<typeof previewFacts>;

/** The result references no bytes of the record, because such a reference would keep the whole record in memory. */
function previewFacts({ size, ms, wave, album, caption }: Preview) {
  const [width = 0, height = 0] = size ?? [];
  const facts = {
    ...(width > 0 && height > 0 && { width, height }),
    ...(ms !== undefined && { durationMs: ms }),
    ...(wave && { waveform: [...wave] }),
  };
  const place = album && { id: toHex(album[0]), index: album[1], count: album[2] };
  return { facts, place, caption };
}

const PREVIEW = relationKind('preview', { read: previewFacts, countsUnconfirmed: true });

export const previewAggregator: Aggregator = {
  relations: [PREVIEW],
  fields: ['preview', 'album'],
  aggregate(message) {
    const { facts, place, caption } = previewIn(message) ?? {};
    // A file refers to its caption by sequence number. If the file's record was moved to a new log after a fork, that
    // number would name another message, so the caption is dropped.
    const hasCaption = caption !== undefined && message.origin.formerId === undefined;
    const captionId = hasCaption && entryId(positionOfEntry(message.entry.id)[0], caption);
    return {
      ...(facts && { preview: facts }),
      ...(place && { album: { ...place, ...(captionId && { captionId }) } }),
    };
  },
};

function previewIn({ entry, origin, relations }: MessageWithRelations): PlainPreview | undefined {
  if (entry.kind !== 'file') return undefined;
  if (origin.preview !== undefined) return previewFacts(origin.preview);
  return relations.filter(PREVIEW.has).findLast(({ user }) => user === entry.author.userId)?.value;
}

/** Returns undefined if there is neither a preview nor an album. The caller checks the result against the protocol's schema. */
export function previewToSend(
  openPool: OpenPool,
  preview: FilePreview | undefined,
  album: AlbumPlace | undefined,
): Preview | undefined {
  if (preview === undefined && album === undefined) return undefined;
  const { width, height, durationMs, waveform, image } = preview ?? {};
  return {
    v: 1,
    ...(width !== undefined && height !== undefined && { size: [width, height] as const }),
    ...(durationMs !== undefined && { ms: durationMs }),
    ...(waveform && { wave: Uint8Array.from(waveform) }),
    ...(image && mayAddImage(openPool) && { image }),
    ...(album && {
      album: [fromHex(album.id) ?? new Uint8Array(0), album.index, album.count] as const,
    }),
    ...(album?.captionId !== undefined && { caption: positionOfEntry(album.captionId)[1] }),
  };
}

/**
 * [REC-9] Other devices accept only so much from one author in a day, so images are limited to keep space for the
 * person's texts.
 */
function mayAddImage({ entries, deps }: OpenPool): boolean {
  const sinceMs = deps.session.nowMs() - DAY_MS;
  const recent = entries.fileEntries().filter(({ mine, timeMs }) => mine && timeMs > sinceMs);
  return recent.length < PREVIEW_IMAGES_PER_DAY_MAX;
}

/** Resolves to undefined if the entry is not a file or has no preview. */
export async function readPreview(openPool: OpenPool, id: Id): Promise<FilePreview | undefined> {
  const preview = await storedPreview(openPool, id);
  return (
    preview && {
      ...previewFacts(preview).facts,
      ...(preview.image && { image: preview.image.slice() }),
    }
  );
}

async function storedPreview(openPool: OpenPool, id: Id): Promise<Preview | undefined> {
  const entry = openPool.entry(id);
  const record = entry?.kind === 'file' ? await openPool.record(id) : undefined;
  if (entry?.kind !== 'file' || record === undefined) return undefined;
  if (entry.whisperTo) return (await openPool.privateMessages?.contentOf(record))?.preview;
  const ids = [record.id, fromHex(openPool.logs.formerId(record) ?? '')].flatMap((it) =>
    it?.length ? [it] : [],
  );
  const relations = (await Promise.all(ids.map((of) => openPool.logs.messages.partsOf(of)))).flat();
  return relations
    .filter((relation) => openPool.authors.authorOf(relation) === entry.author.userId)
    .sort((a, b) => compareKeys(keyOf(a), keyOf(b)))
    .map(secondBodyOf)
    .findLast((body) => body?.kind === 'preview');
}

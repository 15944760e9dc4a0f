// [CON-12] Forwards messages as new messages, which stay when the original is deleted or expires. A file is not read or
// stored again: its content is simply offered in another pool.

import { toHex } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { pausedFailure } from '../../identity/chains/alarm.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import type { SendOptions, WriteMessage } from '../../pool/write-message.ts';
import { prepareMessage, withSource } from '../../pool/write-message.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import { relation } from '../../records/logs/record-batch.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';
import type { AlbumPlace } from '../files/api.ts';
import { openFile, writeOffer } from '../files/offer-file.ts';
import { previewToSend, readPreview } from '../files/previews.ts';
import { failed } from './api.ts';

const ALBUM_ID_BYTES = 8;

interface Original<Kind extends Message = Message> {
  readonly entry: Kind;
  /** This pool stores the message. For a private chat, it may differ from the pool that shows the message. */
  readonly openPool: OpenPool;
}

/** Says where and how one copy is written. */
interface Target {
  readonly openPool: OpenPool;
  readonly whisperTo: Id | undefined;
  readonly write: WriteMessage;
}

export async function forward(
  engine: FeatureContext,
  poolId: Id,
  entryIds: readonly Id[],
  toPoolId: Id,
  {
    isQuiet = false,
    sendId,
    ...audience
  }: Pick<SendOptions, 'whisperTo' | 'sendId' | 'notifiesMe'> & { readonly isQuiet?: boolean } = {},
): AsyncActionResult<{ readonly entryIds: readonly Id[] }> {
  const isToOwn = engine.openPools.get(toPoolId)?.isOwn === true;
  const originals: Original[] = [];
  for (const entryId of new Set(entryIds)) {
    const found = await findOriginal(engine, poolId, entryId, isToOwn);
    if (!found.ok) return found;
    originals.push(found.value);
  }
  const albums = newAlbums(engine, originals);
  /** Maps the id of each original to the id of its copy. */
  const copies = new Map<Id, Id>();
  for (const [index, { entry, openPool }] of originals.entries()) {
    const options = { ...audience, ...(sendId && { sendId: `${sendId}.${index}` }) };
    const target = await findTarget(engine, toPoolId, entry, options, isQuiet);
    if (!target.ok) return target;
    const captionId = copies.get(entry.album?.captionId ?? '');
    const copy = await (entry.kind === 'file'
      ? offerAgain(engine, { entry, openPool }, target.value, albums.get(entry.id), captionId)
      : target.value.write({
          text: isToOwn
            ? withSource(sourceOf(engine, poolId, entry), textOf(entry))
            : textOf(entry),
        }));
    if (!copy.ok) return copy;
    copies.set(entry.id, copy.value.entryId);
  }
  return succeeded({ entryIds: [...copies.values()] });
}

export async function saveEntry(
  engine: FeatureContext,
  poolId: Id,
  entryId: Id,
): AsyncActionResult<{ readonly entryId: Id }> {
  const own = [...engine.openPools.values()].find(({ isOwn }) => isOwn);
  if (own === undefined) return failed('DEVICE_BORROWED');
  const result = await forward(engine, poolId, [entryId], own.id);
  return result.ok ? succeeded({ entryId: result.value.entryIds[0] ?? '' }) : result;
}

/** Fails unless the entry may be forwarded. Any entry may go to the person's own pool. */
async function findOriginal(
  engine: FeatureContext,
  poolId: Id,
  entryId: Id,
  isToOwn: boolean,
): AsyncActionResult<Original> {
  const call = await engine.redirect({ action: 'saveEntry', poolId, args: [entryId] });
  if (!call.ok) return call;
  const openPool = await engine.sleep.use(call.value.poolId);
  const entry = (await openPool?.message(entryId))?.entry;
  if (openPool === undefined || !isTextOrFile(entry)) return failed('MESSAGE_UNKNOWN');
  // A private chat may store some of its ordinary messages as whispers in another pool. Those may be forwarded.
  if (entry.whisperTo && openPool.id === poolId && !isToOwn) return failed('FORWARD_WHISPER');
  if (entry.kind === 'text') return succeeded({ entry, openPool });
  await openPool.allEntries();
  const opened = await openFile(engine, openPool, entryId);
  if (!opened.ok && opened.error.code !== 'FILE_BLOCK') return opened;
  // [FILE-5] The content must have arrived through this pool. Otherwise a member could offer just the hash of a file
  // from another pool, and get its content by asking this person to forward the offer.
  if (opened.ok && (isToOwn || openPool.files.hasCome(entryId)))
    return succeeded({ entry, openPool });
  // If this device has the content only from another pool, the file looks complete and the person cannot start a
  // download. So it is started here.
  if (opened.ok) await openPool.files.fetch(entryId);
  return failed('FORWARD_FILE_MISSING');
}

/** Routes a copy exactly like a text that the person sends now. */
async function findTarget(
  engine: FeatureContext,
  poolId: Id,
  original: Message,
  given: SendOptions,
  isQuiet: boolean,
): AsyncActionResult<Target> {
  // The copy mentions nobody, because the names in its text were meant for another pool.
  const call = await engine.redirect({
    action: 'sendText',
    poolId,
    args: ['', { ...given, mentions: [] }],
  });
  if (!call.ok) return call;
  const openPool = await engine.sleep.use(call.value.poolId);
  if (!openPool?.isMember) return failed('CHAIN_UNKNOWN');
  if (openPool.isSendingPaused) return pausedFailure(openPool.view().alarm);
  const options: SendOptions = call.value.args[1] ?? {};
  const prepared = await prepareMessage(
    openPool,
    { whisperTo: undefined, ...options },
    { isQuiet },
  );
  if (!prepared.ok) return prepared;
  const isMarked = !openPool.isOwn && (!original.mine || original.isForwarded === true);
  const write: WriteMessage = (content) =>
    prepared.value(content, (of) => (isMarked ? [relation('forwarded', { v: 1, of })] : []));
  return succeeded({ openPool, whisperTo: options.whisperTo, write });
}

const textOf = ({ shortText, text }: TextEntry) => shortText ?? text;

function sourceOf(engine: FeatureContext, poolId: Id, { author }: Message): string {
  const pool = engine.view().pools.find(({ id }) => id === poolId);
  return pool === undefined || pool.chat ? author.name : `${author.name} in ${pool.name}`;
}

/**
 * Returns each copy's position in a new album, keyed by the id of its original. A single file from an album forms no
 * album, unless its caption is forwarded too.
 */
function newAlbums({ platform }: FeatureContext, originals: readonly Original[]) {
  const places = new Map<Id, AlbumPlace>();
  const files = originals.flatMap(({ entry }) => (entry.album ? [entry] : []));
  for (const album of Map.groupBy(files, (it) => `${it.deviceId}/${it.album?.id}`).values()) {
    const id = toHex(platform.random.bytes(ALBUM_ID_BYTES));
    const hasCaption = originals.some(({ entry }) => entry.id === album[0]?.album?.captionId);
    if (album.length === 1 && !hasCaption) continue;
    for (const [index, entry] of album.entries())
      places.set(entry.id, { id, index, count: album.length });
  }
  return places;
}

async function offerAgain(
  engine: FeatureContext,
  { entry, openPool: from }: Original<FileEntry>,
  { openPool, whisperTo: to, write }: Target,
  place: AlbumPlace | undefined,
  captionId: Id | undefined,
): AsyncActionResult<{ readonly entryId: Id }> {
  const { swarm } = engine;
  // The file refers to its caption only if both or neither are whispers, because they must be in the same log. They
  // differ if a private chat has opened after the caption was sent and before the file is.
  const isWhispered = (id: Id) => openPool.logs.isSecond(positionOfEntry(id)[0]);
  const hasCaption = captionId !== undefined && isWhispered(captionId) === (to !== undefined);
  const album = place && { ...place, ...(hasCaption && { captionId }) };
  const preview = previewToSend(openPool, await readPreview(from, entry.id), album);
  const opened = await openFile(engine, from, entry.id);
  if (!opened.ok) return opened;
  const file = swarm.file(from.files.ofEntry(entry.id)?.id ?? '');
  if (file === undefined) return failed('MESSAGE_UNKNOWN');
  const audiences = openPool.files.audiences(to === undefined ? to : { from: openPool.userId, to });
  return writeOffer(engine, openPool, file, {
    ...{ name: entry.name, type: entry.mediaType, to, preview, write },
    once: openPool.isOwn && album === undefined,
    share: async () => {
      const isNew = !audiences.some((audience) => file.servedPools.has(audience));
      // A file that is served from its original location on disk is copied into the store, because a file saved to
      // "My devices" must survive if the original is moved or deleted.
      if (openPool.isOwn && file.use.isInPlace)
        await swarm.shareFile(audiences, await swarm.importFile(opened.value));
      else for (const audience of audiences) swarm.serve(file.id, audience);
      return isNew;
    },
  });
}

// The photos and videos that were sent together are entries of their own, and so is their caption. The list shows them as one row.

import type { ActionResult, Entry, FileEntry, Id, PoolView } from '@rockpool/client-core';
import { unreadWithAlbums } from '@rockpool/client-core/news';
import { isPicture } from '../pictures/preview-kind.ts';
import type { Message } from '../rights.ts';

/** The caption or, without one, the first file. Replies and reactions to the album go to that entry. */
export type Album = Message & { readonly files: readonly FileEntry[] };

/** What is left of a deleted album is a run of deleted entries with no more than this between them. */
const DELETED_RUN_MS = 15_000;

export function isAlbum(entry: Entry | undefined): entry is Album {
  return entry !== undefined && 'files' in entry;
}

/** The files that a row shows. */
export function filesOf(entry: Entry): readonly FileEntry[] {
  return isAlbum(entry) ? entry.files : entry.kind === 'file' ? [entry] : [];
}

/** The entries that a row stands for. */
export function partsOf<E extends Entry>(entry: E): readonly (E | FileEntry)[] {
  if (!isAlbum(entry)) return [entry];
  return entry.kind === 'text' ? [entry, ...entry.files] : entry.files;
}

export function hasPart(entry: Entry, id: Id | undefined): boolean {
  return entry.id === id || (isAlbum(entry) && entry.files.some((file) => file.id === id));
}

/** The same for all files of an album. Nobody can add to the album of another device, or mix a whisper into one. */
export function albumKey(entry: Entry): string | undefined {
  if (entry.kind !== 'file' || entry.album === undefined || !isPicture(entry)) return undefined;
  return `${entry.deviceId}/${entry.whisperTo?.userId}/${entry.album.id}`;
}

/** A file is listed a moment before the note that names its album. Meanwhile it joins an unfinished album right before it. */
function continuedKey(entry: Entry, before: Entry | undefined): string | undefined {
  if (entry.kind !== 'file' || entry.preview || before?.kind !== 'file' || !before.album)
    return undefined;
  const { album } = before;
  return album.index + 1 < album.count ? albumKey({ ...entry, album }) : undefined;
}

/** The number of unread messages as the page shows it: an album counts once. */
export function unreadRows(pool: PoolView): number {
  return unreadWithAlbums(pool, albumKey);
}

/** Rows keep their identity while their entries do, so that they are not rendered again. */
const rows = new WeakMap<Message, Album>();

/** Puts each album in the place of its first entry. */
export function withAlbums(entries: readonly Entry[]): readonly Entry[] {
  const albums = new Map<string, FileEntry[]>();
  for (const [at, entry] of entries.entries()) {
    const key = albumKey(entry) ?? continuedKey(entry, entries[at - 1]);
    if (key === undefined || entry.kind !== 'file') continue;
    if (albums.get(key)?.push(entry) === undefined) albums.set(key, [entry]);
  }
  const byId = new Map(albums.size > 0 ? entries.map((entry) => [entry.id, entry]) : []);
  const replaced = new Map<Id, Album | undefined>();
  for (const files of albums.values()) {
    const [first] = files;
    if (first === undefined) continue;
    const text = byId.get(first.album?.captionId ?? '');
    const isCaption =
      text?.kind === 'text' &&
      text.whisperTo?.userId === first.whisperTo?.userId &&
      !text.isFixed &&
      !replaced.has(text.id);
    if (!isCaption && files.length === 1) continue;
    for (const { id } of files) replaced.set(id, undefined);
    const lead = isCaption ? text : first;
    replaced.set(lead.id, rowOf(lead, files));
  }
  return entries.flatMap((entry, at) => {
    if (isDeletedWith(entry, entries[at + 1])) return [];
    return replaced.has(entry.id) ? (replaced.get(entry.id) ?? []) : entry;
  });
}

function rowOf(lead: Message, files: readonly FileEntry[]): Album {
  const before = rows.get(lead);
  const isSame = before?.files.length === files.length;
  if (isSame && files.every((file, at) => file === before.files[at])) return before;
  const row = { ...lead, files };
  rows.set(lead, row);
  return row;
}

/** Whether two deleted entries share one line. They no longer name their album, so it is guessed from their times. */
function isDeletedWith(entry: Entry, next: Entry | undefined): boolean {
  return (
    entry.kind === 'retracted' &&
    next?.kind === 'retracted' &&
    next.deviceId === entry.deviceId &&
    next.by?.userId === entry.by?.userId &&
    next.timeMs - entry.timeMs <= DELETED_RUN_MS
  );
}

/** Runs an action for all these entries at once, so that the store writes them together. Resolves with the first failure. */
export async function forEachPart(
  parts: readonly Entry[],
  act: (entryId: Id) => Promise<ActionResult>,
): Promise<ActionResult> {
  const results = await Promise.all(parts.map(({ id }) => act(id)));
  return results.find(({ ok }) => !ok) ?? { ok: true, value: undefined };
}

// Groups photos and videos that were sent together into an album, which the list shows as one row. Each file and the
// caption are separate entries.

import type { ActionResult, Entry, FileEntry, Id, PoolView } from '@rockpool/client-core';
import { unreadWithAlbums } from '@rockpool/client-core/updates';
import { isPicture } from '../pictures/preview-kind.ts';
import type { Message } from '../rights.ts';

/**
 * An album is represented by its caption or, if it has none, by its first file. Replies and reactions to the album
 * refer to that entry.
 */
export type Album = Message & { readonly files: readonly FileEntry[] };

/** Consecutive deleted entries that are at most this far apart count as one deleted album. */
const DELETED_RUN_MS = 15_000;

export function isAlbum(entry: Entry | undefined): entry is Album {
  return entry !== undefined && 'files' in entry;
}

/** The files that a row shows. */
export function filesOf(entry: Entry): readonly FileEntry[] {
  return isAlbum(entry) ? entry.files : entry.kind === 'file' ? [entry] : [];
}

/** Returns the entries that a row represents. */
export function partsOf<E extends Entry>(entry: E): readonly (E | FileEntry)[] {
  if (!isAlbum(entry)) return [entry];
  return entry.kind === 'text' ? [entry, ...entry.files] : entry.files;
}

export function hasPart(entry: Entry, id: Id | undefined): boolean {
  return entry.id === id || (isAlbum(entry) && entry.files.some((file) => file.id === id));
}

/**
 * Returns a key that all files of an album share. The key includes the device and the whisper recipient, so that nobody
 * can add to another device's album or mix a whisper into an album.
 */
export function albumKey(entry: Entry): string | undefined {
  if (entry.kind !== 'file' || entry.album === undefined || !isPicture(entry)) return undefined;
  return `${entry.deviceId}/${entry.whisperTo?.userId}/${entry.album.id}`;
}

/**
 * Guesses the album of a file whose album relation has not arrived yet, which takes a moment. If the previous entry
 * belongs to an incomplete album, the file is shown in that album.
 */
function guessedAlbumKey(entry: Entry, before: Entry | undefined): string | undefined {
  if (entry.kind !== 'file' || entry.preview || before?.kind !== 'file' || !before.album)
    return undefined;
  const { album } = before;
  return album.index + 1 < album.count ? albumKey({ ...entry, album }) : undefined;
}

/** Returns the number of unread messages as the page shows it, with each album counted once. */
export function unreadRows(pool: PoolView): number {
  return unreadWithAlbums(pool, albumKey);
}

/** Album rows are cached while their entries are unchanged, so that React does not render them again. */
const rows = new WeakMap<Message, Album>();

/** Replaces the entries of each album with one row, at the position of the album's first entry. */
export function withAlbums(entries: readonly Entry[]): readonly Entry[] {
  const albums = new Map<string, FileEntry[]>();
  for (const [at, entry] of entries.entries()) {
    const key = albumKey(entry) ?? guessedAlbumKey(entry, entries[at - 1]);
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

/**
 * Returns true if two deleted entries seem to be from one album, and so are shown as one line. A deleted entry has no
 * album id, so this is guessed from the times.
 */
function isDeletedWith(entry: Entry, next: Entry | undefined): boolean {
  return (
    entry.kind === 'retracted' &&
    next?.kind === 'retracted' &&
    next.deviceId === entry.deviceId &&
    next.by?.userId === entry.by?.userId &&
    next.timeMs - entry.timeMs <= DELETED_RUN_MS
  );
}

/**
 * Runs an action for all `parts` at once, so that the store writes the changes together. Resolves to the first failure,
 * if there is one.
 */
export async function forEachPart(
  parts: readonly Entry[],
  act: (entryId: Id) => Promise<ActionResult>,
): Promise<ActionResult> {
  const results = await Promise.all(parts.map(({ id }) => act(id)));
  return results.find(({ ok }) => !ok) ?? { ok: true, value: undefined };
}

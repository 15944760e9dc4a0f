// Exports all pools of this person: each as a folder with its conversation, its files, and the signed history from which
// another device can restore both.

import { type Bytes, type Ref, utf8, type WireRecord } from '@rockpool/protocol';
import type { Export, ExportedFile } from '../archive-view.ts';
import type { Core } from '../core.ts';
import type { FileEntry } from '../entry-view.ts';
import type { DeviceLog } from '../messages/device-log.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import { numberedFileName, safeFileName } from '../safe-file-name.ts';
import { type Conversation, htmlPieces, jsonPieces } from './conversation-files.ts';
import { encodePart, PART_ITEMS_MAX } from './history-file.ts';
import { usersOf } from './users-of.ts';

const PIECE_BYTES = 1024 * 1024;
const PIECE_CHARACTERS = 64 * 1024;
/** A message is in three files: signed, for people, and for programs. */
const COPIES = 3;

export async function exportPools(core: Core): Promise<Export> {
  const files: ExportedFile[] = [];
  let bytes = 0;
  const freeFolder = uniqueNames();
  for (const room of core.rooms.values()) {
    if (!room.isMember || (room.isOwn && room.view().entries.length === 0)) continue;
    const exported = await exportPool(core, room, freeFolder(room.view().name));
    files.push(...exported.files);
    bytes += exported.bytes;
  }
  return { bytes, files };
}

async function exportPool(core: Core, room: PoolRoom, folder: string): Promise<Export> {
  const entries = await room.allEntries();
  const records = recordsByTime(room.logs.logs());
  const { files, pathOf, bytes: fileBytes } = exportedFiles(core, room, entries);
  const conversation: Conversation = {
    pool: { id: room.id, name: room.view().name },
    entries,
    pathOf,
  };
  const recordBytes = records.reduce(
    (sum, { record, body }) => sum + record.length + (body?.length ?? 0),
    0,
  );
  const all: readonly ExportedFile[] = [
    { path: 'messages.html', content: () => textOf(htmlPieces(conversation)) },
    { path: 'messages.json', content: () => textOf(jsonPieces(conversation)) },
    ...files,
    // The last file, so that an export that was interrupted is not taken for a complete one.
    { path: 'history.rockpool', content: () => historyOf(core, room.ref, records) },
  ];
  return {
    bytes: fileBytes + COPIES * recordBytes,
    files: all.map((file) => ({ ...file, path: `${folder}/${file.path}` })),
  };
}

/** Files of the same content are exported once. */
function exportedFiles(core: Core, room: PoolRoom, entries: Conversation['entries']) {
  const files: ExportedFile[] = [];
  const paths = new Map<string, string>();
  const freeName = uniqueNames();
  let bytes = 0;
  for (const entry of entries) {
    const id = entry.kind === 'file' ? room.files.ofEntry(entry.id)?.id : undefined;
    const file = id === undefined ? undefined : core.swarm.file(id);
    if (entry.kind !== 'file' || file?.complete !== true || paths.has(file.id)) continue;
    const path = `files/${freeName(entry.name)}`;
    paths.set(file.id, path);
    files.push({ path, content: () => contentOf(core, file) });
    bytes += file.size;
  }
  const pathOf = ({ id }: FileEntry) => paths.get(room.files.ofEntry(id)?.id ?? '');
  return { files, pathOf, bytes };
}

async function* contentOf(
  { platform }: Core,
  { blob, size }: { readonly blob: string; readonly size: number },
): AsyncIterable<Bytes> {
  for (let offset = 0; offset < size; offset += PIECE_BYTES) {
    yield await platform.blobs.read(blob, offset, Math.min(PIECE_BYTES, size - offset));
  }
}

async function* textOf(pieces: Iterable<string>): AsyncIterable<Bytes> {
  let text = '';
  for (const piece of pieces) {
    text += piece;
    if (text.length < PIECE_CHARACTERS) continue;
    yield utf8(text);
    text = '';
  }
  yield utf8(text);
}

/** Records in the order in which they were written, so that who imports them adds each at the end. */
function recordsByTime(logs: Iterable<DeviceLog>): readonly WireRecord[] {
  const records: { readonly ms: number; readonly wire: WireRecord }[] = [];
  for (const log of logs) {
    let ms = 0;
    for (const record of log.records) {
      if (record === undefined) break;
      // Those of one log stay in order, whatever times its author claims.
      ms = Math.max(ms, record.header.ms);
      records.push({ ms, wire: record.wire });
    }
  }
  return records.sort((a, b) => a.ms - b.ms).map(({ wire }) => wire);
}

async function* historyOf(
  { chains }: Core,
  pool: Ref,
  records: readonly WireRecord[],
): AsyncIterable<Bytes> {
  yield encodePart({ kind: 'pool', v: 1, pool });
  const chain = chains.pool(pool);
  if (chain === undefined) throw new Error('the chain of this pool is not stored here');
  for (const ref of usersOf(chain)) {
    for (const links of pagesOf(chains.user(ref)?.links ?? [])) {
      yield encodePart({ kind: 'links', chain: 'user', ref, links });
    }
  }
  for (const links of pagesOf(chain.links)) {
    yield encodePart({ kind: 'links', chain: 'pool', ref: pool, links });
  }
  for (const page of pagesOf(records)) yield encodePart({ kind: 'records', records: page });
  yield encodePart({ kind: 'end' });
}

function* pagesOf<T>(items: readonly T[]): Iterable<readonly T[]> {
  for (let at = 0; at < items.length; at += PART_ITEMS_MAX) {
    yield items.slice(at, at + PART_ITEMS_MAX);
  }
}

/** Makes names safe, and numbers those that some file systems would take for the same. */
function uniqueNames(): (name: string) => string {
  const next = new Map<string, number>();
  const taken = new Set<string>();
  return (name) => {
    const safe = safeFileName(name);
    const key = safe.toLowerCase();
    for (let number = next.get(key) ?? 1; ; number++) {
      const numbered = numberedFileName(safe, number);
      if (taken.has(numbered.toLowerCase())) continue;
      taken.add(numbered.toLowerCase());
      next.set(key, number + 1);
      return numbered;
    }
  };
}

// Builds the entry that shows a record as it was written, before edits, reactions and other relations are applied. The
// functions have no side effects.

import { decodeRecordBody, type FileBody, FLAG_SHOWN, toHex } from '@rockpool/protocol';
import type { WhisperContent } from '@rockpool/protocol/conversation';
import { offeredFolder } from '../../blocks/folders/folder-type.ts';
import { deviceOf, type StoredRecord, shownTime } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { Entry, FileEntry, PersonView } from '../../view/entries.ts';

export interface RecordEntriesDeps {
  /** This user's id, in hex. */
  readonly self: string;
  /** Returns the id (hex) of the member who wrote the record. */
  authorOf(record: StoredRecord): string | undefined;
  person(user: string): PersonView;
  /** Returns the seq and time of the chain entry with which this user last joined. */
  joining(): { readonly seq: number; readonly timeMs: number } | undefined;
  heldByOthers(record: StoredRecord): number;
  isRetracted(record: StoredRecord): boolean;
}

/** An entry without its edits, reactions and other relations. A file's entry also lacks its transfer state. */
export type BareEntry =
  | { readonly entry: Exclude<Entry, FileEntry>; readonly file?: undefined }
  | { readonly entry: Omit<FileEntry, 'transfer'>; readonly file: FileBody };

/** Returns undefined if the record has no entry or its author is unknown. Whispers go through `whisperEntry` instead. */
export function bareEntry(deps: RecordEntriesDeps, record: StoredRecord): BareEntry | undefined {
  const { header, wire } = record;
  if (header.flags !== undefined) {
    const isShown = header.flags % 2 === FLAG_SHOWN && secondBodyOf(record)?.kind === 'unknown';
    return isShown ? unreadableEntry(deps, record) : undefined;
  }
  if (header.kind !== 'text' && header.kind !== 'file') return undefined;
  if (wire.body === undefined) return retractedEntry(deps, record);
  if (header.kind === 'text') {
    const body = decodeRecordBody('text', wire.body);
    return body.ok ? messageEntry(baseOf(deps, record), body.value) : undefined;
  }
  const body = decodeRecordBody('file', wire.body);
  return body.ok ? messageEntry(baseOf(deps, record), { file: body.value }) : undefined;
}

export function whisperEntry(
  deps: RecordEntriesDeps,
  record: StoredRecord,
  content: WhisperContent,
): BareEntry | undefined {
  const base = baseOf(deps, record);
  const whispered = base && { ...base, whisperTo: deps.person(toHex(content.to)) };
  return messageEntry(whispered, content);
}

/** Returns the placeholder entry for a record that only a newer version can read. */
export function unreadableEntry(
  deps: RecordEntriesDeps,
  record: StoredRecord,
): BareEntry | undefined {
  const base = baseOf(deps, record);
  return base && { entry: { ...base, kind: 'unreadable' } };
}

/** Returns the placeholder entry for a record whose body was deleted. */
export function retractedEntry(
  deps: RecordEntriesDeps,
  record: StoredRecord,
): BareEntry | undefined {
  const base = deps.isRetracted(record) ? baseOf(deps, record) : undefined;
  return base && { entry: { ...base, kind: 'retracted' } };
}

function messageEntry(
  base: ReturnType<typeof baseOf>,
  { text, file }: { readonly text?: string; readonly file?: FileBody },
): BareEntry | undefined {
  if (base === undefined) return undefined;
  if (text !== undefined) return { entry: { ...base, kind: 'text', text } };
  if (file === undefined) return undefined;
  const { name, size, type: mediaType } = file;
  const folder = offeredFolder(name, mediaType);
  return {
    entry: { ...base, kind: 'file', name, size, mediaType, ...(folder && { folder }) },
    file,
  };
}

function baseOf(deps: RecordEntriesDeps, record: StoredRecord) {
  const user = deps.authorOf(record);
  if (user === undefined) return undefined;
  const [joining, timeMs] = [deps.joining(), shownTime(record).ms];
  const isAfterJoining = joining && timeMs < joining.timeMs && record.header.poolSeq >= joining.seq;
  return {
    id: entryId(record.logKey, record.header.seq),
    author: deps.person(user),
    deviceId: deviceOf(record.logKey),
    mine: user === deps.self,
    timeMs,
    ...(isAfterJoining && { isAfterJoining }),
    heldByOthers: deps.heldByOthers(record),
  };
}

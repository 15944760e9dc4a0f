// Writes and reads the file in which a pool keeps an imported chat
// (docs/internals/protocol/files.md, "Imported chats").

import { concatBytes, utf8 } from '@rockpool/protocol';
import type { FileSource } from '../../blocks/files/file-source.ts';
import type { Id } from '../../view/entries.ts';
import { IMPORTED_FILES_MAX, IMPORTED_HISTORY_BYTES_MAX, IMPORTED_MESSAGES_MAX } from './limits.ts';
import { linesOf } from './lines.ts';

export interface ImportedMessage {
  /** The time is `YYYY-MM-DDTHH:MM:SS` on the exporting phone's clock. An export does not name its time zone. */
  readonly time: string;
  /** The author is a name, never an account. A notice, such as that somebody has joined, has no author. */
  readonly author?: string;
  readonly text: string;
  /** This is the path of the message's attachment within one of the import's folders. */
  readonly file?: string;
  /** This index into `folders` selects the folder that has the attachment. */
  readonly folder?: number;
  /** The export has this placeholder instead of a missing attachment. */
  readonly lacksFile?: string;
  readonly isEdited?: true;
}

export interface ImportedHistory {
  /** These are the ids of the folder entries that contain the attachments. */
  readonly folders: readonly Id[];
  readonly messages: readonly ImportedMessage[];
}

const VERSION = 1;
const LINES_PER_PIECE = 2000;

function lines(values: readonly object[]): Uint8Array {
  return utf8(values.map((value) => `${JSON.stringify(value)}\n`).join(''));
}

/** Encodes the messages as chunks of JSON lines, which need far less memory than the message objects. */
export function messageLines(messages: readonly ImportedMessage[]): readonly Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < messages.length; at += LINES_PER_PIECE)
    pieces.push(lines(messages.slice(at, at + LINES_PER_PIECE)));
  return pieces;
}

/** `pieces` must come from `messageLines`. */
export function historyFile(
  title: string,
  folders: readonly Id[],
  pieces: readonly Uint8Array[],
): FileSource {
  const content = concatBytes(lines([{ v: VERSION, folders }]), ...pieces);
  return {
    name: `${title}.jsonl`,
    size: content.length,
    mediaType: `text/plain; rockpool-history=${VERSION}`,
    read: async (offset, length) => content.slice(offset, offset + length),
  };
}

/** [FILE-24] Resolves to undefined if the file violates the format. Rejects if reading `file` rejects. */
export async function readHistory(
  file: Pick<FileSource, 'size' | 'read'>,
): Promise<ImportedHistory | undefined> {
  if (file.size > IMPORTED_HISTORY_BYTES_MAX) return undefined;
  let folders: readonly Id[] | undefined;
  const messages: ImportedMessage[] = [];
  for await (const lines of linesOf(file.size, file.read)) {
    for (const line of lines) {
      const value = parsed(line);
      if (folders === undefined && isHead(value)) folders = value.folders;
      else if (folders !== undefined && isMessage(value)) messages.push(value);
      else return undefined;
    }
    if (messages.length > IMPORTED_MESSAGES_MAX) return undefined;
  }
  return folders && { folders, messages };
}

function parsed(line: string): object {
  try {
    return Object(JSON.parse(line));
  } catch {
    // An empty object is neither a head nor a message, so the file is refused.
    return {};
  }
}

function isHead(value: object): value is Pick<ImportedHistory, 'folders'> {
  const { v, folders } = value as Record<string, unknown>;
  if (v !== VERSION || !Array.isArray(folders) || folders.length > IMPORTED_FILES_MAX) return false;
  return folders.every((id) => typeof id === 'string');
}

function isMessage(value: object): value is ImportedMessage {
  const { time, author, text, file, folder, lacksFile, isEdited } = value as Record<
    string,
    unknown
  >;
  return (
    typeof time === 'string' &&
    /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d$/.test(time) &&
    !Number.isNaN(Date.parse(time)) &&
    typeof text === 'string' &&
    [author, file, lacksFile].every((it) => it === undefined || typeof it === 'string') &&
    (folder === undefined || Number.isInteger(folder)) &&
    (isEdited === undefined || isEdited === true)
  );
}

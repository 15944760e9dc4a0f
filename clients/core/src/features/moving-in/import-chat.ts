// Sends a WhatsApp export to a pool as ordinary files: first the folders with the attachments, and then the history
// file, which has the messages and refers to those folders.

import { utf8 } from '@rockpool/protocol';
import { decodeText } from '@rockpool/protocol/decode-text';
import { truncate } from '../../base/text/clean-text.ts';
import { numberedFileName, safeFileName } from '../../base/text/safe-file-name.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { packFolder } from '../../blocks/folders/folder-archive.ts';
import { IMPORTED_TYPE_SUFFIX } from '../../blocks/folders/imported.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { ArchivedFile } from '../archive/api.ts';
import type { FileOffer } from '../files/api.ts';
import { historyFile, type ImportedMessage, messageLines } from './history-file.ts';
import {
  IMPORTED_FOLDER_BYTES_MAX,
  IMPORTED_HISTORY_BYTES_MAX,
  IMPORTED_TEXT_BYTES_MAX,
} from './limits.ts';
import { SLICE_BYTES } from './lines.ts';
import { type ChatExport, ExportReader, ImportRefused, sizeOf } from './read-export.ts';
import { renamer } from './renaming.ts';

const TITLE_BYTES_MAX = 200;

/**
 * Throws `ImportRefused` unless the person owns the pool and the pool keeps messages for ever. A retention time would
 * count from the day of the import, so old messages would stay longer than it allows.
 */
export function checkPool(pool: Pick<PoolView, 'role'> & { readonly keptDays: number }): void {
  if (pool.role !== 'owner') throw new ImportRefused('notOwner');
  if (pool.keptDays > 0) throw new ImportRefused('timeLimit');
}

interface ImportChoices {
  readonly messages: readonly ImportedMessage[];
  /** Maps the names in the export to their replacements. */
  readonly names: ReadonlyMap<string, string>;
  /** This title replaces the export's title, unless it is blank. */
  readonly title?: string | undefined;
  readonly folderBytesMax?: number;
}

interface ImportTask {
  /**
   * The function must offer with `isUnpushed`, and with `once` so that an interrupted import reuses the folders that it
   * has already offered.
   */
  offer(file: FileSource): Promise<FileOffer>;
  retract(entryId: Id): Promise<void>;
  /** The callback may throw, which cancels the import. */
  onProgress(bytes: number, size: number): void;
}

type Folder = (readonly [name: string, file: ArchivedFile])[];

/**
 * A prepared import references nothing of the chat's text or messages, so that their memory can be freed before the
 * files are read.
 */
export interface PreparedImport {
  readonly title: string;
  readonly folders: readonly Folder[];
  readonly lines: readonly Uint8Array[];
}

/** Applies the new names to the title, the messages and the files. Changes nothing in the pool. */
export async function prepareImport(
  whole: ChatExport,
  choices: ImportChoices,
): Promise<PreparedImport> {
  const { names, messages } = choices;
  const rename = renamer(names, new Set(messages.flatMap(({ author }) => author ?? [])));
  const chat = await withoutReplacedContacts(whole, rename);
  const folders = inFolders(chat, choices);
  const paths = renamedFiles([...chat.media.keys()], rename);
  return {
    title: truncate(rename(choices.title?.trim() || chat.title), TITLE_BYTES_MAX),
    folders: folders.map((it) =>
      it.map(([name, file]) => [paths.get(name) ?? name, file] as const),
    ),
    lines: messageLines(asStored(messages, folders, paths, rename)),
  };
}

/** Resolves to the offer of the history file. On failure, first deletes the folders that this call has offered. */
export async function importChat(
  { title, folders, lines }: PreparedImport,
  task: ImportTask,
): Promise<FileOffer> {
  const filesIn = (some: readonly Folder[]) => some.flat().map(([, file]) => file);
  // The first folder is verified while it is offered. The later folders are verified beforehand, so that damage is
  // found before anything is offered.
  const checked = filesIn(folders.slice(1));
  const size = sizeOf(checked) + sizeOf(filesIn(folders));
  const reader = new ExportReader();
  const offers: FileOffer[] = [];
  let bytes = 0;
  /** Remembers why a read failed, because `task.offer` reports every failed read as "the file has changed". */
  let failure: unknown;
  const read = async (file: ArchivedFile, offset: number, length: number) => {
    try {
      const slice = await reader.read(file, offset, length);
      bytes += slice.length;
      task.onProgress(Math.min(bytes, size), size);
      return slice;
    } catch (cause) {
      failure ??= cause;
      throw cause;
    }
  };
  try {
    for (const file of checked)
      for (let at = 0; at < file.size; at += SLICE_BYTES) await read(file, at, SLICE_BYTES);
    for (const [at, folder] of folders.entries()) {
      const members = folder.map(([name, file]) => ({
        ...({
          path: utf8(name),
          kind: 'file',
          size: file.size,
          modifiedMs: 0,
        } as const),
        read: (offset: number, length: number) => read(file, offset, length),
      }));
      const packed = packFolder(`${title} [${at + 1}]`, members);
      if (!packed.ok) throw new ImportRefused('tooLarge');
      offers.push(
        await task.offer({
          ...packed.value,
          mediaType: packed.value.mediaType + IMPORTED_TYPE_SUFFIX,
        }),
      );
    }
    task.onProgress(size, size);
    const history = historyFile(
      title,
      offers.map((it) => it.entryId),
      lines,
    );
    if (history.size > IMPORTED_HISTORY_BYTES_MAX) throw new ImportRefused('tooLarge');
    return await task.offer(history);
  } catch (cause) {
    for (const { entryId, isEarlier } of offers) if (!isEarlier) await task.retract(entryId);
    throw failure ?? cause;
  } finally {
    await reader.close();
  }
}

/**
 * Packs the files in the order of the chat, so that neighbouring files share blocks. Files that no message refers to
 * come last.
 */
function inFolders({ media }: ChatExport, choices: ImportChoices): readonly Folder[] {
  const { messages, folderBytesMax = IMPORTED_FOLDER_BYTES_MAX } = choices;
  // The names from `media` are reused, because a name from a message is a substring of the chat's text and would keep
  // the whole text in memory.
  const entries = new Map(Array.from(media, (entry) => [entry[0], entry]));
  const folders: Folder[] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const name of new Set([...messages.flatMap(({ file }) => file ?? []), ...media.keys()])) {
    const entry = entries.get(name);
    if (entry === undefined) continue;
    const [, file] = entry;
    if (bytes + file.size > folderBytesMax) {
      folders.push([]);
      bytes = 0;
    }
    folders.at(-1)?.push(entry);
    bytes += file.size;
  }
  return folders;
}

type Rename = ReturnType<typeof renamer>;

/**
 * Drops the contact cards of renamed people. A card has the name in several spellings and encodings, and perhaps a
 * photo, so renaming could not hide the person.
 */
async function withoutReplacedContacts(chat: ChatExport, rename: Rename): Promise<ChatExport> {
  const [media, reader] = [new Map(chat.media), new ExportReader()];
  try {
    for (const [name, file] of chat.media) {
      if (!/\.vcf$/i.test(name)) continue;
      const bytes = await reader.read(file, 0, IMPORTED_TEXT_BYTES_MAX);
      const text = `${name}\n${decodeText(bytes) ?? ''}`;
      if (rename(text) !== text) media.delete(name);
    }
    return { ...chat, media };
  } finally {
    await reader.close();
  }
}

/** Maps each file name that contains a replaced name, such as "CV_Ada.pdf", to its new file name. */
function renamedFiles(names: readonly string[], rename: Rename): ReadonlyMap<string, string> {
  const taken = new Set(names);
  const paths = new Map<string, string>();
  for (const name of names) {
    const wanted = rename(name);
    if (wanted === name) continue;
    let number = 1;
    while (taken.has(numberedFileName(safeFileName(wanted), number))) number++;
    const path = numberedFileName(safeFileName(wanted), number);
    taken.add(path);
    paths.set(name, path);
  }
  return paths;
}

function asStored(
  messages: readonly ImportedMessage[],
  folders: readonly Folder[],
  paths: ReadonlyMap<string, string>,
  rename: Rename,
) {
  const places = new Map(folders.flatMap((it, at) => it.map(([name]) => [name, at] as const)));
  return messages.map((message): ImportedMessage => {
    const { file: named, ...rest } = message;
    const isLeftOut = named !== undefined && !places.has(named);
    const [file, lacksFile] = isLeftOut ? [undefined, named] : [named, message.lacksFile];
    const [author, text] = [message.author && rename(message.author), rename(message.text)];
    // Unchanged messages are reused, because most messages do not change and copying all would use much memory.
    if (!file && !lacksFile && author === message.author && text === message.text) return message;
    const folder = file === undefined ? undefined : places.get(file);
    return {
      ...rest,
      text,
      ...(author !== undefined && { author }),
      ...(file !== undefined && { file: paths.get(file) ?? file }),
      ...(lacksFile !== undefined && { lacksFile: rename(lacksFile) }),
      ...(folder !== undefined && { folder }),
    };
  });
}

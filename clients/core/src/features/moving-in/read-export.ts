// Finds the chat among the files of a WhatsApp export, and parses it. Nothing is changed before `importChat`.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { decodeText } from '@rockpool/protocol/decode-text';
import type { ArchivedFile, ArchiveReader } from '../archive/api.ts';
import { ChatReader, type ReadChat } from './chat-reader.ts';
import type { ImportedMessage } from './history-file.ts';
import { IMPORTED_FILES_MAX, IMPORTED_MEDIA_BYTES_MAX, IMPORTED_TEXT_BYTES_MAX } from './limits.ts';
import { SLICE_BYTES } from './lines.ts';
import { fileName, withoutDirectionMarks } from './message-content.ts';
import { renamer } from './renaming.ts';

/** The error has only a reason code, because each client has its own wording for the reasons. */
export class ImportRefused extends Error {
  readonly reason: 'foreign' | 'encoding' | 'damaged' | 'tooLarge' | 'timeLimit' | 'notOwner';

  constructor(reason: ImportRefused['reason'], options?: ErrorOptions) {
    super(`the import is refused: ${reason}`, options);
    this.reason = reason;
  }
}

export interface ChatExport extends ReadChat {
  readonly title: string;
  /** The map has all files of the export except the chat's text, keyed by name. */
  readonly media: ReadonlyMap<string, ArchivedFile>;
}

/**
 * At most this many text files are tried as the chat, because a group may have sent many, and an unrelated ZIP file
 * should be refused quickly.
 */
const CANDIDATES_MAX = 200;
const LINE_END = /\n|\r(?!\n)/g;

/** Some Windows programs write backslashes in the paths of a ZIP file. */
const nameOf = ({ path }: ArchivedFile) => fileName(path.split(/[/\\]/).at(-1) ?? '');

/**
 * `chosen` is either a ZIP file, which `unzip` lists, or just the chat's text file. The readers from `unzip` must
 * reject at the end of a file whose checksum is wrong. Rejects with `ImportRefused`.
 */
export async function readExport(
  chosen: ArchivedFile,
  unzip: () => Promise<readonly ArchivedFile[]>,
  onProgress: (bytes: number, size: number) => void = () => {},
): Promise<ChatExport> {
  const reader = new ExportReader();
  try {
    const [first, second] = await reader.read(chosen, 0, 2);
    const isZip = first === 0x50 && second === 0x4b;
    const listed = isZip ? await unzip().catch(refuseAsDamaged) : [chosen];
    const files = listed.filter(({ path }) => !/^__MACOSX\/|(^|\/)\.DS_Store$/.test(path));
    if (files.length > IMPORTED_FILES_MAX || sizeOf(files) > IMPORTED_MEDIA_BYTES_MAX)
      throw new ImportRefused('tooLarge');
    for (const text of isZip ? candidatesAmong(files) : files) {
      // WhatsApp Web adds a second copy of the chat as chat.md. That copy is dropped, because it would keep the names
      // and numbers that the owner replaces.
      const copy = nameOf(text) === 'chat.txt' && files.find((it) => nameOf(it) === 'chat.md');
      const media = byName(files.filter((it) => it !== text && it !== copy));
      const chat = await readChat(text, reader, media, onProgress);
      const name = nameOf(nameOf(text) === '_chat.txt' || copy ? chosen : text);
      if (chat !== undefined) return { ...chat, media, title: name.replace(/\.(zip|txt)$/i, '') };
    }
    throw new ImportRefused('foreign');
  } finally {
    await reader.close();
  }
}

/** A file whose name is already in use gets a number, so that it is imported too. */
function byName(files: readonly ArchivedFile[]): ReadonlyMap<string, ArchivedFile> {
  const named = new Map<string, ArchivedFile>();
  for (const file of files) {
    let name = nameOf(file);
    while (name === '' || named.has(name)) name = `(${named.size}) ${name}`.trim();
    named.set(name, file);
  }
  return named;
}

/**
 * Returns the text files that may be the chat, likeliest first. The name is not certain, because Android translates it.
 * Larger files come first, because a smaller export beside the chat is probably just an attachment.
 */
function candidatesAmong(files: readonly ArchivedFile[]): readonly ArchivedFile[] {
  const own = files.some((it) => it.path === 'chat.md') ? 'chat.txt' : '_chat.txt';
  const rank = (file: ArchivedFile) =>
    nameOf(file) === own ? 0 : /whatsapp/i.test(nameOf(file)) ? 1 : 2;
  return files
    .filter(({ path }) => /\.txt$/i.test(path))
    .sort((a, b) => rank(a) - rank(b) || b.size - a.size)
    .slice(0, CANDIDATES_MAX);
}

async function readChat(
  text: ArchivedFile,
  reader: ExportReader,
  media: ChatExport['media'],
  onProgress: (bytes: number, size: number) => void,
): Promise<ReadChat | undefined> {
  const head = await reader.read(text, 0, SLICE_BYTES);
  // The file's beginning is enough to tell whether it is a chat. That works even if the encoding is unknown, because
  // only the digits of the dates are needed.
  const beginning =
    decodeText(head, { isCut: true }) ?? new TextDecoder().decode(head).replace(/[\0\ufffd]/g, '');
  if (chatIn(beginning, media) === undefined) return undefined;
  if (text.size > IMPORTED_TEXT_BYTES_MAX) throw new ImportRefused('tooLarge');
  const bytes = new Uint8Array(text.size);
  bytes.set(head);
  for (let offset = head.length; offset < text.size; offset += SLICE_BYTES) {
    onProgress(offset, text.size);
    bytes.set(await reader.read(text, offset, SLICE_BYTES), offset);
  }
  const whole = decodeText(bytes);
  if (whole === undefined) throw new ImportRefused('encoding');
  return chatIn(whole, media);
}

function chatIn(text: string, media: ChatExport['media']): ReadChat | undefined {
  const chat = new ChatReader((name) => media.has(name));
  for (let at = 0; at < text.length; ) {
    // A CR before LF stays in the line, because it shows where a message from iOS ends.
    LINE_END.lastIndex = at;
    const end = LINE_END.exec(text)?.index ?? text.length;
    const refusal = chat.add(text.slice(at, end));
    if (refusal === 'foreign') return undefined;
    if (refusal !== undefined) throw new ImportRefused(refusal);
    at = end + 1;
  }
  return chat.end();
}

function refuseAsDamaged(cause: unknown): never {
  throw new ImportRefused('damaged', { cause });
}

export function sizeOf(files: Iterable<{ readonly size: number }>): number {
  return [...files].reduce((sum, { size }) => sum + size, 0);
}

/** Reads slices of compressed files, which can only be unpacked from their beginning. One file is open at a time. */
export class ExportReader {
  readonly #queue = new SerialQueue();
  #open: { readonly file: ArchivedFile; readonly reader: ArchiveReader; at: number } | undefined;

  /** Rejects with `ImportRefused` if the file is damaged. */
  read(file: ArchivedFile, offset: number, length: number): Promise<Uint8Array> {
    const wanted = Math.min(length, file.size - offset);
    return this.#queue.run(() => this.#read(file, offset, wanted).catch(refuseAsDamaged));
  }

  async #read(file: ArchivedFile, offset: number, length: number): Promise<Uint8Array> {
    if (this.#open?.file !== file || this.#open.at > offset) {
      await this.#open?.reader.close();
      this.#open = { file, reader: await file.open(), at: 0 };
    }
    const open = this.#open;
    const next = async (bytes: number) => {
      const slice = await open.reader.read(bytes);
      open.at += slice.length;
      if (slice.length !== bytes) throw new Error('a file is shorter than its stated size');
      return slice;
    };
    while (open.at < offset) await next(Math.min(SLICE_BYTES, offset - open.at));
    const slice = await next(length);
    // One more byte is requested, because the checksum is verified only by a read beyond the end.
    if (open.at === file.size && (await open.reader.read(1)).length > 0)
      throw new Error('a file is longer than its stated size');
    return slice;
  }

  close(): Promise<void> {
    return this.#queue.run(async () => this.#open?.reader.close());
  }
}

const TELEPHONE_NUMBER = /\+\d[\d ()\u2011-]{5,22}\d/g;
const MENTIONED_NUMBER =
  /(?<![\p{L}\p{N}])@\u2068?(\+[^\u2069\n]{7,24}(?=\u2069)|\d{8,15}(?!\d))/gu;

/**
 * Yields the telephone numbers in notices, mentions and the title. Members who never wrote appear only there, and the
 * owner must be able to replace their numbers.
 */
function* numbersIn(title: string, messages: readonly ImportedMessage[]): Generator<string> {
  for (const { author, text } of [...messages, { author: undefined, text: title }])
    if (author === undefined) yield* text.replace(/\s/g, ' ').match(TELEPHONE_NUMBER) ?? [];
  for (const { text } of messages) {
    if (!text.includes('@')) continue;
    for (const [, number = ''] of text.matchAll(MENTIONED_NUMBER))
      yield withoutDirectionMarks(number).replace(/\s/g, ' ').replace(/^\+?/, '+');
  }
}

/** Returns the export's title with the names replaced. */
export function titleOf(
  { title }: ChatExport,
  people: readonly { readonly name: string }[],
  names: ReadonlyMap<string, string>,
): string {
  return renamer(
    names,
    people.map(({ name }) => name),
  )(title);
}

/** Returns the summary that the person sees before the import. */
export function previewOf({ media, title }: ChatExport, messages: readonly ImportedMessage[]) {
  const people = new Map<string, number>();
  for (const { author } of messages)
    if (author !== undefined) people.set(author, (people.get(author) ?? 0) + 1);
  const listed = new Set([...people.keys()].map((name) => name.replace(/\D/g, '')));
  for (const number of numbersIn(title, messages)) {
    const digits = number.replace(/\D/g, '');
    if (!listed.has(digits)) people.set(number, 0);
    listed.add(digits);
  }
  // The times are sorted, because the encryption notice at the start of a chat may have the date of the export.
  const times = messages.map(({ time }) => time).sort();
  return {
    messages: messages.length,
    first: times[0] ?? '',
    last: times.at(-1) ?? '',
    people: [...people]
      .map(([name, count]) => ({ name, messages: count }))
      .sort((a, b) => b.messages - a.messages),
    files: media.size,
    bytes: sizeOf(media.values()),
    missingFiles: messages.filter(({ lacksFile }) => lacksFile !== undefined).length,
  };
}

// Defines the signed batches of changes to a shared folder.

import { type Bytes, fromHex, toHex, utf8 } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { accept, type Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type Schema,
  type SchemaType,
  textThat,
  tuple,
  uint,
} from '../encoding/schema.ts';

/**
 * A device keeps the folder's marker file, bin and unfinished files in a directory of this name. No shared path may
 * contain the name.
 */
export const FOLDER_OWN_NAME = '.rockpool';
export const FOLDER_BATCH_BYTES_MAX = 128 * 1024;
export const FOLDER_BATCH_CHANGES_MAX = 256;
export const FOLDER_VECTOR_ENTRIES_MAX = 256;
export const FOLDER_FILE_BYTES_MAX = 2 ** 40;
const PATH_BYTES_MAX = 3072;
const PATH_DEPTH_MAX = 128;
const NAME_BYTES_MAX = 255;
const LINK_BYTES_MAX = 4096;
const HASH_BYTES = 32;

/** A version vector lists pairs of a writer's number and a counter, in ascending order of writers. */
export type VersionVector = readonly (readonly [writer: number, counter: number])[];

export interface FolderContent {
  readonly kind: 'deleted' | 'folder' | 'link' | 'file';
  readonly size: number;
  /** The hash of a file, or the target of a symbolic link, in hex. */
  readonly data: string;
  readonly isExecutable: boolean;
  /** The modification time is set on the file, but no decision depends on it. */
  readonly modifiedMs: number;
}

export interface FolderChange extends FolderContent {
  readonly path: string;
  readonly vector: VersionVector;
}

/**
 * [FOLD-3] Paths with a leading U+FEFF or with U+FFFD are refused. Decoders drop the first and substitute the second
 * for invalid UTF-8, so the decoded path would name another file.
 */
export function isFolderPath(path: string): boolean {
  if (!path.isWellFormed() || /^\ufeff|[\0\ufffd]/.test(path)) return false;
  const names = path.split('/');
  if (names.length > PATH_DEPTH_MAX || isLonger(path, PATH_BYTES_MAX)) return false;
  return names.every((name) => {
    const isSpecial = ['', '.', '..', FOLDER_OWN_NAME].includes(name.toLowerCase());
    return !isSpecial && !isLonger(name, NAME_BYTES_MAX);
  });
}

function isLonger(text: string, bytesMax: number): boolean {
  return text.length * 3 > bytesMax && utf8(text).length > bytesMax;
}

const KINDS = ['deleted', 'folder', 'link', 'file', 'file'] as const;
const EXECUTABLE = 4;

const pathSchema = textThat(isFolderPath, 'must be a path in the folder');
const rowSchema = tuple(
  pathSchema,
  array(tuple(uint(), uint()), FOLDER_VECTOR_ENTRIES_MAX, 1),
  oneOf(...KINDS.keys()),
  uint(FOLDER_FILE_BYTES_MAX),
  bytesUpTo(LINK_BYTES_MAX),
  uint(),
);
type Row = SchemaType<typeof rowSchema>;

const changeSchema: Schema<Row> = Object.assign(
  (value: unknown) => rowSchema(value) ?? rowProblem(value as Row),
  // The spread copies `isNewer` and `outline` from the row's schema.
  { ...rowSchema },
);

function rowProblem([, vector, code, size, data]: Row): string | undefined {
  if (vector.some(([writer], at) => writer <= (vector[at - 1]?.[0] ?? -1))) {
    return 'must have a vector with rising writers';
  }
  const kind = KINDS[code];
  const isLink = data.length > 0 && !data.includes(0);
  const fits =
    kind === 'file'
      ? data.length === HASH_BYTES
      : size === 0 && (kind === 'link' ? isLink : data.length === 0);
  return fits ? undefined : 'must have the size and data of its kind';
}

export const changesSchema = array(changeSchema, FOLDER_BATCH_CHANGES_MAX, 1);
const batchSchema = map({
  author: bytes(32),
  changes: bytesUpTo(FOLDER_BATCH_BYTES_MAX),
  sig: bytes(64),
});
export type FolderBatch = SchemaType<typeof batchSchema>;

export function folderBatchSignInput(pool: Bytes, folder: Bytes, changes: Bytes): Bytes {
  return signInput('folder', pool, folder, changes);
}

export function readFolderBatch(batch: Bytes): Result<FolderBatch> {
  return decodeCbor(batch, batchSchema, FOLDER_BATCH_BYTES_MAX);
}

export function encodeFolderChanges(changes: readonly FolderChange[]): Bytes {
  return encodeCbor(
    changes.map(({ path, vector, kind, size, data, isExecutable, modifiedMs }) => {
      const code = isExecutable ? EXECUTABLE : KINDS.indexOf(kind);
      return [path, vector, code, size, fromHex(data), modifiedMs];
    }),
  );
}

export function readFolderChanges(changes: Bytes): Result<readonly FolderChange[]> {
  const rows = decodeCbor(changes, changesSchema, FOLDER_BATCH_BYTES_MAX);
  if (!rows.ok) return rows;
  return accept(
    rows.value.map(([path, vector, code, size, data, modifiedMs]) => {
      const [kind, isExecutable] = [KINDS[code] ?? 'deleted', code === EXECUTABLE];
      return { path, vector, kind, size, data: toHex(data), isExecutable, modifiedMs };
    }),
  );
}

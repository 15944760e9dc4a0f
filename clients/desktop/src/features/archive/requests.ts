// Answers `rockpool export` and `rockpool import`. The commands write and read the files, so the permissions of their user
// apply.

import type { ArchivedFile, ArchiveReader, ExportedFile } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { array, FILE_BYTES_MAX, map, uint } from '@rockpool/protocol';
import type { Caller } from '../../agent/control-server.ts';
import {
  NAME_CHARACTERS_MAX,
  noInput,
  request,
  requestTable,
  typedText,
  unwrap,
} from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';

interface OpenExport {
  readonly files: Iterator<ExportedFile>;
  content: AsyncIterator<Bytes> | undefined;
  /** The bytes that were read from `content` but did not fit into the previous slice. */
  rest: Bytes;
}

interface NamedFile {
  readonly path: string;
  readonly size: number;
  /** The file's offset in the concatenation of all files. */
  readonly offset: number;
}

const NOTHING = new Uint8Array(0);

/** One `importFiles` request may name at most this many files. */
export const IMPORTED_PATHS_MAX = 32;

const openExports = new WeakMap<Caller, OpenExport>();
const namedFiles = new WeakMap<Caller, NamedFile[]>();
const namedFile = map({ path: typedText(NAME_CHARACTERS_MAX), size: uint(FILE_BYTES_MAX) });

export const ARCHIVE = requestTable({
  /** Begins an export and returns its estimated size in bytes. */
  export: request(noInput, async (_, { rockpool, caller }) => {
    const { bytes, files } = unwrap(await rockpool.exportPools());
    openExports.set(caller, { files: files[Symbol.iterator](), content: undefined, rest: NOTHING });
    return { bytes };
  }),
  /** Begins the next file of the export. Returns its path, or null after the last one. */
  exportFile: request(noInput, (_, { caller }): string | null => {
    const open = exportOf(caller);
    const { value: file } = open.files.next();
    open.content = file?.content()[Symbol.asyncIterator]();
    return file?.path ?? null;
  }),
  /** Returns the next slice of the export's current file, or an empty slice at the end of the file. */
  exportSlice: request(noInput, async (_, { caller }): Promise<Bytes> => {
    const open = exportOf(caller);
    while (open.rest.length === 0) {
      const next = await open.content?.next();
      if (next === undefined || next.done === true) return NOTHING;
      open.rest = next.value;
    }
    const slice = open.rest.subarray(0, SLICE_BYTES_MAX);
    open.rest = open.rest.subarray(slice.length);
    return slice;
  }),
  /** Adds files to the list of files to import. A command may send this request several times. */
  importFiles: request(
    map({ files: array(namedFile, IMPORTED_PATHS_MAX) }),
    (input, { caller }) => {
      const files = namedFiles.get(caller) ?? [];
      namedFiles.set(caller, files);
      for (const file of input.files) {
        const last = files.at(-1);
        files.push({ ...file, offset: last === undefined ? 0 : last.offset + last.size });
      }
    },
  ),
  /** Imports the files that `importFiles` has listed. The agent reads them in slices, as if they were one concatenated file. */
  import: request(noInput, async (_, { rockpool, caller }) => {
    const files = (namedFiles.get(caller) ?? []).map((file): ArchivedFile => {
      return { ...file, open: async () => readerOf(file, caller) };
    });
    return unwrap(await rockpool.importPools(files));
  }),
});

function exportOf(caller: Caller): OpenExport {
  const open = openExports.get(caller);
  if (open === undefined) throw new AgentError('AGENT_VERSION');
  return open;
}

/** Requests full-size slices from the command and buffers them, because a history file is read in thousands of short pieces. */
function readerOf({ offset, size }: NamedFile, caller: Caller): ArchiveReader {
  let at = 0;
  let rest: Bytes = NOTHING;
  return {
    async read(length) {
      const bytes = new Uint8Array(Math.min(length, size - at));
      for (let from = 0; from < bytes.length; ) {
        if (rest.length === 0)
          rest = await caller.read(offset + at, Math.min(SLICE_BYTES_MAX, size - at));
        const piece = rest.subarray(0, bytes.length - from);
        bytes.set(piece, from);
        rest = rest.subarray(piece.length);
        from += piece.length;
        at += piece.length;
      }
      return bytes;
    },
    close: async () => {},
  };
}

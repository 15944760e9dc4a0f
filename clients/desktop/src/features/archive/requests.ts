// Answers `rockpool export` and `rockpool import`. The commands write and read the files, so the permissions of their user
// apply.

import type {
  ArchivedFile,
  ArchiveReader,
  ExportedFile,
  ImportReport,
  Rockpool,
} from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { unwrap } from '../../agent/change-requests.ts';
import type { Caller } from '../../agent/control-server.ts';
import type { ArchiveRequest, Request } from '../../control/messages.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { SLICE_BYTES_MAX } from '../../platform/frames.ts';

const REQUESTS = ['export', 'exportFile', 'exportSlice', 'importFiles', 'import'];

type Answered = Exclude<ArchiveRequest, { op: 'exportSlice' }>;

export function isArchiveRequest<R extends Request>(
  request: R | ArchiveRequest,
): request is Answered {
  return REQUESTS.includes(request.op);
}

interface OpenExport {
  readonly files: Iterator<ExportedFile>;
  content: AsyncIterator<Bytes> | undefined;
  /** What does not fit into one slice. */
  rest: Bytes;
}

interface NamedFile {
  readonly path: string;
  readonly size: number;
  /** Its place if all files were one. */
  readonly offset: number;
}

const NOTHING = new Uint8Array(0);

export class Archives {
  readonly #rockpool: Rockpool;
  readonly #exports = new WeakMap<Caller, OpenExport>();
  readonly #imports = new WeakMap<Caller, NamedFile[]>();

  constructor(rockpool: Rockpool) {
    this.#rockpool = rockpool;
  }

  async answer(request: Answered, caller: Caller): Promise<unknown> {
    switch (request.op) {
      case 'export': {
        const { bytes, files } = unwrap(await this.#rockpool.exportPools());
        const open = { files: files[Symbol.iterator](), content: undefined, rest: NOTHING };
        this.#exports.set(caller, open);
        return { bytes };
      }
      case 'exportFile': {
        const open = this.#exportOf(caller);
        const { value: file } = open.files.next();
        open.content = file?.content()[Symbol.asyncIterator]();
        return file?.path ?? null;
      }
      case 'importFiles': {
        const files = this.#imports.get(caller) ?? [];
        this.#imports.set(caller, files);
        for (const file of request.files) {
          const last = files.at(-1);
          files.push({ ...file, offset: last === undefined ? 0 : last.offset + last.size });
        }
        return null;
      }
      case 'import':
        return this.#import(this.#imports.get(caller) ?? [], caller);
    }
  }

  /** The next slice of an exported file. */
  async slice(caller: Caller): Promise<Bytes> {
    const open = this.#exportOf(caller);
    while (open.rest.length === 0) {
      const next = await open.content?.next();
      if (next === undefined || next.done === true) return NOTHING;
      open.rest = next.value;
    }
    const slice = open.rest.subarray(0, SLICE_BYTES_MAX);
    open.rest = open.rest.subarray(slice.length);
    return slice;
  }

  #exportOf(caller: Caller): OpenExport {
    const open = this.#exports.get(caller);
    if (open === undefined) throw new AgentError('AGENT_VERSION');
    return open;
  }

  async #import(files: readonly NamedFile[], caller: Caller): Promise<ImportReport> {
    const archived = files.map((file): ArchivedFile => {
      return { ...file, open: async () => readerOf(file, caller) };
    });
    return unwrap(await this.#rockpool.importPools(archived));
  }
}

function readerOf({ offset, size }: NamedFile, caller: Caller): ArchiveReader {
  let at = 0;
  return {
    async read(length) {
      const bytes = new Uint8Array(Math.min(length, size - at));
      for (let from = 0; from < bytes.length; ) {
        const slice = Math.min(SLICE_BYTES_MAX, bytes.length - from);
        bytes.set(await caller.read(offset + at, slice), from);
        from += slice;
        at += slice;
      }
      return bytes;
    },
    close: async () => {},
  };
}

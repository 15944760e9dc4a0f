// What the shells see of exports and imports. They only write and read the files, as a folder or as a ZIP file.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

/** One file of an export. */
export interface ExportedFile {
  /** With `/` between its folders, such as `Harbour/files/plan.pdf`. */
  readonly path: string;
  /** Reads the content from its start, piece by piece. */
  content(): AsyncIterable<Uint8Array>;
}

export interface Export {
  /** About how much all files have together. */
  readonly bytes: number;
  readonly files: readonly ExportedFile[];
}

/** One file of an export that is being imported. */
export interface ArchivedFile {
  readonly path: string;
  readonly size: number;
  /** Opens the content, which is then read once, from start to end. */
  open(): Promise<ArchiveReader>;
}

export interface ArchiveReader {
  /** The next `length` bytes, or fewer at the end. */
  read(length: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** What became of the parts of an export. */
export interface ImportReport {
  /** The numbers of messages and files that were new on this device. */
  readonly messages: number;
  readonly files: number;
  /** Messages and files that were here already. */
  readonly present: number;
  /** Messages that are damaged, or that no member signed. */
  readonly refusedMessages: number;
  /** Files that nobody offered in their pool in this form. */
  readonly refusedFiles: number;
  /** Pools of which this person is no member, as far as this device knows. */
  readonly foreignPools: number;
  /** Histories that are damaged or incomplete. What comes before the damage was read. */
  readonly damagedPools: number;
  /** How many of `damagedPools` were written by a newer version, and may be intact. Omitted if there are none. */
  readonly newerPools?: number;
}

const ERRORS = {
  IMPORT_NOTHING: {
    message: 'There is no export of Rockpool here.',
    remedy: 'Choose the ZIP file or the folder as it was exported, with everything in it.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly archive: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const archive = {
  name: 'archive',
  errors: ERRORS,
  actions: {
    /** Everything that this person has in their pools, to be written to a folder or ZIP file. */
    exportPools: onDevice<() => Acted<Export>>({ remote: 'here', opensAllPools: true }),
    /** Adds what is missing here from an export of this person or another member. */
    importPools: onDevice<
      (files: readonly ArchivedFile[], onProgress?: (bytes: number) => void) => Acted<ImportReport>
    >({ remote: 'here', opensAllPools: true }),
  },
} as const;

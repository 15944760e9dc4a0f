// Declares the actions that export and import a person's pools. The engine produces and parses the files' content; the
// user interface only saves or opens them, as a folder or a ZIP file.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

export interface ExportedFile {
  /** The path uses `/` as its separator, as in `Harbour/files/plan.pdf`. */
  readonly path: string;
  /** Reads the content from its start, piece by piece. */
  content(): AsyncIterable<Uint8Array>;
}

export interface Export {
  /** This is an estimate of the total size of all files. */
  readonly bytes: number;
  readonly files: readonly ExportedFile[];
}

/** Describes one file of an export that is being imported. */
export interface ArchivedFile {
  readonly path: string;
  readonly size: number;
  /** Opens the content, which is then read once, from start to end. */
  open(): Promise<ArchiveReader>;
}

export interface ArchiveReader {
  /** Resolves to the next `length` bytes, or to fewer at the end of the file. */
  read(length: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** Counts what an import has added, skipped and refused. */
export interface ImportReport {
  /** These two fields count the messages and files that were new on this device. */
  readonly messages: number;
  readonly files: number;
  /** Counts the messages and files that this device already had. */
  readonly present: number;
  /** Counts the messages that are damaged or that no member signed. */
  readonly refusedMessages: number;
  /** Counts the files whose content matches no file message in their pool. */
  readonly refusedFiles: number;
  /** Counts the pools of which this person is not a member, as far as this device knows. */
  readonly foreignPools: number;
  /** Counts the pools whose history is damaged or incomplete. Everything before the damage was imported. */
  readonly damagedPools: number;
  /** Counts the `damagedPools` that a newer version wrote, which may be intact. The field is omitted if there are none. */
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
    /** Exports everything that this person has in their pools, for the caller to write to a folder or ZIP file. */
    exportPools: onDevice<() => AsyncActionResult<Export>>({ remote: 'here', opensAllPools: true }),
    /** Imports whatever this device lacks from an export by this person or another member. */
    importPools: onDevice<
      (
        files: readonly ArchivedFile[],
        onProgress?: (bytes: number) => void,
      ) => AsyncActionResult<ImportReport>
    >({ remote: 'here', opensAllPools: true }),
  },
} as const;

// Passes files to the system's share sheet.

import type { FileEntry, Id } from '@rockpool/client-core';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isIos } from '../../platform/adapters/is-phone.ts';
import type { AppServices } from '../../platform/services.ts';
import { shownType } from '../../shell/pictures/preview-kind.ts';
import { canShare, share } from '../../ui/share-sheet.ts';

/** Chromium refuses to share more files or bytes than this, even if `canShare` has returned true. */
const SHEET_FILES_MAX = 10;
const SHEET_BYTES_MAX = 50 * 1024 * 1024;
/** WebKit reads all shared files into memory and copies them, so more bytes than this may crash the page. */
const IN_MEMORY_BYTES_MAX = 200_000_000;

/** Returns the first batch of files that the share sheet accepts at once. The batch has at least one file. */
export function firstShareBatch(entries: readonly FileEntry[]): readonly FileEntry[] {
  const isChromium = 'userAgentData' in navigator;
  let bytes = 0;
  return entries.slice(0, isChromium ? SHEET_FILES_MAX : undefined).filter(({ size }, at) => {
    bytes += size;
    return at === 0 || bytes <= (isChromium ? SHEET_BYTES_MAX : IN_MEMORY_BYTES_MAX);
  });
}

/** Returns whether the share sheet accepts these files, as far as their names and types tell. */
export function canShareFiles(entries: readonly FileEntry[]): boolean {
  const isWhole = ({ transfer, folder }: FileEntry) => transfer.state === 'complete' && !folder;
  if (isAgentWindow || entries.length === 0 || !entries.every(isWhole)) return false;
  return canShare({ files: entries.map((entry) => namedFile(new Blob(), entry)) });
}

/** On iPhones and iPads, only the share sheet can save into Photos, and an installed web app gets stuck on a download. */
export function savesByShareSheet(): boolean {
  return isIos();
}

/** Opens the share sheet, unless the files are too large or are refused. All sharing of files must go through here. */
export async function openShareSheet(files: File[]): ReturnType<typeof share> {
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  return bytes <= IN_MEMORY_BYTES_MAX && canShare({ files }) ? share({ files }) : 'failed';
}

/**
 * Returns false if the share sheet did not open. The caller then saves the files instead, which either works or reports
 * the error.
 */
export async function shareFiles(
  { rockpool, blobs }: AppServices,
  poolOf: (entryId: Id) => Id,
  entries: readonly FileEntry[],
): Promise<boolean> {
  if (!canShareFiles(entries)) return false;
  const files: File[] = [];
  for (const entry of entries) {
    const opened = await rockpool.openFile(poolOf(entry.id), entry.id);
    const content =
      opened.ok && opened.value.blobName && (await blobs.asFile(opened.value.blobName));
    if (!content) return false;
    files.push(namedFile(content, entry));
  }
  return (await openShareSheet(files)) !== 'failed';
}

/** Wraps the content in a File with its name and media type, because the share sheet chooses apps by the type. */
export function namedFile(content: Blob, entry: Pick<FileEntry, 'name' | 'mediaType'>): File {
  const type = /^$|\/octet-stream/.test(entry.mediaType) ? shownType(entry) : undefined;
  return new File([content], entry.name, { type: type ?? entry.mediaType.replace(/;.*/, '') });
}

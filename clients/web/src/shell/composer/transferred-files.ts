// Extracts dropped or pasted files and folders from a DataTransfer.

import { keepHandle } from '../../platform/adapters/file-handles.ts';
import { LINKED_BYTES_MIN } from '../../platform/adapters/linked-blobs.ts';
import { type ChosenFolder, droppedFolder } from './chosen-folder.ts';

export interface Transferred {
  readonly files: readonly File[];
  readonly folders: readonly ChosenFolder[];
}

/** Must be called during the event, because browsers clear the items afterwards. */
export function transferredFiles(transfer: DataTransfer): Transferred {
  const files: File[] = [];
  const folders: ChosenFolder[] = [];
  for (const item of transfer.items) {
    if (item.kind !== 'file') continue;
    const entry = item.webkitGetAsEntry();
    const file = item.getAsFile();
    if (entry?.isDirectory) folders.push(droppedFolder(entry as FileSystemDirectoryEntry));
    else if (file !== null) {
      if (file.size >= LINKED_BYTES_MIN) keepHandle(file, item);
      files.push(file);
    }
  }
  return { files, folders };
}

/**
 * Returns pasted files; undefined if the clipboard has text. Spreadsheets and word processors add a picture
 * of the copied text, which is ignored.
 */
export function pastedFiles(transfer: DataTransfer): Transferred | undefined {
  if (transfer.getData('text/plain').trim() !== '') return undefined;
  const pasted = transferredFiles(transfer);
  return pasted.files.length + pasted.folders.length === 0 ? undefined : pasted;
}

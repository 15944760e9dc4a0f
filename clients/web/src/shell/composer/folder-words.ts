import { useSyncExternalStore } from 'react';
import { t } from '../../features/files/folders/texts.ts';
import { bytesInWords } from '../../ui/words.ts';
import type { ChosenFolder } from './chosen-folder.ts';

/** How much a folder has; while it is listed, how much was found so far. */
export function useFolderWords(folder: ChosenFolder): string {
  useSyncExternalStore(folder.subscribe, () => folder.changes);
  if (folder.unreadable !== undefined) return t('unreadable', { path: folder.unreadable });
  const values = { count: folder.files, size: bytesInWords(folder.size) };
  return t(folder.isListed ? 'summary' : 'listing', values);
}

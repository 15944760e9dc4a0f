// React hooks for picking a folder and describing its contents.

import { useRef, useSyncExternalStore } from 'react';
import { useServices } from '../../platform/services.ts';
import { bytesInWords } from '../../ui/words.ts';
import { chooseFolderThroughAgent } from './agent-folder.ts';
import { type ChosenFolder, inputFolder, pickedFolder } from './chosen-folder.ts';
import { pickFolder } from './pick-folder.ts';
import { t } from './texts.ts';

/** Returns a function that opens the system's folder picker. */
export function useFolderPicker(onChosen: (folder: ChosenFolder) => void) {
  // Keep a reference to the input, because otherwise Safari loses what was chosen in it.
  const input = useRef<HTMLInputElement>(undefined);
  const { askAgent } = useServices();
  return async () => {
    if (askAgent !== undefined) {
      if (await chooseFolderThroughAgent(askAgent, onChosen)) return;
    }
    // The picker is tried first, because unlike a file input it includes empty folders.
    const picked = await pickFolder('read');
    if (picked === 'cancelled') return;
    if (picked !== undefined) return onChosen(pickedFolder(picked));
    const picker = document.createElement('input');
    picker.type = 'file';
    picker.webkitdirectory = true;
    picker.onchange = () => {
      const folder = inputFolder([...(picker.files ?? [])]);
      if (folder !== undefined) onChosen(folder);
    };
    input.current = picker;
    picker.click();
  };
}

/** Describes a folder's number of files and size. During the listing, the numbers cover what has been found so far. */
export function useFolderWords(folder: ChosenFolder): string {
  useSyncExternalStore(folder.subscribe, () => folder.changes);
  if (folder.unreadable !== undefined) return t('unreadable', { path: folder.unreadable });
  const values = { count: folder.files, size: bytesInWords(folder.size) };
  return t(folder.isListed ? 'summary' : 'listing', values);
}

import { FolderPlus } from 'lucide-react';
import { useRef, useSyncExternalStore } from 'react';
import { useServices } from '../../platform/services.ts';
import { IconButton } from '../../ui/button.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { chooseFolderThroughAgent } from './agent-folder.ts';
import { type ChosenFolder, inputFolder, pickedFolder } from './chosen-folder.ts';
import { pickFolder } from './pick-folder.ts';
import { t } from './texts.ts';

/** Opens the system's choice of a folder. */
export function FolderButton(props: {
  readonly disabled: boolean;
  readonly onChosen: (folder: ChosenFolder) => void;
}) {
  // Keep a reference to the input, because otherwise Safari loses what was chosen in it.
  const input = useRef<HTMLInputElement>(undefined);
  const { askAgent } = useServices();
  const choose = async () => {
    if (askAgent !== undefined) {
      if (await chooseFolderThroughAgent(askAgent, props.onChosen)) return;
    }
    // Unlike an input, this way gives empty folders too.
    const picked = await pickFolder('read');
    if (picked === 'cancelled') return;
    if (picked !== undefined) return props.onChosen(pickedFolder(picked));
    const picker = document.createElement('input');
    picker.type = 'file';
    picker.webkitdirectory = true;
    picker.onchange = () => {
      const folder = inputFolder([...(picker.files ?? [])]);
      if (folder !== undefined) props.onChosen(folder);
    };
    input.current = picker;
    picker.click();
  };
  return (
    <IconButton
      label={t('attachFolder')}
      icon={<FolderPlus />}
      disabled={props.disabled}
      onClick={choose}
    />
  );
}

/** How much a folder has; while it is listed, how much was found so far. */
export function useFolderWords(folder: ChosenFolder): string {
  useSyncExternalStore(folder.subscribe, () => folder.changes);
  if (folder.unreadable !== undefined) return t('unreadable', { path: folder.unreadable });
  const values = { count: folder.files, size: bytesInWords(folder.size) };
  return t(folder.isListed ? 'summary' : 'listing', values);
}

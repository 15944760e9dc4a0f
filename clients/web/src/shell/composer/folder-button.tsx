import { FolderPlus } from 'lucide-react';
import { useRef } from 'react';
import { t } from '../../features/files/folders/texts.ts';
import { IconButton } from '../../ui/button.tsx';
import type { ChosenFolder } from './chosen-folder.ts';
import { inputFolder, pickedFolder } from './list-folder.ts';
import { pickFolder } from './pick-folder.ts';

/** Opens the system's choice of a folder. */
export function FolderButton(props: {
  readonly disabled: boolean;
  readonly onChosen: (folder: ChosenFolder) => void;
}) {
  // Safari forgets the choice of an input to which nothing refers.
  const input = useRef<HTMLInputElement>(undefined);
  const choose = async () => {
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
      label={t('attach')}
      icon={<FolderPlus />}
      disabled={props.disabled}
      onClick={choose}
    />
  );
}

import type { FileEntry, Id } from '@rockpool/client-core';
import { CloudDownload, Download, FolderOpen, Pause, RotateCw } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { fileName } from '../../ui/file-name.ts';
import type { ActionState } from '../../ui/use-action.ts';
import { nextStep } from './next-step.ts';
import { saveToDisk } from './save-to-disk.ts';
import { t } from './texts.ts';

const ICONS = {
  save: Download,
  open: FolderOpen,
  download: CloudDownload,
  pause: Pause,
  continue: CloudDownload,
  retry: RotateCw,
};

export function showFolder({ id }: FileEntry): void {
  openDialog(`folder/${id}`);
}

/** It is the same element for every step, so that it keeps the focus. */
export function NextStepButton(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly action: ActionState;
}) {
  const { entry, poolId, action } = props;
  const services = useServices();
  const step = nextStep(entry);
  const Icon = ICONS[step];
  const take = () => {
    if (step === 'save') return saveToDisk(services, poolId, entry);
    return services.rockpool[step === 'pause' ? 'pauseFile' : 'fetchFile'](poolId, entry.id);
  };
  return (
    <Button
      icon={<Icon aria-hidden="true" />}
      busy={action.busy}
      aria-label={t(`named.${step}`, { name: fileName(entry) })}
      title={t(`step.${step}`)}
      onClick={() => (step === 'open' ? showFolder(entry) : action.run(take))}
    >
      {t(`step.${step}`)}
    </Button>
  );
}

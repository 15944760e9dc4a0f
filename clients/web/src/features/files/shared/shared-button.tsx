// The button in a pool's details that opens the shared photos, files and links.

import { Images } from 'lucide-react';
import { openDialog } from '../../../platform/place/use-place.ts';
import { Button } from '../../../ui/button.tsx';
import { t } from '../texts.ts';

export function SharedButton() {
  return (
    <Button icon={<Images aria-hidden="true" />} onClick={() => openDialog('shared/media')}>
      {t('shared')}
    </Button>
  );
}

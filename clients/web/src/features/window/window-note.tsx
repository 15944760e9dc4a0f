// Tells the person that this interface did not come from a server, and what follows from that.

import { ShieldCheck } from 'lucide-react';
import { rich } from '../../platform/language/rich.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { COMMANDS } from './commands.tsx';
import { InWebClient } from './not-here.tsx';
import { t } from './texts.ts';

export function WindowNote() {
  return (
    <Button
      look="quiet"
      className="window-note"
      icon={<ShieldCheck aria-hidden="true" />}
      onClick={() => openDialog('install')}
    >
      {t('note')}
    </Button>
  );
}

export function WindowDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('note')} onClose={onClose}>
      <p data-first tabIndex={-1}>
        {t('promise')}
      </p>
      <p>{rich(t, 'closing', COMMANDS)}</p>
      <InWebClient what="passkeys" />
    </Dialog>
  );
}

// The feature that hands a file or a text to somebody nearby, using a short code.

import type { ClientView } from '@rockpool/client-core';
import { HandHelping } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { atEnd, type DialogProps, type Feature } from '../../shell/feature.ts';
import type { Choice } from '../../ui/choice-menu.tsx';
import { HandOverDialog } from './hand-over-dialog.tsx';
import { t } from './texts.ts';

export const handOver: Feature = {
  dialogs: { nearby: NearbyDialog },
  addChoices: [atEnd(nearbyChoice)],
};

function nearbyChoice(_to: unknown, { ownPool }: ClientView): Choice | undefined {
  return (
    ownPool && {
      text: t('title'),
      Icon: HandHelping,
      isRare: true,
      choose: () => openDialog('nearby'),
    }
  );
}

function NearbyDialog({ onClose }: DialogProps) {
  const { ownPool } = useView();
  return ownPool && <HandOverDialog ownPoolId={ownPool.id} onClose={onClose} />;
}

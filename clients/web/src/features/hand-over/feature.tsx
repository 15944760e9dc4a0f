// Giving files to somebody nearby by a code.

import { HandHelping } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { HandOverDialog } from './hand-over-dialog.tsx';
import { t } from './texts.ts';

export const handOver: Feature = {
  dialogs: { nearby: NearbyDialog },
  liveChoices: [
    (_pool, rockpool) =>
      rockpool.view().ownPool && {
        text: t('title'),
        icon: <HandHelping aria-hidden="true" />,
        choose: () => openDialog('nearby'),
      },
  ],
};

function NearbyDialog({ onClose }: DialogProps) {
  const { ownPool } = useView();
  return ownPool && <HandOverDialog ownPoolId={ownPool.id} onClose={onClose} />;
}

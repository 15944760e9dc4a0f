// Giving files to somebody nearby by a code.

import { HandHelping } from 'lucide-react';
import english from '../../../messages/en/hand-over-buttons.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const t = texts('hand-over-buttons', english);

const HandOverDialog = dialogOnUse(
  async () => (await import('./hand-over-dialog.tsx')).HandOverDialog,
);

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

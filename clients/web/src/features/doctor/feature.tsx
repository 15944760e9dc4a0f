// The feature that adds the connection check to the settings.

import { Wifi } from 'lucide-react';
import english from '../../../messages/en/doctor.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const ConnectionDialog = dialogOnUse(
  async () => (await import('./connection-dialog.tsx')).ConnectionDialog,
);

const t = texts('doctor', english);

export const doctor: Feature = {
  dialogs: { connection: ConnectionDialog },
  settings: [
    { dialog: 'connection', Icon: Wifi, label: () => t('tool'), hint: () => t('toolHint') },
  ],
};

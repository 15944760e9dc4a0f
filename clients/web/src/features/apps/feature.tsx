// The feature that lists this device's passes. A pass permits another app to connect to members of a pool.
// The person approves a new pass in `approval.tsx`, which fills the whole page.

import { Blocks } from 'lucide-react';
import english from '../../../messages/en/apps-row.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const PassesDialog = dialogOnUse(async () => (await import('./passes-dialog.tsx')).PassesDialog);

const t = texts('apps-row', english);

export const apps: Feature = {
  dialogs: { apps: PassesDialog },
  settings: [
    {
      dialog: 'apps',
      Icon: Blocks,
      label: () => t('label'),
      hint: () => t('hint'),
      isOffered: ({ me }) => me?.appPasses !== undefined,
    },
  ],
};

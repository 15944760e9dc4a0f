// The feature that lists the passes that this device has given to other apps. The approval of a new pass is in
// `approval.tsx`, which the page shows in place of the panes.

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
